# FILE RESOURCE...: prints `unfenced RESOURCE` for each resource of DRBD that has neither a fencing policy with a handler nor a quorum.
# A dry run prints the options in effect. `drbdadm dump RESOURCE` would lack those of the section `common`.
while [ $# -gt 0 ]; do
  if calls=$(drbdadm --config-file "$1" --dry-run up "$2" </dev/null); then
    case $calls in
      *--quorum=majority* | *--quorum=all* | *--quorum=[1-9]*) ;;
      *--fencing=resource-*) drbdadm --config-file "$1" dump </dev/null | grep -q fence-peer || echo "unfenced $2" ;;
      *) echo "unfenced $2" ;;
    esac
  fi
  shift 2
done
