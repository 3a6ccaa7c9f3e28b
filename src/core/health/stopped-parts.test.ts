import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { performCall } from '../cib/perform-call.ts';
import { createRestartCall } from '../cib/restart-request.ts';
import { settle } from '../rehearsal/settle.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { listRequestedStates } from './requested-states.ts';
import { judgeServices } from './service-states.ts';
import { findStoppedParts } from './stopped-parts.ts';

const now = Date.UTC(2026, 0, 1);

const defineClone = (meta = '') => `clone db server meta promotable=true ${meta}`;
const defineAddress = (meta = '') => `primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 ${meta}`;
const STOPPED_ADDRESS = defineAddress('meta target-role=Stopped');

const { cib: RUNNING } = startOnPaper(
  `node 1: n1 attributes master-server=10
property fencing-enabled=false
primitive server ocf:pacemaker:Stateful
${defineClone()}
${defineAddress()}
colocation ip-with-primary inf: ip db:Promoted`,
  now,
);

const change = (text: string) => settle({ cib: load(RUNNING, text), now }).status;
const judgeAddress = status => judgeServices(status, { isSimulated: true }).get('ip').state;
const listTexts = status => findStoppedParts(status).map(({ text }) => text);

for (const role of ['Stopped', 'Unpromoted'])
  test(`the address of a primary is off while its service has target-role=${role}`, () => {
    assert.equal(judgeAddress(change(defineClone(`target-role=${role}`))), 'off');
  });

test('an address that a second service needs is down after the stop of the first', () => {
  const sharing = 'primitive mail systemd:mail; colocation mail-with-ip inf: mail ip';
  assert.equal(judgeAddress(change(`${sharing}; ${defineClone('target-role=Stopped')}`)), 'down');
});

test('an address that leads its service continues after the stop of that service', () => {
  const { cib } = startOnPaper(
    `node 1: n1\nproperty fencing-enabled=false\n${defineAddress()}
primitive web systemd:web meta target-role=Stopped\ncolocation web-with-ip inf: web ip`,
    now,
  );
  assert.equal(judgeAddress(readClusterStatus({ cib, now })), 'running');
});

test('an unmanaged primary outlasts the request to stop, so its address is still needed', () => {
  const held = load(RUNNING, defineClone('target-role=Stopped is-managed=false'));
  const cib = inject(held, { operations: ['ip_monitor_10000@n1=7'] }, now);
  assert.equal(judgeAddress(readClusterStatus({ cib, now })), 'down');
});

test('a stopped address is a problem only beside its running service', () => {
  assert.deepEqual(listTexts(change(STOPPED_ADDRESS)), ['ip is stopped, although db runs']);
  assert.deepEqual(listTexts(change(`${STOPPED_ADDRESS}; ${defineClone('target-role=Stopped')}`)), []);
  assert.deepEqual(listTexts(change(`${STOPPED_ADDRESS}; ${defineClone('target-role=Unpromoted')}`)), []);
});

test('the maintenance of a service and its parts has one reminder', () => {
  const status = change(`${defineClone('maintenance=true')}; ${defineAddress('meta maintenance=true')}`);
  assert.deepEqual(
    listRequestedStates(status).map(({ text }) => text),
    ['db is still in maintenance'],
  );
});

test('the restart of an address is no such problem', () => {
  const { cib } = performCall(RUNNING, createRestartCall(RUNNING, { resource: 'ip' }), {
    validate: () => [],
  });
  const { status } = settle({ cib, now });
  assert.deepEqual(status.resourceById.get('ip').activeOn, []);
  assert.deepEqual(listTexts(status), []);
});
