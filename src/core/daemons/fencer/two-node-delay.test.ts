import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { nodeId, nodeName } from '../../model/names.ts';
import type { DevicePlacement } from '../contract.ts';

interface Situation {
  readonly devices?: DevicePlacement;
  readonly options?: string;
  /** The quorum rules, if they are not the usual ones. */
  readonly rules?: string;
  readonly configured?: readonly string[];
  readonly survivor?: string;
  readonly isTargetMember?: boolean;
}

/** The id 10 of n10 is the higher one only as a number. */
function splitCluster(situation: Situation = {}): FencerCluster {
  const { options = '', rules, configured = ['n9', 'n10'], survivor = 'n10' } = situation;
  const cluster = new FencerCluster({
    nodes: [survivor],
    devices: situation.devices ?? [power()],
    cib: `<cib><configuration><crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config>
      <nodes><node id="9" uname="n9"/><node id="10" uname="n10"/></nodes></configuration><status/></cib>`,
  });

  const names = situation.isTargetMember ? configured : [survivor];
  cluster.host = { ...cluster.host, quorumRules: { text: rules } };
  cluster.feed(nodeName(survivor), {
    kind: 'membership',
    members: names.map(name => ({ id: nodeId(name.slice(1)), name: nodeName(name) })),
    peers: [nodeName(survivor)],
    quorate: true,
    configuredNodes: configured.map(name => ({ name: nodeName(name), votes: 1 })),
  });
  return cluster;
}

const power = (parameters: Record<string, string> = {}, id = 'power') =>
  defineDevice(id, { pcmk_host_list: 'n9 n10', ...parameters });

/** In seconds. */
function waitForAgent(cluster: FencerCluster): number {
  const start = cluster.now;
  while (cluster.runningAgents.length === 0 && cluster.now < start + 60_000)
    cluster.advanceTo(cluster.now + 1000);
  return (cluster.now - start) / 1000;
}

const boardOfSurvivor = power({ pcmk_host_list: 'n10', pcmk_delay_base: '5s' }, 'board');

const CASES: readonly (readonly [string, Situation, number])[] = [
  ['the node with the higher id waits', {}, 5],
  ['the node with the lower id does not wait', { survivor: 'n9' }, 0],
  ['a target that is still a member is fenced at once', { isTargetMember: true }, 0],
  ['one of three nodes does not wait', { configured: ['n9', 'n10', 'n11'] }, 0],
  ['a quorum device replaces the wait', { rules: 'votes=9:1,10:1 expected=3 device=1' }, 0],
  ['no node waits without two_node', { rules: 'votes=9:1,10:2 expected=3' }, 0],
  ['two_node counts beside unusual rules', { rules: 'votes=9:1,10:1 expected=3 two-node=1' }, 5],
  ['pcmk_delay_base=0 declares that no wait is wanted', { devices: [power({ pcmk_delay_base: '0' })] }, 0],
  ['a delay for the target replaces the wait', { devices: [power({ pcmk_delay_base: 'n9:2s' })] }, 2],
  ['a delay for the survivor replaces the wait', { devices: [power({ pcmk_delay_base: 'n10:2s' })] }, 0],
  ['a delay for another node does not count', { devices: [power({ pcmk_delay_base: 'r1:2s' })] }, 5],
  ['the delay of the agent replaces the wait', { devices: [power({ delay: '3' })] }, 0],
  ['delays of 0 are none', { devices: [power({ delay: '0', pcmk_delay_max: '0' })] }, 5],
  [
    'a random delay replaces the wait',
    { devices: [power(), power({ pcmk_host_list: 'n10', pcmk_delay_max: '9s' }, 'board')] },
    0,
  ],
  [
    'the delay of a device that only the peer may use replaces the wait',
    { devices: [power(), { ...boardOfSurvivor, needsStart: true }] },
    0,
  ],
  [
    'the delay of a disabled device does not count',
    { devices: [power(), { ...boardOfSurvivor, needsStart: true, isDisabled: true }] },
    5,
  ],
  [
    'the delay of the device of a remote node does not count',
    { devices: [power(), power({ pcmk_host_list: 'r1', pcmk_delay_base: '5s' }, 'board')] },
    5,
  ],
  [
    'priority-fencing-delay replaces the wait',
    { options: '<nvpair id="p" name="priority-fencing-delay" value="15s"/>' },
    0,
  ],
];

for (const [title, situation, seconds] of CASES) {
  test(title, () => {
    const cluster = splitCluster(situation);
    const [survivor, target] = situation.survivor === 'n9' ? ['n9', 'n10'] : ['n10', 'n9'];
    cluster.requestFencing(survivor, target);
    assert.equal(waitForAgent(cluster), seconds);
  });
}

test('only the first device of a fencing waits', () => {
  const cluster = splitCluster({ devices: [power({ pcmk_reboot_retries: '1' }, 'a'), power({}, 'b')] });
  cluster.requestFencing('n10', 'n9');
  assert.equal(waitForAgent(cluster), 5);
  cluster.finishAgent(1);
  assert.deepEqual(cluster.listRunningAgents(), ['n10 b reboot n9']);
});

test('the request of a client waits, too, unless it has a delay or disables all delays', () => {
  const waits = [0, 2000, -1].map(delay => {
    const cluster = splitCluster();
    cluster.sendRequest('n10', { operation: 'fence', target: nodeName('n9'), action: 'reboot', delay });
    return waitForAgent(cluster);
  });
  assert.deepEqual(waits, [5, 2, 0]);
});

test('an unfencing does not wait', () => {
  const cluster = splitCluster();
  cluster.requestFencing('n10', 'n9', { action: 'on' });
  assert.equal(waitForAgent(cluster), 0);
});
