# Runs a client of MySQL or MariaDB, by default for the server of its own task.
# Arguments: the program, one unused argument, and the client's arguments.
program=$1
shift 2
MYSQL_TCP_PORT=$(machine_port "${MYSQL_TCP_PORT:-3306}")
export MYSQL_UNIX_PORT="$TMPDIR/mysql.sock" MYSQL_TCP_PORT
[ -z "${SWARM_NETWORK_HOST:-}" ] || export MYSQL_HOST="${MYSQL_HOST:-$SWARM_NETWORK_HOST}"
# The machine's option files name the socket of the machine's own server, so they are never read.
options=--no-defaults
case ${1:-} in --no-defaults | --defaults-file=* | --defaults-extra-file=*)
  options=$(printf '%s\n' "$1" | sed s/-extra-file=/-file=/)
  shift
esac
[ -z "${MYSQL_HOST:-}" ] || MYSQL_HOST=$(client_host "$MYSQL_HOST")
client_word() {
  [ "$previous" = -e ] || attached_host
}
exec_client -P "$program" "$options" "$@"
