# Runs a client of PostgreSQL, by default for the server of its own task.
# Arguments: the program, one unused argument, and the client's arguments.
program=$1
shift 2
PGPORT=$(machine_port "${PGPORT:-5432}")
export PGHOST="${PGHOST:-${SWARM_NETWORK_HOST:-$TMPDIR}}" PGPORT
# The image asks for no password on its loopback address, for which the task's address stands.
case "$* " in
  *"$SWARM_TASK_ADDRESS"[!0-9]*) export PGPASSWORD="${PGPASSWORD:-${POSTGRES_PASSWORD:-}}" ;;
esac
exec_with_ports -p "$program" "$@"
