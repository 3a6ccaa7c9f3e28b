import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';

const findNodes = ({ simulation }, id) => [...simulation.world.truth.activeOn(id).keys()];

async function follow({ call, simulation }, { id }) {
  for (;;) {
    const { body } = await call(`GET procedures/${id}`);
    if (body.state !== 'running') return body;
    simulation.run(3000);
    await wait(50);
  }
}

test('a switchover and a drain have a plan, run without the client, and leave no constraint', async context => {
  const server = await startServer(context);
  const { call } = server;
  const before = (await call('GET configuration')).body;
  const target = ['hamper', 'trug'].find(node => !findNodes(server, 'res-Mail').includes(node));
  const path = `POST resources/res-Mail/switchover?node=${target}`;
  const planned = (await call(`${path}&plan`)).body;
  assert.deepEqual(
    [planned.run, planned.plan.interruptions.map(({ resource }) => resource)],
    [undefined, ['res-Mail']],
  );
  const { run } = (await call(path)).body;
  assert.equal((await call('POST nodes/pannier/drain')).status, 409);
  const { state, downtimes } = await follow(server, run);
  assert.deepEqual([state, downtimes.map(({ resource }) => resource)], ['done', ['res-Mail']]);
  assert.deepEqual(findNodes(server, 'res-Mail'), [target]);
  assert.equal((await call('GET configuration')).body, before);

  const refusal = await call('POST nodes/trug/drain');
  assert.match(`${refusal.status} ${refusal.body.problems[0].message}`, /^409 .*res-Backup/);
  const drain = (await call('POST nodes/trug/drain?mayStop=res-Backup')).body;
  assert.equal((await follow(server, drain.run)).state, 'done');
  assert.deepEqual(findNodes(server, 'res-Backup'), []);
});

test('the list of changes has the change that was just made', async context => {
  const { call } = await startServer(context);
  await call('POST resources/res-Mail/stop');
  assert.match((await call('GET changes')).body.at(-1).summaries.join(), /target-role=Stopped/);
});

test('an undo takes one change back, and keeps a later change of the same resource; a reader may not', async context => {
  const { call, settle } = await startServer(context);
  for (const verb of ['stop', 'unmanage']) {
    await call(`POST resources/res-Mail/${verb}`);
    await settle();
  }
  const [stop] = (await call('GET changes')).body.slice(-2);
  const token = { name: 'reader', role: 'view', expires: '2099-01-01T00:00:00Z' };
  const headers = { Authorization: `Bearer ${(await call('POST tokens', { body: token })).body.secret}` };
  for (const line of [
    `POST changes/${stop.id}/undo`,
    'POST resources/res-Mail/switchover',
    'POST nodes/hamper/drain',
    'POST cluster/rebalance',
    'DELETE procedures/any',
  ])
    assert.equal((await call(line, { headers })).status, 403, line);
  assert.equal((await call(`POST changes/${stop.id}/undo`)).body.isCommitted, true);
  const text = (await call('GET configuration')).body;
  assert.match(text, /is-managed=false/);
  assert.doesNotMatch(text, /target-role=Stopped/);
});

test('the incidents have the story of a failure, and routine work is marked as such', async context => {
  const server = await startServer(context);
  await server.call('POST nodes/hamper/standby');
  await server.settle();
  server.simulation.world.truth.set('res-Mail', findNodes(server, 'res-Mail')[0], undefined);
  await server.settle();
  const [standby, failure] = (await server.call('GET incidents')).body.slice(-2);
  assert.deepEqual([standby.state, failure.state], ['routine', 'resolved']);
  assert.match(
    `${failure.title}; ${failure.cost}`,
    /^monitor of res-Mail .* failed: .*; res-Mail was away for /,
  );
  assert.match(failure.decisions.join(), /^will recover res-Mail/);
});
