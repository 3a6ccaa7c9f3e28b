/** Runs the programs of PostgreSQL under the database's account. */
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { isRoot, listIdentityOptions, runAsRoot } from '../agents/account.ts';
import { getLastLines } from '../system/last-lines.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { readServerEnvironment } from './environment.ts';
import type { Instance } from './instance.ts';

type Command = readonly [program: string, ...words: string[]];

/** The account gets its groups, which Debian's server needs for its key. */
function prepareProgram({ account, programs }: Instance, [program, ...words]: Command) {
  const path = resolve('/', programs, program);
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:PG|NODE_|HOME$)/.test(name));
  const options = { cwd: '/', env: { ...Object.fromEntries(inherited), LC_ALL: 'C' } };
  return isRoot()
    ? { file: 'setpriv', args: [...listIdentityOptions(account), path, ...words], options }
    : { file: path, args: words, options };
}

export class ProgramTimeout extends Error {}

/** Returns the output, and throws if the program fails. A timeout of 0 is none. */
export function runProgram(
  instance: Instance,
  command: Command,
  { input = '', timeoutMs = 20_000, goodStatuses = [0] } = {},
): string {
  const { file, args, options } = prepareProgram(instance, command);
  const { status, stdout, stderr, error } = runAsRoot(() =>
    spawnSync(file, args, { ...options, input, timeout: timeoutMs, killSignal: 'SIGKILL', encoding: 'utf8' }),
  );
  if (status !== null && goodStatuses.includes(status)) return stdout;
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ETIMEDOUT')
    throw new ProgramTimeout(`${command[0]} has not ended within ${timeoutMs / 1000} s`);
  throw new Error(getLastLines(stderr || error?.message || `${command[0]} has failed`));
}

export function spawnProgram(instance: Instance, command: Command, spawnOptions: SpawnOptions): ChildProcess {
  const { file, args, options } = prepareProgram(instance, command);
  return runAsRoot(() => spawn(file, args, { ...options, ...spawnOptions }));
}

/**
 * Starts a program with the variables of the server. The account chooses them, so they are set only after `setpriv` has left root.
 * They can have secrets, so they are no arguments.
 */
export function spawnAsServer(
  instance: Instance,
  [program, ...words]: Command,
  spawnOptions: SpawnOptions,
): ChildProcess {
  const exports = Object.entries(readServerEnvironment(instance)).map(
    ([name, value]) => `export ${name}=${quoteForShell(value)}\n`,
  );
  const script = 'eval "unset SERVER_VARIABLES; $SERVER_VARIABLES"; exec "$@"';
  const command = [
    '/bin/sh',
    '-c',
    script,
    'sh',
    resolve('/', instance.programs, program),
    ...words,
  ] as const;
  const env = { ...prepareProgram(instance, command).options.env, SERVER_VARIABLES: exports.join('') };
  return spawnProgram(instance, command, { ...spawnOptions, env });
}

/** The administrator's value, without the settings of the agent. */
export const readConfigured = (instance: Instance, name: string): string =>
  runProgram(instance, ['postgres', '-C', name, '-D', instance.configuration]).trim();
