# DISK...: prints how multipath treats the requests to these disks. It reads no disk.
#
#   below DEVICE DISK               a device of the kernel on which the disk is built, or its own
#   map DEVICE QUEUEING; FEATURES   a map of multipath
#   interval SECONDS                the time between two tests of a failed path
command -v multipathd >/dev/null && {
  for disk; do
    lsblk -nsro KNAME "$disk" | while read -r device; do printf 'below %s %s\n' "$device" "$disk"; done
  done
  timeout 10 multipathd show maps raw format 'map %d %Q; %f'
  timeout 10 multipathd show config | sed -n 's/^[[:space:]]*polling_interval[[:space:]]*/interval /p'
}
