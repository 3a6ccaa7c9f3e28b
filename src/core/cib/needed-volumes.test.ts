import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { findNeededVolumes } from './needed-volumes.ts';

const RESOURCES = `node 1: a
primitive disk ocf:heartbeat:Filesystem
rsc_template mount ocf:heartbeat:Filesystem
primitive logs @mount
primitive shop systemd:shop
primitive mail systemd:mail
`;

for (const [layout, expected] of [
  ['group g mail disk shop', { shop: ['disk'] }],
  ['group g disk logs shop', { logs: ['disk'], shop: ['disk', 'logs'] }],
  ['order o1 disk shop\norder o2 shop mail', { shop: ['disk'], mail: ['disk'] }],
  ['order o ( disk logs ) shop', { shop: ['disk', 'logs'] }],
  ['clone disks disk\ntag units: shop mail\norder o disks units', { shop: ['disk'], mail: ['disk'] }],
] as const)
  test(`the volumes that are thawed before a stop: ${layout.replaceAll('\n', '; ')}`, () => {
    const { cib } = startOnPaper(`${RESOURCES}${layout}\n`, instant(0));
    assert.deepEqual(Object.fromEntries(findNeededVolumes(cib)), expected);
  });
