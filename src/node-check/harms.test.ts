import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../test/support/clusters/paper-cluster.ts';
import {
  autostart,
  createHosts,
  ENABLED,
  FILES,
  initScript,
  MACHINE,
  NFS,
  SHOP,
  start,
  VIP,
  withUnits,
} from '../../test/support/hosts/script-hosts.ts';
import { listHostFindings } from '../crmsh/agents/before-write.ts';
import { selectRefusals } from '../planning/risks/finding.ts';

/** The cluster does not answer here, so the shell inspects the hosts by ssh. */
async function listRefusalsOf(context, host, before: string, update: string) {
  const { session, commands } = createHosts(context, host);
  session.request = async () => ({ ok: false, refusal: 'unsupported', message: 'no inspection' });
  const { cib } = start(before);
  const risks = await listHostFindings(session, { before: cib, after: load(cib, update) });
  const refusals = selectRefusals(risks).map(({ message }) => message);
  const warnings = risks.filter(({ verdict }) => verdict === 'warned').map(({ message }) => message);
  return { refusals: refusals.join('\n'), warnings: warnings.join('\n'), commands };
}

const drbdadm = (options: string, handlers = '') => ({
  shell: `drbdadm() { case $* in *dump) echo '${handlers}' ;; *) echo 'drbdsetup attach 0 ${options}' ;; esac; }`,
});
const MIRROR = 'primitive mirror ocf:linbit:drbd drbd_resource=r0';
const MARIADB = 'primitive db mysql datadir=/etc/db/data';
const MARIADB_ON_DISK = `${MARIADB}\nprimitive files Filesystem device=/dev/drbd0 directory=/etc/db`;
const FILES_IN_ETC = 'primitive files Filesystem device=/dev/drbd0 directory=/etc/shop';
const NOT_MOUNTED = { shell: 'mountpoint() { false; }' };
const TABLES = {
  '/etc/db/data/shop/db.opt': '',
  '/etc/db/data/mysql/db.opt': '',
  ...NOT_MOUNTED,
};
const ADDRESSED = `\n${VIP}\ngroup shop db vip`;
const listening = (...addresses: string[]) => ({
  shell: `my_print_defaults() { printf -- '--bind-address=%s\\n' ${addresses.join(' ')}; }`,
});
const mountedOn = (...folders: string[]) => ({ shell: `findmnt() { printf '%s\\n' ${folders.join(' ')}; }` });
const PROXY = `${SHOP} meta check-url=http://localhost/ check-attribute=serves\nclone shops shop`;
const ACCEPTED = /^$/;
const NOAUTO = '/dev/sdb /srv/data xfs noauto\n';
const fstab = (line: string) => ({ '/etc/fstab': `${NOAUTO}${line}\n` });
const atBoot = (properties: string) =>
  withUnits({ 'multi-user.target': 'Wants=other.service', 'other.service': properties });
const job = (properties: string, timer = 'ActiveState=active') =>
  withUnits({ 'job.timer': `Triggers=job.service; ${timer}`, 'job.service': properties });
const EXPORT = 'primitive share exportfs directory=/srv/share';
const WIKI = 'primitive wiki systemd:wiki';
const WIKI_WANTS_SHOP = withUnits({ 'wiki.service': 'Wants=shop.service' });
const SHOP_ON_DISK = { ...fstab(''), ...withUnits({ 'shop.service': 'RequiresMountsFor=/srv/data/shop' }) };

for (const [title, update, host, expected] of [
  ...['Wants', 'Requires', 'BindsTo', 'Upholds', 'OnFailure'].map(name => [
    `a unit in ${name}= of an enabled one`,
    SHOP,
    atBoot(`${name}=shop.service`),
    /^node1, node2: other.service pulls in shop.service, /,
  ]),
  [
    'a unit that the job of a timer needs',
    SHOP,
    job('Requires=shop.service'),
    /job.service, which job.timer starts,/,
  ],
  [
    'a unit that the job of an unused timer needs',
    SHOP,
    job('Requires=shop.service', 'ActiveState=inactive'),
    ACCEPTED,
  ],
  [
    'a unit with an active socket',
    SHOP,
    withUnits({ 'web.socket': 'Triggers=shop.service; ActiveState=active' }),
    /web.socket is active, .*"systemctl stop web.socket"/,
  ],
  [
    'a unit that starts its own socket',
    SHOP,
    withUnits({
      'shop.socket': 'Triggers=shop.service; ActiveState=active',
      'shop.service': 'Requires=shop.socket',
    }),
    ACCEPTED,
  ],
  ['a unit that its own group pulls in', `${SHOP}\n${WIKI}\ngroup site shop wiki`, WIKI_WANTS_SHOP, ACCEPTED],
  [
    'a unit that another service pulls in',
    `${SHOP}\n${WIKI}`,
    WIKI_WANTS_SHOP,
    /^[^\n]*wiki.service pulls in shop.service, but[^\n]*$/,
  ],
  [
    'a unit that a clone pulls in',
    `${SHOP}\n${WIKI}\nclone wikis wiki\ncolocation c inf: shop wikis`,
    WIKI_WANTS_SHOP,
    /wiki.service pulls in shop.service/,
  ],
  ['a unit that pulls in a clone', `${SHOP}\n${WIKI}\nclone shops shop`, WIKI_WANTS_SHOP, ACCEPTED],
  [
    'a disk with noauto and a bind line',
    FILES,
    fstab('/srv/data/www /www none bind'),
    /line for \/www in .* makes systemd mount \/srv\/data/,
  ],
  [
    'a disk with noauto and a bind line with noauto',
    FILES,
    fstab('/srv/data/www /www none bind,noauto'),
    ACCEPTED,
  ],
  ['a disk with noauto below another mount', FILES, fstab('/dev/sdc /srv xfs defaults'), ACCEPTED],
  [
    'a disk with noauto above another mount',
    FILES,
    fstab('tmpfs /srv/data/tmp tmpfs defaults'),
    /makes systemd mount/,
  ],
  ['a disk with noauto and a swap file', FILES, fstab('/srv/data/swap none swap sw'), /makes systemd mount/],
  [
    'a disk with noauto that another line names',
    FILES,
    fstab('nas:/a /a nfs x-systemd.requires-mounts-for=/srv/data'),
    /makes systemd mount/,
  ],
  [
    'a disk with noauto that an enabled unit needs',
    FILES,
    { ...fstab(''), ...atBoot('RequiresMountsFor=/srv/data/a') },
    /other.service makes systemd mount \/srv\/data/,
  ],
  [
    'a disk without a line that an enabled unit needs',
    FILES,
    atBoot('RequiresMountsFor=/srv/data/a'),
    ACCEPTED,
  ],
  [
    'a disk whose noauto systemd has not read yet',
    FILES,
    {
      ...fstab(''),
      ...withUnits({
        'local-fs.target': 'Requires=srv-data.mount',
        'srv-data.mount': 'SourcePath=/etc/fstab',
      }),
    },
    ACCEPTED,
  ],
  [
    'a disk with noauto that its own unit needs',
    `${FILES}\n${SHOP}\ngroup site files shop`,
    SHOP_ON_DISK,
    ACCEPTED,
  ],
  [
    'a disk with noauto that another service needs',
    `${FILES}\n${SHOP}`,
    SHOP_ON_DISK,
    /shop.service pulls in the line for \/srv\/data/,
  ],
  [
    'an enabled unit',
    SHOP,
    ENABLED,
    /^node1, node2: shop.service is enabled, .*"systemctl disable shop.service"/,
  ],
  ['a disabled unit', SHOP, {}, /^$/],
  ['an enabled unit on all nodes', `${SHOP}\nclone shops shop`, ENABLED, /^$/],
  ['an enabled unit that guides an address', PROXY, ENABLED, /before its address has left/],
  ['a machine with autostart', MACHINE, autostart('mail'), /virsh autostart --disable mail/],
  ['a disk in fstab', FILES, { '/etc/fstab': '/dev/sdb /srv/data xfs defaults' }, /fstab mounts/],
  ['a disk in fstab with noauto', FILES, { '/etc/fstab': '/dev/sdb /srv/data xfs noauto' }, /^$/],
  [
    'a disk over local files',
    FILES_IN_ETC,
    { '/etc/shop/a/orders': 'paid', ...NOT_MOUNTED },
    /would hide the files in \/etc\/shop, such as \/etc\/shop\/a\/orders/,
  ],
  [
    'a disk that is mounted elsewhere',
    FILES,
    mountedOn('/data', '/data/a'),
    /mounted on \/data, .*"umount '\/data\/a' '\/data'"/,
  ],
  ['a disk in its own folder', FILES, mountedOn('/srv/data', '/var/lib/nfs'), /^$/],
  [
    'a mounted disk of GFS2',
    'primitive files Filesystem device=/dev/a directory=/a fstype=gfs2',
    mountedOn('/data'),
    /^$/,
  ],
  ['a disk over an empty file', FILES_IN_ETC, { '/etc/shop/.keep': '', ...NOT_MOUNTED }, /^$/],
  [
    'a disk that is mounted already',
    FILES_IN_ETC,
    { '/etc/shop/orders': 'paid', shell: 'mountpoint() { :; }' },
    /^$/,
  ],
  ['a disk over a new MariaDB', MARIADB_ON_DISK, { '/etc/db/data/ibdata1': 'stock', ...NOT_MOUNTED }, /^$/],
  ['a free address', VIP, {}, /^$/],
  ['the address of a host', 'primitive vip IPaddr2 ip=10.0.0.1', {}, /eth0 has the address 10.0.0.1,/],
  ['that address in a maintenance', 'primitive vip IPaddr2 ip=10.0.0.1 meta maintenance=true', {}, /^$/],
  [
    'an export that /etc/exports has',
    EXPORT,
    { '/etc/exports': '/srv/share/ *(rw)\n' },
    /exports also exports/,
  ],
  ['an export beside other lines', EXPORT, { '/etc/exports': '# /srv/share *\n/srv *(fsid=0)\n' }, ACCEPTED],
  ['an init script of NFS', NFS, initScript('+x'), /chmod -x/],
  ['DRBD without a policy', MIRROR, drbdadm(''), /r0 of DRBD has no fencing policy/],
  ['DRBD without a handler', MIRROR, drbdadm('--fencing=resource-only'), /no fencing policy/],
  ['DRBD with both', MIRROR, drbdadm('--fencing=resource-and-stonith', 'fence-peer x;'), /^$/],
  ['DRBD with a quorum', MIRROR, drbdadm('--quorum=majority'), /^$/],
  [
    'a disk over local databases',
    MARIADB_ON_DISK,
    TABLES,
    /would hide the databases in \/etc\/db\/data \(shop\)/,
  ],
  ['local databases without a new disk', MARIADB, TABLES, /^$/],
  [
    'MariaDB on the loopback',
    MARIADB + ADDRESSED,
    listening('127.0.0.1'),
    /db would listen only on 127.0.0.1/,
  ],
  ['MariaDB on the loopback without an address', MARIADB, listening('127.0.0.1'), /^$/],
  ['MariaDB that a later line opens', MARIADB + ADDRESSED, listening('127.0.0.1', '0.0.0.0'), /^$/],
  [
    'MariaDB that its command line opens',
    `${MARIADB} additional_parameters=--bind-address=0.0.0.0${ADDRESSED}`,
    listening('127.0.0.1'),
    /^$/,
  ],
  ['a silent host', SHOP, { shell: 'exit 255' }, /^node1, node2: the check for shop has no result/],
])
  test(`a change with ${title} is ${expected.test('') ? 'accepted' : 'refused'}`, async context => {
    const { refusals, warnings } = await listRefusalsOf(context, host, '', update);
    assert.match(refusals, expected);
    assert.doesNotMatch(warnings, /is enabled|fstab|autostart|fencing policy/);
  });

test('a change of the meta attributes of an enabled unit is accepted, and asks no host', async context => {
  const update = `${SHOP} meta priority=1 op monitor interval=5`;
  const { refusals, commands } = await listRefusalsOf(context, ENABLED, SHOP, update);
  assert.equal(refusals, '');
  assert.deepEqual(commands, []);
});

test('a new folder for a disk that the cluster has mounted is accepted', async context => {
  const update = FILES.replace('/srv/data', '/srv/other');
  assert.equal((await listRefusalsOf(context, mountedOn('/srv/data'), FILES, update)).refusals, '');
});

test('a new unit that pulls in the unit of an existing service is refused', async context => {
  const { refusals } = await listRefusalsOf(context, WIKI_WANTS_SHOP, SHOP, WIKI);
  assert.match(refusals, /wiki.service pulls in shop.service/);
});

test('a unit that no host has is refused, unless its resource stays stopped', async context => {
  const inspect = (states: readonly string[], update = SHOP) =>
    listRefusalsOf(context, { states }, '', update);

  const nowhere = await inspect(['not-found', 'not-found']);
  assert.match(
    nowhere.refusals,
    /^no node can start shop, because shop.service is not installed on node1, node2; /,
  );
  assert.equal(nowhere.warnings, '');
  const banned = await inspect(['masked', 'loaded'], `${SHOP}\nlocation never shop -inf: node2`);
  assert.match(banned.refusals, /because shop.service is masked on node1; /);

  for (const { refusals, warnings } of [
    await inspect(['not-found', 'loaded']),
    await inspect(['not-found', 'not-found'], `${SHOP} meta target-role=Stopped`),
  ]) {
    assert.equal(refusals, '');
    assert.match(warnings, /shop cannot start there, because shop.service is not installed/);
  }
});

/** Each neighbour answers with this hardware address. node1 can have the address itself. */
const withNeighbour = ({ router = '02:fe', ownAddress = '10.0.0.1' } = {}) => ({
  shell: `sleep() { :; }
ip() {
  case "$*" in
    '-o addr') [ $host != node1 ] || echo '2: eth0    inet ${ownAddress}/24 scope global' ;;
    '-o route get '*) echo "$4 dev eth0 src 10.0.0.1" ;;
    '-o route') echo 'default via 10.0.0.254 dev eth0' ;;
    'neigh show to 10.0.0.254 '*) echo '10.0.0.254 lladdr ${router} STALE' ;;
    *'nud reachable') echo "$4 lladdr 02:07 REACHABLE" ;;
  esac
}`,
});

for (const [title, update, host, expected] of [
  ['is refused', VIP, {}, /^node1, node2: another host \(02:07\) answers for 10.0.0.100, /],
  [
    'has one refusal if that is a node',
    VIP,
    { ownAddress: '10.0.0.100' },
    /^node1: eth0 has the address [^\n]*$/,
  ],
  ['is accepted if that is a router with proxy ARP', VIP, { router: '02:07' }, ACCEPTED],
  ['is accepted while it stays stopped', `${VIP} meta target-role=Stopped`, {}, ACCEPTED],
  ['is accepted in a maintenance', `${VIP}\nproperty maintenance-mode=true`, {}, ACCEPTED],
  ['is accepted without its ticket', `${VIP}\nrsc_ticket here site: vip`, {}, ACCEPTED],
  ['is accepted for an example', 'primitive vip IPaddr2 ip=192.0.2.9', {}, ACCEPTED],
] as const)
  test(`an address for which a neighbour answers ${title}`, async context =>
    assert.match((await listRefusalsOf(context, withNeighbour(host), '', update)).refusals, expected));
