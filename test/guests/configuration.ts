/** The configuration of the examples: a database on a mirrored disk, and a load balancer. */
import { formatTuning } from '../../src/core/corosync/tuning.ts';

export const DATABASE_ADDRESS = '10.77.0.50';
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
  '/etc/drbd.d/data.res': `resource data {
  device /dev/drbd0;
  disk /dev/vdb;
  meta-disk internal;
  on node1 { address 10.77.0.1:7788; }
  on node2 { address 10.77.0.2:7788; }
}
`,
  '/etc/mysql/mariadb.conf.d/90-guest.cnf':
    '[mysqld]\nbind-address=0.0.0.0\ninnodb_log_file_size=8M\ninnodb_buffer_pool_size=16M\n',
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

/** Creates the mirrored disk with an empty database, for which any host may log in as `client`. */
export const PREPARE_DISK = {
  onBoth: 'modprobe drbd && drbdadm create-md --force data && drbdadm up data',
  onFirst: `
    drbdadm -- --clear-bitmap new-current-uuid data/0
    drbdadm primary data
    mkfs.ext4 -q /dev/drbd0
    mkdir -p /srv/database && mount /dev/drbd0 /srv/database
    mariadb-install-db --user=mysql --datadir=/srv/database/data --auth-root-authentication-method=normal
    printf "%s\\n" "use mysql;" "flush privileges;" "create user client;" "grant all on *.* to client;" |
      mariadbd --bootstrap --user=mysql --datadir=/srv/database/data
    umount /srv/database
    drbdadm secondary data`,
} as const;

export const operations = (monitor = 'interval=120s timeout=120s'): string =>
  `op start timeout=300s op stop timeout=300s op monitor ${monitor}`;

/** In the syntax of the crm shell. */
export const CONFIGURATION = `
property stonith-enabled=true fencing-watchdog-timeout=70s load-threshold=1000%
primitive disk ocf:linbit:drbd params drbd_resource=data \\
  ${operations('interval=119s role=Promoted timeout=120s')} op monitor interval=121s role=Unpromoted timeout=120s \\
  op promote timeout=300s op demote timeout=300s op notify timeout=120s
clone disks disk meta promotable=true clone-max=2 notify=true
primitive files ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/database fstype=ext4 ${operations()}
primitive address ocf:heartbeat:IPaddr2 params ip=${DATABASE_ADDRESS} cidr_netmask=24 ${operations()}
primitive server ocf:heartbeat:mysql \\
  params binary=/usr/sbin/mariadbd datadir=/srv/database/data socket=/run/mysqld/mysqld.sock pid=/run/mysqld/mysqld.pid \\
  ${operations()}
group database files address server
location no-disk-on-node3 disks -inf: node3
colocation database-on-disk inf: database disks:Promoted
order disk-before-database Mandatory: disks:promote database:start
primitive web ocf:heartbeat:nginx ${operations()}
clone webs web
primitive balanced-address ocf:heartbeat:IPaddr2 params ip=${BALANCED_ADDRESS} cidr_netmask=32 lvs_support=true ${operations()}
primitive balancer ocf:heartbeat:ldirectord params configfile=/etc/ha.d/ldirectord.cf ${operations()}
group balancing balanced-address balancer
`;
