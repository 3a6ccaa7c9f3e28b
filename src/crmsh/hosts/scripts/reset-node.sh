# Stops the cluster's services and moves the files and the history of an earlier cluster away: the packages of some distributions start a
# cluster of one node. Prints the new folder of the files. The status 5 means that the unit is not installed.
# shellcheck disable=SC2174 # the mode is meant for the last folder
for unit in pacemaker corosync; do systemctl stop $unit || [ $? = 5 ] || exit 1; done
old=/var/lib/pacemaker/old-$(date +%Y%m%d-%H%M%S) moved=''
for file in /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf /etc/corosync/authkey; do
  [ -e "$file" ] || continue
  mkdir -p -m 750 "$old" && mv "$file" "$old" || exit 1
  moved=$old
done
for folder in /var/lib/pacemaker/events /var/lib/pacemaker/pengine /var/lib/pacemaker-web/history; do
  [ -n "$(ls -A "$folder" 2>/dev/null)" ] || continue
  mkdir -p -m 750 "$old" "$old/${folder##*/}" && find "$folder" -mindepth 1 -maxdepth 1 -exec mv -t "$old/${folder##*/}" {} + || exit 1
  moved=$old
done
systemctl try-restart pacemaker-web 2>/dev/null
echo "$moved"
