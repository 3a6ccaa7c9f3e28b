# FOLDER COMMAND UNIT...: runs the command. Meanwhile systemd refuses a start of each unit that is not active on this host.
#
# The drop-in has the name of the one that the executor writes before each start. So a start by the cluster lifts the refusal at any
# moment, also after a kill of this script. A false condition would not do: that start still mounts the disks of the unit.
folder=$1 command=$2
shift 2
mark='# Written by Pacemaker during a deployment'

# shellcheck disable=SC2317 # The trap below calls it.
lift() {
  for unit; do
    file=$folder/$unit.d/50-pacemaker.conf
    if grep -qsx "$mark" "$file"; then rm -f "$file"; rmdir "${file%/*}" 2>/dev/null; fi
  done
  systemctl daemon-reload
}

guarded=
for unit; do
  if systemctl is-active --quiet "$unit"; then continue; fi
  file=$folder/$unit.d/50-pacemaker.conf
  (umask 022; mkdir -p "${file%/*}" && printf '%s\n' "$mark" '[Unit]' RefuseManualStart=yes >"$file.new") || exit
  # Unlike mv, this keeps a file that the executor has just written.
  ln "$file.new" "$file" 2>/dev/null
  rm "$file.new"
  if grep -qsx "$mark" "$file"; then guarded="$guarded $unit"; fi
done
if [ -z "$guarded" ]; then exec sh -c "$command"; fi

trap 'lift "$@"' EXIT
trap 'exit 143' HUP INT TERM
systemctl daemon-reload || exit
sh -c "$command" && exit
status=$?
echo "(a command cannot start or restart$guarded on this host: the service is not active here, and only the cluster starts it)"
exit $status
