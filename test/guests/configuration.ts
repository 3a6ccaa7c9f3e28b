/** The configuration of Corosync, and that of a load balancer with watchdogs. */
import { formatTuning } from '../../src/core/corosync/tuning.ts';

export const BALANCED_ADDRESS = '10.77.0.100';

export const formatCorosyncConfiguration = (ids: readonly number[]): string => `totem {
  version: 2
  cluster_name: guests
  # Emulated processors are slow.
  token: 15000
${formatTuning(3)}
}
nodelist {
${ids.map(id => `  node {\n    name: node${id}\n    nodeid: ${id}\n    ring0_addr: 10.77.0.${id}\n  }`).join('\n')}
}
quorum {
  provider: corosync_votequorum
  two_node: ${Number(ids.length === 2)}
}
logging {
  to_syslog: yes
}
`;

/** Files on all guests. */
export const FILES: Readonly<Record<string, string>> = {
  '/etc/corosync/corosync.conf': formatCorosyncConfiguration([1, 2, 3]),
  '/etc/default/sbd': 'SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=30\nSBD_STARTMODE=always\n',
  '/etc/modules-load.d/watchdog.conf': 'softdog\n',
  '/etc/ha.d/ldirectord.cf': `checktimeout=60
negotiatetimeout=60
checkinterval=10
quiescent=no
virtual=${BALANCED_ADDRESS}:80
    real=10.77.0.1:80 gate
    real=10.77.0.2:80 gate
    real=10.77.0.3:80 gate
    scheduler=rr
    protocol=tcp
    checktype=connect
`,
  // Each server accepts packets for the balanced address, but only the balancer answers ARP requests for it.
  '/etc/systemd/system/balanced-address.service': `[Unit]
Before=pacemaker.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ExecStart=ip address add ${BALANCED_ADDRESS}/32 dev lo
[Install]
WantedBy=multi-user.target
`,
};

export const PREPARE_WEB_SERVER =
  'hostname >/var/www/html/index.html && systemctl enable --now balanced-address';

export const operations = (monitor = 'interval=120s timeout=120s'): string =>
  `op start timeout=300s op stop timeout=300s op monitor ${monitor}`;

/** In the syntax of the crm shell. */
export const CONFIGURATION = `
property stonith-enabled=true fencing-watchdog-timeout=70s load-threshold=1000%
primitive web ocf:heartbeat:nginx ${operations()}
clone webs web
primitive balanced-address ocf:heartbeat:IPaddr2 params ip=${BALANCED_ADDRESS} cidr_netmask=32 lvs_support=true ${operations()}
primitive balancer ocf:heartbeat:ldirectord params configfile=/etc/ha.d/ldirectord.cf ${operations()}
group balancing balanced-address balancer
`;
