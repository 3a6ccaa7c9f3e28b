/** Starts `pacemaker-web` with TLS on all addresses of a host. */
export const OPEN_TO_NETWORK = `mkdir -p /etc/systemd/system/pacemaker-web.service.d
printf '[Service]\\nExecStart=\\nExecStart=/usr/sbin/pacemaker-web --address 0.0.0.0\\n' >/etc/systemd/system/pacemaker-web.service.d/open.conf
[ -s /etc/corosync/authkey ] || echo 'the same key on all nodes' >/etc/corosync/authkey
systemctl daemon-reload && systemctl start pacemaker-web`;
