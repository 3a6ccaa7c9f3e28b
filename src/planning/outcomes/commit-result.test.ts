import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createService, ScriptedCluster } from '../../../test/support/clusters/scripted-cluster.ts';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';
import { listInterruptions } from '../../core/rehearsal/interruptions.ts';
import type { Step } from '../base/steps.ts';
import { describeCommitResult } from './commit-result.ts';

/** `web` runs on a. `commit` makes the requests of the page, and returns the result a minute later. */
async function startWeb(context: TestContext, meta = '') {
  const cluster = new ScriptedCluster();
  const brokenNodes = new Set<string>();
  const { agentBehaviour } = cluster.world;
  cluster.world.agentBehaviour = call => ({
    ...agentBehaviour(call),
    startFailureShare: Number(call.service === 'web' && brokenNodes.has(call.parameters.CRM_meta_on_node)),
  });
  cluster.configure(createService('web', 'a', meta));
  const { call, settle } = await startServer(context, cluster);

  const commit = async (step: Step, afterCommit = (): unknown => undefined) => {
    const lastEvent = (await call('GET history')).body.at(-1).id;
    const { plan } = (await call('POST changes', { body: { steps: [step] } })).body;
    afterCommit();
    await settle();
    const entries = (await call('GET history')).body.filter(({ id }) => id > lastEvent);
    return describeCommitResult(plan, entries, (await call('GET status')).body.resources);
  };
  return { cluster, brokenNodes, commit };
}

const RESTART: Step = { verb: 'restart', subject: 'web' };

test('a restart that works counts its actions', async context => {
  const { commit } = await startWeb(context);
  const { summary, problems } = await commit(RESTART);
  assert.equal(summary, '2 of 2 actions done');
  assert.deepEqual(problems, []);
});

test('a restart after which the service dies is no success', async context => {
  const { cluster, commit } = await startWeb(context, 'meta migration-threshold=1');
  const { summary, problems, actions } = await commit(RESTART, () => cluster.failing.add('web'));
  assert.deepEqual(
    actions.map(({ operation, failure }) => `${operation}${failure}`),
    ['stop', 'start'],
    'both planned actions have succeeded',
  );
  assert.equal(summary, 'web failed');
  assert.match(problems[0], /^web failed on a\. The monitor /);
});

test('a cleanup has helped if the service starts on the second node', async context => {
  const { cluster, brokenNodes, commit } = await startWeb(context);
  for (const node of 'abc') brokenNodes.add(node);
  const failed = await commit(RESTART);
  assert.equal(failed.summary, 'web failed');
  assert.equal(listInterruptions(failed.actions)[0].durationMs, null, 'a failed start ends no downtime');

  brokenNodes.delete('b');
  const { summary, problems } = await commit({ verb: 'cleanup', subject: 'web' });
  assert.deepEqual(cluster.locate('web'), ['b']);
  assert.equal(summary, 'web running on b, after a problem');
  assert.match(problems[0], /^web failed on a\. The start /);
});
