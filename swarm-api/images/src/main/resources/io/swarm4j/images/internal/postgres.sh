# Runs PostgreSQL as its image does. Arguments: the program, the first line of the log, then options of the server, or a command.
set -eu
bin=${1%/*}
sentence=$2
shift 2
case ${1:--} in
  -*) ;;
  postgres) shift ;;
  *) exec "$@" ;;
esac
echo "$sentence"
PATH=$bin:$PATH
port=5432
case $SWARM_TASK_ADDRESS in *.0.0.1) port=${PORT:-$port} ;; esac # where tasks share an address
export PGPORT="${PGPORT:-$port}"

fail() {
  echo "$1" >&2
  exit 1
}

setting() { # NAME DEFAULT: exports the variable, or the content of the file that NAME_FILE names
  value=$(printenv "$1" || true)
  file=$(printenv "$1_FILE" || true)
  [ -z "$value" ] || [ -z "$file" ] || fail "both $1 and $1_FILE are set: remove one"
  [ -z "$file" ] || value=$(cat "$file")
  export "$1=${value:-$2}"
}

is_mounted() {
  find "$SWARM_ROOT_DIR" -type l -exec readlink {} \; | {
    while read -r source; do
      case $1/ in "$source"/*) exit 0 ;; esac
    done
    exit 1
  }
}

setting POSTGRES_USER postgres
setting POSTGRES_PASSWORD ''
setting POSTGRES_DB "$POSTGRES_USER"
setting POSTGRES_INITDB_ARGS ''

# A folder that no mount holds belongs to the task, not to the machine.
if [ -z "${PGDATA:-}" ]; then
  PGDATA=$SWARM_ROOT_DIR/var/lib/postgresql/data
elif ! is_mounted "$PGDATA"; then
  PGDATA=$SWARM_ROOT_DIR/$PGDATA
fi
export PGDATA
mkdir -p "$PGDATA" "$TMPDIR/init"
chmod 700 "$PGDATA"

# PostgreSQL refuses to be root, and the task's folders are closed to other users. So it gets another id and keeps its access.
as_user=
if [ "$(id -u)" = 0 ]; then
  as_user='unshare --user --map-user=65534 --map-group=65534'
  if ! $as_user true 2> /dev/null; then
    as_user='setpriv --reuid=65534 --regid=65534 --clear-groups --inh-caps=+dac_override --ambient-caps=+dac_override'
    $as_user true || fail "PostgreSQL does not run as root, and neither unshare nor setpriv works here: use another user"
    chown -R 65534:65534 "$PGDATA/"
  fi
fi

sql() { psql -v ON_ERROR_STOP=1 --no-password --no-psqlrc --username "$POSTGRES_USER" "$@"; }

run_script() {
  # A script may name its neighbours by their path in the image.
  neighbours='[/]docker-entrypoint-initdb[.]d'
  case $1 in *.sh | *.sql)
    if grep -q "$neighbours" "$1"; then
      sed "s|$neighbours|$SWARM_ROOT_DIR&|g" "$1" > "$TMPDIR/init/${1##*/}"
      set -- "$TMPDIR/init/${1##*/}"
    fi
  esac
  case $1 in
    *.sh) if [ -x "$1" ]; then "$1"; else "$(command -v bash || command -v sh)" -e "$1"; fi ;;
    *.sql) sql --dbname "$POSTGRES_DB" -f "$1" ;;
    *.sql.gz) gzip -t "$1" && gzip -dc "$1" | sql --dbname "$POSTGRES_DB" ;;
    *.sql.xz) xz -t "$1" && xz -dc "$1" | sql --dbname "$POSTGRES_DB" ;;
    *.sql.zst) zstd -qt "$1" && zstd -dc "$1" | sql --dbname "$POSTGRES_DB" ;;
    *) echo "ignoring ${1##*/}" ;;
  esac
}

initialize() {
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  [ -n "$POSTGRES_PASSWORD" ] || [ "$method" = trust ] ||
    fail "the database has no password: set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust"
  locale=$(locale -a 2> /dev/null | grep -ix -e 'en_US\.utf-*8' -e 'C\.utf-*8' | LC_ALL=C sort -r | head -n 1)
  printf '%s\n' "${POSTGRES_PASSWORD:-none}" > "$TMPDIR/init/password"
  chmod 644 "$TMPDIR/init/password"
  LANG=${LANG:-${locale:-C}} eval "$as_user"' initdb --no-sync --encoding=UTF8 --auth-local=trust --auth-host="$method" \
    --username="$POSTGRES_USER" --pwfile="$TMPDIR/init/password" '"$POSTGRES_INITDB_ARGS" > /dev/null
  rm "$TMPDIR/init/password"
  touch "$PGDATA/unfinished"
  echo "host all all all $method" >> "$PGDATA/pg_hba.conf"
  # Shared memory in files of the data folder, so that a killed server leaves none on the machine.
  echo "dynamic_shared_memory_type = mmap" >> "$PGDATA/postgresql.conf"

  # A server for the scripts alone, which no health check finds.
  export PGHOST="$TMPDIR/init"
  $as_user postgres "$@" -c listen_addresses= -k "$PGHOST" -p "$PGPORT" -c log_min_messages=log &
  server=$!
  until pg_isready -q --username "$POSTGRES_USER" --dbname postgres; do
    kill -0 "$server" 2> /dev/null || exit 1
    sleep 0.02
  done
  [ "$POSTGRES_DB" = postgres ] || echo 'CREATE DATABASE :"name"' | sql --dbname postgres -v name="$POSTGRES_DB"
  for script in "$SWARM_ROOT_DIR/docker-entrypoint-initdb.d"/*; do
    [ -e "$script" ] || continue
    echo "running ${script##*/}"
    run_script "$script" || fail "the init script ${script##*/} has failed: correct it"
  done
  kill -INT "$server"
  wait "$server"
  rm "$PGDATA/unfinished"
}

# Unlike the image, never serve a database whose scripts have not all run.
if [ -e "$PGDATA/unfinished" ]; then find "$PGDATA/" -mindepth 1 -delete; fi
[ -s "$PGDATA/PG_VERSION" ] || initialize "$@"
exec $as_user postgres "$@" -c listen_addresses="$(echo "$SWARM_TASK_ADDRESSES" | tr ' ' ,)" -k "$TMPDIR"
