/**
 * Programs that follow the manual keep working: `interfaces.json` lists the names that it shows, separated by
 * blanks, and none may disappear. Add the new names with each release.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { OPTIONS } from '../../../src/core/model/options/registry.ts';
import { LEVELS, loadLevel, ROOT } from '../../../src/crmsh/shell/levels.ts';
import { startServer } from '../../support/clusters/simulated-server.ts';
import { runTool } from '../../support/data/run-tool-on-cib.ts';
import { listApi } from './api-names.ts';

const PROJECT = join(import.meta.dirname, '../../..');
const RELEASED = JSON.parse(readFileSync(join(import.meta.dirname, 'interfaces.json'), 'utf8'));

function assertKept(
  released: Record<string, string>,
  present: Record<string, readonly string[] | undefined>,
): void {
  const missing = Object.entries(released).flatMap(([owner, names]) =>
    present[owner] === undefined
      ? [owner]
      : names
          .split(' ')
          .flatMap(name => (name === '' || present[owner]?.includes(name) ? [] : [`${owner} ${name}`])),
  );
  assert.deepEqual(missing, []);
}

/** The released options that a command accepts. */
async function listAcceptedOptions(command: string): Promise<readonly string[] | undefined> {
  const program = join(PROJECT, 'bin', command);
  if (!existsSync(program)) return undefined;
  const source = [`tools/${command.replace('_', '-')}.ts`, `programs/${command}.ts`]
    .map(path => join(PROJECT, 'src', path))
    .find(path => existsSync(path));
  if (source === undefined) return execFileSync(program, ['--help'], { encoding: 'utf8' }).split(/[\s,]+/);
  const { tool } = await import(source);
  const accepted: string[] = [];
  for (const option of RELEASED.commands[command].split(' ')) {
    // With --version, a tool checks its command line and does nothing else.
    const value = { '--output-as': 'text', '--output-to': '-' }[option] ?? '1';
    if ((await runTool(tool, ['--version', option, value])).exit === 'ok') accepted.push(option);
  }
  return accepted;
}

test('the released commands accept their options', async () => {
  const present = {};
  for (const command of Object.keys(RELEASED.commands)) present[command] = await listAcceptedOptions(command);
  assertKept(RELEASED.commands, present);
});

test('the shell has its released commands', async () => {
  const present = {};
  for (const level of [ROOT, ...Object.keys(LEVELS)]) {
    const { commands } = await loadLevel(level);
    present[level] = Object.entries(commands).flatMap(([name, { aliases = [] }]) => [name, ...aliases]);
  }
  assertKept(RELEASED.shell, present);
});

test('the released options of the cluster and variables of the daemons exist', () => {
  const listNames = options => options.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
  const scopes = Object.entries(OPTIONS).map(([scope, options]) => [scope, listNames(options)]);
  assertKept(RELEASED.settings, Object.fromEntries(scopes));
});

test('the HTTP API has its released routes, fields and values', async context => {
  const { call } = await startServer(context);
  assertKept(RELEASED.api, listApi((await call('GET openapi.json')).body));
});

test('the JSON of --why has its released values of "kind"', () => {
  // The kinds are types, and the compiler demands a sentence for each.
  const read = (file: string) => readFileSync(join(PROJECT, 'src/core/scheduler/explain', file), 'utf8');
  const list = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, kind = '']) => kind);
  const [, facts = ''] = /^export interface Facts \{(.*?)^\}/ms.exec(read('reason.ts')) ?? [];
  const [, edits = ''] = /^export type Edit =(.*?);\n\n/ms.exec(read('edit.ts')) ?? [];
  assertKept(RELEASED.why, {
    reasons: list(facts, /^ {2}'?([a-z-]+)'?:/gm),
    changes: list(edits, /'([a-z-]+)'/g),
  });
});
