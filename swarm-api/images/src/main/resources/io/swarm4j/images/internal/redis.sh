# Runs Redis or Valkey as its image does. Arguments: the program, the first line of the log, a file and options of the server.
set -eu
program=$1
echo "$2"
shift 2
mkdir -p "$SWARM_ROOT_DIR/data"
case ${1:--} in
  -*) set -- --dir "$SWARM_ROOT_DIR/data" --port "$PORT" --protected-mode no "$@" ;;
  *)
    file=$1
    shift
    set -- "$file" --dir "$SWARM_ROOT_DIR/data" --port "$PORT" "$@"
    ;;
esac
exec "$program" "$@" --bind $SWARM_TASK_ADDRESSES
