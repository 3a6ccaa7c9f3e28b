# PORT CLUSTER: prints the status of the server, and its nodes of that cluster.
command -v corosync-qnetd >/dev/null || { echo 'the package corosync-qnetd is not installed' >&2; exit 1; }
[ -e /etc/corosync/qnetd/nssdb/qnetd-cacert.crt ] || corosync-qnetd-certutil -i >&2
. ./open-port.sh
corosync-qnetd-tool -s >/dev/null 2>&1 || systemctl --quiet enable --now corosync-qnetd || exit
corosync-qnetd-tool -s && corosync-qnetd-tool -l -c "$2"
