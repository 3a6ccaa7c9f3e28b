# MOUNT-POINT FOLDER...: prints `INDEX NAME` for each folder in FOLDER that a mount on MOUNT-POINT would hide. That can be empty.
i=0
while [ $# -gt 0 ]; do
  if [ -n "$1" ] && ! mountpoint -q -- "$1"; then
    for path in "$2"/*/; do [ ! -d "$path" ] || echo "$i $(basename -- "$path")"; done
  fi
  i=$((i + 1))
  shift 2
done
