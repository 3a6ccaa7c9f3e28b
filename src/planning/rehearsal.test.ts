/** Plans and advice for the routine work of an administrator. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { executeGraph } from '../core/injection/execute.ts';
import { NO_INJECTIONS } from '../core/injection/inject.ts';
import { RemedySearch } from '../core/rehearsal/find-remedy.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { injectChanges } from '../core/rehearsal/simulate.ts';
import { answerLines, describeAnswer } from '../core/report/explanation/answer.ts';
import { applyEdit } from '../core/scheduler/explain/edit.ts';
import { explain } from '../core/scheduler/explain/explain.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { createCib } from '../playground/example.ts';
import { getConfiguration, withConfiguration } from './change.ts';
import { createPlan } from './plan.ts';

const now = instant(Date.UTC(2026, 0, 1));
const NODES = 'node 1: n1 attributes master-db=10\nnode 2: n2 attributes master-db=5\nnode 3: n3\n';
const POWER = 'primitive power stonith:fence_apc params pcmk_host_list="n1 n2 n3"\n';

const planText = (cib, text) =>
  createPlan({ cib, now }, withConfiguration(cib, getConfiguration(createCib(text))));

function listDowntimes(resources, change) {
  const text = `${NODES}${POWER}${resources}`;
  const { interruptions } = planText(startOnPaper(text, now).cib, change(text));
  return interruptions.map(
    ({ resource, durationMs }) => `${resource} ${durationMs === null ? 'ends' : 'returns'}`,
  );
}

const standby = node => text =>
  text.replace(new RegExp(`: ${node}( attributes)?`), `: ${node} attributes standby=on`);
const CLONE = 'primitive lb Dummy params fake=1\nclone lbs lb';
const DATABASE = 'primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true';

for (const [title, resources, change, expected] of [
  ['a clone with instances left, and a fence device, are not interrupted', CLONE, standby('n1'), []],
  [
    'a clone is interrupted while all its instances restart',
    CLONE,
    text => text.replace('fake=1', 'fake=2'),
    ['lb returns'],
  ],
  ['a stopped clone does not return', CLONE, text => `${text} meta target-role=Stopped`, ['lb ends']],
  ['the stop of a replica interrupts nothing', DATABASE, standby('n2'), []],
  ['the stop of the primary interrupts until the next promotion', DATABASE, standby('n1'), ['db returns']],
  [
    'each instance of a unique clone is a service',
    `${CLONE} meta globally-unique=true clone-max=1`,
    standby('n2'),
    ['lb:0 returns'],
  ],
  ['a live migration interrupts nothing', 'primitive vm Dummy meta allow-migrate=true', standby('n2'), []],
])
  test(title, () => assert.deepEqual(listDowntimes(resources, change), expected));

function joinNodes(text, nodesUp) {
  const cib = createCib(text);
  const injections = { ...NO_INJECTIONS, quorum: true, nodesUp };
  return injectChanges(readClusterStatus({ cib, now }), { cib, injections, currentTime: now }).cib;
}

test('the plan of a corrected parameter has the start after the failure is cleared', () => {
  const text = 'node 1: n1\nproperty stonith-enabled=false\nprimitive mail Dummy params state=/wrong';
  const joined = joinNodes(text, ['n1']);
  const failures = [{ resource: 'mail', operation: 'start', interval: 0, node: 'n1', exitStatus: 6 }];
  const { graph } = schedule({ cib: joined, now });
  const failed = executeGraph({ graph, cib: joined, now, failures, isResource: () => true }).cib;
  const { cib } = settle({ cib: failed, now }).status;
  assert.deepEqual(planText(cib, text).effects, []);
  const { effects } = planText(cib, text.replace('/wrong', '/right'));
  assert.deepEqual(
    effects.map(effect => effect.text),
    ['mail starts on n1'],
  );
});

test('a resource that an assumed failure has moved away does not return', () => {
  const web = 'primitive web Dummy params fake=1 meta migration-threshold=1 op monitor interval=10s';
  const { cib } = startOnPaper(`${NODES}${POWER}${web}\nlocation home web 100: n2`, now);
  const { effects } = createPlan({ cib, now }, cib, { assumptions: { failedResources: ['web'] } });
  assert.deepEqual(
    effects.map(effect => effect.text),
    ['web is recovered on n3'],
  );
});

const GATEWAY = `primitive gateway ocf:pacemaker:ping params host_list="192.0.2.1 192.0.2.2" multiplier=100
clone gateways gateway
primitive address Dummy
location connected address rule -inf: not_defined pingd or pingd lt 1
`;

function askWhy(cib, resource, node) {
  const question = { about: 'resource', resource, node };
  const [explanation] = explain(schedule({ cib, now }), question);
  const answer = describeAnswer(explanation, new RemedySearch({ cib, now }).advise(explanation));
  return answerLines(answer, { scores: false }).join('\n');
}

test('a service that waits for ping, which waits for a fencing, has that fencing as its cause, and its confirmation as the remedy', () => {
  const answer = askWhy(joinNodes(`${NODES}${POWER}${GATEWAY}`, ['n1', 'n2']), 'address');
  assert.match(answer, /gateway sets pingd, and is not running on n1, because\n.*n3 is unclean/);
  assert.match(
    answer,
    /To change this: if n3 is certainly off .*--confirm n3\n +Result: address will run on n\d\n +Warning: /,
  );
});

test('the remedy for a stopped ping starts it, and its plan starts the service', () => {
  const text = `${NODES}${POWER}${GATEWAY}`;
  const { cib } = startOnPaper(text.replace('gateways gateway', '$& meta target-role=Stopped'), now);
  assert.match(
    askWhy(cib, 'address'),
    /To change this: set target-role=Started for gateways\n +Result: address will run on/,
  );
  assert.match(planText(cib, text).effects.at(-1).text, /^address starts on/);
});

test('the plan that stops ping also stops the service that needs its attribute', () => {
  const text = `${NODES}${POWER}${GATEWAY}`;
  const { effects } = planText(
    startOnPaper(text, now).cib,
    text.replace('gateways gateway', '$& meta target-role=Stopped'),
  );
  assert.match(effects.at(-1).text, /^address stops on/);
});

test('the remedy for a lost gateway is the repair of the network, not the deletion of the rule', () => {
  const started = startOnPaper(`node 1: n1\n${POWER}${GATEWAY}`, now).cib;
  const cut = applyEdit(started, { kind: 'restore-connection', node: 'n1', attribute: 'pingd', value: '0' });
  const answer = askWhy(settle({ cib: cut, now }).status.cib, 'address');
  assert.match(
    answer,
    /To change this: repair the network of n1 or its switch or gateway, so that pingd returns to 200\n +Result: address will run on n1$/,
  );
});

test('the result of a remedy names the fencing that comes first, and a fencing without a device is part of the remedy', () => {
  const text = `${NODES}${POWER}primitive web Dummy meta target-role=Stopped`;
  assert.match(
    askWhy(joinNodes(text, ['n1', 'n2']), 'web'),
    /Result: web will run on n\d, after the fencing of n3$/,
  );
  assert.match(
    askWhy(joinNodes(text.replace(' n3"', '"'), ['n1', 'n2']), 'web'),
    /bring n3 online, and set .* for web\n +Result: web can run on n\d\n +Or: .* for web, and if n3 is certainly off/,
  );
});

test('the remedy for a service beside a primary moves the primary, and keeps the colocation', () => {
  const text = `${NODES}${POWER}${DATABASE}\nprimitive ip Dummy\ncolocation with-db inf: ip dbs:Promoted`;
  assert.match(
    askWhy(startOnPaper(text, now).cib, 'ip', 'n2'),
    /To change this: move the primary of dbs to n2\n +Result: ip will run on n2$/,
  );
});

test('an unfencing is no fencing, and restarts nothing that starts after it', () => {
  const text = `node 1: n1
primitive disks stonith:fence_scsi meta provides=unfencing
primitive web Dummy meta target-role=Stopped`;
  const { effects } = planText(joinNodes(text, ['n1']), text.replace('Stopped', 'Started'));
  assert.deepEqual(effects.map(effect => effect.text).sort(), [
    'disks starts on n1',
    'n1 is unfenced',
    'web starts on n1',
  ]);
});
