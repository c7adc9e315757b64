# Runs Redis or Valkey as its image does.
# Arguments: the program, the first line of the log, and then a file and options of the server, or another command.
program=$1
sentence=$2
shift 2
case ${1:--} in
  -* | *.conf) ;;
  redis-server | valkey-server) shift ;;
  *) exec "$@" ;;
esac
greet "$sentence"
data=$(in_task /data)
mkdir -p "$data"

config=
case ${1:--} in
  -*) ;;
  *)
    config=$1
    shift
    # The working directory of the image is its data folder.
    case $config in /*) ;; *) [ -e "$config" ] || config=$(in_task "$SWARM_ROOT_DIR/data/$config") ;; esac
    ;;
esac

configured() { # DIRECTIVE DEFAULT: prints the last value in the configuration file, or the default
  value=
  [ ! -r "$config" ] ||
    value=$(awk -v name="$1" 'tolower($1) == name { value = $2 } END { gsub(/["\047\r]/, "", value); print value }' "$config")
  printf '%s\n' "${value:-$2}"
}

folder=$(configured dir .)
previous=
for word; do
  [ "$previous" != --dir ] || folder=$word
  previous=$word
done
case $folder in /*) folder=$(in_task "$folder") ;; *) folder=$data/$folder ;; esac
mkdir -p "$folder"

# The images are built with protected mode off. The options of the service override the first ones here, but not the last ones.
exec_with_ports --port "$program" ${config:+"$config"} \
  --port "$(configured port 6379)" --protected-mode "$(configured protected-mode no)" "$@" ${STAND_IN_FLAGS:-} \
  --dir "$folder" --pidfile "$TMPDIR/redis.pid" --bind $SWARM_TASK_ADDRESSES
