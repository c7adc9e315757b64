# Runs PostgreSQL as its image does.
# Arguments: the program, the first line of the log, and then options of the server or another command.
bin=${1%/*}
sentence=$2
shift 2
case ${1:--} in
  -*) ;;
  postgres) shift ;;
  *) exec "$@" ;;
esac
greet "$sentence"
PATH=$bin:$PATH

setting POSTGRES_USER postgres
setting POSTGRES_PASSWORD ''
setting POSTGRES_DB "$POSTGRES_USER"
setting POSTGRES_INITDB_ARGS ''
PGPORT=$(machine_port "${PGPORT:-5432}")
PGDATA=$(in_task "${PGDATA:-/var/lib/postgresql/data}")
export PGPORT PGDATA
rm -rf "$TMPDIR/init"
mkdir -p "$PGDATA" "$TMPDIR/init/bin"
chmod 700 "$PGDATA"
wal=
if [ -n "${POSTGRES_INITDB_WALDIR:-}" ]; then
  wal=$(in_task "$POSTGRES_INITDB_WALDIR")
  mkdir -p "$wal"
  wal=$(cd "$wal" && pwd -P) # the data folder keeps a link to it, which has to outlive this task
fi

# PostgreSQL refuses to be root, and the task's folders are closed to other users. So it gets another id and keeps its access.
as_user=
if [ "$(id -u)" = 0 ]; then
  as_user='unshare --user --map-user=65534 --map-group=65534'
  if ! $as_user true 2> /dev/null; then
    as_user='setpriv --reuid=65534 --regid=65534 --clear-groups --inh-caps=+dac_override --ambient-caps=+dac_override'
    $as_user true || fail "PostgreSQL does not run as root, and neither unshare nor setpriv works here: use another user"
    chown -R 65534:65534 "$PGDATA/" ${wal:+"$wal"}
  fi
fi

installed_locale() { # NAME: prints the machine's spelling of a locale, if it has the locale
  locale -a 2> /dev/null | grep -ix "$(echo "$1" | sed 's/[Uu][Tt][Ff]-*8$/utf-*8/')" | head -n 1
}

wanted_locale=${LANG:-C}
LANG=$(installed_locale "$wanted_locale")
locale_is_missing=
if [ -z "$LANG" ]; then
  locale_is_missing=1
  LANG=$(installed_locale C.UTF-8)
fi
export LANG="${LANG:-C}"

# Dumps name the locale of the image. If the machine lacks it, the name becomes an alias of C.UTF-8. LOCPATH hides the machine's
# archive of other locales, so a machine that has such an archive gets the alias only if a script or an option needs it.
if [ -z "$(installed_locale en_US.utf8)" ] && { ! locale -a 2> /dev/null | grep -q _ ||
  echo "$POSTGRES_INITDB_ARGS" | grep -Rqsi 'en_US\.utf' - "$SWARM_ROOT_DIR/docker-entrypoint-initdb.d/"; }; then
  for plain in /usr/lib/locale/C.utf8 /usr/lib/locale/C.UTF-8; do
    [ -d "$plain" ] || continue
    mkdir -p "$TMPDIR/locales"
    ln -sfn "$plain" "$TMPDIR/locales/en_US.utf8"
    export LOCPATH="$TMPDIR/locales"
  done
fi

init_database() { # OPTION...
  eval "$as_user"' initdb --no-sync --encoding=UTF8 --auth-local=trust --auth-host="$method" ${wal:+"--waldir=$wal"} \
    --username="$POSTGRES_USER" --pwfile="$TMPDIR/init/password" "$@" '"$POSTGRES_INITDB_ARGS" > /dev/null
}

# Without the locale, ICU gives the same order of letters. It needs PostgreSQL 15.
init_with_locale() {
  case $locale_is_missing:$wanted_locale:$POSTGRES_INITDB_ARGS in
    :* | 1:C.* | *locale* | *lc-collate*) ;;
    *)
      if init_database --locale-provider=icu --icu-locale="${wanted_locale%%.*}" 2> /dev/null; then
        echo "warning: this machine lacks the locale $wanted_locale, so ICU sorts text; punctuation can sort differently"
        return
      fi
      echo "warning: this machine lacks the locale $wanted_locale, so text is sorted by bytes; generate that locale"
      ;;
  esac
  init_database
}

SQL_CLIENT='psql -v ON_ERROR_STOP=1 --no-password --no-psqlrc --username "$POSTGRES_USER" --dbname "$POSTGRES_DB"'
run_sql_file() { eval "$SQL_CLIENT"' -f "$1"'; }

initialize() {
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  [ -n "$POSTGRES_PASSWORD" ] || [ "$method" = trust ] ||
    fail "the database has no password: set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust"
  printf '%s\n' "${POSTGRES_PASSWORD:-none}" > "$TMPDIR/init/password"
  chmod 644 "$TMPDIR/init/password"
  init_with_locale
  rm "$TMPDIR/init/password"
  touch "$PGDATA/unfinished"
  echo "host all all all $method" >> "$PGDATA/pg_hba.conf"
  # Shared memory is kept in files of the data folder, so that a killed server leaves none on the machine.
  echo "dynamic_shared_memory_type = mmap" >> "$PGDATA/postgresql.conf"

  # The scripts get a server of their own, which no health check finds.
  export PGHOST="$TMPDIR/init" PGPASSWORD="${PGPASSWORD:-$POSTGRES_PASSWORD}"
  $as_user postgres "$@" -c listen_addresses= -k "$PGHOST" -p "$PGPORT" -c log_min_messages=log &
  server=$!
  until pg_isready -q --username "$POSTGRES_USER" --dbname postgres; do
    kill -0 "$server" 2> /dev/null || exit 1
    sleep 0.02
  done
  [ "$POSTGRES_DB" = postgres ] ||
    echo 'CREATE DATABASE :"name"' | eval "$SQL_CLIENT"' --dbname postgres -v name="$POSTGRES_DB"'
  printf '#!/bin/sh\nexec %s "%s/pg_ctl" "$@"\n' "$as_user" "$bin" > "$TMPDIR/init/bin/pg_ctl"
  chmod +x "$TMPDIR/init/bin/pg_ctl"
  PATH=$TMPDIR/init/bin:$PATH
  case $wanted_locale in C | C.* | POSIX) run_init_scripts C ;; *) run_init_scripts en_US ;; esac

  # A script may have restarted or stopped the server.
  [ ! -e "$PGDATA/postmaster.pid" ] || kill -INT "$(head -n 1 "$PGDATA/postmaster.pid")"
  wait "$server"
  [ ! -e "$PGDATA/postmaster.pid" ] || pg_ctl --silent stop 2> /dev/null || true
  rm "$PGDATA/unfinished"
}

# Unlike the image, never serve a database whose scripts have not all run.
if [ -e "$PGDATA/unfinished" ]; then
  [ ! -L "$PGDATA/pg_wal" ] || [ ! -d "$PGDATA/pg_wal" ] || find "$PGDATA/pg_wal/" -mindepth 1 -delete
  find "$PGDATA/" -mindepth 1 -delete
fi
[ -s "$PGDATA/PG_VERSION" ] || initialize "$@"
exec_with_ports -p $as_user postgres "$@" -c listen_addresses="$(echo "$SWARM_TASK_ADDRESSES" | tr ' ' ,)" -k "$TMPDIR"
