for unit in corosync pacemaker corosync-qdevice sbd; do systemctl --quiet disable $unit 2>/dev/null; done
. ./reset-node.sh
