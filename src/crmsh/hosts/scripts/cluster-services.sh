# Prints a line for each unit of the cluster, and the state of Corosync's links.
for unit in corosync pacemaker sbd; do
  state=$(systemctl is-active $unit 2>/dev/null)
  [ "$unit $state" = 'sbd inactive' ] || printf '%-10s %s\n' "$unit" "${state:-unknown}"
done
corosync-cfgtool -s
