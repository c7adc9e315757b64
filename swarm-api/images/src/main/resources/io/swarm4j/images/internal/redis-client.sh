# Runs the client of Redis or Valkey, by default for the server of its own task.
# Arguments: the program, one unused argument, and the client's arguments.
program=$1
shift 2
client_word() {
  [ "$previous" != -u ] || word=$(client_url "$word")
}
exec_client -p "$program" -h "${SWARM_NETWORK_HOST:-$SWARM_TASK_ADDRESS}" -p 6379 "$@"
