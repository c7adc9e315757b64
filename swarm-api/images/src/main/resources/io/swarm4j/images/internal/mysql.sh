# Runs MySQL or MariaDB as the images mysql and mariadb do.
# Arguments: the server, the first line of the log, the folder of the clients, the installed product (mysql or mariadb), the
# image (mysql or mariadb), and then options of the server or another command.
program=$1
sentence=$2
bin=$3
product=$4
image=$5
shift 5
case ${1:--} in
  -*) ;;
  mysqld | mariadbd) shift ;;
  *) exec "$@" ;;
esac
greet "$sentence"

# Exports MYSQL_NAME. The image mariadb prefers a variable that begins with MARIADB_, and exports both.
variable() { # NAME DEFAULT [NAME-IN-MARIADB]
  setting "MYSQL_$1" "$2"
  if [ "$image" = mariadb ]; then
    setting "MARIADB_${3:-$1}" "$(printenv "MYSQL_$1")"
    export "MYSQL_$1=$(printenv "MARIADB_${3:-$1}")"
  fi
}
for name in ROOT_PASSWORD ROOT_PASSWORD_HASH RANDOM_ROOT_PASSWORD DATABASE USER PASSWORD PASSWORD_HASH INITDB_SKIP_TZINFO; do
  variable "$name" ''
done
variable ROOT_HOST %
variable ALLOW_EMPTY_PASSWORD '' ALLOW_EMPTY_ROOT_PASSWORD

rm -rf "$TMPDIR/init"
mkdir -p "$TMPDIR/init/bin"
data=/var/lib/mysql
port=${MYSQL_TCP_PORT:-3306}

# The only option file consists of the defaults of the image and the mounted files. The machine's files are not read.
options=$TMPDIR/my.cnf
printf '[mysqld]\nskip-name-resolve\ncharacter-set-server=utf8mb4\n' > "$options"
etc=$SWARM_ROOT_DIR/etc
for file in "$etc/my.cnf" "$etc/mysql/my.cnf" "$etc/my.cnf.d"/*.cnf "$etc/mysql/mariadb.conf.d"/*.cnf \
  "$etc/mysql/mysql.conf.d"/*.cnf "$etc/mysql/conf.d"/*.cnf; do
  [ ! -f "$file" ] || with_paths "$file" | sed -E '/^[[:space:]]*(!include|user[[:space:]]*=)/d' >> "$options"
done
configured=$(awk -F '[ \t]*=[ \t]*' '/^\[/ { own = /mysqld|mariadb|server/ } own && $1 == "port" { port = $2 + 0 } END { print port }' "$options")
port=${configured:-$port}

# MariaDB before 11.4.5 lacks the collations of MySQL 8, which every dump names. This script for sed replaces them by the
# closest ones, except in rows of data.
collations=$TMPDIR/init/collations.sed
: > "$collations"
if [ "$product:$image" = mariadb:mysql ]; then
  echo '/^(INSERT|REPLACE|insert|replace) /b' > "$collations"
  for pair in ai_ci=unicode_520_nopad_ci as_ci=uca1400_nopad_as_ci as_cs=uca1400_nopad_as_cs bin=nopad_bin; do
    printf '%s\n' "s/((COLLAT|collat)[A-Za-z_-]*[ =\`'\"]+)utf8mb4_0900_${pair%=*}/\\1utf8mb4_${pair#*=}/g" >> "$collations"
  done
fi

# An option that only another product or version knows becomes a warning in the log.
LC_ALL=C sed -E -e '/^[[:space:]]*loose/!s/^[[:space:]]*([a-z])/loose-\1/' -f "$collations" "$options" > "$options.loose"
mv "$options.loose" "$options"
left=$#
while [ "$left" -gt 0 ]; do
  word=$1
  shift
  left=$((left - 1))
  # An option and its separate value become one word.
  case $word in --*=*) ;; --*)
    if [ "$left" -gt 0 ] && [ "${1#-}" = "$1" ]; then
      word=$word=$1
      shift
      left=$((left - 1))
    fi
  esac
  case $word in *_0900_*) word=$(printf '%s\n' "$word" | sed -E -f "$collations") ;; esac
  case $word in
    --port=*) port=${word#*=} ;;
    --datadir=*) data=${word#*=} ;;
    --user=*) ;;
    --loose*) set -- "$@" "$word" ;;
    --*) set -- "$@" "--loose-${word#--}" ;;
    *) set -- "$@" "$word" ;;
  esac
done
data=$(in_task "$data")
mkdir -p "$data"
set -- "--defaults-file=$options" "$@" "--datadir=$data" "--tmpdir=$TMPDIR" "--pid-file=$TMPDIR/mysql.pid" --skip-log-error
[ "$product" = mariadb ] || set -- "$@" --mysqlx=OFF
# The installer of MariaDB does not get this option, with which it would change the owner of the machine's plugins.
user=
[ "$(id -u)" != 0 ] || user=--user=root

quoted() { printf "'%s'" "$(printf '%s' "$1" | sed "s/[\\\\']/\\\\&/g")"; }

identified() { # PASSWORD HASH
  if [ -n "$2" ]; then printf 'IDENTIFIED BY PASSWORD %s' "$(quoted "$2")"; else printf 'IDENTIFIED BY %s' "$(quoted "$1")"; fi
}

accounts() {
  root=$(identified "$MYSQL_ROOT_PASSWORD" "$MYSQL_ROOT_PASSWORD_HASH")
  echo 'SET SESSION sql_log_bin = 0, sql_mode = DEFAULT;'
  [ "$product" = mysql ] || echo "DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@$(quoted "$(uname -n | sed 's/^localhost$/-/')");"
  if [ "$MYSQL_ROOT_HOST" != localhost ]; then
    printf '%s\n' "CREATE USER root@$(quoted "$MYSQL_ROOT_HOST") $root;"
    printf '%s\n' "GRANT ALL ON *.* TO root@$(quoted "$MYSQL_ROOT_HOST") WITH GRANT OPTION;"
  fi
  [ -z "$MYSQL_DATABASE" ] || printf 'CREATE DATABASE IF NOT EXISTS `%s`;\n' "$MYSQL_DATABASE"
  if [ -n "$MYSQL_USER" ] && [ -n "$MYSQL_PASSWORD$MYSQL_PASSWORD_HASH" ]; then
    printf '%s\n' "CREATE USER IF NOT EXISTS $(quoted "$MYSQL_USER")@'%' $(identified "$MYSQL_PASSWORD" "$MYSQL_PASSWORD_HASH");"
    [ -z "$MYSQL_DATABASE" ] ||
      printf 'GRANT ALL ON `%s`.* TO %s@"%%";\n' "$(printf '%s' "$MYSQL_DATABASE" | sed 's/_/\\_/g')" "$(quoted "$MYSQL_USER")"
  elif [ -n "$MYSQL_USER$MYSQL_PASSWORD" ]; then
    echo "warning: no user is created, because that needs both MYSQL_USER and MYSQL_PASSWORD" >&2
  fi
  # The init scripts need a password in clear text, so a hash is set after them.
  printf '%s\n' "ALTER USER root@localhost $(identified "$MYSQL_ROOT_PASSWORD" '');"
}

client() { # NAME-IN-MARIADB NAME-IN-MYSQL: gives the init scripts a client that finds only their own server
  if [ "$product" = mariadb ]; then real=$bin/$1; else real=$bin/$2; fi
  call="\"$real\" --no-defaults --socket=\"$TMPDIR/init/mysql.sock\" \"\$@\""
  {
    echo '#!/bin/sh'
    if [ "$1" = mariadb ] && [ -s "$collations" ]; then
      printf '%s\n' "case \" \$*\" in *' -e'* | *' --execute'*) ;; *) LC_ALL=C sed -E -f \"$collations\" | $call; exit ;; esac"
    fi
    printf 'exec %s\n' "$call"
  } > "$TMPDIR/init/bin/$1"
  chmod +x "$TMPDIR/init/bin/$1"
  ln -s "$1" "$TMPDIR/init/bin/$2"
}

SQL_CLIENT='MYSQL_PWD=$MYSQL_ROOT_PASSWORD mysql --protocol=socket -uroot -hlocalhost --default-character-set=utf8mb4 --comments ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"}'
run_sql_file() { eval "$SQL_CLIENT" < "$1"; }

# The installer splits each option at its spaces. Options with spaces hold SQL or lists, which the installer does not need.
install_mariadb() { # OPTION...
  for word; do
    shift
    case $word in --loose*[[:space:]]*) ;; *) set -- "$@" "$word" ;; esac
  done
  "$bin/mariadb-install-db" "$@" --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve \
    --default-time-zone=SYSTEM > "$TMPDIR/init/log" 2>&1 || fail "$(cat "$TMPDIR/init/log")"
}

initialize() {
  [ -n "$MYSQL_ROOT_PASSWORD$MYSQL_ROOT_PASSWORD_HASH$MYSQL_ALLOW_EMPTY_PASSWORD$MYSQL_RANDOM_ROOT_PASSWORD" ] ||
    fail "the database has no password: set MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD"
  [ "$image:$MYSQL_USER" != mysql:root ] || fail "MYSQL_USER cannot be root: remove it, and set MYSQL_ROOT_PASSWORD"
  if [ -n "$MYSQL_RANDOM_ROOT_PASSWORD" ]; then
    MYSQL_ROOT_PASSWORD=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
    echo "GENERATED ROOT PASSWORD: $MYSQL_ROOT_PASSWORD"
  fi
  # The marker lets the next start delete a half-initialized database. A folder with other files in it is never deleted.
  [ -n "$(ls -A "$data")" ] || touch "$data/.unfinished"
  if [ "$product" = mariadb ]; then
    install_mariadb "$@"
  else
    "$program" "$@" $user --initialize-insecure --default-time-zone=SYSTEM
  fi

  # The scripts get a server of their own, which no health check finds.
  "$program" "$@" $user --skip-networking --default-time-zone=SYSTEM --socket="$TMPDIR/init/mysql.sock" &
  server=$!
  client mariadb mysql
  client mariadb-admin mysqladmin
  client mariadb-dump mysqldump
  client mariadb-import mysqlimport
  PATH=$TMPDIR/init/bin:$PATH
  as_root() { MYSQL_PWD= mysql --protocol=socket -uroot -hlocalhost --default-character-set=utf8mb4 "$@"; }
  until as_root -e 'SELECT 1' > /dev/null 2>&1; do
    kill -0 "$server" 2> /dev/null || exit 1
    sleep 0.05
  done
  if [ -z "$MYSQL_INITDB_SKIP_TZINFO" ] && [ -d /usr/share/zoneinfo ]; then
    "$bin/$(if [ "$product" = mariadb ]; then echo mariadb-tzinfo-to-sql; else echo mysql_tzinfo_to_sql; fi)" \
      /usr/share/zoneinfo 2> /dev/null | as_root mysql
  fi
  accounts | as_root
  run_init_scripts C
  [ -z "$MYSQL_ROOT_PASSWORD_HASH" ] ||
    printf '%s\n' "ALTER USER root@localhost $(identified '' "$MYSQL_ROOT_PASSWORD_HASH");" | eval "$SQL_CLIENT"
  kill "$server"
  wait "$server"
  rm -f "$data/.unfinished"
}

# Unlike the images, never serve a database whose scripts have not all run.
if [ -e "$data/.unfinished" ]; then find "$data/" -mindepth 1 -delete; fi
[ -d "$data/mysql" ] || initialize "$@"
exec "$program" "$@" $user --port="$(machine_port "$port")" --socket="$TMPDIR/mysql.sock" \
  --bind-address="$(echo "$SWARM_TASK_ADDRESSES" | tr ' ' ,)"
