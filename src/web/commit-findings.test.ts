import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';
import { encodeTaskAnswer } from '../core/messages/node-tasks.ts';

/** Simulated hosts run no agents. These reject each call without the parameter `word`, and give each unit 300 s. Returns the requests. */
function answerInspections(context, { cluster }) {
  const request = cluster.request.bind(cluster);
  const inspections = [];
  context.mock.method(cluster, 'request', async (body, user) => {
    if (body.kind !== 'inspect') return request(body, user);
    inspections.push(body);
    const { validations = [], units = [] } = body.questions.tests ?? {};
    const results = validations
      .filter(({ call }) => !call.parameters.some(({ name }) => name === 'word'))
      .map(({ id }) => ({ resource: id, kind: 'rejection', text: 'no word' }));
    const limits = units.map(type => ({ type, start: 90, stop: 300, stopSteps: 1, killsProcesses: true }));
    return {
      ok: true,
      output: encodeTaskAnswer({ kind: 'inspected', harms: [], tests: { limits, advice: [], results } }),
    };
  });
  return inspections;
}

test('a plan and a commit have the warnings of the shell about agents, parameters and meta attributes', async context => {
  const { call } = await startServer(context, startCluster('primitive db ocf:test:Echo params word=x'));
  const listWarnings = ({ warnings }) =>
    warnings.map(({ object, message }) => `${object}: ${message}`).join('\n');
  const plan = async update => listWarnings((await call('POST plan', { body: { update } })).body);
  assert.equal(
    await plan('primitive db ocf:test:Echo params word=y\nalert a /bin/mail meta incidents=true'),
    '',
  );
  for (const [update, warning] of [
    [
      'primitive new ocf:test:Echo params word=x wort=y',
      /^new: .* has no parameter wort; did you mean word\?\nnew: it has no monitor.*$/,
    ],
    ['primitive new ocf:test:Echo op monitor interval=9s', /^new: .* requires the parameter word$/],
    [
      'primitive new ocf:test:Eco op monitor interval=9s',
      /^new: .* is not installed on this host; did you mean ocf:test:Echo\?$/,
    ],
    [
      'primitive new systemd:ecco op monitor interval=9s',
      /^new: this host has no unit file for systemd:ecco$/,
    ],
    [
      'primitive db ocf:test:Echo params word=x meta taget-role=Stopped',
      /^db: unknown meta attribute taget-role$/,
    ],
    ['alert mail /opt/mail', /^mail: the alert agent \/opt\/mail is not an executable file/],
    [
      'alert mail /bin/mail meta incident=true',
      /^mail: unknown meta attribute incident; did you mean incidents\?$/,
    ],
  ])
    assert.match(await plan(update), warning);
});

test('the API refuses a known harm and changes nothing, unless the commit is forced', async context => {
  const { call } = await startServer(context, startCluster('primitive db ocf:test:Echo params word=x'));
  const body = { update: 'primitive files ocf:heartbeat:Filesystem params device=/dev/sdb directory=/srv' };
  const hasFiles = async () => (await call('GET configuration')).body.includes('/dev/sdb');

  const planned = await call('POST changes?plan', { body });
  assert.equal(planned.body.plan.risks[0].isRefused, true);

  const refused = await call('POST changes', { body });
  assert.equal(refused.status, 409);
  assert.match(refused.body.problems[0].message, /^files: \/dev\/sdb can be another disk/);
  assert.equal(await hasFiles(), false);

  assert.equal((await call('POST changes?force', { body })).body.isCommitted, true);
  assert.equal(await hasFiles(), true);
});

test('parameters that the agent of a running service rejects are a risk', async context => {
  const { call, services } = await startServer(
    context,
    startCluster('primitive db ocf:test:Echo params word=x'),
  );
  answerInspections(context, services);
  const { body } = await call('POST plan', { body: { update: 'primitive db ocf:test:Echo params wort=x' } });
  assert.match(body.risks[0].message, /^db is running, .* rejects the new parameters:\nno word$/);
});

test('a missing agent or unit is a risk for a running service, and a warning for a stopped one', async context => {
  const resources =
    'primitive db ocf:test:Echo params word=x\nprimitive old ocf:test:Echo meta target-role=Stopped';
  const { call } = await startServer(context, startCluster(resources));
  const listRejections = async (update: string): Promise<string> => {
    const { risks } = (await call('POST plan', { body: { update } })).body;
    return risks.flatMap(({ kind, message }) => (kind === 'rejection' ? message : [])).join();
  };
  assert.match(await listRejections('primitive db ocf:test:Eco'), /^db is running, and stays down: agent /);
  assert.match(
    await listRejections('primitive db systemd:ecco'),
    /^db is running, and stays down: .* no unit/,
  );
  assert.equal(await listRejections('primitive old ocf:test:Eco meta target-role=Stopped'), '');
});

test('no agent runs for the plan of a user without write access to resources', async context => {
  const { call, services } = await startServer(
    context,
    startCluster('primitive db ocf:test:Echo params word=x'),
  );
  const { body: token } = await call('POST tokens', {
    body: { name: 'script', role: 'operate', expires: '2100-01-01T00:00:00Z' },
  });
  const inspections = answerInspections(context, services);
  const body = { update: 'primitive db ocf:test:Echo params wort=x' };
  assert.equal(
    (await call('POST plan', { body, headers: { Authorization: `Bearer ${token.secret}` } })).status,
    200,
  );
  assert.equal(inspections.length, 0);
  await call('POST plan', { body });
  assert.ok(inspections.length > 0);
});

test('the API refuses a file whose new route is rejected', async context => {
  const { call, services } = await startServer(context);
  answerInspections(context, services);
  const route = 'primitive net ocf:heartbeat:Route params device=eht0';
  const { body } = await call('POST apply', { body: `${route}\nprimitive echo ocf:test:Echo params word=x` });
  assert.equal(body.code, 'risk');
  assert.deepEqual(
    body.problems.map(({ object }) => object),
    ['net'],
  );
});

test("a plan names a stop timeout below the unit's limit, and the advice for that unit has enough", async context => {
  const { call, services } = await startServer(
    context,
    startCluster('property cluster-infrastructure=corosync'),
  );
  answerInspections(context, services);
  const listRisks = async (operations: string): Promise<string> => {
    const { body } = await call('POST plan', {
      body: { update: `primitive a systemd:echo@a ${operations}` },
    });
    return body.risks.map(({ message }) => message).join('\n');
  };
  assert.match(await listRisks(''), /systemd on \w+ gives a 300 s to stop, but its stop timeout is 120 s/);

  const { advice } = (await call('GET agents/systemd:echo@a')).body;
  const { timeout } = advice.operations.find(({ name }) => name === 'stop');
  assert.equal(timeout, '310s');
  assert.equal(await listRisks(`op stop timeout=${timeout}`), '');
  assert.equal((await call('GET agents/systemd:missing')).status, 404);
});
