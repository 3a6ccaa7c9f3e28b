# FOLDER: prints the labels of the programs there, and the domains of the daemons. Also in permissive mode, which a command or a boot can end.
if [ -e /sys/fs/selinux/enforce ] && [ -e "$1/scripts/selinux-module" ]; then
  for file in bin/pacemakerd bin/pacemaker-execd scripts/service-control; do echo "label $file $(stat -c %C "$1/$file")"; done
  for unit in pacemaker pacemaker-execd; do
    echo "domain $unit.service $(tr -d '\0' <"/proc/$(systemctl show -P MainPID $unit)/attr/current")"
  done
fi
