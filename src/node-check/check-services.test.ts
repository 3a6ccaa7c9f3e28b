import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  autostart,
  createHosts,
  ENABLED,
  enable,
  FILES,
  initScript,
  MACHINE,
  NFS,
  SHOP,
  start,
  VIP,
  withUnits,
} from '../../test/support/hosts/script-hosts.ts';
import { checkNodes } from '../crmsh/commands/node-checks.ts';

const NO_CABLE = { shell: 'flags=NO-CARRIER,BROADCAST,UP' };
const DATABASE = 'primitive db ocf:pacemaker:PostgreSQL pgdata=/data';
const postgresql = mode => ({
  ...enable('postgresql.service'),
  '/etc/postgresql/15/main/start.conf': `# auto: start it\n${mode}\n`,
  '/etc/postgresql/15/main/postgresql.conf': "data_directory = '/data'\t# comment\n",
});
const MARIADB =
  'primitive server ocf:pacemaker:MariaDB datadir=/lib/mysql\nclone shop server meta promotable=true';
const SECRET = { '/lib/mysql.cluster/secret': '"sesame"' };
const OTHER_NUMBERS = { shell: 'getent() { echo mysql:x:10$(echo $host | tr -dc 0-9):110; }' };
const mountUnit = (what, where, others = {}, file = 'FragmentPath=/usr/data.mount') =>
  withUnits({ 'data.mount': `What=${what}; Where=${where}; ${file}`, ...others });
const AT_BOOT = { 'multi-user.target': 'Wants=data.mount' };
const NONE = /^$/;
/** The hosts have no address in the network of these two. */
const foreign = (first = 'cidr_netmask=24', second = first) =>
  `primitive shop IPaddr2 ip=10.9.0.50 nic=eth0 ${first}\nprimitive wiki IPaddr2 ip=10.9.0.60 nic=eth0 ${second}`;
const promotion = (all, eth0) => ({
  '/proc/sys/net/ipv4/conf/all/promote_secondaries': `${all}\n`,
  '/proc/sys/net/ipv4/conf/eth0/promote_secondaries': `${eth0}\n`,
});
const NO_PROMOTION = promotion(0, 0);
/** Only node2 has this limit. */
const stopLimit = (seconds: number) => ({
  states: ['loaded', `loaded\nTimeoutStartUSec=90000000\nTimeoutStopUSec=${seconds * 1e6}`],
});
const RESETTING = `${VIP} meta reset-connections=true`;
/** A host on which only the shell's own commands and these functions exist, for the question of `command -v`. */
const resetting = (programs, destroy = 'CONFIG_INET_DIAG_DESTROY=y', account = 0) => ({
  '/boot/config-6.1': `CONFIG_INET_DIAG=m\n${destroy}\n`,
  shell: `uname() { echo 6.1; }; id() { echo ${account}; }; ${programs}
    command() { case $(type "$2") in *function*) ;; *) return 1 ;; esac; }`,
});
const SS = 'ss() { :; }';
const BOTH = `${SS}; nft() { :; }`;
const NO_TABLES = `${SS}; nft() { return 1; }`;

for (const [title, configuration, host, expected] of [
  [
    'an enabled unit',
    SHOP,
    ENABLED,
    /^WARNING: node1, node2: shop.service is enabled.*"systemctl disable shop.service"/,
  ],
  [
    'a slow unit with the usual timeout',
    SHOP,
    stopLimit(300),
    /^WARNING: node2: systemd gives shop 300 s to stop.* is 120 s.*\n$/,
  ],
  ['a slow unit with enough time', `${SHOP} op stop timeout=300s`, stopLimit(300), NONE],
  ['a slow unit with time from op_defaults', `${SHOP}\nop_defaults timeout=5min`, stopLimit(300), NONE],
  ['a slow unit on a banned node', `${SHOP}\nlocation ban shop -inf: node2`, stopLimit(300), NONE],
  ['a usual unit with the usual timeout', SHOP, stopLimit(90), NONE],
  [
    'a usual unit with a chosen timeout',
    `${SHOP} op stop timeout=30s`,
    stopLimit(90),
    /^INFO: node2: .* is 30 s/,
  ],
  ['a unit without a limit that has 100 s', `${SHOP} op stop timeout=100s`, stopLimit(2 ** 64 / 1e6), NONE],
  [
    'a unit that the job of a timer pulls in',
    SHOP,
    withUnits({
      'report.timer': 'Triggers=report.service; ActiveState=active',
      'report.service': 'Wants=shop.service',
    }),
    /report.service, which report.timer starts, pulls in shop.service/,
  ],
  [
    'a disk with noauto that a bind line pulls in',
    FILES,
    { '/etc/fstab': '/dev/sdb /srv/data ext4 noauto\n/srv/data/www /srv/www none bind\n' },
    /the line for \/srv\/www in \/etc\/fstab makes systemd mount \/srv\/data/,
  ],
  ['a disabled unit', SHOP, enable('other.service'), NONE],
  [
    'an enabled socket',
    SHOP,
    { ...enable('shop.socket', 'sockets'), ...withUnits({ 'shop.socket': 'Triggers=shop.service' }) },
    /shop.socket is enabled/,
  ],
  [
    'an enabled init script',
    'primitive shop lsb:shop',
    withUnits({ 'graphical.target': 'Wants=shop.service' }),
    /is enabled/,
  ],
  [
    'a mount unit from fstab',
    'primitive srv systemd:srv.mount',
    { '/etc/fstab': '/dev/sdb /srv xfs defaults' },
    /noauto/,
  ],
  ['a unit that only its own target wants', SHOP, enable('shop.service', 'app'), NONE],
  [
    'an enabled unit under another name',
    'primitive db systemd:mysql',
    enable('mariadb.service'),
    /mariadb.service is enabled/,
  ],
  ['the unit of an OCF agent', 'primitive web nginx', enable('nginx.service'), /a boot can start web/],
  [
    'a second server beside that unit',
    'primitive web nginx configfile=/srv/nginx.conf',
    enable('nginx.service'),
    NONE,
  ],
  ['the unit of a clone on all nodes', `${SHOP}\nclone shops shop`, ENABLED, NONE],
  [
    'the unit of a promotable clone',
    'primitive db galera\nclone dbs db meta promotable=true',
    enable('mariadb.service'),
    /^.*is enabled.*\n$/,
  ],
  ['a unit that the cluster only watches', `${SHOP} meta is-managed=false`, ENABLED, NONE],
  ['a unit in the maintenance mode', `${SHOP}\nproperty maintenance-mode=true`, ENABLED, /is enabled/],
  [
    'an enabled unit on a banned node',
    `${SHOP}\nlocation ban shop -inf: node2`,
    ENABLED,
    /node1, node2: shop.service is enabled/,
  ],
  [
    'a unit on a node without probes',
    `${SHOP}\nlocation ban shop resource-discovery=never -inf: node2`,
    ENABLED,
    /^WARNING: node1: /,
  ],
  ['a missing unit', SHOP, { states: ['loaded', 'not-found'] }, /^WARNING: node2: .*not installed/],
  [
    'a missing unit on a banned node',
    `${SHOP}\nlocation ban shop -inf: node2`,
    { states: ['loaded', 'not-found'] },
    NONE,
  ],
  [
    'a unit on a shared disk',
    `${FILES}\n${SHOP}\ngroup site files shop`,
    { states: ['not-found', 'not-found'], '/etc/systemd/system/shop.service': '->/srv/data/unit' },
    NONE,
  ],
  [
    'a missing unit beside a shared disk',
    `${FILES}\n${SHOP}\ngroup site files shop`,
    { states: ['not-found', 'not-found'] },
    /not installed/,
  ],
  ['a unit with a mistake', SHOP, { states: ['bad-setting', 'bad-setting'] }, /has a bad setting/],
  ['a masked unit', SHOP, { states: ['masked', 'masked'] }, /shop.service is masked/],
  [
    'a folder in fstab',
    FILES,
    { '/etc/fstab': 'nas:/x\t/srv/data/ nfs nofail' },
    /fstab mounts \/srv\/data at boot, so files/,
  ],
  [
    'a disk in fstab under another name',
    FILES,
    { '/etc/fstab': 'UUID="12" /mnt ext4\n', '/dev/disk/by-uuid/12': '->../../sdb' },
    /mounts \/mnt/,
  ],
  [
    'an automount',
    FILES,
    { '/etc/fstab': '/dev/sdb /mnt ext4 noauto,x-systemd.automount\n' },
    /mounts \/mnt/,
  ],
  [
    'noauto, a comment and another disk',
    FILES,
    { '/etc/fstab': '/dev/sdb /srv/data ext4 ro,noauto\n #/dev/sdb /srv/data\n/dev/sda / ext4\n' },
    NONE,
  ],
  [
    'a mount unit for the folder',
    FILES,
    mountUnit('nas:/x', '/srv/data', AT_BOOT),
    /data.mount mounts \/srv\/data at boot.*"systemctl disable data.mount"/,
  ],
  [
    'a mount unit for the disk under another name',
    FILES,
    { ...mountUnit('UUID=12', '/my data', AT_BOOT), '/dev/disk/by-uuid/12': '->../../sdb' },
    /mounts \/my data at boot/,
  ],
  [
    'an automount unit',
    FILES,
    mountUnit('/dev/sdb', '/data', {
      'local-fs.target': 'Wants=data.automount',
      'data.automount': 'Triggers=data.mount',
    }),
    /disable --now data.automount/,
  ],
  [
    'a mount unit whose link systemd has not loaded',
    FILES,
    { ...mountUnit('/dev/sdb', '/data', {}), ...enable('data.mount') },
    /disable data.mount/,
  ],
  [
    'a mount unit that an enabled service needs',
    FILES,
    mountUnit('/dev/sdb', '/data', {
      'multi-user.target': 'Wants="a\\\\x2db.service"',
      'a\\x2db.service': 'Requires=data.mount',
    }),
    /a\\x2db.service makes systemd mount \/data, .*delete data.mount/,
  ],
  [
    'a mount unit that no boot starts',
    FILES,
    mountUnit('/dev/sdb', '/data', { 'app.target': 'Wants=data.mount' }),
    NONE,
  ],
  ['a mount unit for another disk', FILES, mountUnit('/dev/sdc', '/data', AT_BOOT), NONE],
  [
    'the unit of a deleted line of fstab',
    FILES,
    mountUnit('/dev/sdb', '/data', AT_BOOT, 'FragmentPath=/usr/data.mount; SourcePath=/etc/fstab'),
    NONE,
  ],
  [
    'an automount of a mount unit of the cluster',
    'primitive srv systemd:srv.mount',
    { ...enable('srv.automount'), ...withUnits({ 'srv.automount': 'Triggers=srv.mount' }) },
    /disable --now srv.automount/,
  ],
  ['an address beside a dead link', VIP, {}, NONE],
  [
    'an address on a dead link',
    VIP,
    NO_CABLE,
    /node1: the link of eth0 is down, so no client reaches vip.*\n.*node2: .*would reach vip/,
  ],
  [
    'an IPv6 address on a link that is off',
    'primitive vip IPv6addr ipv6addr=FD00:0::9',
    { shell: 'flags=BROADCAST' },
    /eth0 is down/,
  ],
  [
    'a dead link on a node that the group avoids',
    `${VIP}\n${SHOP}\ngroup site vip shop\nlocation ban shop -inf: node2`,
    NO_CABLE,
    /^WARNING: node1: .*\n$/,
  ],
  [
    'a dead link on a node without an invitation',
    `${VIP}\nproperty symmetric-cluster=false`,
    NO_CABLE,
    /^WARNING: node1: .*\n$/,
  ],
  ['a missing interface', `${VIP} nic=eth7`, {}, /node2: .*eth7 is missing/],
  [
    'an interface that a resource creates',
    `${VIP} nic=wg0\nprimitive vpn systemd:wg-quick@wg0\ngroup site vpn vip`,
    {},
    NONE,
  ],
  ['an address without a network', 'primitive vip IPaddr2 ip=10.5.0.8', {}, /no interface is in the network/],
  ['an address with only a route', 'primitive vip IPaddr2 ip=10.5.0.9', {}, NONE],
  [
    'a static address',
    VIP,
    { '/etc/network/interfaces': '  address 10.0.0.100/24\n' },
    /interfaces adds the address of vip/,
  ],
  [
    'the address as a gateway',
    VIP,
    { '/etc/network/interfaces': 'address 10.0.0.10\ngateway 10.0.0.100\n' },
    NONE,
  ],
  [
    'two addresses in a network without one of the host',
    foreign(),
    NO_PROMOTION,
    /node1, node2: the stop of shop can also delete wiki, .*all.promote_secondaries=1.*\n.*of wiki can also delete shop/,
  ],
  [
    'such addresses with a dotted netmask',
    foreign('cidr_netmask=255.255.255.0', 'cidr_netmask=24'),
    NO_PROMOTION,
    /promote_sec/,
  ],
  [
    'such addresses while the host has both',
    foreign(''),
    {
      ...NO_PROMOTION,
      shell: `ip() { case $2 in
        link) echo '2: eth0: <UP,LOWER_UP>' ;;
        addr) echo '2: eth0 inet 10.9.0.50/24 scope global'; echo '2: eth0 inet 10.9.0.60/24 scope global secondary' ;;
      esac; }`,
    },
    /promote_sec/,
  ],
  ['such addresses with promote_secondaries for all', foreign(), promotion(1, 0), NONE],
  ['such addresses with promote_secondaries for the interface', foreign(), promotion(0, 1), NONE],
  ['such addresses without a common network', foreign('cidr_netmask=32'), NO_PROMOTION, NONE],
  [
    'such addresses with different netmasks',
    foreign('cidr_netmask=24', 'cidr_netmask=25'),
    NO_PROMOTION,
    NONE,
  ],
  ['such addresses with a wrong netmask', foreign('cidr_netmask=99'), NO_PROMOTION, NONE],
  ['such addresses in one group', `${foreign()}\ngroup site shop wiki`, NO_PROMOTION, NONE],
  [
    'such addresses that meet only on node1',
    `${foreign()}\nlocation ban wiki -inf: node2`,
    NO_PROMOTION,
    /^(?:WARNING: node1: .*\n){2}$/,
  ],
  [
    'two addresses beside that of the host',
    `${VIP}\nprimitive wiki IPaddr2 ip=10.0.0.101`,
    NO_PROMOTION,
    NONE,
  ],
  ['reset-connections with its programs', RESETTING, resetting(BOTH), NONE],
  ['an address without reset-connections and its programs', VIP, resetting(''), NONE],
  [
    'reset-connections without ss',
    RESETTING,
    resetting('nft() { :; }'),
    /vip leaves its clients.*ss is missing/,
  ],
  [
    'reset-connections without nft',
    RESETTING,
    resetting(SS),
    /^INFO: .*vip cannot hold.*nft is missing.*\n$/,
  ],
  [
    'reset-connections without nftables in the kernel',
    RESETTING,
    resetting(NO_TABLES),
    /kernel refuses nftables/,
  ],
  ['nftables that only root may list', RESETTING, resetting(NO_TABLES, undefined, 1000), NONE],
  [
    'reset-connections with a kernel that ends no socket',
    RESETTING,
    resetting(BOTH, '# CONFIG_INET_DIAG_DESTROY is not set'),
    /kernel lacks CONFIG_INET_DIAG_DESTROY/,
  ],
  ['reset-connections with an unknown kernel', RESETTING, { shell: resetting(BOTH).shell }, NONE],
  ['an init script for NFS', NFS, initScript('+x'), /"chmod -x \/etc\/init.d\/nfs"/],
  ['an init script that is not executable', NFS, initScript('-x'), NONE],
  ['an nfsdcld that stops with the server', NFS, initScript('+x', 'nfs-server.service'), NONE],
  ['an NFS server without a shared state', 'primitive nfs nfsserver', initScript('+x'), NONE],
  ['autostart of the machine', MACHINE, autostart('mail'), /virsh autostart --disable mail/],
  ['autostart of another machine', MACHINE, autostart('other'), NONE],
  [
    'no login for a migration',
    MACHINE,
    { shell: 'ssh() { [ $host = node1 ]; }' },
    /^WARNING: node2: vm cannot migrate to node1/,
  ],
  ['auto in start.conf', DATABASE, postgresql('auto'), /"manual" to \/etc\/postgresql\/15\/main\/start.conf/],
  [
    'auto in start.conf of a unit',
    'primitive db systemd:postgresql@15-main',
    postgresql('auto'),
    /start.conf/,
  ],
  ['manual in start.conf', DATABASE, postgresql('manual'), NONE],
  ['auto for another database', `${DATABASE}2`, postgresql('auto'), NONE],
  ['a prepared host of MariaDB', MARIADB, SECRET, NONE],
  [
    'an enabled unit of MariaDB',
    MARIADB,
    { ...SECRET, ...enable('mariadb.service') },
    /^WARNING: node1, node2: mariadb.service is enabled.*\n$/,
  ],
  [
    'a new host of MariaDB',
    MARIADB,
    {},
    /password for the replication is missing; "crm script run mariadb id=shop"/,
  ],
  [
    'a MariaDB without its secret',
    MARIADB,
    { '/lib/mysql.cluster/mark': '1' },
    /password for the replication/,
  ],
  [
    'a MariaDB whose data folder is a link',
    MARIADB,
    { '/lib/mysql': '->data', '/lib/data/ibdata1': '', '/lib/data.cluster/secret': '"sesame"' },
    NONE,
  ],
  [
    'a host that may run no MariaDB',
    `${MARIADB}\nlocation never shop -inf: node2`,
    {},
    /^WARNING: node1: [^\n]*\n$/,
  ],
  [
    'an unknown name',
    'primitive db galera wsrep_cluster_address="gcomm://a,b:4567,10.0.0.3" check_user=watch',
    {
      shell:
        'getent() { [ $2 = a ]; }; setpriv() { :; }; my_print_defaults() { echo --wsrep_sst_method=rsync; }',
    },
    /^.*name b does not resolve.*\n$/,
  ],
  [
    'different owners of a shared disk',
    `${FILES}\nprimitive db mysql\ngroup site files db`,
    OTHER_NUMBERS,
    /101:110 on node1, 102:110 on node2/,
  ],
  ['equal owners of a shared disk', `${FILES}\nprimitive db mysql\ngroup site files db`, {}, NONE],
  ['different owners of local disks', 'primitive db mysql', OTHER_NUMBERS, NONE],
  ['a silent host', SHOP, { shell: 'exit 255' }, /node2: the check is incomplete/],
])
  test(`the health ${expected === NONE ? 'accepts' : 'judges'} ${title}`, async context => {
    const { session, takeErrors } = createHosts(context, host);
    await checkNodes(session, start(configuration), [{ name: 'node1' }, { name: 'node2', host: 'node2' }]);
    assert.match(takeErrors(), expected);
  });
