# Runs a client of PostgreSQL, by default for the server of its own task. Arguments: the program, one unused, its own.
program=$1
shift 2
port=5432
case $SWARM_TASK_ADDRESS in *.0.0.1) port=${PORT:-$port} ;; esac # where tasks share an address
export PGHOST="${PGHOST:-$TMPDIR}" PGPORT="${PGPORT:-$port}"
# The image asks for no password on its loopback address, for which the task's address stands.
case "$* " in
  *"$SWARM_TASK_ADDRESS"[!0-9]*) export PGPASSWORD="${PGPASSWORD:-$POSTGRES_PASSWORD}" ;;
esac
exec "$program" "$@"
