import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { milliseconds, seconds } from '../../base/time.ts';
import { nodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import type { Effect } from './fencer.ts';

const n1 = nodeName('n1');
const isPlacement = ({ kind }: Effect) => kind === 'compute-device-placement';
const isRequest = (kind: string) => (effect: Effect) =>
  effect.kind === 'send-to-executor' && effect.request.kind === kind;
const listDevices = ({ states }: FencerCluster) => states.get(n1)?.placement.devices.map(({ id }) => id);

test('one placement is computed at a time, and a change meanwhile gets the next one', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  cluster.holds = isPlacement;
  for (const id of ['first', 'second']) cluster.configure([defineDevice(id)]);
  const [[, effect] = [], ...others] = cluster.heldEffects.splice(0);
  assert.ok(effect?.kind === 'compute-device-placement' && others.length === 0);
  cluster.feed(n1, { kind: 'device-placement-computed', effect: effect.effect - 1, placement: [] });
  assert.deepEqual(listDevices(cluster), ['switch']);
  cluster.feed(n1, {
    kind: 'device-placement-computed',
    effect: effect.effect,
    placement: [defineDevice('first')],
  });
  cluster.release();
  assert.deepEqual(listDevices(cluster), ['second']);
});

test('a step of the clock places the devices again, and no earlier fencing counts as recent', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  cluster.requestFencing(n1, 'n3');
  cluster.finishAgent(0);
  cluster.devices = [defineDevice('at-night')];
  cluster.feed(n1, { kind: 'clock-stepped', step: milliseconds(-3_600_000) });
  cluster.sendRequest(n1, {
    operation: 'fence',
    target: nodeName('n3'),
    action: 'reboot',
    tolerance: seconds(60),
  });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 at-night reboot n3']);
});

test('a new fencer waits for its placement, its executor and the metadata before it offers devices', () => {
  for (const missing of ['placement', 'executor', 'metadata']) {
    const cluster = new FencerCluster({ devices: [defineDevice('d', {}, 'fence_no_reboot')], nodes: [n1] });
    cluster.states.clear();
    cluster.holds =
      missing === 'placement'
        ? isPlacement
        : effect => missing === 'metadata' && isRequest('metadata')(effect);
    cluster.join([n1]);
    cluster.configure(cluster.devices);
    if (missing !== 'executor') cluster.feed(n1, { kind: 'executor-connected' });
    cluster.requestFencing(n1, 'n3');
    cluster.advanceTo(8999);
    assert.deepEqual(
      [cluster.runningAgents, cluster.takeLog(), cluster.heldEffects.length],
      [[], [], Number(missing !== 'executor')],
    );
    cluster.feed(n1, { kind: 'executor-connected' });
    cluster.release();
    assert.deepEqual(cluster.listRunningAgents(), ['n1 d off n3'], missing);
  }
});

test('a peer without an executor offers no device after 8 s', () => {
  const cluster = new FencerCluster();
  cluster.feed(n1, { kind: 'executor-disconnected' });
  cluster.requestFencing(n1, 'n3');
  cluster.advanceTo(9000);
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch reboot n3']);
});

test('each result of the executor is acknowledged; after a reconnection, only those that no call waits for', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  cluster.holds = isRequest('acknowledge');
  cluster.requestFencing(n1, 'n3');
  const { action } = cluster.runningAgents[0] ?? assert.fail();
  const { now } = cluster;
  const actions = [action, { ...action, call: 1 }, { ...action, call: 2, asker: 'controller' as const }];
  const times = { queuedAt: now, startedAt: now, endedAt: now };
  const unacknowledged = actions.map((action, i) => ({
    result: 10 + i,
    action,
    status: 0 as const,
    exitStatus: 0,
    ...times,
  }));
  const reply = { kind: 'listed', running: [], recurring: [], known: [], begun: [], unacknowledged } as const;
  cluster.feed(n1, { kind: 'executor-reply', reply });
  cluster.finishAgent(0);
  assert.deepEqual(
    cluster.heldEffects.map(([, effect]) => effect.kind === 'send-to-executor' && effect.request),
    [11, 1].map(result => ({ kind: 'acknowledge', result })),
  );
});

test('a device that the configuration alone does not allow is usable from its start to its stop', () => {
  const cluster = new FencerCluster({ devices: [{ ...defineDevice('d'), needsStart: true }], nodes: [n1] });
  const listAfter = (operation: string, exitStatus: number) => {
    const record = `<lrm_rsc_op id="d_last_0" operation="${operation}" interval="0" call-id="1" rc-code="${exitStatus}"/>`;
    const history = `<lrm><lrm_resources><lrm_resource id="d">${record}</lrm_resource></lrm_resources></lrm>`;
    const status = parseXml(`<status><node_state uname="n1">${history}</node_state></status>`).root;
    cluster.feed(n1, { kind: 'cib-changed', after: element('cib', {}, [cluster.cib.children[0], status]) });
    return listDevices(cluster);
  };
  assert.deepEqual(listAfter('monitor', 7), []);
  assert.deepEqual(listAfter('start', 0), ['d']);
  assert.deepEqual(listAfter('stop', 0), []);
});

const countEffects = ({ effects }: FencerCluster, matches) => effects.splice(0).filter(matches).length;

test('the devices are not placed again for a change of the status', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  countEffects(cluster, isPlacement);
  cluster.holds = isPlacement;
  cluster.feed(n1, {
    kind: 'cib-changed',
    after: element('cib', {}, [cluster.cib.children[0], element('status')]),
  });
  assert.equal(countEffects(cluster, isPlacement), 0);
});

test('metadata are read again for a registered device and before a test, but not for a fencing or without an executor', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  const countRequests = (action: () => void) => {
    cluster.effects.length = 0;
    action();
    return countEffects(cluster, isRequest('metadata'));
  };
  const register = () =>
    cluster.sendRequest(n1, {
      operation: 'register-device',
      device: element('d', { id: 'd', agent: 'fence_x' }),
    });
  assert.equal(
    countRequests(() => cluster.requestFencing(n1, 'unknown')),
    0,
  );
  assert.notEqual(countRequests(register), 0);
  assert.notEqual(
    countRequests(() => cluster.advanceTo(cluster.states.get(n1).selfTestAt)),
    0,
  );
  cluster.feed(n1, { kind: 'executor-disconnected' });
  assert.equal(countRequests(register), 0);
});

test('a fencing does not wait for metadata that are read again', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  cluster.holds = isRequest('metadata');
  cluster.configure(cluster.devices);
  cluster.requestFencing(n1, 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

test('metadata that this fencer has not requested are ignored', () => {
  const cluster = new FencerCluster({ nodes: [n1] });
  cluster.feed(n1, { kind: 'executor-reply', reply: { kind: 'metadata', asker: 'fencer', request: 1 } });
  assert.deepEqual(cluster.listLogLines(n1), []);
});

test('the list of targets is deleted with its device', () => {
  const device = { id: 'd', agent: 'fence_x', parameters: { prints: 'n3' } };
  const cluster = new FencerCluster({ devices: [device], nodes: [n1] });
  const listCalls = () => {
    cluster.sendRequest(n1, { operation: 'devices', target: 'n3' });
    return cluster.finishAllAgents();
  };
  listCalls();
  for (const devices of [[], [device]]) cluster.configure(devices);
  assert.deepEqual(listCalls(), ['n1 d list']);
});
