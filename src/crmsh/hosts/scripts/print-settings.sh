# Prints the files with the variables of the daemons, in the order of their unit.
for path in /etc/default/pacemaker /etc/sysconfig/pacemaker; do
  cat $path 2>/dev/null || :
  echo
done
