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
} from '../../test/support/hosts/script-hosts.ts';
import { listRejections } from '../crmsh/agents/before-write.ts';
import { selectRefusals } from '../planning/risks/finding.ts';

/** The cluster does not answer here, so the shell inspects the hosts by ssh. */
async function listRefusalsOf(context, host, before: string, update: string) {
  const { session, takeErrors, commands } = createHosts(context, host);
  session.request = async () => ({ ok: false, refusal: 'unsupported', message: 'no inspection' });
  const { cib } = start(before);
  const risks = await listRejections(session, { before: cib, after: load(cib, update) });
  const refusals = selectRefusals(risks).map(({ message }) => message);
  return { refusals: refusals.join('\n'), warnings: takeErrors(), commands };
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

for (const [title, update, host, expected] of [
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
