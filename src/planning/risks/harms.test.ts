import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { removeObjects } from '../../core/crm-language/edit/remove-objects.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { applyAssumptions } from '../../core/rehearsal/node-loss.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { createPlan } from '../plan.ts';
import { listRefusals } from './risk.ts';

const now = instant(Date.UTC(2030, 0, 1));
const NODES =
  'node 1: n1\nnode 2: n2\nnode 3: n3\nprimitive power stonith:fence_apc\nrsc_defaults self-heal=true\n';
const DISK = { device: '/dev/disk/by-id/data', directory: '/srv', fstype: 'xfs' };

const fill = (name: string, values = {}) =>
  fillNamedTemplate(name, { id: 'shop', ip: '192.0.2.9', ...values }).text;
const formatShop = (values = {}) => fill('application', { unit: 'shop', ...values });
const formatFiles = (device: string) =>
  `primitive files ocf:heartbeat:Filesystem params device=${device} directory=/srv fstype=xfs\n`;
const formatServers = (agent: string, meta = '') =>
  `primitive server ocf:heartbeat:${agent}\nclone db server meta promotable=true ${meta}\n`;

const SHOP = formatShop();
const SHOP_WITH_DISK = formatShop(DISK);
const HEALED_SHOP = formatShop({ 'self-heal': 'true' });
const HEALED_SHOP_WITH_DISK = formatShop({ ...DISK, 'self-heal': 'true' });
const DATA = /^shop-unit: with self-heal=true, it can start while you repair the data on shop-files/;

const FILES = formatFiles(DISK.device);
const SECOND_FILES = FILES.replace('files', 'second').replace('/srv', '/opt');
const TIED_UNIT = `${FILES}primitive app systemd:app\ncolocation tie inf: app files\n`;

const DATABASE = `${formatServers('pgsql')}primitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.9
colocation follows inf: vip db:Promoted\n`;
const PRIMARY = /^cable-preferred: it would outweigh the scores by which the agent of db chooses/;

const SECOND_UNIT = 'primitive second systemd:shop.service\n';
const DRBD = `${formatServers('drbd').replace('heartbeat', 'linbit')}location drbd-fence-by-handler-r0-db db rule $role=Promoted -inf: #uname ne n1`;

const listRefused = (present: string, change: (cib) => unknown) => {
  const { cib } = startOnPaper(NODES + present, now);
  const plan = createPlan({ cib, now }, change(cib));
  assert.deepEqual(plan.problems, []);
  return listRefusals(plan.risks).map(({ message }) => message);
};

function assertMatches(messages: readonly string[], expected: readonly RegExp[]) {
  assert.equal(messages.length, expected.length, messages.join('\n'));
  for (const [i, pattern] of expected.entries()) assert.match(messages[i], pattern);
}

for (const [title, present, change, expected] of [
  ['a recipe with a disk and self-heal', '', HEALED_SHOP_WITH_DISK, [DATA]],
  ['self-heal for an application with a disk', SHOP_WITH_DISK, HEALED_SHOP_WITH_DISK, [DATA]],
  ['a disk for an application with self-heal', HEALED_SHOP, HEALED_SHOP_WITH_DISK, [DATA]],
  [
    'self-heal on the group of a disk',
    SHOP_WITH_DISK,
    'group shop shop-files shop-ip shop-unit meta self-heal=true',
    [/^shop-files: /, DATA],
  ],
  [
    'self-heal on a unit that a constraint ties to a disk',
    TIED_UNIT,
    'primitive app systemd:app meta self-heal=true',
    [/^app: .* the data on files/],
  ],
  [
    'self-heal on the clone of Redis',
    '',
    formatServers('redis', 'self-heal=true'),
    [/^server: .*overwrite its replicas/],
  ],
  [
    'self-heal on the clone of Galera',
    '',
    formatServers('galera', 'self-heal=true'),
    [/^server: .*block all writes/],
  ],
  ['Redis with self-heal only as a default', '', formatServers('redis'), []],
  ['a disk with self-heal only as a default', '', SHOP_WITH_DISK, []],
  ['self-heal without a disk', '', HEALED_SHOP, []],
  ['a later change of a cluster that has both', HEALED_SHOP_WITH_DISK, 'location other power 5: n2', []],

  ...['/dev/sdb', '/dev/sdab1', '/dev/vdc', '/dev/nvme0n1p2', '/dev/dm-3'].map(
    device =>
      [
        `the disk ${device}`,
        '',
        formatFiles(device),
        [/^files: .* can be another disk .*"udevadm info /],
      ] as const,
  ),
  ...['/dev/drbd0', '/dev/sdata/shop', '/dev/mapper/data', 'filer:/srv'].map(
    device => [`the disk ${device}`, '', formatFiles(device), []] as const,
  ),
  [
    'a timeout for an existing /dev/sdb',
    formatFiles('/dev/sdb'),
    `${formatFiles('/dev/sdb').trim()} op stop timeout=90s`,
    [],
  ],

  [
    'a second resource for a disk',
    FILES,
    SECOND_FILES,
    [/^second: files mounts \/dev\/disk\/by-id\/data already/],
  ],
  ['a second mount of a disk on the same host', FILES, `${SECOND_FILES}group both files second`, []],
  ['a second mount of GFS2', FILES.replace('xfs', 'gfs2'), SECOND_FILES.replace('xfs', 'gfs2'), []],
  [
    'a second resource for a unit',
    SHOP,
    SECOND_UNIT,
    [/^second: the resource shop-unit has the unit shop already/],
  ],
  [
    'a second resource for a unit on other nodes',
    SHOP,
    `${SECOND_UNIT}location a second rule -inf: #uname ne n3\nlocation b shop -inf: n3`,
    [],
  ],
  ['a second instance of a template', 'primitive a systemd:web@a', 'primitive b systemd:web@b', []],

  [
    'the watch of a cable for the address of a primary',
    DATABASE,
    fill('carrier', { id: 'cable', resource: 'vip' }),
    [PRIMARY],
  ],
  [
    'the watch of a cable for a promotable clone',
    DATABASE,
    fill('carrier', { id: 'cable', resource: 'db' }),
    [PRIMARY],
  ],
  ['the watch of a cable beside a primary', DATABASE, fill('carrier', { id: 'cable' }), []],
  [
    'the watch of a cable for another service',
    `${DATABASE}primitive web Dummy`,
    fill('carrier', { id: 'cable', resource: 'web' }),
    [],
  ],
] as const)
  test(`${title} is ${expected.length === 0 ? 'accepted' : 'refused'}`, () =>
    assertMatches(
      listRefused(present, cib => load(cib, change)),
      expected,
    ));

for (const [title, present, id, expected] of [
  [
    'the tie of a running unit to its disk',
    TIED_UNIT,
    'tie',
    [/no longer tie app to the storage files.*"crm --wait resource stop app"/],
  ],
  [
    'the disk of a running group',
    SHOP_WITH_DISK,
    'shop-files',
    [/no longer tie .*shop-unit to the storage shop-files/],
  ],
  ['the tie of a stopped unit', TIED_UNIT.replace('systemd:app', '$& meta target-role=Stopped'), 'tie', []],
  [
    'the tie of an address to a disk',
    TIED_UNIT.replace('systemd:app', 'ocf:heartbeat:IPaddr2 params ip=192.0.2.9'),
    'tie',
    [],
  ],
  ['the tie of an address to a primary', DATABASE, 'follows', []],
  [
    "DRBD's ban of an outdated disk",
    DRBD,
    'drbd-fence-by-handler-r0-db',
    [/outdated DRBD replica.*"drbdadm status"/],
  ],
] as const)
  test(`the deletion of ${title} is ${expected.length === 0 ? 'accepted' : 'refused'}`, () =>
    assertMatches(
      listRefused(present, cib => removeObjects(cib, [id]).cib),
      expected,
    ));

test('the confirmation that a member is off is refused, and that for a lost node is only a risk', () => {
  const { cib } = startOnPaper(NODES, now);
  const lost = applyAssumptions(readClusterStatus({ cib, now }), { lostNodes: ['n2'] });
  const confirm = (present: typeof cib) =>
    createPlan({ cib: present, now }, present, { steps: [{ verb: 'confirm', subject: 'n2' }] }).risks[0];

  assert.equal(confirm(cib).isRefused, true);
  assert.deepEqual([confirm(lost).kind, confirm(lost).isRefused], ['protection', undefined]);
});
