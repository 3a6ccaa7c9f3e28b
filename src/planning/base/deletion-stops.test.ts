import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import {
  BASE,
  DELETED,
  define,
  now,
  RUNNING,
  remove,
  setAttribute,
  stops,
} from '../../../test/support/clusters/planning-fixture.ts';
import { createOwnerLookup } from '../../core/cib/deletion-request.ts';
import { planStops } from './deletion-stops.ts';

test('a deletion stops its resource, and shields the dependent service', () =>
  assert.deepEqual(stops, { key: stops.key, stopped: ['disk'], shielded: ['db'], affected: [] }));

test('a deletion also stops a bundle first', () => {
  const cib = startWithDc(`${BASE}xml <bundle id="pods"><podman image="web"/></bundle>`, now);
  assert.deepEqual(planStops({ cib, now }, remove(cib, 'pods'))?.stopped, ['pods']);
});

for (const [title, cib, changed] of [
  ['an unmanaged resource', load(RUNNING, define('disk', 'meta is-managed=false')), DELETED],
  ['a fence device', RUNNING, remove(RUNNING, 'power')],
  ['with maintenance-mode', RUNNING, load(DELETED, 'property maintenance-mode=true')],
  ['with the maintenance of its node', RUNNING, load(DELETED, 'node 1: a attributes maintenance=on')],
  ['with stop-orphan-resources=false', RUNNING, load(DELETED, 'property stop-orphan-resources=false')],
] as const)
  test(`a deletion stops nothing: ${title}`, () => assert.equal(planStops({ cib, now }, changed), undefined));

test('no shield keeps a service on a node that shuts down, or on a guest that is deleted', () => {
  const cib = startWithDc(
    `${BASE}node 2: b\n${define('disk')}${define('db')}order first Mandatory: disk db\nlocation home db 5: a`,
    now,
  );
  const leaving = setAttribute(cib, 'shutdown', '1');
  const moved = load(remove(leaving, 'disk'), define('db', 'meta is-managed=false'));
  assert.deepEqual(planStops({ cib: leaving, now }, moved)?.shielded, []);
  const guest = startWithDc(
    `${BASE}${define('vm', 'meta remote-node=box')}${define('db')}location inside db 5: box`,
    now,
  );
  assert.deepEqual(planStops({ cib: guest, now }, remove(guest, 'vm'))?.shielded, []);
});

test('a stop that a deletion intends does not end its shields', () => {
  const changed = load(DELETED, define('other', 'params port=1 meta target-role=Stopped'));
  const cib = load(RUNNING, 'order second Mandatory: disk other');
  assert.deepEqual(planStops({ cib, now }, changed)?.affected, ['other']);
});

test('an action on the connection of a guest counts for its machine', () =>
  assert.equal(createOwnerLookup(load(RUNNING, define('vm', 'meta remote-node=box')))('box'), 'vm'));
