import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { describeTargetCluster } from '../../../planning/base/recipe-cluster.ts';
import { readClusterStatus } from '../../status/read-cluster-status.ts';
import { fillNamedTemplate } from './templates.ts';

const CLUSTER = describeTargetCluster(
  readClusterStatus(
    startOnPaper(
      `node 1: n1
primitive volumes ocf:heartbeat:LVM-activate params vgname=data
primitive files ocf:heartbeat:Filesystem params device=/dev/data/db directory=/srv/db/ fstype=xfs
primitive pool ocf:heartbeat:ZFS params pool=tank
primitive drbd ocf:linbit:drbd params drbd_resource=r0
clone mirror drbd meta promotable=true`,
      0,
    ),
  ),
);

const DISK = { device: '/dev/drbd0', fstype: 'xfs' };

for (const [title, values, expected] of [
  ['no storage', {}, /^database replicates nothing.*storage=external$/],
  [
    'a disk beside the data',
    { ...DISK, directory: '/var/lib/my' },
    /^the data folder \/var\/lib\/mysql is not on the storage/,
  ],
  [
    'a file system beside the data',
    { storage: 'files' },
    /is not on the storage.* datadir=\/srv\/db\/+mysql$/,
  ],
  ['a volume group alone', { storage: 'volumes' }, /^volumes mounts no file system/],
] as const)
  test(`a database with ${title} is refused`, () =>
    assert.match(fillNamedTemplate('database', { ip: '192.0.2.9', ...values }, CLUSTER).message, expected));

for (const [title, values, ending] of [
  ['a disk', { ...DISK, directory: '/var/lib/mysql' }, /\ngroup db db-files db-ip db-server\n$/],
  [
    'a disk in a volume group',
    { ...DISK, directory: '/var/lib', storage: 'volumes' },
    /db-files db-ip db-server\n.* inf: db volumes\n.*: volumes db\n$/,
  ],
  [
    'a file system',
    { storage: 'files', datadir: '/srv/db/data' },
    /\n.* inf: db files\n.* Mandatory: files db\n$/,
  ],
  [
    'a disk on the primary of a mirror',
    { ...DISK, directory: '/var/lib', storage: 'drbd' },
    /\n.* inf: db mirror:Promoted\n.* Mandatory: mirror:promote db:start\n$/,
  ],
  ['another agent for its storage', { storage: 'pool' }, / Mandatory: pool db\n$/],
  ['external storage', { storage: 'external' }, /\ngroup db db-ip db-server\n$/],
] as const)
  test(`a database with ${title} is tied to that`, () =>
    assert.match(
      fillNamedTemplate('database', { id: 'db', ip: '192.0.2.9', ...values }, CLUSTER).text,
      ending,
    ));

test('a file system on a mirror follows its primary', () =>
  assert.match(
    fillNamedTemplate('filesystem', { id: 'fs', ...DISK, directory: '/srv', storage: 'mirror' }, CLUSTER)
      .text,
    /\n.* inf: fs mirror:Promoted\n.* Mandatory: mirror:promote fs:start\n$/,
  ));
