import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from './run.ts';
import type { FaultKind, Settings } from './settings.ts';
import { NO_FAILURES } from './world/agents.ts';

/** The history of three nodes with working agents. */
function simulate(changes: Partial<Settings>, seed = 2): string {
  const lines: string[] = [];
  const adjust = (settings: Settings): Settings => ({
    ...settings,
    ...{ quorum: { votes: [1, 1, 1], option: 'none' }, noQuorumPolicy: 'stop', watchdogs: false },
    ...{ clients: {}, faultInterval: 8000, faultDuration: 70_000, fabricFencing: false },
    agents: { ...settings.agents, ...NO_FAILURES },
    fencing: { duration: 300, slowShare: 0, hangShare: 0, failureShare: 0, lostReplyShare: 0 },
    ...changes,
  });
  const { violation } = run({ seed, nodes: 3, adjust, print: line => lines.push(line) });
  assert.equal(violation, undefined);
  return lines.join('\n');
}

const TRACES: readonly (readonly [FaultKind, RegExp])[] = [
  ['crash-loop', /the cause is repeated-restarts.* is repaired/s],
  ['lose-executor', /the cause is executor-missing.* is repaired/s],
  ['remove-host', /is removed from the cluster.*is added to the cluster.*started without a CIB/s],
  ['replace-host', /n\db < membership .* quorate/],
  ['add-foreign-host', /is added to the cluster.*(replacing|backup)/s],
  ['restore-snapshot', /is restored from a snapshot/],
];

for (const [fault, trace] of TRACES) {
  test(`the fault ${fault} takes effect, and the cluster recovers`, () => {
    assert.ok(trace.test(simulate({ faults: { [fault]: 1 } })));
  });
}

test('a start takes effect after its executor has ended, and the cluster recovers', () => {
  // The stop of the recovery can come first, and cancel the start.
  const changes = { faults: { 'orphan-agents': 3, 'end-service': 3 }, faultInterval: 2000 };
  assert.ok(
    [3, 2, 4, 5, 6, 7].some(seed => /takes effect without its executor/.test(simulate(changes, seed))),
  );
});

test('a node that fabric fencing has cut off leaves the cluster', () => {
  const fabric = { fabricFencing: true, unfencing: true, fencingAction: 'off' } as const;
  const history = simulate({ ...fabric, faults: {}, clients: { fence: 5 }, requestInterval: 15_000 });
  assert.ok(/is cut off from its storage.*> exit: this node was fenced/s.test(history));
});
