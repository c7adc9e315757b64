# Functions for all scripts of the stand-ins. This text is put before each of them.
#
# A script is passed to sh as an argument. The runtime therefore replaces the target of a mount or a data folder wherever it
# begins a word in this text.
set -eu
tab=$(printf '\t')

fail() {
  echo "$1" >&2
  exit 1
}

# Prints the first lines of a server's log, and sets the time zone that the images have.
greet() { # SENTENCE-WITH-OCTAL-ESCAPES
  printf "$1\n"
  for name in ${STAND_IN_IGNORED:-}; do echo "warning: the variable $name has no effect on this stand-in"; done
  export TZ="${TZ:-Etc/UTC}"
}

# Exports a variable with its own value, the content of the file that NAME_FILE names, or the default.
setting() { # NAME DEFAULT
  value=$(printenv "$1" || true)
  file=$(printenv "$1_FILE" || true)
  [ -z "$value" ] || [ -z "$file" ] || fail "both $1 and $1_FILE are set: remove one"
  [ -z "$file" ] || value=$(cat "$file")
  export "$1=${value:-$2}"
  unset "$1_FILE"
}

# Prints the port that stands for a declared port. It is another one only where all tasks share one address.
machine_port() { # PORT
  printenv "SWARM_PORT_$1" || printf '%s\n' "$1"
}

# Replaces this shell by a program, with the values of its port options passed through machine_port.
exec_with_ports() { # SHORT-OPTION PROGRAM ARGUMENT...
  option=$1
  shift
  previous=
  for word; do
    shift
    case $previous:$word in
      "$option":[0-9]* | --port:[0-9]*) word=$(machine_port "$word") ;;
      *:--port=[0-9]* | -c:port=[0-9]*) word=${word%%=*}=$(machine_port "${word#*=}") ;;
    esac
    set -- "$@" "$word"
    previous=$word
  done
  exec "$@"
}

# Prints the host that a client of an exec command is to call. The swarm does not rewrite such a command, so a loopback address or
# the name of a service would lead to a server of this machine.
# SWARM_EXEC lists the addresses of the names in the command. The brackets keep the runtime from rewriting the patterns.
client_host() { # HOST
  case ${SWARM_EXEC:+exec}:$1 in
    exec:local[h]ost | exec:127.0.0.[1] | exec:::1 | 'exec:[::1]' | "exec:${HOSTNAME:-.}")
      printf '%s\n' "${SWARM_NETWORK_HOST:-$SWARM_TASK_ADDRESS}" ;;
    exec: | exec:*[./:]* | :*) printf '%s\n' "$1" ;;
    *)
      for known in $SWARM_EXEC; do [ "${known%=*}" != "$1" ] || { printf '%s\n' "${known#*=}" && return; }; done
      fail "'$1' is no service with one address on this task's networks: omit the host for this task, or pass an address"
      ;;
  esac
}

# Prints a URL whose host has passed through client_host, and whose port has passed through machine_port.
client_url() { # URL
  rest=${1#*://}
  authority=${rest%%[/?]*}
  place=${authority##*@}
  case $place in *:[0-9]*[0-9]) host=${place%:*} port=:$(machine_port "${place##*:}") ;; *) host=$place port= ;; esac
  host=$(client_host "$host") || exit 1
  printf '%s\n' "${1%%://*}://${authority%"$place"}$host$port${rest#"$authority"}"
}

# Replaces this shell by a client, with its hosts passed through client_host. The caller defines the function client_word,
# which changes the variable "word" if the client's own syntax names a host in it. The variable "previous" has the argument before it.
exec_client() { # PORT-OPTION PROGRAM ARGUMENT...
  previous=
  for word; do
    shift
    given=$word
    case ${SWARM_EXEC:+exec}:$previous:$word in
      exec:-h:* | exec:--host:*) word=$(client_host "$word") ;;
      exec:*) client_word ;;
    esac
    set -- "$@" "$word"
    previous=$given
  done
  exec_with_ports "$@"
}

# Passes the host in the variable "word" through client_host, if that is an option such as -hNAME or --host=NAME.
attached_host() {
  case $word in
    --host=*) word=--host=$(client_host "${word#*=}") ;;
    -h?*) word=-h$(client_host "${word#-h}") ;;
  esac
}

# Prints where a path of the container is on this machine. A path that no mount covers belongs to the task, not to the machine.
in_task() { # PATH
  while IFS=$tab read -r target source; do
    case $1/ in "${source:-$SWARM_ROOT_DIR}"/* | "$SWARM_ROOT_DIR"/*) printf '%s\n' "$1" && return ;; esac
  done << END
$SWARM_MOUNTS
END
  while IFS=$tab read -r target source; do
    case $1/ in "${target:-.}"/*) printf '%s\n' "$source${1#"$target"}" && return ;; esac
  done << END
$SWARM_MOUNTS
END
  printf '%s\n' "$SWARM_ROOT_DIR/${1#/}"
}

# Prints a file with the paths of mounts replaced in the lines that match a pattern in lower case.
with_paths() { # FILE [PATTERN]
  LINES_WITH_PATHS=${2:-.} LC_ALL=C awk '
    BEGIN {
      scripts = "/" "docker-entrypoint-initdb.d"
      count = split(ENVIRON["SWARM_MOUNTS"] "\n" scripts "\t" ENVIRON["SWARM_ROOT_DIR"] scripts, mounts, "\n")
      for (i = 1; i <= count; i++) { split(mounts[i], pair, "\t"); target[i] = pair[1]; source[i] = pair[2] }
    }
    !index($0, scripts) && tolower($0) !~ ENVIRON["LINES_WITH_PATHS"] { print; next }
    {
      done = ""
      rest = $0
      while (at = index(rest, "/")) {
        done = done substr(rest, 1, at - 1)
        rest = substr(rest, at)
        for (i = 1; i <= count; i++) {
          size = length(target[i])
          if (size && substr(rest, 1, size) == target[i] && substr(rest, size + 1, 1) !~ /[A-Za-z0-9_.-]/ &&
              done !~ /[A-Za-z0-9_.})\/]$/) break
        }
        done = done (i <= count ? source[i] : "/")
        rest = substr(rest, i <= count ? size + 1 : 2)
      }
      print done rest
    }' "$1"
}

# Runs the init scripts of a database. The caller defines the function run_sql_file, and SQL_CLIENT, a shell command that reads
# SQL from its input.
#
# The order is that of the locale: "create.sql" precedes "Insert.sql" in en_US, which ignores case and punctuation. It is
# computed here, because the machine may lack that locale.
run_init_scripts() { # en_US|C
  folder=$SWARM_ROOT_DIR/docker-entrypoint-initdb.d
  [ -d "$folder" ] || return 0
  ls "$folder/" | LC_ALL=C awk -v order="$1" '{
    key = tolower($0); gsub(/[^a-z0-9]/, "", key); print (order == "C" ? "" : key) "\t" $0
  }' | LC_ALL=C sort | cut -f 2- > "$TMPDIR/init/scripts"
  while read -r init_script <&3; do
    echo "running $init_script"
    run_init_script "$folder/$init_script" < /dev/null 3<&- || fail "the init script $init_script has failed: correct it"
  done 3< "$TMPDIR/init/scripts"
}

# Prints the path of a script, or of a copy if paths in it have to be replaced. Scripts look beside themselves, so the copy
# gets links to the neighbours of the original.
localized() { # FILE [PATTERN]
  copies=$(mktemp -d "$TMPDIR/init/copy.XXXXXX")
  with_paths "$@" > "$copies/${1##*/}"
  if ! grep -qF -e "$SWARM_ROOT_DIR" -e "$(printf '%s\n' "$SWARM_MOUNTS" | cut -f 2)" "$copies/${1##*/}"; then
    printf '%s\n' "$1"
    return
  fi
  [ ! -x "$1" ] || chmod +x "$copies/${1##*/}"
  for neighbour in "${1%/*}"/*; do [ "$neighbour" = "$1" ] || ln -s "$neighbour" "$copies/"; done
  printf '%s\n' "$copies/${1##*/}"
}

run_init_script() { # FILE
  case $1 in
    *.sh)
      script=$(localized "$1")
      if [ -x "$script" ]; then "$script"; else
        # The images source a script that is not executable, which lets it call their function for SQL.
        "$(command -v bash || command -v sh)" -ec "docker_process_sql() { $SQL_CLIENT \"\$@\"; }; . \"\$0\"" "$script"
      fi
      ;;
    # In other lines of SQL, a path is probably data.
    *.sql) run_sql_file "$(localized "$1" '^[ \t]*(.?copy|.i|.ir|source|load) |from ./|pg_read_|infile')" ;;
    *.sql.gz) gzip -t "$1" && gzip -dc "$1" | eval "$SQL_CLIENT" ;;
    *.sql.bz2) bzip2 -t "$1" && bzip2 -dc "$1" | eval "$SQL_CLIENT" ;;
    *.sql.xz) xz -t "$1" && xz -dc "$1" | eval "$SQL_CLIENT" ;;
    *.sql.zst) zstd -qt "$1" && zstd -dc "$1" | eval "$SQL_CLIENT" ;;
    *) echo "ignoring ${1##*/}" ;;
  esac
}
