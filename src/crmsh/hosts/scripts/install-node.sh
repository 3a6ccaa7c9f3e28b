# The input has three lines: corosync.conf and its key in base64, and the units to enable. Also opens the firewall, and starts the cluster.
read -r configuration; read -r authkey; read -r enabled || exit
. ./reset-node.sh
. ../../../system/ssh/replace-file.sh
set -e
conf=/etc/corosync/corosync.conf
write() { echo "$1" | base64 -d | replace_file "$2" "$3" "$(echo "$1" | base64 -d | wc -c)"; }
[ -z "$authkey" ] || write "$authkey" /etc/corosync/authkey 400
write "$configuration" $conf 600
grep -Eq '^[[:space:]]*key[[:space:]]*:' $conf || chmod 644 $conf
. ./open-firewall.sh
values() { sed -En "s/^[[:space:]]*${1}[[:space:]]*:[[:space:]]*([^[:space:]]+).*/\1/p" $conf; }
# shellcheck disable=SC2046 # a word for each port
open_firewall "$(values 'ring._addr')" high-availability $(values mcastport | sed 's|$|/udp|')
for unit in corosync pacemaker corosync-qdevice; do
  case " $enabled " in *" $unit "*) systemctl --quiet enable $unit ;; *) systemctl --quiet disable $unit || : ;; esac 2>/dev/null
done
. ./start-cluster.sh
