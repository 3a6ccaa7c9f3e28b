# FILE RESOURCE...: prints `module 9` for that version of the kernel's module. Then it prints `unfenced RESOURCE` for each resource of DRBD
# that has neither a fencing policy with a handler nor a quorum, and `old-handler RESOURCE` if the handler is that of another version.
# A dry run prints the options in effect. `drbdadm dump RESOURCE` would lack those of the section `common`.
module=''
! drbdadm --version </dev/null | grep -q '^DRBD_KERNEL_VERSION_CODE=0x09' || module=9
echo "module $module"

check_handler() {
  if [ "$module" != 9 ]; then
    drbdadm --config-file "$1" dump </dev/null | grep -q fence-peer || echo "unfenced $2"
    return
  fi

  case $(drbdadm --config-file "$1" --dry-run fence-peer "$2" </dev/null) in
    '') echo "unfenced $2" ;;
    */crm-fence-peer.sh*) echo "old-handler $2" ;;
  esac
}

while [ $# -gt 0 ]; do
  if calls=$(drbdadm --config-file "$1" --dry-run up "$2" </dev/null); then
    case $calls in
      *--quorum=majority* | *--quorum=all* | *--quorum=[1-9]*) ;;
      *--fencing=resource-*) check_handler "$1" "$2" ;;
      *) echo "unfenced $2" ;;
    esac
  fi
  shift 2
done
