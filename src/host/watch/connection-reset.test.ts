/** The order and the limits of the steps, with scripts in the place of nft and ss. The long test has the kernel. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { service, until } from '../../../test/support/hosts/service-host.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { ConnectionReset } from './connection-reset.ts';

const RESET = 'ss --kill --tcp --numeric --no-header state connected exclude time-wait src 192.0.2.9';
const EXITED = { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' };

const toAction = (action, changes = {}) => ({
  ...service('address', { ip: '192.0.2.9' }, 'IPaddr2'),
  effect: 1,
  action,
  resetsConnections: { timeoutMs: 20_000 },
  ...changes,
});

function setUp(context, { nft = '', ss = '' } = {}) {
  const folder = createTestFolder(context);
  const nameChange = `case $1 in *drop*) echo "$1" >${folder}/table; change=drop ;; *) change=delete ;; esac`;
  const install = (name, script) =>
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${script}`, { mode: 0o755 });
  install('nft', `${nameChange}\n${nft}\necho "nft $change" >>${folder}/calls`);
  install('ss', `${ss}\necho "ss $*" >>${folder}/calls`);

  const { PATH } = process.env;
  process.env.PATH = folder;
  context.after(() => Object.assign(process.env, { PATH }));

  const lines = [];
  const create = () => new ConnectionReset({ stateFolder: folder, log: (_, text) => lines.push(text) });
  const readCalls = () =>
    existsSync(`${folder}/calls`) ? readFileSync(`${folder}/calls`, 'utf8').trim().split('\n') : [];
  return { folder, lines, create, readCalls };
}

test('a stop drops new connections, then resets the old ones, and deletes its rule after the agent', async context => {
  const { folder, create, readCalls } = setUp(context, { nft: '/bin/sleep 0.05' });
  const resets = create();

  await resets.beforeAgent(toAction('stop'));
  await resets.afterAgent({ kind: 'recorded', effect: 1 });
  await resets.afterAgent({ ...EXITED, effect: 2 });
  assert.deepEqual(readCalls(), ['nft drop', RESET]);
  assert.match(readFileSync(`${folder}/table`, 'utf8'), /elements = \{ 192\.0\.2\.9 timeout 20s \}/);

  await resets.afterAgent(EXITED);
  assert.deepEqual(readCalls().slice(2).sort(), ['nft delete', RESET]);
});

for (const [situation, changes] of [
  ['without the option', { resetsConnections: undefined }],
  ['of one instance of a unique clone', { resource: 'address:1' }],
  ['whose parameter is no address', { parameters: { ip: '192.0.2.9; flush ruleset' } }],
])
  test(`a stop ${situation} resets nothing`, async context => {
    const { create, readCalls } = setUp(context);
    const resets = create();
    await resets.beforeAgent(toAction('stop', changes));
    await resets.afterAgent(EXITED);
    assert.deepEqual(readCalls(), []);
  });

test('a start resets nothing, and deletes the rule of a killed executor', async context => {
  const { create, readCalls } = setUp(context);
  await create().beforeAgent(toAction('stop'));

  const resets = create();
  await resets.beforeAgent(toAction('start'));
  await resets.afterAgent(EXITED);
  await until(() => readCalls().length > 2);
  assert.deepEqual(readCalls().slice(2), ['nft delete']);
});

test('a new executor deletes the rule of a killed one, and otherwise runs no program', async context => {
  const { create, readCalls } = setUp(context);
  await create().beforeAgent(toAction('stop'));

  await create().deleteLeftTables();
  await create().deleteLeftTables();
  assert.deepEqual(readCalls().slice(2), ['nft delete']);
});

test('without nft the connections are reset, and without ss the stop continues', async context => {
  const { folder, lines, create, readCalls } = setUp(context);
  rmSync(`${folder}/nft`);
  await create().beforeAgent(toAction('stop'));
  assert.deepEqual(readCalls(), [RESET]);
  assert.deepEqual(lines, ['cannot hold back new connections to 192.0.2.9: nft is not installed']);

  rmSync(`${folder}/ss`);
  await create().beforeAgent(toAction('stop'));
  assert.equal(lines.at(-1), 'cannot reset the connections to 192.0.2.9: ss is not installed');
});

test('the agent does not wait for slow programs, and these do no harm after the next start', async context => {
  const { create, readCalls } = setUp(context, {
    nft: '[ $change = delete ] || /bin/sleep 0.7',
    ss: '/bin/sleep 0.6',
  });
  const resets = create();

  await resets.beforeAgent(toAction('stop', { resetsConnections: { timeoutMs: 200 } }));
  assert.deepEqual(readCalls(), []);

  const end = resets.afterAgent(EXITED);
  await resets.beforeAgent(toAction('start', { effect: 2 }));
  await end;
  assert.deepEqual(readCalls(), ['nft drop', 'nft delete']);
});
