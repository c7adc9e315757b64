# Runs a client of PostgreSQL, by default for the server of its own task.
# Arguments: the program, one unused argument, and the client's arguments.
program=$1
shift 2
PGPORT=$(machine_port "${PGPORT:-5432}")
PGHOST=$(client_host "${PGHOST:-${SWARM_NETWORK_HOST:-$TMPDIR}}")
export PGHOST PGPORT
# The image asks for no password on its loopback address, for which the task's address stands.
case "$* " in
  *"$SWARM_TASK_ADDRESS"[!0-9]* | *local[h]ost* | *127.0.0.[1][!0-9]*) export PGPASSWORD="${PGPASSWORD:-${POSTGRES_PASSWORD:-}}" ;;
esac
client_word() {
  case $previous:$word in
    -c:* | --command:* | -v:* | --set:*) ;;
    *:postgres://* | *:postgresql://* | *:--dbname=postgres*://*) word=$(client_url "$word") ;;
    *:host=* | *:--dbname=host=* | *:*" host="*)
      named=${word#*host=}
      host=$(client_host "${named%% *}")
      word=${word%%host=*}host=$host${named#"${named%% *}"}
      ;;
    *) attached_host ;;
  esac
}
exec_client -p "$program" "$@"
