import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Bug } from './bugs.ts';
import { run } from './run.ts';
import { NO_FAILURES } from './world/agents.ts';

function runDrill(drill: string, bug?: Bug) {
  const adjust = settings => ({
    ...settings,
    ...{ drill, longActions: [], faults: {}, clients: {}, faultDuration: 1000, watchdogs: false },
    agents: { ...settings.agents, ...NO_FAILURES },
    quorum: { votes: [1, 1, 1], option: 'none' },
  });
  return run({ seed: 1, nodes: 3, adjust, ...(bug && { bug }) });
}

/** The scheduler gets no input while the condition holds. */
const blockScheduler = (isBlocked): Bug => ({
  name: 'blocked-scheduler',
  description: '',
  supervisorEffect: (effect, node) =>
    effect.kind === 'compute-transition' && isBlocked(node) ? [] : [effect],
});

test('the drill with a long action fails if a recovery waits for it', () => {
  const { violation, verdicts } = runDrill('long-action');
  assert.deepEqual([violation, verdicts['long-actions']], [undefined, { judged: 1 }]);
  assert.ok(verdicts.explanations.judged > 0);
  const bug = blockScheduler(({ world }) =>
    world.nodes.some(({ executor }) => executor?.running.includes('slow start')),
  );
  assert.match(runDrill('long-action', bug).violation?.text, /bystander is not back/);
});

test('the drill with a lost node fails if a service is back later than predicted', () => {
  const { violation, verdicts } = runDrill('failover-time');
  assert.equal(violation, undefined);
  assert.ok(verdicts['failover-time'].judged > 0);
  const bug = blockScheduler(({ world }) => world.nodes.some(({ isInstalled }) => !isInstalled));
  assert.equal(runDrill('failover-time', bug).violation?.checker, 'failover-time');
});

test('the drill with failing services fails if other work waits for them', () => {
  const { violation, verdicts } = runDrill('failing-services');
  assert.deepEqual([violation, verdicts['long-actions']], [undefined, { judged: 1 }]);
  const bug = blockScheduler(({ world }) =>
    world.nodes.some(({ supervisor }) => supervisor?.process.state.controller.shutdown !== undefined),
  );
  assert.match(runDrill('failing-services', bug).violation?.text, /the shutdown of n\d does not end/);
});
