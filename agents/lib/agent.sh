# Common functions of the OCF agents in this project. POSIX shell.

: "${OCF_RESOURCE_INSTANCE:=undefined}"
: "${HA_RSCTMP:=/run/resource-agents}"
: "${OCF_EXIT_REASON_PREFIX:=ocf-exit-reason:}"

# Names and places of state files are those of Pacemaker's agents, so that each recognizes what the other has started.
# A host with several nodes has a folder for each of them.
case $HA_RSCTMP in
    /run/resource-agents | /var/run/resource-agents) state_folder=/run ;;
    *) state_folder=$HA_RSCTMP ;;
esac

OCF_SUCCESS=0
OCF_ERR_GENERIC=1
OCF_ERR_ARGS=2
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_PERM=4
OCF_ERR_INSTALLED=5
OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7
OCF_RUNNING_PROMOTED=8

log() {
    echo "$OCF_RESOURCE_INSTANCE: $*" >&2
}

# fail STATUS MESSAGE...: exits, with the message as exit reason for the cluster status.
fail() {
    status=$1
    shift
    echo "$OCF_EXIT_REASON_PREFIX$*" >&"${reason_stream:-2}"
    exit "$status"
}

is_true() {
    case $1 in
        yes|true|1|YES|TRUE|True|ja|on|ON) return 0 ;;
        *) return 1 ;;
    esac
}

# check_state FILE: creates the folder of a state file. Fails if it is not writable.
check_state() {
    folder=${1%/*}
    [ -d "$folder" ] || mkdir -p "$folder" 2>/dev/null
    [ -d "$folder" ] && [ -w "$folder" ] || fail $OCF_ERR_PERM "cannot write the state file $1"
}

# Runs a command-line tool of the cluster, from HA_SBIN_DIR if the executor has set it.
cluster_command() {
    command=$1
    shift
    if [ -n "${HA_SBIN_DIR:-}" ] && [ -x "$HA_SBIN_DIR/$command" ]; then
        "$HA_SBIN_DIR/$command" "$@"
    else
        "$command" "$@"
    fi
}

# start_trace ACTION: writes the shell's trace to a file, at the same place as the agents of resource-agents do.
start_trace() {
    trace_folder=${OCF_RESKEY_trace_dir:-/var/lib/heartbeat/trace_ra}/${0##*/}
    trace_file=$trace_folder/$OCF_RESOURCE_INSTANCE.$1.$(date +%F.%T)
    if mkdir -p "$trace_folder" && touch "$trace_file"; then
        # The exit reason must still reach the executor.
        exec 8>&2 2>>"$trace_file"
        reason_stream=8
        set -x
    else
        log "no trace: cannot write $trace_file"
    fi
}

# run_action ACTION: calls the function action_ACTION, with an underscore instead of a dash.
run_action() {
    case ${1:-} in
        meta-data) meta_data; exit $OCF_SUCCESS ;;
        usage|help) echo "usage: ${0##*/} {$ACTIONS}"; exit $OCF_SUCCESS ;;
    esac
    case " $ACTIONS " in
        *" ${1:-none} "*) ;;
        *) echo "usage: ${0##*/} {$ACTIONS}" >&2; exit $OCF_ERR_UNIMPLEMENTED ;;
    esac
    ! is_true "${OCF_RESKEY_trace_ra:-}" || start_trace "$1"
    case $1 in
        *-*) "action_${1%-*}_${1#*-}" ;;
        *) "action_$1" ;;
    esac
    exit $?
}
