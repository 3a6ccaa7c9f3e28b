# TARGETS DEVICE FOLDER...: prints `device PATH` for each of these file systems, and `mount ORIGIN STARTER DEVICE FOLDER` for the mounts of a boot.
targets=$1
shift

# One disk has several names. This reads only links in /dev: a disk or a mount can hang.
resolve() {
  case $1 in
    UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) readlink -m "/dev/disk/by-$(echo "${1%%=*}" | tr '[:upper:]' '[:lower:]')/$(echo "${1#*=}" | tr -d '"')" ;;
    /dev/*) readlink -m "$1" ;;
    *) echo - ;;
  esac
}

# UNIT...: prints the unit through which a boot starts one of these. A link also counts before systemd has loaded it.
find_starter() {
  seen=
  while [ $# -gt 0 ]; do
    name=$1
    shift
    case $seen in *"|$name|"*) continue ;; esac
    seen="$seen|$name|"
    # systemd quotes a name with a backslash.
    others=$(systemctl show --value -p WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy -- "$name" | tr -d '"' | tr -s '\134' | tr '\n' ' ')
    for target in $targets; do
      case " $others" in *" $target.target "*) ;; *) [ -L "/etc/systemd/system/$target.target.wants/$name" ] || continue ;; esac
      printf %s "$name"
      return
    done
    # shellcheck disable=SC2086 # a list of units
    set -- "$@" $others
  done
}

# Only the units of the cluster's disks and folders are worth the search for a starter.
claimed=
while [ $# -gt 0 ]; do
  device=$(resolve "$1")
  printf 'device %s\n' "$device"
  claimed="$claimed|$2|"
  [ "$device" = - ] || claimed="$claimed$device|"
  shift 2
done

# The options can have a password, so they stay on the host.
grep '^[[:space:]]*[^#[:space:]]' /etc/fstab | while read -r device folder _ options _; do
  case ,$options, in *,x-systemd.automount,*) ;; *,noauto,*) continue ;; esac
  printf 'mount /etc/fstab - %s %s\n' "$(resolve "$device")" "$folder"
done

# systemd also has a unit for each mount that the cluster has made, but no file for it. A generated unit stays after its line has
# left /etc/fstab, and a transient one ends with the host.
systemctl list-unit-files --no-legend --full '*.mount' | while read -r unit state _; do
  case $state in generated | transient | masked*) continue ;; esac
  settings=$(systemctl show -p LoadState,What,Where -- "$unit")
  case $settings in *LoadState=loaded*) ;; *) continue ;; esac
  device=$(resolve "$(printf '%s\n' "$settings" | sed -n 's/^What=//p')")
  folder=$(printf '%s\n' "$settings" | sed -n 's/^Where=//p')
  case $claimed in *"|$device|"* | *"|$folder|"*) ;; *) continue ;; esac
  starter=$(find_starter "$unit" "${unit%.mount}.automount")
  [ -z "$starter" ] || printf 'mount %s %s %s %s\n' "$unit" "$starter" "$device" "$folder"
done
