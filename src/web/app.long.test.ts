import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  KEY,
  type SimulatedServer,
  startCluster,
  startServer,
} from '../../test/support/clusters/simulated-server.ts';
import { expectDefined } from '../core/base/assert.ts';
import { isChanging, type TimedAction } from '../core/rehearsal/timeline.ts';
import { formatXml } from '../core/xml/format.ts';
import { CibCopy } from '../planning/cib-copy.ts';
import type { JournalEntry } from '../planning/history/history-entries.ts';
import { readXml } from '../planning/planner.ts';

const LOGIN = { Authorization: `Bearer ${KEY}` };

const findNodes = ({ simulation }: SimulatedServer, id: string): readonly string[] => [
  ...simulation.world.truth.activeOn(id).keys(),
];
const getCib = ({ services }: SimulatedServer) => expectDefined(services.cluster.cib, 'CIB');
const listPlaces = (actions: readonly TimedAction[]) =>
  actions
    .filter(isChanging)
    .map(({ resource, operation, node }) => `${resource} ${operation} ${node}`)
    .sort();

test('the status is sent again only after a change', async context => {
  const { call } = await startServer(context);
  const headers = { ...LOGIN, 'If-None-Match': (await call('GET status')).headers.get('ETag') ?? '' };
  assert.equal((await call('GET status', { headers })).status, 304);
  await call('POST nodes/trug/standby');
  assert.equal((await call('GET status', { headers })).status, 200);
});

test('passwords do not leave the server, and a text with asterisks keeps them', async context => {
  const server = await startServer(
    context,
    startCluster('primitive db ocf:test:Echo params password=hunter2'),
  );
  const { body: text, headers } = await server.call('GET configuration');
  const body = text.replace('params password=', 'params word=x password=');
  const commit = await server.call('PUT configuration', {
    body,
    headers: { ...LOGIN, 'If-Match': `W/${headers.get('ETag')}` },
  });
  await server.settle();
  assert.match(formatXml(getCib(server)), /name="word" value="x".*hunter2/);
  const input = `history/${server.services.history.journal.entries.at(-1)?.id}/input`;
  const replies = await Promise.all(
    ['cib', 'configuration', 'configuration?as=xml', 'history', input].map(path =>
      server.call(`GET ${path}`),
    ),
  );
  for (const reply of [commit, ...replies]) {
    assert.match(JSON.stringify(reply.body), /password/);
    assert.doesNotMatch(JSON.stringify(reply.body), /hunter2/);
  }
});

test('a text needs the version that it is based on, and its errors have lines', async context => {
  const { call } = await startServer(context);
  const { body: xml, headers: replyHeaders } = await call('GET configuration?as=xml');
  const headers = { ...LOGIN, 'If-Match': replyHeaders.get('ETag') ?? '' };
  assert.equal((await call('PUT configuration', { body: xml })).status, 428);
  assert.deepEqual((await call('PUT configuration', { body: xml, headers })).body.plan.differences, []);
  assert.equal(
    (await call('PUT configuration', { body: '\nprimitive db\n', headers })).body.problems[0].line,
    2,
  );
  assert.equal(
    (await call('PATCH configuration?plan', { body: 'primitive db Dummy op monitor interval=1 on-fail=cry' }))
      .status,
    422,
  );
  assert.equal((await call('PATCH configuration', { body: 'primitive db Dummy', headers })).status, 200);
  assert.equal((await call('PUT configuration', { body: xml, headers })).status, 412);
});

test('a token commits its plan, but not after a failure has changed the plan', async context => {
  const server = await startServer(context);
  const { call, settle, simulation } = server;
  const stop = (await call('POST resources/res-Backup/stop?plan')).body.plan;
  simulation.world.keptPoweredOff.add(3);
  simulation.world.node(3).powerOff();
  await settle();
  assert.equal((await call(`POST resources/res-Backup/stop?token=${stop.token}`)).body.code, 'plan-differs');
  const target = findNodes(server, 'res-Mail').includes('punnet') ? 'hamper' : 'punnet';
  const { plan } = (await call(`POST resources/res-Mail/move?node=${target}&plan`)).body;
  await settle();
  assert.notDeepEqual(findNodes(server, 'res-Mail'), [target]);
  assert.equal((await call(`POST resources/res-Mail/move?node=${target}&token=${plan.token}`)).status, 200);
  await settle();
  assert.deepEqual(findNodes(server, 'res-Mail'), [target]);
});

test('of two commits from the same version on different nodes, the CIB manager accepts one', async context => {
  const first = await startServer(context);
  const second = await startServer(context, first.simulation, 1);
  const replies = await Promise.all([
    first.call('POST nodes/trug/standby'),
    second.call('POST nodes/hamper/standby'),
  ]);
  assert.deepEqual(replies.map(({ status }) => status).sort(), [200, 409]);
});

test('a restart stops and starts the resource, and leaves the configuration as it was', async context => {
  const { call, settle, services } = await startServer(context);
  const { secret } = (
    await call('POST tokens', { body: { name: 'a', role: 'operate', expires: '2100-01-01T00:00:00Z' } })
  ).body;
  const before = (await call('GET configuration')).body;
  const reply = await call('POST resources/res-Apache/restart', {
    headers: { Authorization: `Bearer ${secret}` },
  });
  await settle();
  const actions = services.history.journal.entries.flatMap(entry => entry.actions).slice(-2);
  assert.deepEqual(
    actions.map(({ operation }) => operation),
    ['stop', 'start'],
  );
  assert.deepEqual(listPlaces(reply.body.plan.actions), listPlaces(actions));
  assert.equal((await call('GET configuration')).body, before);
});

test('the history has the request, the change and the transition, whose replay has the same actions', async context => {
  const server = await startServer(context);
  const { call, settle } = server;
  await call('POST nodes/pannier/standby?reason=new%20disk');
  await settle();
  const entries: readonly JournalEntry[] = (await call('GET history?of=pannier')).body.slice(-3);
  assert.deepEqual(
    entries.map(({ kind }) => kind),
    ['request', 'configuration', 'transition'],
  );
  assert.match(entries[0]?.details ?? '', /new disk/);
  const { id, actions } = expectDefined(entries[2], 'transition');
  const { plan } = (await call(`GET history/${id}/replay`)).body;
  assert.deepEqual(listPlaces(plan.actions), listPlaces(actions));
  const other = await startServer(context, server.simulation, 1);
  assert.deepEqual((await other.call('GET history')).body, (await call('GET history')).body);
});

test('an empty period of the history comes with the time at which the history begins', async context => {
  const { call } = await startServer(context);
  const [oldest] = (await call('GET history')).body;
  const { body, headers } = await call('GET history?to=2001-01-01T00:00:00Z');
  assert.deepEqual([body, headers.get('History-Begin')], [[], oldest.time]);
});

test('fencing appears in the history, in the list of the fencer and in the metrics', async context => {
  const { call, settle, app } = await startServer(context);
  assert.equal((await call('POST nodes/trug/fence')).status, 200);
  await settle();
  const texts = (await call('GET history?of=trug')).body.map(({ text }: JournalEntry) => text);
  for (const text of ['trug was fenced', 'trug joined']) assert.ok(texts.includes(text), texts.join());
  const { nodes, history } = (await call('GET fencing')).body;
  assert.deepEqual([nodes[0].devices, history[0].state], [['fence-pdu'], 'success']);
  await app.request('/metrics');
  const metrics = await (await app.request('/metrics')).text();
  assert.match(metrics, /^pacemaker_fencing_total\{target="trug",result="success"\} 1$/m);
  assert.match(metrics, /^pacemaker_single_point_of_failure\{resource="res-Backup",node="trug"\} 1$/m);
  assert.match(metrics, /^pacemaker_operation_seconds_count\{operation="start"\} [1-9]/m);
  const exported = await (await app.request('/metrics?names=ha_cluster_exporter')).text();
  assert.match(exported, /^ha_cluster_pacemaker_nodes\{node="trug",type="member",status="online"\} 1$/m);
  assert.match(exported, /^ha_cluster_pacemaker_location_constraints\{.*resource="res-Backup".*\} -Inf$/m);
  assert.match(exported, /^ha_cluster_pacemaker_config_last_change \d{10}$/m);
  for (const example of ['grafana-dashboard.json', 'prometheus-rules.yml']) {
    const text = readFileSync(new URL(`../../docs/examples/${example}`, import.meta.url), 'utf8');
    for (const [, name] of text.matchAll(/\b(pacemaker_\w+?)(?:_total|_bucket)?\b/g))
      assert.ok(metrics.includes(`# TYPE ${name} `), `${example} uses ${name}`);
  }
});

test('agents are described and validate parameters; a path is not an agent', async context => {
  const { call } = await startServer(context);
  assert.deepEqual((await call('GET agents/ocf:test:Echo')).body.operations, [
    'op monitor interval=5s timeout=9s',
  ]);
  assert.equal((await call('GET agents/lsb:%2Fsbin%2Freboot')).status, 404);
  const body = { update: 'primitive a ocf:test:Echo\nprimitive b ocf:test:Echo params word=x' };
  assert.deepEqual((await call('POST validation', { body })).body, [{ object: 'a', message: 'no word' }]);
});

test('a copy of the CIB follows by patchsets', async context => {
  const { call, settle, node } = await startServer(context);
  const first = await call('GET cib');
  await call('POST nodes/pannier/standby');
  await settle();
  const second = await call(`GET cib?since=${first.headers.get('Cib-Copy')}`);
  assert.match(second.body, /^<diff/);
  const copy = new CibCopy();
  for (const { body } of [first, second]) copy.receive(readXml(body));
  assert.equal(copy.getPlanner({ now: node.clock() }).text('crm'), (await call('GET configuration')).body);
});

test('events are the overview, then its changes, then the loss of pacemakerd', {
  timeout: 120_000,
}, async context => {
  const { app, call, node, simulation } = await startServer(context);
  const { body } = await app.request('/api/v1/events', { headers: LOGIN });
  const reader = expectDefined(body?.pipeThrough(new TextDecoderStream()).getReader(), 'stream');
  // The timers of the server do not keep the process alive.
  const timer = setInterval(() => undefined, 1000);
  context.after(() => clearInterval(timer));
  const readUntil = async (pattern: RegExp): Promise<void> => {
    while (!pattern.test(expectDefined((await reader.read()).value, 'event')));
  };
  await readUntil(/^event: overview\n.*"orchard"/);
  await call('POST nodes/trug/standby');
  await readUntil(/^event: change\n(?!.*orchard).*"standby"/);
  node.powerOff();
  simulation.run(1);
  await readUntil(/^event: disconnected/);
  await reader.cancel();
  assert.equal((await call('GET status')).status, 503);
  assert.equal((await app.request('/health/cluster')).status, 503);
  assert.match(await (await app.request('/metrics')).text(), /^pacemaker_up 0$/m);
});

test('the page is served with a policy against foreign scripts', async context => {
  const { app, folder } = await startServer(context);
  writeFileSync(join(folder, 'index.html'), '<!doctype html>');
  const response = await app.request('/');
  assert.equal(await response.text(), '<!doctype html>');
  assert.match(response.headers.get('Content-Security-Policy') ?? '', /script-src 'self'/);
});
