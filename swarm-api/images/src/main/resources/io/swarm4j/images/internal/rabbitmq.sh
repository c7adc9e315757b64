# Runs RabbitMQ or one of its tools as the image does.
# Arguments: the server or tool, the first line of the log, and then the program's arguments or another command.
#
# By default, RabbitMQ, its plugins, its tools and Erlang's port mapper listen on all addresses. Here the listeners for clients
# get the address of the task, and Erlang's own traffic stays on 127.0.0.1, at ports that belong to this task.
program=$1
sentence=$2
shift 2
case ${program##*/}:${1:--} in
  rabbitmq-server:-*) ;;
  rabbitmq-server:rabbitmq-server) shift ;;
  rabbitmq-server:*) exec "$@" ;;
esac

etc=$SWARM_ROOT_DIR/etc/rabbitmq
own=$SWARM_ROOT_DIR/var/rabbitmq
mkdir -p "$own"
loopback='-kernel inet_dist_use_interface {127,0,0,1}'
port=${RABBITMQ_NODE_PORT:-5672}
config=$(in_task "${RABBITMQ_CONFIG_FILE:-/etc/rabbitmq/rabbitmq.conf}")
plugins=$(in_task "${RABBITMQ_ENABLED_PLUGINS_FILE:-/etc/rabbitmq/enabled_plugins}")
RABBITMQ_MNESIA_BASE=$(in_task "${RABBITMQ_MNESIA_BASE:-/var/lib/rabbitmq/mnesia}")
RABBITMQ_ADVANCED_CONFIG_FILE=$(in_task "${RABBITMQ_ADVANCED_CONFIG_FILE:-/etc/rabbitmq/advanced.config}")
unset RABBITMQ_NODE_PORT RABBITMQ_NODE_IP_ADDRESS RABBITMQ_USE_LONGNAME RABBITMQ_MNESIA_DIR RABBITMQ_CONFIG_FILES
export HOME="$own" RABBITMQ_MNESIA_BASE RABBITMQ_ADVANCED_CONFIG_FILE RABBITMQ_NODENAME=rabbit@localhost \
  RABBITMQ_CONF_ENV_FILE=/dev/null RABBITMQ_CONFIG_FILE="$own/rabbitmq.conf" RABBITMQ_CONFIG_FILES="$own/none" \
  RABBITMQ_ENABLED_PLUGINS_FILE="$own/enabled_plugins" RABBITMQ_LOGS=- RABBITMQ_LOG_BASE="$own/log" \
  ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT="$STAND_IN_EPMD_PORT" RABBITMQ_DIST_PORT="$STAND_IN_DIST_PORT" \
  RABBITMQ_CTL_ERL_ARGS="$loopback ${RABBITMQ_CTL_ERL_ARGS:-}" RABBITMQ_CTL_DIST_PORT_MIN=0 RABBITMQ_CTL_DIST_PORT_MAX=0 \
  RABBITMQ_SERVER_START_ARGS="$loopback ${RABBITMQ_SERVER_START_ARGS:-}" RABBITMQ_SCHEDULER_BIND_TYPE=u

# A health check can run before the server, so each file is created in one step by whichever comes first.
create() { # FILE: from the input, unless it exists
  (umask 077 && cat > "$1.$$")
  ln "$1.$$" "$1" 2> /dev/null || true
  rm "$1.$$"
}
od -An -N16 -tx1 /dev/urandom | tr -d ' \n' | create "$own/.erlang.cookie"
if [ -f "$plugins" ]; then cat "$plugins"; else echo "[$STAND_IN_PLUGINS]."; fi | create "$own/enabled_plugins"
# This check connects to the host in the node's name, which is localhost, whereas the listeners have the task's address.
case "${program##*/} $* " in rabbitmq-diagnostics*' check_port_connectivity '*)
  exec "${program%/*}/rabbitmqctl" -q eval 'true = rabbit:is_running(),
    [{ok, _} = gen_tcp:connect("'"$SWARM_TASK_ADDRESS"'", element(6, L), [], 5000)
      || L <- rabbit_networking:node_listeners(node()), element(3, L) =/= clustering], ok.'
esac
[ "${program##*/}" = rabbitmq-server ] || exec "$program" "$@"

greet "$sentence"
mounted=$TMPDIR/mounted.conf
: > "$mounted"
[ -f "$config" ] || config=$config.conf
for file in "$config" "$etc/conf.d"/*.conf; do [ ! -f "$file" ] || with_paths "$file" | tr -d '\r' | sed 's/=/= /' >> "$mounted"; done
! grep -q '^ *cluster_formation' "$mounted" || echo "warning: cluster_formation has no effect; each stand-in is a single node"

# Sets "found" to the port for a listener: the last one in the mounted files, or the default. Where all tasks share an address,
# a port that the service does not declare must not be taken from the machine, so the listener gets a spare port.
spare=$STAND_IN_SPARE_PORTS
find_port() { # KEY-PATTERN DEFAULT
  found=$(sed -n "s/^ *$1 *=.*[^0-9]\([0-9][0-9]*\) *\$/\1/p" "$mounted" | tail -n 1)
  found=${found:-$2}
  case $SWARM_TASK_ADDRESS in *.0.0.1) found=$(printenv "SWARM_PORT_$found" || echo "${spare%% *}") ;; esac
  spare=${spare#* }
}

{
  echo 'loopback_users.guest = false'
  grep -Ev '^ *(cluster_formation|distribution\.listener|[a-z_.]*listeners\.(tcp|ssl)\.|[a-z_]*\.(tcp|listener)\.(ip|port))' "$mounted" || true
  for listener in "listeners.tcp=$port" mqtt.listeners.tcp=1883 stomp.listeners.tcp=61613 stream.listeners.tcp=5552 \
    $(sed -n 's/^ *\([a-z_.]*listeners\.ssl\)\..*/\1=0/p' "$mounted" | sort -u); do
    find_port "${listener%=*}\.[^ =]*" "${listener#*=}"
    number=0
    for address in $SWARM_TASK_ADDRESSES; do echo "${listener%=*}.$((number += 1)) = $address:$found"; done
  done
  for listener in management=15672 prometheus=15692 web_stomp=15674 web_mqtt=15675; do
    find_port "${listener%=*}\.[a-z]*[pr]\.port" "${listener#*=}"
    printf '%s.tcp.ip = %s\n%s.tcp.port = %s\n' "${listener%=*}" "$SWARM_TASK_ADDRESS" "${listener%=*}" "$found"
  done
  for plugin in management prometheus web_stomp web_mqtt; do
    ! grep -q "^ *$plugin\.ssl\.port" "$mounted" || echo "$plugin.ssl.ip = $SWARM_TASK_ADDRESS"
  done
} > "$RABBITMQ_CONFIG_FILE"

# This variable makes the start script replace itself by the server, whose exit code is then that of the task.
RUNNING_UNDER_SYSTEMD=true exec "$program" "$@"
