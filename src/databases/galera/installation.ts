/** The programs of MariaDB on this host. `steps.ts` has the decisions, and its tests replace this file. */
import { chmodSync, chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findAccount } from '../../agents/account.ts';
import type { Starter } from '../../agents/starter.ts';
import type { Options } from '../../core/mariadb/server-options.ts';
import { MYSQL_DATA_FOLDER } from '../../core/model/data-folders.ts';
import { AGENT_ACCOUNT } from '../../core/model/galera.ts';
import { getLastLines } from '../../system/last-lines.ts';
import { readProcessFile } from '../../system/process-table.ts';
import type { Job } from '../job.ts';
import {
  findAdministrator,
  findMainFile,
  listClientWords,
  listErrors,
  listStarters,
  PROCESS,
  QUERY_MS,
  readVariables,
  type Server,
  stopServer,
  withPrivateServer,
} from '../mariadb-common/installation.ts';
import { isInstalled, listServerProcesses, requireInstallation, run, runChecked } from '../programs.ts';
import { LOGIN_FILES } from './access.ts';
import { type Folders, locateFolders } from './data.ts';

export interface Installation extends Folders {
  /** The file of options that includes the others. */
  readonly mainFile: string;
  readonly loginFile: string;
  /** The values with which a server would start, with the defaults of its build. */
  readonly variables: Options;
  readonly printOptions: () => string;
  readonly isInstalled: (program: string) => boolean;
  /** `plain`: a server runs without Galera. */
  readonly findServer: () => 'galera' | 'plain' | undefined;
  readonly listStarters: () => readonly Starter[];
  /** Also takes the server from systemd. */
  readonly stopServer: () => Promise<void>;
  readonly createLogFolder: () => void;
  /** Starts a new Galera of this one server, and stops it. */
  readonly bootstrap: () => Promise<void>;
  /** Returns the members of the running server's Galera. Nothing if no administrator can log in, as during a copy. */
  readonly countMembers: () => number | undefined;
  /** Both run the statements, and then throw unless each of these accounts of the host can log in. */
  readonly changeRunningServer: (statements: readonly string[], users: readonly string[]) => void;
  readonly changeStoppedServer: (statements: readonly string[], users: readonly string[]) => Promise<void>;
  readonly resolveName: (name: string) => readonly string[];
  /** The address of this host in a connection to that one. */
  readonly findSourceAddress: (address: string) => string | undefined;
}

const NAMES = { server: 'mysqld', client: 'mysql', admin: 'mysqladmin' };
const PROGRAMS = [NAMES.server, 'mysqld_safe', NAMES.client, NAMES.admin, 'my_print_defaults'];
/** The agent creates its log there, but Debian's MariaDB has no such folder. */
const LOG_FOLDER = '/var/log/mysql';
const formatStatements = (statements: readonly string[]): string => `${statements.join(';\n')};\n`;

function requireLogins(socket: string, users: readonly string[]): void {
  for (const user of users) {
    const account = findAccount(user);
    if (account === undefined) throw new Error(`the account ${user} is missing`);

    const words = [...listClientWords(socket, user), '--execute=DO 0'];
    const { status, stderr } = run('mysql', words, { account, timeoutMs: QUERY_MS });
    const program = user === AGENT_ACCOUNT ? 'the agent' : 'mariadb-backup';
    if (status !== 0)
      throw new Error(`${program} cannot log in as ${user} through the socket: ${getLastLines(stderr)}`);
  }
}

/** `--init-file` needs no login, so root can have any password. */
function changeStoppedServer(
  server: Server,
  statements: readonly string[],
  users: readonly string[],
): Promise<void> {
  const prepare = (folder: string): readonly string[] => {
    const path = join(folder, 'statements.sql');
    writeFileSync(path, formatStatements(statements));
    chownSync(path, server.account.uid, server.account.gid);
    // The account of the agent must reach the socket.
    chmodSync(folder, 0o711);
    return ['--wsrep-on=OFF', `--init-file=${path}`];
  };
  return withPrivateServer(server, prepare, (socket, readLog) => {
    // The server starts also after a failed statement.
    const error = /^ERROR: .*/m.exec(readLog())?.[0];
    if (error !== undefined) throw new Error(`MariaDB has refused a statement: ${error}`);
    requireLogins(socket, users);
  });
}

function findServer(dataFolder: string): ReturnType<Installation['findServer']> {
  const processes = listServerProcesses(PROCESS, dataFolder);
  if (processes.length === 0) return undefined;
  const isPlain = processes.some(pid => readProcessFile(pid, 'maps')?.includes('libgalera') === false);
  return isPlain ? 'plain' : 'galera';
}

/** `parameters` are those of an existing resource. They override the options. */
export function findInstallation(parameters: Job['parameters']): Installation {
  const account = requireInstallation('mysql', PROGRAMS, 'install the package mariadb-server');
  const mainFile = parameters?.config ?? findMainFile();
  const selectFile = `--defaults-file=${mainFile}`;
  const overrides = [
    ...(parameters ? [`--datadir=${parameters.datadir ?? MYSQL_DATA_FOLDER}`] : []),
    ...(parameters?.socket ? [`--socket=${parameters.socket}`] : []),
  ];
  const server = { account, programs: NAMES, words: [selectFile, ...overrides] };

  const variables = readVariables(server);
  const folders = locateFolders(variables);
  const { socket = '' } = variables;

  return {
    ...folders,
    mainFile,
    loginFile: LOGIN_FILES.find(existsSync) ?? LOGIN_FILES[1],
    variables,
    printOptions: () => runChecked('my_print_defaults', [selectFile, '--mysqld'], { account }),
    isInstalled,
    findServer: () => findServer(folders.dataFolder),
    listStarters,
    stopServer: () => stopServer(folders.dataFolder),
    createLogFolder: () => {
      if (mkdirSync(LOG_FOLDER, { recursive: true }) !== undefined)
        chownSync(LOG_FOLDER, account.uid, account.gid);
    },
    bootstrap: () =>
      withPrivateServer(
        server,
        () => ['--wsrep-cluster-address=gcomm://'],
        () => {},
      ),
    countMembers: () => {
      const answer = findAdministrator(server, socket)?.("SHOW STATUS LIKE 'wsrep_cluster_size'");
      return answer?.status === 0 ? Number(answer.stdout.split('\t')[1]) : undefined;
    },
    changeRunningServer: (statements, users) => {
      const answer = findAdministrator(server, socket)?.(formatStatements(statements));
      if (answer === undefined) throw new Error('root cannot log in to MariaDB');
      if (answer.status !== 0)
        throw new Error(`MariaDB has refused a statement: ${listErrors(answer.stderr)}`);
      requireLogins(socket, users);
    },
    changeStoppedServer: (statements, users) => changeStoppedServer(server, statements, users),
    resolveName: name => run('getent', ['ahosts', name]).stdout.match(/^\S+(?= +STREAM)/gm) ?? [],
    findSourceAddress: address => / src (\S+)/.exec(run('ip', ['route', 'get', address]).stdout)?.[1],
  };
}
