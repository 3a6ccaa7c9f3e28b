import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import { nodeName } from '../../model/names.ts';

const listIncarnations = ({ nodes, lastResults }: FencerCluster) =>
  nodes.map(node => lastResults.get(node)?.targetIncarnation);

test('a result names the boot from before the first agent ran, also for a target that has rebooted since', () => {
  const cluster = new FencerCluster();
  cluster.recordIncarnation('n3', 'n3-0/1');
  cluster.requestFencing('n1', 'n3');
  cluster.states.delete(nodeName('n3'));
  cluster.boots.set('n3', 1);
  cluster.recordIncarnation('n3', 'n3-1/1');
  // After two failures, the next peer gets an order, which the target receives, too.
  for (const exitStatus of [1, 1, 0]) cluster.finishAgent(exitStatus);
  assert.deepEqual(listIncarnations(cluster), Array(3).fill('n3-0/replaced'));
});

test('a result does not count again when a CIB without the join of its target prevails', () => {
  const cluster = new FencerCluster({ nodes: ['n1', 'n2'] });
  cluster.requestFencing('n1', 'n3');
  cluster.recordIncarnation('n3', 'n3-1/1');
  cluster.recordIncarnation('n3', 'none');
  cluster.finishAgent(0);
  assert.deepEqual(listIncarnations(cluster), ['none/replaced', 'none/replaced']);
});

for (const [title, quorums, expected] of [
  ['counts after a change of the membership', [true], 'n3-0/1'],
  ['counts in a partition that has lost its quorum', [false], 'n3-0/1'],
  ['counts on no node after its coordinator has regained the quorum', [false, true], 'n3-0/replaced'],
] as const)
  test(`the result of a running agent ${title}`, () => {
    const cluster = new FencerCluster({ nodes: ['n1', 'n2'] });
    cluster.recordIncarnation('n3', 'n3-0/1');
    cluster.requestFencing('n1', 'n3');
    const [peers, members] = [cluster.nodes, cluster.nodes.map(name => ({ id: name, name }))];
    for (const quorate of quorums)
      cluster.feed('n1', { kind: 'membership', members, peers, quorate, configuredNodes: [] });
    cluster.finishAgent(0);
    assert.deepEqual(listIncarnations(cluster), [expected, expected]);
  });

test('a peer that has missed the first run merges its request into the pending fencing', () => {
  const cluster = new FencerCluster();
  const n2 = nodeName('n2');
  cluster.recordIncarnation('n3', 'n3-0/1');
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.states.set(n2, { ...cluster.states.get(n2), operations: new Map() } as never);
  for (const exitStatus of [1, 1]) cluster.finishAgent(exitStatus);
  cluster.requestFencing('n2', 'n3');
  assert.equal(cluster.states.get(n2)?.operations.size, 1);
});

test('a running target has its own incarnation, even if no DC has recorded it', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  assert.deepEqual(listIncarnations(cluster), ['none', 'none', 'n3-0/1']);
});

test('a manual confirmation names the incarnation of a lost node, but not of a running one', () => {
  for (const isPeer of [false, true]) {
    const cluster = new FencerCluster();
    cluster.recordIncarnation('n3', 'n3-0/1');
    if (!isPeer) cluster.join(['n1', 'n2']);
    cluster.feed(nodeName('n1'), {
      ...{ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] } },
      body: { kind: 'fencer', operation: 'confirm', target: nodeName('n3') },
    });
    cluster.settle();
    assert.equal(listIncarnations(cluster)[0], isPeer ? undefined : 'n3-0/1');
  }
});

test('an incarnation that joins between the request and the first run is the target', () => {
  const cluster = new FencerCluster();
  const [from, target] = [nodeName('n1'), nodeName('n3')];
  cluster.feed(from, { kind: 'fence', request: 1, target, action: 'reboot', timeout: seconds(60) });
  for (const { message } of cluster.queue.splice(0))
    for (const node of cluster.nodes) cluster.feed(node, { kind: 'message', from, body: message });
  cluster.recordIncarnation('n3', 'next/1');
  cluster.settle();
  cluster.finishAgent(0);
  assert.equal(listIncarnations(cluster)[0], 'next/1');
});

test('an order that arrives after the result of its fencing runs no agent and leaves no operation', () => {
  const cluster = new FencerCluster();
  const from = nodeName('n1');
  cluster.requestFencing(from, 'n3');
  const [operation] = cluster.states.get(from)?.operations.values() ?? [];
  assert.ok(operation?.run !== undefined);
  cluster.finishAgent(0);
  cluster.queue.push({ from, message: operation.run });
  cluster.settle();
  assert.deepEqual(cluster.runningAgents, []);
  assert.equal(cluster.states.get(from)?.operations.size, 0);
});

test('the targets of a device are listed when a node is lost, and its fencing uses that list', () => {
  const cluster = new FencerCluster({ devices: [{ id: 'switch', agent: 'fence_x', parameters: {} }] });
  cluster.join(['n1', 'n2']);
  const lists = ['n1 switch list', 'n2 switch list'];
  assert.deepEqual(cluster.listRunningAgents(), lists);
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), lists);
  for (const _ of lists) cluster.finishAgent(0, 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

/** The result of a fencing of n3 is in flight when n2 sends these requests. */
function crossResult(first: FencingAction, requests: readonly FencingAction[]): FencerCluster {
  const cluster = new FencerCluster();
  const [n1, n2, target] = [nodeName('n1'), nodeName('n2'), nodeName('n3')];
  cluster.requestFencing('n1', 'n3', { action: first });
  const [id = ''] = cluster.states.get(n1)?.operations.keys() ?? [];
  cluster.runningAgents.shift();
  const entry = { id, target, action: first, origin: n1, client: 'a', ok: true, completedAt: cluster.now };
  cluster.queue.push({ from: n1, message: { kind: 'result', entry } });
  for (const [i, action] of requests.entries())
    cluster.feed(n2, { kind: 'fence', request: 7 + i, target, action, timeout: seconds(60) });
  cluster.settle();
  return cluster;
}

test('requests of the controller that cross a sufficient result do not fence the node again', () => {
  const cluster = crossResult('off', ['reboot', 'off']);
  assert.deepEqual(cluster.listRunningAgents(), []);
  const outcomes = cluster.takeLog().filter(line => line.startsWith('n2 outcome'));
  assert.deepEqual(outcomes, ['n2 outcome 7 ok', 'n2 outcome 8 ok']);
  for (const state of cluster.states.values()) assert.equal(state.operations.size, 0);
  assert.equal(crossResult('reboot', ['off']).states.get(nodeName('n2'))?.coordinated.size, 1);
});

test('a request that was merged into a merged request gets the result', () => {
  const cluster = new FencerCluster();
  const [n2, target] = [nodeName('n2'), nodeName('n3')];
  cluster.requestFencing('n1', 'n3', { action: 'off' });
  cluster.feed(n2, { kind: 'fence', request: 7, target, action: 'reboot', timeout: seconds(60) });
  cluster.sendRequest('n2', { kind: 'fencer', operation: 'fence', target, action: 'reboot' });
  cluster.finishAllAgents();
  assert.equal(cluster.states.get(n2)?.pendingRequests.size, 0);
});

const createEntry = (id: string, changes = {}) => ({
  ...{ id, target: 'n3', action: 'reboot', origin: 'n1', client: 'a', ok: true, completedAt: 1000 },
  ...changes,
});

for (const [name, changes] of Object.entries({
  'a failure': { ok: false },
  'a success for another node': { target: 'n1' },
  'an unfencing': { action: 'on' },
}))
  test(`a request of the controller that crosses ${name} is carried out`, () => {
    const cluster = new FencerCluster();
    const entry = createEntry('earlier', changes);
    cluster.queue.push({ from: 'n1', message: { kind: 'result', entry, targetIncarnation: 'none' } });
    cluster.requestFencing('n2', 'n3', { action: entry.action });
    assert.deepEqual(cluster.listRunningAgents(), [`n1 switch ${entry.action} n3`]);
  });

test('a request of an administrator that crosses a success is carried out', () => {
  const cluster = new FencerCluster();
  const message = { kind: 'result', entry: createEntry('earlier'), targetIncarnation: 'none' };
  cluster.queue.push({ from: 'n1', message });
  cluster.sendRequest('n2', { operation: 'fence', target: 'n3', action: 'reboot' });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

test('a reboot is not merged into a pending unfencing', () => {
  const cluster = new FencerCluster();
  for (const action of ['on', 'reboot']) cluster.requestFencing('n1', 'n3', { action });
  assert.deepEqual(cluster.finishAllAgents(), ['n1 switch on n3', 'n1 switch reboot n3']);
});

test('two requests before the first run are merged', () => {
  const cluster = new FencerCluster();
  cluster.feed('n2', { kind: 'fence', request: 7, target: 'n3', action: 'reboot', timeout: seconds(60) });
  cluster.requestFencing('n1', 'n3');
  assert.equal(cluster.finishAllAgents().length, 1);
  assert.deepEqual(cluster.takeAnswers(), ['ok', 'ok']);
});

test('a request gets the result of an ended fencing into which its own is merged', () => {
  for (const ok of [true, false]) {
    const cluster = new FencerCluster();
    const deliver = message => cluster.feed('n2', { kind: 'message', from: 'n1', body: message });
    deliver({ kind: 'request', id: 'first', target: 'n3', action: 'reboot', client: 'a' });
    cluster.requestFencing('n2', 'n3');
    deliver({ kind: 'result', entry: createEntry('ended', { ok }) });
    deliver({ kind: 'merge', id: 'unknown', into: 'ended' });
    assert.deepEqual(cluster.takeAnswers(), []);
    deliver({ kind: 'merge', id: 'first', into: 'ended' });
    assert.deepEqual(cluster.takeAnswers(), [ok ? 'ok' : 'failed']);
  }
});

const createOrder = (changes = {}) => ({
  ...{ kind: 'run', id: 'x', run: 1, peer: 'n2', device: 'switch', target: 'n3', action: 'off', delay: 0 },
  ...{ timeout: 1000, maxWait: 1000, requestedAction: 'off', client: 'a', last: true, ...changes },
});

for (const [reason, ...messages] of [
  ['the fencing has already ended', { kind: 'result', entry: createEntry('x') }, createOrder()],
  ['device other is not available on n2', createOrder({ device: 'other' })],
  ['only n3 itself can run on with device disk', createOrder({ device: 'disk', action: 'on' })],
])
  test(`the peer of a run refuses it if ${reason}`, () => {
    const cluster = new FencerCluster({
      devices: [defineDevice('switch'), defineDevice('disk', {}, 'fence_disk')],
    });
    cluster.queue.push(...messages.map(message => ({ from: 'n1', message })));
    cluster.settle();
    assert.deepEqual(cluster.runningAgents, []);
    assert.deepEqual(cluster.listSent('run-result'), [
      { kind: 'run-result', id: 'x', run: 1, ok: false, refusal: 'failed', reason, from: 'n2' },
    ]);
  });

test('only the peer of the last step sends the result for a lost coordinator, with the reason of its agent', () => {
  for (const exitStatus of [0, 1]) {
    const cluster = new FencerCluster({ devices: [defineDevice('a', { pcmk_reboot_retries: '1' })] });
    cluster.requestFencing('n2', 'spare');
    cluster.join(['n1', 'n3']);
    cluster.finishAgent(exitStatus);
    assert.deepEqual(
      cluster.listSent('result').map(({ from, entry }) => [from, entry.reason]),
      [['n1', exitStatus === 0 ? undefined : 'the agent failed with exit status 1']],
    );
  }
});

test('the loss of an uninvolved peer does not keep the peer of the last step from sending the result', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n2', 'n3');
  cluster.join(['n1', 'n2']);
  cluster.join(['n1']);
  cluster.finishAgent(0);
  assert.equal(cluster.lastResults.get('n1')?.ok, true);
});

test('a failure that arrives twice is announced once', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  const body = { kind: 'result', entry: createEntry('x', { ok: false }) };
  for (const _ of [1, 2]) cluster.feed('n1', { kind: 'message', from: 'n2', body });
  assert.deepEqual(cluster.takeLog(), ['n1 ended reboot n3 false']);
});

test('a result ends a pending fencing although the history of a peer has brought it first', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  const entry = createEntry(cluster.listSent('request')[0].id);
  for (const body of [
    { kind: 'history', entries: [entry] },
    { kind: 'result', entry },
  ])
    cluster.feed('n1', { kind: 'message', from: 'n2', body });
  assert.deepEqual(cluster.takeAnswers(), ['ok']);
});

test('a confirmation counts for a running node only on that node, or during a fencing of it', () => {
  const confirm = (target?: string, action?: FencingAction) => {
    const cluster = new FencerCluster();
    cluster.recordIncarnation('n3', 'n3-0/1');
    if (target !== undefined) cluster.requestFencing('n1', target, { action });
    cluster.sendRequest('n1', { operation: 'confirm', target: 'n3' });
    return listIncarnations(cluster);
  };
  for (const incarnations of [confirm(), confirm('n2', 'off'), confirm('n3', 'on')])
    assert.deepEqual(incarnations, [undefined, undefined, 'n3-0/1']);
  assert.deepEqual(confirm('n3', 'off'), ['n3-0/1', 'n3-0/1', 'n3-0/1']);
});

test('the coordinator stops after a confirmation, and does not continue when its run ends', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.sendRequest('n2', { operation: 'confirm', target: 'n3' });
  assert.equal(cluster.states.get('n1').coordinated.size, 0);
  cluster.finishAgent(1);
  assert.deepEqual(cluster.runningAgents, []);
});

test('one peer sends the history, only to a new peer, and only if it has entries', () => {
  const cluster = new FencerCluster({ nodes: ['n1', 'n2'] });
  cluster.join(['n1', 'n2', 'n3']);
  cluster.sendRequest('n1', { operation: 'confirm', target: 'spare' });
  cluster.join(['n2', 'n3']);
  assert.deepEqual(cluster.listSent('history'), []);
  cluster.states.delete('n1');
  cluster.join(['n1', 'n2', 'n3']);
  assert.deepEqual(
    cluster.listSent('history').map(({ from }) => from),
    ['n2'],
  );
});
