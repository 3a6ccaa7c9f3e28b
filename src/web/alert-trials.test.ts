import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEY, startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';
import { identifyAlert } from '../core/cib/alert-failures.ts';
import { readAlerts } from '../core/cib/alerts.ts';
import { readCib } from '../sim/steered-cluster.ts';

test('a good test of an alert ends the warning of its own node only, also in the metrics', async context => {
  const simulation = startCluster('alert pager /bin/pager to ops\n');
  const [own, other] = simulation.world.nodes;
  const alert = readAlerts(readCib(own), { now: own.clock() }).find(({ id }) => id === 'pager');
  const reply = { kind: 'alert-ended', key: identifyAlert(alert), failure: 'exit status 1' };
  for (const { supervisor } of [own, other]) supervisor.handle({ kind: 'executor-reply', reply });
  simulation.run(1000);

  const { app, call, settle } = await startServer(context, simulation);
  const listWarnedNodes = async () => {
    const { problems } = (await call('GET status')).body;
    return problems
      .flatMap(({ kind, warns, nodes }) => (kind === 'failed-alert' && warns ? nodes : []))
      .sort();
  };
  assert.deepEqual(await listWarnedNodes(), [own.member.name, other.member.name].sort());

  assert.equal((await call('POST alerts/pager/test')).body.ok, true);
  await settle();
  assert.deepEqual(await listWarnedNodes(), [other.member.name]);

  const metrics = await (await app.request('/metrics')).text();
  assert.deepEqual(metrics.match(/^pacemaker_warning\{.*failed-alert.*/gm), [
    `pacemaker_warning{kind="failed-alert",severity="attention",subject="${other.member.name}"} 1`,
  ]);
});

test('the id of a recipient selects it among equal masks, and only for its version', async context => {
  const urls = ['one', 'two', 'three'].map(key => `https://chat.example/${key}`);
  const alert = `alert chat /bin/chat ${urls.map(url => `to "${url}"`).join(' ')}\n`;
  const { call, node } = await startServer(context, startCluster(alert));
  const [first, second] = (await call('GET alerts')).body;
  assert.equal(first.recipient, second.recipient);
  const headers = { Authorization: `Bearer ${KEY}`, 'If-Match': `"${second.version}"` };
  const [trial, deletion] = [
    `POST alerts/chat/test?recipientId=${second.recipientId}`,
    `DELETE alerts/chat/recipients/${second.recipientId}`,
  ];

  assert.equal((await call(trial, { headers })).body.message, urls[1]);
  assert.equal((await call(deletion)).status, 428);
  assert.equal((await call(deletion, { headers })).body.isCommitted, true);

  // The third recipient has that id now.
  for (const line of [trial, deletion]) assert.equal((await call(line, { headers })).status, 412);
  const left = readAlerts(readCib(node), { now: node.clock() }).map(({ recipient }) => recipient);
  assert.deepEqual(left, [urls[0], urls[2]]);
});
