# WATCHDOG DISK...: checks that sbd can start with these devices. It does not open the watchdog, which would start it.
fail() { printf '%s\n' "$1" >&2; exit 1; }
command -v sbd >/dev/null || fail 'the package sbd is not installed'
test -c "$1" || fail "there is no watchdog $1; -w names a device or a driver, such as softdog"
shift
[ $# -gt 0 ] || exit 0
for disk; do test -b "$disk" || fail "$disk is not a block device"; done
command -v fence_sbd >/dev/null || fail 'the agent fence_sbd is not installed'
test -z "$(stat -L -c %t:%T "$@" | sort | uniq -d)" || fail 'two of the paths are the same disk'
