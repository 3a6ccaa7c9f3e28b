import assert from 'node:assert/strict';
import { test } from 'node:test';
import { milliseconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { OfferedDevice } from '../../messages/fencer.ts';
import { type NodeName, nodeName } from '../../model/names.ts';
import {
  completeStep,
  createPlan,
  excludePeer,
  failStep,
  getCurrentStep,
  isDone,
  isLastStep,
  type Plan,
  selectPeer,
  startNextRound,
} from './attempts.ts';

const [a, b, c] = [nodeName('a'), nodeName('b'), nodeName('c')];

const offer = (device: string, changes: Partial<OfferedDevice> = {}): OfferedDevice => ({
  ...{ device, verified: false, priority: 0, unfencesAutomatically: false, timeouts: {} },
  delay: milliseconds(0),
  ...changes,
});

const describe = ({ attempts }: Plan): string[] =>
  attempts.map(steps => steps.map(({ device, action }) => `${device} ${action}`).join(', '));

const planFor = (action: FencingAction, ...devices: OfferedDevice[]): Plan =>
  createPlan(action, new Map([[a, devices]]), undefined);

test('devices whose monitor succeeds come first, then those with the higher priority, then by name', () => {
  const plan = planFor(
    'off',
    offer('z', { priority: 1 }),
    offer('y', { priority: 5 }),
    offer('x', { priority: 1 }),
    offer('v', { verified: true }),
  );
  assert.deepEqual(describe(plan), ['v off', 'y off', 'x off', 'z off']);
});

test('a device is verified if its monitor succeeds on any node', () => {
  const offers = new Map([
    [a, [offer('d'), offer('c')]],
    [b, [offer('d', { verified: true })]],
  ]);
  assert.deepEqual(describe(createPlan('off', offers, undefined)), ['d off', 'c off']);
});

test('a node is unfenced by all automatic devices, each once', () => {
  const automatic = { unfencesAutomatically: true };
  const devices = [offer('disk2', automatic), offer('disk1', automatic), offer('power')];
  const offers = new Map([
    [a, devices],
    [b, devices],
  ]);
  const onPlan = createPlan('on', offers, [['disk1'], ['power']]);
  assert.deepEqual(describe(onPlan), ['disk1 on, disk2 on', 'power on, disk1 on, disk2 on']);
  assert.deepEqual(describe(createPlan('off', offers, [['power']])), ['power off']);
});

test('a level reboots with several devices in two rounds; only switching on may fail', () => {
  const single = createPlan('reboot', new Map(), [['p']]);
  assert.deepEqual(describe(single), ['p reboot']);
  let plan = createPlan('reboot', new Map(), [['p', 'q'], ['r']]);
  assert.deepEqual(describe(plan), ['p off, q off, p on, q on', 'r reboot']);
  assert.equal(getCurrentStep(failStep(completeStep(plan)))?.device, 'r', 'the next level');
  plan = completeStep(completeStep(plan));
  assert.ok(!isLastStep(plan));
  plan = failStep(plan);
  assert.deepEqual([getCurrentStep(plan)?.device, isLastStep(plan), isDone(plan)], ['q', true, false]);
  assert.ok(isDone(failStep(plan)));
  assert.ok(!isDone(failStep(single)), 'a failed plan is not done');
});

test('a peer with a working monitor uses the device, then the one with more devices, last the target', () => {
  const offers = new Map<NodeName, readonly OfferedDevice[]>([
    [a, [offer('d')]],
    [b, [offer('d'), offer('e')]],
    [c, [offer('d', { verified: true })]],
  ]);
  const peers = [a, b, c];
  const order = (target: NodeName): NodeName[] => {
    const selected: NodeName[] = [];
    let plan: Plan = { ...createPlan('off', offers, [['d']]), isLastResort: true };
    for (const _ of [...peers, 'no peer is left']) {
      const next = selectPeer(plan, { offers, peers, target });
      if (next === undefined) break;
      selected.push(next.peer);
      plan = excludePeer(plan, next.peer);
    }
    return selected;
  };
  assert.deepEqual(order(nodeName('x')), [c, b, a]);
  assert.deepEqual(order(c), [b, a, c]);
  assert.equal(
    selectPeer(createPlan('off', offers, [['e']]), { offers, peers: [a, c], target: a }),
    undefined,
  );
});

test('a device keeps the priority of the first peer that offers it, unless only a later one has verified it', () => {
  const plan = (first, second) =>
    describe(
      createPlan(
        'off',
        new Map([
          [a, first],
          [b, [second]],
        ]),
        undefined,
      ),
    ).join();
  const verified = { verified: true };
  assert.equal(plan([offer('x'), offer('y')], offer('y', { priority: 9 })), 'x off,y off');
  assert.equal(
    plan([offer('x', verified), offer('y', verified)], offer('y', { ...verified, priority: 9 })),
    'x off,y off',
  );
});

test('of equally suited peers the first by name is selected, in any order of the peers', () => {
  const offers = new Map([a, b].map(peer => [peer, [offer('x')]]));
  for (const peers of [
    [a, b],
    [b, a],
  ])
    assert.equal(selectPeer(planFor('off', offer('x')), { offers, peers, target: c })?.peer, a);
});

test('a level is repeated although no peer is left to switch the target on again', () => {
  const offers = new Map([[c, [offer('x'), offer('y')]]]);
  const plan = createPlan('reboot', offers, [['x', 'y']]);
  const next = startNextRound(plan, { offers, peers: [c], target: c }, { isLastResort: true });
  assert.deepEqual(describe(next), ['x off, y off, x on, y on']);
});

test('a peer that has failed to switch a device on can still switch it off', () => {
  const offers = new Map([[a, [offer('x')]]]);
  const plan = { ...planFor('off', offer('x')), failures: [{ device: 'x', action: 'on', peer: a }] };
  assert.equal(selectPeer(plan, { offers, peers: [a], target: c })?.peer, a);
});

test('a level without devices has not fenced', () => assert.ok(!isDone(createPlan('off', new Map(), [[]]))));
