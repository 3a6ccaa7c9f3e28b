/** Runs the programs of MariaDB under its account. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { listIdentityOptions } from '../../agents/account.ts';
import type { Options } from '../../core/mariadb/server-options.ts';
import { getLastLines } from '../../system/last-lines.ts';
import { readOptions } from '../mariadb-common/options.ts';
import { runChecked } from '../programs.ts';
import { type Instance, selectOptionFile } from './instance.ts';

type Command = readonly [program: 'mariadbd' | 'mariadb-backup' | 'mbstream', ...words: string[]];

/** The variables of the cluster can have secrets of the resource, and `MYSQL_HOME` would select other options. */
const ENVIRONMENT = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C' };

export const spawnProgram = ({ account }: Instance, command: Command, options: SpawnOptions): ChildProcess =>
  spawn('setpriv', [...listIdentityOptions(account), ...command], {
    cwd: '/',
    ...options,
    env: { ...ENVIRONMENT, ...options.env },
  });

const MAX_ERROR_LENGTH = 4000;

/** Throws unless the program succeeds. Its standard error must be a pipe. */
export async function awaitProgram(child: ChildProcess, name: string): Promise<void> {
  let output = '';
  child.stderr?.on('data', chunk => (output = `${output}${chunk}`.slice(-MAX_ERROR_LENGTH)));

  const [status] = await once(child, 'close');
  if (status !== 0) throw new Error(`${name} has failed: ${getLastLines(output)}`);
}

/** The options in the files of the server. */
export function readConfiguredOptions(instance: Instance): Options {
  const words = [...selectOptionFile(instance), '--mysqld'];
  const printed = runChecked('my_print_defaults', words, { account: instance.account, timeoutMs: 20_000 });
  return readOptions({ printed, ownText: '' });
}
