# Runs the client of Redis or Valkey, by default for the server of its own task. Arguments: the program, one unused, its own.
program=$1
shift 2
port=6379
case $SWARM_TASK_ADDRESS in *.0.0.1) port=${PORT:-$port} ;; esac # where tasks share an address
exec "$program" -h "$SWARM_TASK_ADDRESS" -p "$port" "$@"
