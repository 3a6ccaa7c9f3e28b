# DISKS UNIT...: prints which unit pulls in which, beginning with these units and with all timers, sockets, paths and automounts.
# DISKS has one name in each line. The lines of the output:
#
#   link PATH                   a link such as multi-user.target.wants/shop.service, which also counts before systemd has loaded it
#   fstab SOURCE FOLDER OPTION...   a line of /etc/fstab, which also counts before that
#   PROPERTY=VALUE              a property of a unit; an empty line ends the unit
#   disk PATH NAME              the path of a disk without links
disks=$1
shift
pulling=Wants,Requires,BindsTo,Upholds,Triggers,OnFailure,OnSuccess

print_links() {
  for link in /etc/systemd/system/*.wants/* /etc/systemd/system/*.requires/* /etc/systemd/system/*.upholds/*; do
    # The name of a template would make systemctl fail.
    case $link in *@.*) continue ;; esac
    [ ! -L "$link" ] || printf 'link %s\n' "$link"
  done
}

# The source of a file server and the other options can have a password, so they stay on the host.
print_fstab() (
  set -f
  grep '^[[:space:]]*[^#[:space:]]' /etc/fstab | while read -r source folder _ options _; do
    case $source in /[!/]* | UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) ;; *) source=- ;; esac
    printf 'fstab %s %s' "$source" "$folder"
    # shellcheck disable=SC2086 # split at the commas
    for option in $(IFS=, && printf '%s\n' $options); do
      case $option in noauto | x-systemd.*) printf ' %s' "$option" ;; esac
    done
    echo
  done
)

# NAMES: one in each line. systemd unloads a unit that nothing needs, so each round names the units that the last one has pulled in.
print_units() (
  set -f
  names=$1 seen=
  while [ -n "$names" ]; do
    # systemd quotes a name with a backslash.
    # shellcheck disable=SC2086 # a list of units
    units=$(systemctl show -p "Id,Names,ActiveState,FragmentPath,SourcePath,What,Where,RequiresMountsFor,WantsMountsFor,$pulling" -- $names | tr -d '"' | tr -s '\134')
    printf '\n%s\n\n' "$units"
    seen=$(printf '%s\n' "$seen" "$names" && printf '%s\n' "$units" | sed -n 's/^Id=//p')
    names=$(printf '%s\n' "$units" | sed -nE "s/^($(echo "$pulling" | tr , '|'))=//p" | tr ' ' '\n' | sort -u | grep -vxF -e "$seen" | grep -Ev '^$|\.(device|slice)$')
  done
)

# One disk has several names. This reads only links in /dev: a disk or a mount can hang.
print_disks() {
  sort -u | while IFS= read -r name; do
    case $name in
      UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) path="/dev/disk/by-$(echo "${name%%=*}" | tr '[:upper:]' '[:lower:]')/$(echo "${name#*=}" | tr -d '"')" ;;
      /dev/*) path=$name ;;
      *) continue ;;
    esac
    printf 'disk %s %s\n' "$(readlink -m "$path")" "$name"
  done
}

links=$(print_links)
graph=$(
  printf '%s\n' "$links"
  print_fstab
  print_units "$(printf '%s\n' "$@" '*.timer' '*.socket' '*.path' '*.automount' && printf '%s\n' "$links" | sed 's|.*/||')"
)
printf '%s\n\n' "$graph"
{ printf '%s\n' "$disks" && printf '%s\n' "$graph" | sed -n 's/^What=//p; s/^fstab \([^ ]*\).*/\1/p'; } | print_disks
