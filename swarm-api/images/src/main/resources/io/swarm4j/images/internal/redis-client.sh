# Runs the client of Redis or Valkey, by default for the server of its own task. Arguments: the program, one unused, its own.
program=$1
shift 2
exec "$program" -h "$SWARM_TASK_ADDRESS" -p "${PORT:-6379}" "$@"
