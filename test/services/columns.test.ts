/** A new command on a resource or a node fails these tests until it declares its effect, and the table has it. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadLevel } from '../../src/crmsh/shell/levels.ts';
import { RESOURCE_VERBS } from '../../src/planning/base/steps.ts';
import { COLUMNS, nameCommand } from './columns.ts';

/** The other levels act on hosts, on the history or on the text of the configuration. */
const LEVELS = ['resource', 'service', 'node', 'maintenance'];

async function listCommands(levels: readonly string[]) {
  const loaded = await Promise.all(levels.map(loadLevel));
  return loaded.flatMap(level =>
    Object.entries(level.commands).map(([name, command]) => ({ ...command, name: `${level.name} ${name}` })),
  );
}

const CALLS = COLUMNS.flatMap(({ call, inverse = [] }) => [call, ...inverse]);

test('each command that takes a resource or a node declares its effect', async () => {
  const silent = (await listCommands(LEVELS)).filter(
    ({ usage, effect }) => /RSC|SERVICE|NODE|HOST/.test(usage) && effect === undefined,
  );
  assert.deepEqual(
    silent.map(({ name }) => name),
    [],
  );
});

test('the table has each command whose effect the simulated hosts show', async () => {
  const called = new Set(CALLS.map(nameCommand));
  const missing = (await listCommands([...LEVELS, 'configure'])).filter(
    ({ name, effect = 'none' }) => effect !== 'none' && effect !== 'on-hosts' && !called.has(name),
  );
  assert.deepEqual(
    missing.map(({ name }) => name),
    [],
  );
});

test('the table has each verb of the API for a resource', () => {
  const missing = RESOURCE_VERBS.filter(
    verb => !CALLS.some(({ api }) => api?.startsWith(`resources/svc/${verb}`)),
  );
  assert.deepEqual(missing, []);
});
