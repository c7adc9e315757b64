# Runs Redis or Valkey as its image does. Arguments: the program, the first line of the log, then a file and options of the server, or a command.
set -eu
program=$1
sentence=$2
shift 2
case ${1:--} in
  -* | *.conf) ;;
  redis-server | valkey-server) shift ;;
  *) exec "$@" ;;
esac
echo "$sentence"
port=6379
case $SWARM_TASK_ADDRESS in *.0.0.1) port=${PORT:-$port} ;; esac # where tasks share an address
mkdir -p "$SWARM_ROOT_DIR/data"
case ${1:--} in
  -*) set -- --dir "$SWARM_ROOT_DIR/data" --port "$port" --protected-mode no "$@" ;;
  *)
    file=$1
    shift
    set -- "$file" --dir "$SWARM_ROOT_DIR/data" --port "$port" "$@"
    ;;
esac
exec "$program" "$@" --bind $SWARM_TASK_ADDRESSES
