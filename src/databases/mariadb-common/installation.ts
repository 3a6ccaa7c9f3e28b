/** The programs and the units of MariaDB on this host, for the set-ups of Galera and of a primary with replicas. */
import type { SpawnSyncReturns } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Account } from '../../agents/account.ts';
import { readText } from '../../agents/files.ts';
import type { Starter } from '../../agents/starter.ts';
import { disableUnits, listNamedStarters } from '../../agents/systemd.ts';
import type { Options } from '../../core/mariadb/server-options.ts';
import { run, runChecked, stopServerProcesses, withTrialServer } from '../programs.ts';
import { parseVariables } from './options.ts';

export interface Server {
  readonly account: Account;
  /** The agent of Galera needs the names of MySQL, which newer packages of MariaDB lack. */
  readonly programs: Readonly<Record<'server' | 'client' | 'admin', string>>;
  /** The first arguments of the server: the agent starts it with them. */
  readonly words: readonly string[];
}

/** Runs statements in a new client. Each row of the output is a line. */
export type Execute = (statements: string) => SpawnSyncReturns<string>;

interface Login {
  readonly words: readonly string[];
  readonly account?: Account;
  readonly variables?: Readonly<Record<string, string>>;
}

export const PROCESS = /^(?:mariadbd|mysqld)$/;
const UNITS = [
  'mariadb.socket',
  'mariadb-extra.socket',
  'mariadb.service',
  'mysql.service',
  'mysqld.service',
];
const MAIN_FILES = ['/etc/mysql/my.cnf', '/etc/my.cnf'] as const;
export const QUERY_MS = 30_000;

export const listErrors = (log: string): string => (log.match(/\[?ERROR\b.*/g) ?? []).slice(0, 2).join('; ');

/** The file of options that includes the others. */
export const findMainFile = (): string => MAIN_FILES.find(existsSync) ?? MAIN_FILES[0];

/** The values with which a server would start, with the defaults of its build. */
export const readVariables = ({ account, programs, words }: Server): Options =>
  parseVariables(runChecked(programs.server, [...words, '--verbose', '--help'], { account }));

export const listStarters = (): readonly Starter[] => listNamedStarters(UNITS);

/** Also takes the server from systemd. */
export function stopServer(dataFolder: string): Promise<void> {
  disableUnits(listStarters().map(({ name }) => name));
  return stopServerProcesses(PROCESS, dataFolder);
}

/** No client reaches this server, and it changes no data by itself. `prepare` returns further arguments. */
export function withPrivateServer<Result>(
  { account, programs, words }: Server,
  prepare: (folder: string) => readonly string[],
  use: (socket: string, readLog: () => string) => Result,
): Promise<Result> {
  const readLog = (folder: string): string => readText(join(folder, 'log.err')) ?? '';
  return withTrialServer(
    {
      account,
      listWords: folder => [
        programs.server,
        ...words,
        ...['--skip-networking', '--skip-slave-start', '--event-scheduler=OFF'],
        `--socket=${join(folder, 'socket')}`,
        `--pid-file=${join(folder, 'pid')}`,
        `--log-error=${join(folder, 'log.err')}`,
        ...prepare(folder),
      ],
      isReady: folder =>
        run(programs.admin, ['--no-defaults', `--socket=${join(folder, 'socket')}`, 'ping']).status === 0,
      stopSignal: 'SIGTERM',
      explainFailure: (output, folder) => `MariaDB does not start: ${listErrors(output + readLog(folder))}`,
    },
    folder => use(join(folder, 'socket'), () => readLog(folder)),
  );
}

export const listClientWords = (socket: string, user: string): readonly string[] => [
  '--no-defaults',
  `--socket=${socket}`,
  `--user=${user}`,
];

export const createClient =
  ({ client }: Server['programs'], { words, ...options }: Login): Execute =>
  statements =>
    run(client, [...words, '--batch', '--skip-column-names', `--execute=${statements}`], {
      ...options,
      timeoutMs: QUERY_MS,
    });

/** Returns a client with all rights. A password for root leaves the account `mysql` of the installation, and the files of root. */
export function findAdministrator({ account, programs }: Server, socket: string): Execute | undefined {
  const logins = [
    { words: listClientWords(socket, 'root') },
    { words: listClientWords(socket, 'mysql'), account },
    { words: [`--socket=${socket}`], variables: { HOME: '/root' } },
    { words: ['--defaults-file=/etc/mysql/debian.cnf', `--socket=${socket}`] },
  ];
  const clients = logins.map(login => createClient(programs, login));
  return clients.find(execute => /^GRANT ALL .* ON \*\.\* .*WITH GRANT/m.test(execute('SHOW GRANTS').stdout));
}
