# The questions that a check can put to a host. `inquiry.ts` appends a call of `prepare`, and the questions. Invariants:
#
# 1. None starts, stops, mounts or writes anything. Of an agent, only the metadata are requested.
# 2. None follows a path into the folders that the cluster mounts, or into an automount: a process there would hold up the unmount.
# 3. A question that takes many paths starts one program for all of them. Each of its records ends with a null character.
#
# An empty answer means that nothing is known. The shell's own commands do all that they can, because a program costs far more.
set -f
export LC_ALL=C
cd / || exit

# FOLDER...: those of the cluster's storage. A unit can mount a folder with `noauto` itself.
prepare() {
  closed='|' mounts='|' links='|'
  while read -r _ folder type _; do
    mounts="$mounts$folder|"
    [ "$type" != autofs ] || closed="$closed$folder|"
  done </proc/self/mounts
  [ ! -r /etc/fstab ] || while read -r device folder _ options _; do
    case $device,$options, in '#'*) ;; *,noauto,*) closed="$closed${folder%/}|" ;; esac
  done </etc/fstab
  # A folder can have a link in its path.
  for folder; do
    resolve "$folder"
    closed="$closed$folder|$path|"
  done
  closed="$closed/run|/proc|/sys|"
}

# LINK: sets `target`.
read_link() {
  case $1 in /bin | /sbin | /lib | /lib64)
    # shellcheck disable=SC3013 # dash, bash and busybox have it
    if [ "$1" -ef "/usr$1" ]; then target=/usr$1 && return; fi
    ;;
  esac
  case $links in
    *"|$1>"*) target=${links#*"|$1>"} && target=${target%%|*} ;;
    *) target=$(readlink "$1") && links="$links$1>$target|" ;;
  esac
}

# PATH: follows its links to `path`. Fails at a closed folder: storage, or one whose files a start creates.
resolve() {
  rest=$1/ path='' hops=0
  while [ -n "$rest" ]; do
    part=${rest%%/*} rest=${rest#*/}
    case $part in '' | .) continue ;; ..) path=${path%/*} && continue ;; esac
    path=$path/$part
    case $closed in *"|$path|"*) return 1 ;; esac
    # A mount is no link, and can hang.
    case $mounts in *"|$path|"*) continue ;; esac
    if [ -L "$path" ] && [ $((hops += 1)) -le 40 ]; then
      read_link "$path"
      rest=$target/$rest path=${path%/*}
      case $target in /*) path= ;; esac
    fi
  done
  path=${path:-/}
}

# FILE: without the end of its last line, `read` fails but has read it.
print_file() { while IFS= read -r line || [ -n "$line" ]; do printf '%s\n' "$line"; done <"$1"; }

# PATH: its kind, and in a second line the path without links.
ask_locate() {
  resolve "$1" || return
  if [ -f "$path" ]; then echo file; elif [ -d "$path" ]; then echo folder; elif [ -e "$path" ]; then echo other; else echo missing; fi
  printf '%s\n' "$path"
}

# PATH: its fault, or `runs` and the line that names its interpreter.
ask_program() {
  resolve "$1" || return
  if [ ! -e "$path" ]; then echo missing
  elif [ ! -f "$path" ] || [ ! -x "$path" ]; then echo not executable
  elif [ ! -s "$path" ]; then echo empty
  else
    IFS= read -r line <"$path"
    case $line in '#!'*) printf 'runs %s\n' "${line#??}" ;; *) echo runs ;; esac
  fi
}

ask_search_path() { printf '%s\n' "$PATH"; }

# PATH: `text` and its lines, or `missing`.
ask_text() {
  resolve "$1" || return
  if [ ! -f "$path" ]; then echo missing; elif [ -r "$path" ]; then echo text && print_file "$path"; fi
}

ask_mounts() { print_file /proc/self/mounts; }

# The root of the key for digests. All nodes must derive the same one.
ask_key() { [ ! -s /etc/corosync/authkey ] || echo node-check | cat /etc/corosync/authkey - | sha256sum; }

# WORD...: the arguments of busctl. A guest can have no systemd at all.
ask_bus() { busctl "$@" || [ ! -d /run/systemd/system ] || echo failed; }

# UNIT...: a row for each, in JSON
ask_load_states() {
  busctl --json=short call -- org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager ListUnitsByNames as $# "$@"
}

# UNIT-FILE...: the lines that name a file for the output. No property has that path.
ask_outputs() {
  for file; do
    case $file in /run/*) ;; *) resolve "$file" || continue ;; esac
    [ ! -f "$file" ] || while read -r line || [ -n "$line" ]; do
      case $line in StandardOutput*=*:/* | StandardError*=*:/*) printf '%s\n' "$line" ;; esac
    done <"$file"
  done
}

# DATABASE NAME...: the entries, and the status of getent. 2 means that one is missing; others are failures of the look-up.
ask_entries() {
  getent -- "$@"
  echo "$?"
}

# PATH...: `CHANGED SIZE MODE OWNER:GROUP PATH`. This and the next three questions take paths from `locate`.
ask_status() { stat --printf '%Z %s %a %U:%G %n\0' -- "$@"; }

# FILE...: `DIGEST  FILE`
ask_digest() { sha256sum -z -- "$@"; }

# FOLDER...: `BLOCK-SIZE BLOCKS FREE INODES FREE FOLDER`
ask_room() { stat -f --printf '%S %b %a %c %d %n\0' -- "$@"; }

# FOLDER LIMIT: `KIND CHANGED SIZE MODE OWNER:GROUP`, the name, and the target of a link, for each entry. No mount is entered.
ask_folder() {
  folder=$1 limit=$2
  set --
  IFS='|'
  for other in $closed$mounts; do
    case $other in "$folder"/?*) set -- "$@" -path "$other" -prune -o ;; esac
  done
  unset IFS
  find "$folder" -xdev -mindepth 1 "$@" -printf '%y %C@ %s %m %u:%g\0%P\0%l\0' | head -z -n $((3 * limit))
}

# ACCOUNT GROUP TEST...: `passed TEST` or `failed TEST`. A test is `x` or `r`, and a path with its links, because the folder of a link can be closed.
ask_access() {
  account=$1 group=$2
  shift 2
  # shellcheck disable=SC2016 # for the shell of that account
  setpriv --reuid="$account" --regid="$group" --init-groups sh -c \
    'for test; do [ "-${test%%/*}" "${test#?}" ] && result=passed || result=failed; printf "%s %s\0" $result "$test"; done' sh "$@"
}

# PATH. See system/secrets/secret-store.ts.
ask_secret() {
  if [ ! -f "$1" ] || [ ! -f "$1.sign" ]; then echo missing && return; fi
  digest=$(tr -d '[:space:]' <"$1.sign" | tr A-F a-f)
  for ending in '\n' '[[:space:]]*'; do
    sum=$(sed -z "s/$ending\$//" "$1" | md5sum)
    [ "${sum%% *}" != "$digest" ] || return
  done
  echo damaged
}

# ENGINE IMAGE: `missing` if podman or docker answers that it lacks the image. Neither pulls it.
ask_image() {
  if [ "$1" = podman ]; then
    resolve /var/lib/containers/storage || return
    podman image exists -- "$2"
    [ $? != 1 ] || echo missing
  else
    resolve /var/lib/docker || return
    case $(docker image inspect --format '{{.Id}}' -- "$2" 2>&1) in *'No such image'*) echo missing ;; esac
  fi
}

# LINK TAG. udev has no link to a file system that another host has created, so `mount` then reads the disks, too.
ask_disk() {
  [ -e "$1" ] || blkid -c /dev/null -l -t "$2" >/dev/null
  [ $? != 2 ] || echo missing
}

# DEVICE: a folder at which it is mounted. By its number, because a disk has several names.
ask_mount_point() {
  resolve "$1" || return
  # shellcheck disable=SC2046 # three words
  set -- $(stat -c '%t %T %F' "$path")
  [ "$3" != block ] || while read -r _ _ number _ folder _; do
    if [ "$number" = "$((0x$1)):$((0x$2))" ]; then printf '%s\n' "$folder" && return; fi
  done </proc/self/mountinfo
}

ask_addresses() { ip -o addr | while read -r _ device _ address _; do echo "$device $address"; done; }

# INTERFACE: `yes` if it answers ARP requests for the addresses of other interfaces, and no firewall has a rule for ARP
ask_answers_arp() {
  for name in all "$1"; do [ "$(print_file "/proc/sys/net/ipv4/conf/$name/arp_ignore")" = 0 ] || return; done
  { ip -o link show dev "$1"; nft list ruleset; arptables-save; } | grep -Eq 'NOARP|(^|[[:space:]])arp |^-A' || echo yes
}

# PATH PROVIDER TYPE OCF-ROOT SEARCH-PATH, with the variables that the executor would set
ask_metadata() {
  if text=$(echo action=metadata | PYTHONDONTWRITEBYTECODE=1 OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 OCF_ROOT=$4 PATH=$5 \
    OCF_RESOURCE_PROVIDER=$2 OCF_RESOURCE_TYPE=$3 OCF_RESOURCE_INSTANCE=$3 "$1" ${2:+meta-data}); then
    case $text in
      # With the shortest prefix, dash would need 0.2 s for the text of IPaddr2.
      *'<resource-agent'*'<actions>'*) printf 'passed <actions>%s\n' "${text##*<actions>}" && return ;;
      *'<resource-agent'*) echo passed && return ;;
    esac
  fi
  echo failed
}

# TEXT. The message of a server can quote a password, so only its first path leaves the host.
name_failure() { echo failed "$(printf '%s\n' "$1" | grep -Eo "[ \"'[]/[A-Za-z0-9_./@+-]+" | head -n 1 | cut -c 2-)"; }

# PROGRAM FILE [OPTION...]. After the configuration and its certificates, `nginx -t` would create its logs, folders and pid file, and
# bind its addresses. An unknown directive ends it before that.
ask_nginx() {
  program=$1 file=$2
  shift 2
  resolve "$file" || return
  text=$("$program" -t -e stderr "$@" -c "$file" -g "include \"$file\"; end_of_check;" 2>&1)
  case $text in
    *'unknown directive "end_of_check"'*) echo passed ;;
    *'invalid option'*) ;;
    *) name_failure "$(printf '%s\n' "$text" | grep -F '[emerg]')" ;;
  esac
}

# PROGRAM -f FILE...
ask_haproxy() {
  program=$1
  shift
  for word; do [ "$word" = -f ] || resolve "$word" || return; done
  if text=$("$program" -c "$@" 2>&1); then echo passed; else name_failure "$(printf '%s\n' "$text" | grep -F ALERT)"; fi
}

# PROGRAM [-f FILE]. Not through apachectl, which creates folders; only a start needs those.
ask_apache() (
  program=$1
  shift
  resolve "${2:-/}" || exit
  # shellcheck source=/dev/null
  [ ! -r /etc/apache2/envvars ] || . /etc/apache2/envvars
  if text=$(APACHE_RUN_DIR=/run APACHE_LOCK_DIR=/run "$program" -t "$@" 2>&1); then echo passed && exit; fi
  case $text in *DefaultRuntimeDir* | */run/*) ;; *) name_failure "$text" ;; esac
)
