# What the programs of the lab share: the state of a lab, and the power of its hosts.
#
# Each process of a lab is in the lab's control group. Processes are ended only through that group, never by their ids:
#
#   power-switch     serves the fence agents
#   node1            has a process exactly while node1 has power
#   node1/system     the processes of node1, and the root of its own control groups
#   relay-node1      delays the packets of node1

DEFAULT_FOLDER=/run/pacemaker-lab
MOUNT_NAME=pacemaker-lab
# The addresses from 10.77.0.90 are for services.
MAX_HOSTS=89
LIMIT_SECONDS=120
# A host that is back before Corosync's token timeout would never be seen as lost.
BOOT_SECONDS=2
ENTER=/usr/lib/lab/enter
SYSTEM_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
HOST_ENVIRONMENT=("PATH=$SYSTEM_PATH" HOME=/root USER=root LOGNAME=root LANG=C.UTF-8)

PATH=$SYSTEM_PATH
umask 022
PROGRAMS=${BASH_SOURCE[0]%/*}
[[ $PROGRAMS == /* ]] || PROGRAMS=$PWD/$PROGRAMS
export LAB_DIR=${LAB_DIR:-$DEFAULT_FOLDER}

fail() {
  echo "lab: $*" >&2
  exit 1
}

[[ $LAB_DIR =~ ^/[A-Za-z0-9_./-]+$ ]] || fail "LAB_DIR must be an absolute path of letters, digits and _./-"

# Sets `cgroup`.
open_lab() {
  read -r cgroup 2>/dev/null <"$LAB_DIR/cgroup" || fail "there is no lab in $LAB_DIR"
}

is_host() { [[ $1 =~ ^node[0-9]+$ && -d $LAB_DIR/$1 ]]; }

format_mac() { printf '02:00:0a:4d:00:%02x' "${1#node}"; }

on_switch() { nsenter --net="$LAB_DIR/switch" "$@"; }

is_populated() {
  local value
  read -r _ value 2>/dev/null <"$1/cgroup.events" && [ "$value" = 1 ]
}

has_power() { is_populated "$cgroup/$1"; }

# Starts a daemon in the control group $1. It keeps no file of the caller open: a test would wait for its output.
start_in_cgroup() (
  mkdir -p "$cgroup/$1"
  echo 0 >"$cgroup/$1/cgroup.procs"
  cd /
  env -i --default-signal PATH="$PATH" LAB_DIR="$LAB_DIR" setsid --fork "${@:2}" </dev/null >"$LAB_DIR/$1.log" 2>&1 8>&-
)

# Ends all processes of a control group, and removes it.
remove_cgroup() {
  local end=$((SECONDS + LIMIT_SECONDS))
  while [ -d "$1" ]; do
    ((SECONDS < end)) || fail "the processes of $1 do not end"
    echo 1 2>/dev/null >"$1/cgroup.kill" || true
    find "$1" -depth -type d -delete 2>/dev/null || sleep 0.02
  done
}

# Sets `pid` to the host's systemd. Fails until that has started its first unit, the socket of the journal.
find_init() {
  read -r pid 2>/dev/null <"$LAB_DIR/$1/pid" || return
  # After the end of a host, another process may get the id.
  [[ -d /proc/$pid/root/run/systemd/journal && $(<"/proc/$pid/cgroup") == *"/${cgroup##*/}/$1/system"* ]] 2>/dev/null
}

# The host begins to boot after $2 seconds.
power_on() {
  {
    flock 8
    has_power "$1" && return
    remove_cgroup "$cgroup/$1"
    start_in_cgroup "$1" "$PROGRAMS/run-host" "$1" "$2"
  } 8>"$LAB_DIR/$1/lock"
}

power_off() {
  {
    flock 8
    [ -d "$cgroup/$1" ] || return 0
    # The kernel closes the connections of killed processes. After a real power cut, no peer gets such a packet.
    echo 1 >"$cgroup/$1/cgroup.freeze"
    on_switch ip link set "$1" nomaster 2>/dev/null || true
    remove_cgroup "$cgroup/$1"
  } 8>"$LAB_DIR/$1/lock"
}
