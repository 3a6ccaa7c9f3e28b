# PATH...: prints the enabled units, and a line for each file and folder of the cluster, among them these.
if [ ! -r /etc/corosync/corosync.conf ] || [ "$(id -u)" != 0 ]; then
  echo 'only root on a node can read the files of the cluster' >&2
  exit 1
fi
for unit in corosync pacemaker corosync-qdevice; do ! systemctl --quiet is-enabled $unit 2>/dev/null || echo "enabled $unit"; done
set -- /etc/corosync /etc/pacemaker "$@" \
  "$(sed -n 's/^[[:space:]]*keyfile:[[:space:]]*//p' /etc/corosync/corosync.conf)" \
  /etc/systemd/system/sbd.service.d /etc/modules-load.d/sbd-watchdog.conf
for name in pacemaker pacemaker-web corosync corosync-qdevice sbd; do set -- "$@" /etc/default/$name /etc/sysconfig/$name; done
# The certificates of a quorum server belong to another cluster.
for path; do
  [ ! -e "$path" ] || find -L "$path" -path /etc/corosync/qnetd -prune -o \( -type d -o -type f \) -print
done | LC_ALL=C sort -u | while IFS= read -r path; do
  content=-
  [ -d "$path" ] || content=:$(base64 -w0 "$path") || exit 1
  printf '%s %s %s\n' "$(stat -L -c '%a %U %G' "$path")" "$content" "$path"
done
