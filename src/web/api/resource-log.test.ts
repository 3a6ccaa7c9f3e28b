import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../../test/support/clusters/simulated-server.ts';
import { formatRole } from '../../core/crm-language/acl-roles.ts';
import { createToken } from '../tokens.ts';

const ROLES = ['view', 'operate', 'configure'] as const;
const tokens = ROLES.map(role =>
  createToken({ name: `as-${role}`, role, expires: '2999-01-01T00:00:00Z', networks: [] }),
);
const ACCOUNTS = ROLES.map(
  role => `${formatRole(role, { id: role, description: role })}acl_target user-${role} ${role}`,
);
const cluster = startCluster(
  [
    ...tokens.map(({ statement }) => statement),
    ...ACCOUNTS,
    'primitive address ocf:test:Echo',
    'primitive shop systemd:shop',
    'group store shop address',
    'location store-home store inf: hamper',
    'primitive unused ocf:test:Echo meta target-role=Stopped',
    'property enable-acl=true\n',
  ].join('\n'),
);

async function logIn({ call }: Awaited<ReturnType<typeof startServer>>, user: string) {
  const { headers } = await call('POST login', { body: { user, password: 'right' }, headers: {} });
  return { headers: { Cookie: headers.get('Set-Cookie')?.split(';')[0] ?? '' } };
}

test('the log of a group is that of its unit on the active node', async context => {
  const { call } = await startServer(context, cluster);
  const expected = {
    resource: 'shop',
    node: 'hamper',
    members: ['shop', 'address'],
    unit: null,
    lines: [],
    isCut: false,
  };
  assert.deepEqual((await call('GET resources/store/log')).body, expected);

  const other = cluster.world.nodes.find(({ member }) => member.name !== 'hamper')?.member.name;
  assert.equal((await call(`GET resources/store/log?node=${other}`)).body.node, other);
});

test('the log of a stopped service is that of its last node', async context => {
  const stopping = startCluster('primitive job ocf:test:Echo\nlocation job-home job inf: punnet');
  const { call, settle } = await startServer(context, stopping);
  await call('POST resources/job/stop');
  await settle();
  const { resources } = (await call('GET status')).body;
  assert.deepEqual(resources.find(({ id }) => id === 'job').cells, {});
  assert.equal((await call('GET resources/job/log')).body.node, 'punnet');
});

test('a missing resource or node is named', async context => {
  const { call } = await startServer(context, cluster);
  for (const [path, message] of [
    ['sshd.service/log', 'resource sshd.service does not exist'],
    ['shop/log?node=node9', 'node node9 does not exist'],
    ['unused/log', 'unused is not active and has no failure; name the node whose log you want'],
  ]) {
    const { status, body } = await call(`GET resources/${path}`);
    assert.deepEqual([status, body.message], [404, message]);
  }
});

test('accounts and tokens with the roles view and operate get no log', async context => {
  const server = await startServer(context, cluster);
  const read = async (caller: object) => (await server.call('GET resources/shop/log', caller)).status;
  const statuses: Record<string, readonly number[]> = {};
  for (const [i, role] of ROLES.entries())
    statuses[role] = [
      await read(await logIn(server, `user-${role}`)),
      await read({ headers: { Authorization: `Bearer ${tokens[i]?.secret}` } }),
    ];
  assert.deepEqual(statuses, { view: [403, 403], operate: [403, 403], configure: [200, 200] });
});

test('an idle login gets no log', async context => {
  const server = await startServer(context, cluster);
  const session = await logIn(server, 'user-configure');
  assert.equal((await server.call('GET resources/shop/log', session)).status, 200);

  const later = Date.now() + 31 * 60_000;
  context.mock.method(Date, 'now', () => later);
  const { status, body } = await server.call('GET resources/shop/log', session);
  assert.deepEqual([status, body.code], [401, 'idle']);
});
