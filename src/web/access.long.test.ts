import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  KEY,
  type SimulatedServer,
  startCluster,
  startServer,
} from '../../test/support/clusters/simulated-server.ts';
import { formatRole, ROLE_NAMES, type RoleName } from '../core/crm-language/acl-roles.ts';
import { VERBS } from '../planning/base/steps.ts';

const expires = '2100-01-01T00:00:00Z';
const toCookie = ({ headers }: { readonly headers: Headers }) => ({
  Cookie: headers.get('Set-Cookie')?.split(';')[0] ?? '',
});
const logIn = ({ call }: SimulatedServer, password = 'right') =>
  call('POST login', { body: { user: 'alice', password }, headers: {} });

async function createToken({ call }: SimulatedServer, token: object) {
  const { body } = await call('POST tokens', { body: { name: 'script', role: 'view', expires, ...token } });
  return { Authorization: `Bearer ${body.secret}` };
}

/** Each request that changes or runs something, with the lowest role that may send it. */
const WRITES: readonly (readonly [RoleName, string, unknown?])[] = [
  ['operate', 'POST resources/broken/retry'],
  ['operate', 'POST resources/res-Apache/cleanup'],
  ...['restart', 'refresh', 'stop', 'start', 'unmanage', 'manage', 'move?node=trug', 'ban?node=hamper'].map(
    verb => ['operate', `POST resources/res-Mail/${verb}`] as const,
  ),
  ['operate', 'POST resources/grp-Www/clear'],
  ...['demote', 'promote'].map(verb => ['operate', `POST resources/ms-Drbd-R0/${verb}`] as const),
  ...['standby', 'online', 'maintenance', 'ready'].map(
    verb => ['operate', `POST nodes/hamper/${verb}`] as const,
  ),
  ['configure', 'POST resources/res-Backup/delete'],
  ['configure', 'POST services/old/remove'],
  ['configure', 'POST services/copies/scale?copies=2'],
  ['configure', 'POST cluster/capacity'],
  ['configure', 'POST changes', { update: 'primitive a Dummy' }],
  ['configure', 'PATCH configuration', 'primitive b Dummy'],
  ['configure', 'PUT configuration', 'primitive c Dummy'],
  ['configure', 'POST apply?allow=interruption', 'primitive d Dummy'],
  ['configure', 'POST validation', {}],
  ['configure', 'POST alerts/mail/test'],
  ['configure', 'DELETE alerts/mail/recipients/mail-recipient-1'],
  ['configure', 'POST fencing/fence-pdu/test'],
  ...['grant', 'suspend', 'activate', 'revoke'].map(
    verb => ['configure', `POST tickets/site/${verb}`] as const,
  ),
  ['configure', 'GET log'],
  ['configure', 'GET report'],
  ['configure', 'POST nodes/trug/fence'],
  ['configure', 'POST nodes/trug/confirm?force'],
  ['all', 'POST changes', { update: 'role mine write xpath:"/cib"' }],
  ['all', 'POST tokens', { name: 'more', role: 'all', expires }],
  ['all', 'DELETE tokens/other'],
];

const OBJECTS =
  'alert mail /bin/mail to root\nprimitive old Dummy meta target-role=Stopped\nlocation cli-prefer-grp-Www grp-Www inf: punnet\nprimitive t Dummy\nrsc_ticket needs site: t\nprimitive broken Dummy meta self-heal=true op monitor interval=10s\nprimitive copy Dummy\nclone copies copy meta clone-max=1\nnode far:remote utilization memory=4096\n';

const ROLE_ABILITIES = {
  view: '',
  operate: 'operate',
  configure: 'operate configure run-agents fence test-alerts',
  all: 'operate configure run-agents fence test-alerts give-access',
};

test('the list of writes covers each route and verb', async context => {
  const { paths } = (await (await startServer(context)).call('GET openapi.json')).body;
  const lines = Object.entries<object>(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map(method => `${method} ${path.slice('/api/v1/'.length)}`),
  );
  const patterns = [
    // api/procedures.test.ts has the routes that need an earlier change, or continue after their reply.
    // api/node-tasks.test.ts has those that need a unit or a host.
    ...lines.filter(
      line =>
        !/^get|plan|session|log(in|out)|switchover|drain|rebalance|procedures|undo|reload|run$|check/.test(
          line,
        ),
    ),
    ...VERBS.map(verb => `/${verb}`),
  ];
  for (const pattern of patterns)
    assert.ok(
      WRITES.some(([, line]) => new RegExp(pattern.replace(/\{\w+\}/g, '.+'), 'i').test(line)),
      pattern,
    );
});

test('no route answers without a login, and none takes a write from a foreign page', async context => {
  const server = await startServer(context);
  const { call } = server;
  const foreign = { ...toCookie(await logIn(server)), Origin: 'http://elsewhere' };
  const { paths } = (await call('GET openapi.json')).body;
  for (const [path, methods] of Object.entries<object>(paths)) {
    for (const method of Object.keys(methods)) {
      const line = `${method.toUpperCase()} ${path.slice('/api/v1/'.length)}`;
      if (method !== 'get')
        assert.equal((await call(line, { headers: foreign })).body.code, 'foreign-origin', line);
      if (line === 'POST login') continue;
      for (const headers of [
        {},
        { Authorization: 'Bearer wrong' },
        { Cookie: `${foreign.Cookie.slice(0, -8)}AAAAAAAA` },
      ])
        assert.equal((await call(line, { headers })).status, 401, line);
    }
  }
});

for (const role of ROLE_NAMES) {
  test(`the role ${role} permits its writes, and no others`, async context => {
    const server = await startServer(context, startCluster(OBJECTS));
    const { call, simulation } = server;
    await createToken(server, { name: 'other' });
    const login = await createToken(server, { role });
    const session = await call('GET session', { headers: login });
    assert.equal(session.body.abilities.join(' '), ROLE_ABILITIES[role]);
    const { truth, defects } = simulation.world;
    defects.push({ service: 'broken', actions: ['start'], until: Number.POSITIVE_INFINITY });
    for (const id of ['res-Apache', 'broken'])
      for (const node of [...truth.activeOn(id).keys()]) truth.set(id, node, undefined);
    await server.settle();
    for (const [lowest, line, content] of WRITES) {
      const before = await call('GET configuration');
      const body = line.startsWith('PUT') ? `${before.body}${content}` : content;
      const reply = await call(line, {
        body,
        headers: { ...login, 'If-Match': before.headers.get('ETag') ?? '' },
      });
      const isPermitted = ROLE_NAMES.indexOf(role) >= ROLE_NAMES.indexOf(lowest);
      assert.equal(reply.status, isPermitted ? 200 : 403, `${line}: ${reply.body.message}`);
      if (isPermitted) simulation.run(10_000);
      else assert.equal((await call('GET configuration')).body, before.body);
    }
  });
}

test('the ACLs of an account limit its session', async context => {
  const role = formatRole('view', { id: 'view', description: 'x' });
  const acls = `${role}role no-mail deny ref:res-Mail\nacl_target alice view no-mail\nproperty acl: enable-acl=true`;
  const server = await startServer(context, startCluster(acls));
  const headers = toCookie(await logIn(server));
  const { body } = await server.call('GET configuration', { headers });
  assert.equal(/primitive res-Apache/.test(body), true);
  assert.equal(/primitive res-Mail/.test(body), false);
  for (const line of [
    'GET history',
    'POST nodes/trug/standby',
    'POST nodes/trug/standby?plan',
    'POST nodes/trug/fence',
  ])
    assert.equal((await server.call(line, { headers })).status, 403, line);
});

test('a token works on each node, from its networks, until it expires or is revoked', async context => {
  const first = await startServer(context);
  const second = await startServer(context, first.simulation, 1);
  const headers = await createToken(first, { networks: ['192.0.2.0/24'] });
  const expired = await createToken(first, { name: 'old', expires: '2020-01-01T00:00:00Z' });
  await first.settle();
  const readFrom = async (remoteAddress: string) =>
    (await second.app.request('/api/v1/status', { headers }, { incoming: { socket: { remoteAddress } } }))
      .status;
  assert.equal(await readFrom('::ffff:192.0.2.7'), 200);
  assert.equal(await readFrom('192.0.3.7'), 401);
  assert.equal((await second.call('GET status', { headers: expired })).status, 401);
  await first.call('DELETE tokens/script');
  await first.settle();
  assert.equal(await readFrom('192.0.2.7'), 401);
});

test('a ticket takes a session to another node, and a logout ends it on both', async context => {
  const first = await startServer(context);
  const second = await startServer(context, first.simulation, 1);
  const exchange = async (): Promise<void> => {
    for (const { services, settle } of [first, second, first])
      await settle().then(() => services.peers.exchange());
  };
  await first.services.cluster.query({
    kind: 'attribute',
    operation: 'update',
    name: 'pacemaker-web',
    value: 'https://evil',
    node: first.simulation.world.node(2).member.name,
  });
  await exchange();
  const headers = toCookie(await logIn(first));
  const { peers, ticket } = (await first.call('GET session', { headers })).body;
  assert.deepEqual(peers, ['https://punnet']);
  const moved = toCookie(await second.app.request(`/?key=${ticket}`));
  assert.equal((await second.call('GET session', { headers: moved })).body.user, 'alice');
  await first.call('POST logout', { headers });
  await exchange();
  assert.equal((await second.call('GET session', { headers: moved })).status, 401);
});

test('a session can only read after 30 minutes without input, and ends after 12 hours', async context => {
  const server = await startServer(context);
  context.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const idle = toCookie(await logIn(server));
  context.mock.timers.tick(20 * 60_000);
  const active = toCookie(await server.call('POST session', { headers: idle }));
  context.mock.timers.tick(20 * 60_000);
  assert.equal((await server.call('GET status', { headers: idle })).status, 200);
  assert.equal(toCookie(await server.call('POST session', { headers: idle })).Cookie, '');
  assert.equal((await server.call('POST nodes/trug/standby', { headers: idle })).body.code, 'idle');
  assert.equal((await server.call('POST nodes/trug/standby', { headers: active })).status, 200);
  context.mock.timers.tick(12 * 3_600_000);
  assert.equal((await server.call('GET status', { headers: active })).status, 401);
});

test('after ten wrong passwords, also in parallel, an address has to wait', async context => {
  const server = await startServer(context);
  const replies = await Promise.all(Array.from({ length: 15 }, () => logIn(server, 'wrong')));
  assert.equal(replies.filter(({ status }) => status === 401).length, 10);
  assert.equal((await logIn(server)).status, 429);
});

test('the address with the key opens a session', async context => {
  const { app, call } = await startServer(context);
  assert.equal(toCookie(await app.request('/?key=wrong')).Cookie, '');
  const opened = await app.request(`https://host/?key=${KEY}&resource=db`);
  assert.equal(opened.headers.get('Location'), '/?resource=db');
  assert.match(opened.headers.get('Set-Cookie') ?? '', /HttpOnly; Secure; SameSite=Strict/);
  assert.equal((await call('GET status', { headers: toCookie(opened) })).status, 200);
});
