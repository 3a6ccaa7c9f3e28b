/** The outcome of an alert agent, from the executor to the health. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { createOverview } from '../core/health/overview.ts';
import { listLineProblems } from '../core/health/warning-line.ts';

test('a failed alert agent warns until a run succeeds or the alert is changed, and sends no alert about itself', () => {
  const cluster = new HealingCluster(`primitive web nginx op monitor interval=5s\n${ALERT}`);
  const take = collectAlerts(cluster);
  const readLine = () => listLineProblems(createOverview(cluster.status)).others.join();

  let exitStatus = 1;
  const { executor, member } = cluster.dc;
  const handle = executor.handle.bind(executor);
  executor.handle = event => {
    const isAlert =
      event.kind === 'exited' && executor.process.state.runs.get(event.effect)?.kind === 'alert';
    handle(isAlert ? { ...event, status: exitStatus } : event);
  };
  const crash = () => {
    cluster.kill('web');
    return take(130_000).map(alert => alert.CRM_alert_incident_state);
  };
  const warning = `The agent of the alert pager to ops has failed on ${member.name}: exit status 1`;

  assert.deepEqual(crash(), ['open', 'resolved']);
  assert.equal(readLine(), warning);

  exitStatus = 0;
  crash();
  assert.equal(readLine(), '');

  exitStatus = 1;
  crash();
  assert.equal(readLine(), warning);
  cluster.change(ALERT.replace('to ops', 'to night-shift'));
  assert.equal(readLine(), '');
});
