import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DB, start } from '../../../test/support/clusters/health-fixture.ts';
import { PRODUCTS } from '../replication/products.ts';
import { listMissingMonitors, listUnsafeSettings } from './settings.ts';

const ADDRESSES = 'primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1 unique_clone_address=';
const CLONE = 'clone pgs pg meta';

for (const [text, objects] of [
  [`${DB} op demote on-fail=ignore`, ['db']],
  [`${DB} op stop on-fail=block op monitor interval=5s on-fail=ignore`, []],
  [`${DB} meta requires=nothing`, ['db']],
  ['primitive door ocf:pacemaker:gate op stop on-fail=ignore', []],
  [`${DB} meta requires=quorum\nclone dbs db meta promotable=true`, ['db']],
  [`${DB} meta requires=quorum\nclone dbs db`, []],
  [`${DB} meta requires=quorum\nproperty fencing-enabled=false`, ['fencing-enabled']],
  ['primitive far ocf:pacemaker:remote meta requires=quorum', []],
  [`${DB} op stop on-fail=ignore`, ['db']],
  ...PRODUCTS.map(product => `primitive pg ocf:pacemaker:${product}`).flatMap(
    server =>
      [
        [`${server}\n${CLONE} promotable=true notify=true`, []],
        [`${server}\n${CLONE} promotable=true notify=true promoted-max=2`, ['pg']],
        [`${server}\n${CLONE} promotable=true notify=true master-max=2`, ['pg']],
        [`${server}\n${CLONE} promotable=true notify=true globally-unique=true`, ['pg']],
        [`${server}\n${CLONE} promotable=true`, ['pg']],
        [`${server}\n${CLONE} notify=true`, ['pg']],
        [server, ['pg']],
      ] as const,
  ),
  [`${DB}\nclone dbs db meta promotable=true promoted-max=2`, []],
  [`${ADDRESSES}true\nclone ips ip`, ['ip']],
  [`${ADDRESSES}true\nclone ips ip meta globally-unique=true`, []],
  [`${ADDRESSES}false\nclone ips ip`, []],
  ['property startup-fencing=false', ['startup-fencing']],
  ['property no-quorum-policy=ignore', ['no-quorum-policy']],
  [
    'primitive disk stonith:fence_sbd\nproperty have-watchdog=true fencing-watchdog-timeout=10s',
    ['fencing-watchdog-timeout'],
  ],
  ['primitive disk stonith:fence_sbd', []],
  ['property have-watchdog=true fencing-watchdog-timeout=10s', []],
] as const)
  test(`${objects.length === 0 ? 'safe' : 'unsafe'}: ${text.replace('\n', '; ')}`, () =>
    assert.deepEqual(
      listUnsafeSettings(start(text)).map(({ object }) => object),
      objects,
    ));

for (const operation of [
  'monitor interval=0',
  'monitor interval=5s role=Stopped',
  'status interval=5s',
  'monitor interval=5s enabled=false',
])
  test(`"op ${operation}" is no monitor of a running service`, () =>
    assert.deepEqual(listMissingMonitors(start(`${DB} op ${operation}`)), [
      { object: 'db', message: 'db has no monitor' },
    ]));
