import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../../test/support/clusters/simulated-server.ts';
import { answerNextTask } from '../../../test/support/clusters/task-answers.ts';
import { refuseTask } from '../../core/messages/node-tasks.ts';
import { createToken } from '../tokens.ts';

const [viewer, operator] = (['view', 'operate'] as const).map(role =>
  createToken({ name: `as-${role}`, role, expires: '2999-01-01T00:00:00Z', networks: [] }),
);
const as = ({ secret }: typeof viewer) => ({ headers: { Authorization: `Bearer ${secret}` } });

const cluster = startCluster(`${viewer.statement}\n${operator.statement}
primitive address ocf:test:Echo
primitive shop systemd:shop
group store address shop
location store-home store inf: hamper
primitive proxy systemd:proxy
clone proxies proxy
primitive report systemd:report.timer
location report-home report inf: hamper
primitive unused systemd:unused meta target-role=Stopped
`);

test('an operator reloads the unit of a group on its node, and the history has the request', async context => {
  const { call, settle } = await startServer(context, cluster);
  const { body } = await call('POST resources/store/reload', as(operator));
  assert.deepEqual(body, { reloaded: [{ resource: 'shop', node: 'hamper' }] });

  await settle();
  const texts = (await call('GET history?of=store')).body.map(({ text }) => text);
  assert.ok(texts.includes('role:token-as-operate requested crm resource reload store'), texts.join('\n'));
});

test('an operator starts a job, and the list and the metrics have its last run', async context => {
  const { app, call, settle } = await startServer(context, cluster);
  const run = { state: 'failed', startedAt: 5000, endedAt: 6000 };
  const report = { resource: 'report', time: 6000, activeSince: 1000, next: 9000, run };
  cluster.world
    .findNode('hamper')
    .supervisor.handle({ kind: 'executor-reply', reply: { kind: 'job', report } });
  await settle();

  assert.equal((await call('POST services/report/run', as(viewer))).status, 403);
  assert.equal((await call('POST services/store/run', as(operator))).status, 409);
  assert.deepEqual((await call('POST services/report/run', as(operator))).body, {
    resource: 'report',
    node: 'hamper',
  });

  const [job] = (await call('GET services')).body.services.find(({ id }) => id === 'report').jobs;
  assert.deepEqual([job.lastRun.result, job.nextRun], ['failed', '1970-01-01T00:00:09Z']);
  const metrics = await (await app.request('/metrics')).text();
  assert.match(metrics, /^pacemaker_job_last_result{resource="report",result="failed"} 1$/m);
  assert.match(metrics, /^pacemaker_job_next_run_timestamp_seconds{resource="report"} 9$/m);
});

test('each instance of a clone is reloaded', async context => {
  const { call } = await startServer(context, cluster);
  const { reloaded } = (await call('POST resources/proxies/reload')).body;
  assert.deepEqual(
    reloaded.map(({ node }) => node).sort(),
    cluster.world.nodes.map(({ member }) => member.name).sort(),
  );
});

test('a rejected reload names its log, and warns until the next good one; a unit without a reload does neither', async context => {
  const { call, settle } = await startServer(context, cluster);
  const reload = async (refusal?: 'invalid' | 'unsupported') => {
    if (refusal) answerNextTask(cluster.world.findNode('hamper'), refuseTask(refusal, 'no.'));
    const { status, body } = await call('POST resources/store/reload', as(operator));
    await settle();
    const { problems } = (await call('GET status')).body;
    const warnings = problems.flatMap(({ kind, text }) => (kind === 'failed-reload' ? text : []));
    return { status, log: body.log, warnings };
  };

  assert.deepEqual(await reload('unsupported'), { status: 409, log: undefined, warnings: [] });
  assert.deepEqual(await reload('invalid'), {
    status: 409,
    log: { resource: 'shop', node: 'hamper' },
    warnings: ['The last reload of shop on hamper has failed'],
  });
  assert.deepEqual(await reload(), { status: 200, log: undefined, warnings: [] });
});

for (const [path, status, message] of [
  ['resources/none/reload', 404, /^There is no resource none/],
  ['resources/address/reload', 409, /^address has no service of systemd/],
  ['resources/unused/reload', 409, /^unused is not running/],
  ['nodes/none/check', 404, /^There is no node none/],
  // Simulated hosts run no check.
  ['nodes/hamper/check', 409, /^hamper has stored no result/],
] as const)
  test(`${path} is refused with its reason`, async context => {
    const reply = await (await startServer(context, cluster)).call(`POST ${path}`);
    assert.equal(reply.status, status);
    assert.match(reply.body.message, message);
  });

test('a reader can neither reload nor check', async context => {
  const { call } = await startServer(context, cluster);
  for (const path of ['resources/store/reload', 'nodes/hamper/check'])
    assert.equal((await call(`POST ${path}`, as(viewer))).status, 403, path);
});

test('the check of an operator reaches the host', async context => {
  const { call } = await startServer(context, cluster);
  assert.match(
    (await call('POST nodes/hamper/check', as(operator))).body.message,
    /^hamper has stored no result/,
  );
});
