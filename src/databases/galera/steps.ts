/** The steps of `crm script run galera` on one host. */
import { chownSync, existsSync, globSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Account } from '../../postgresql/account.ts';
import { deleteDurably, listFolder, measureDisk, readText } from '../../postgresql/files.ts';
import { disableUnits, listNamedStarters } from '../../postgresql/systemd.ts';
import { readProcessFile } from '../../system/process-table.ts';
import type { Job, ServerFacts } from '../job.ts';
import { keepAside, locateKeptData } from '../kept-data.ts';
import {
  isInstalled,
  listServerProcesses,
  requireInstallation,
  run,
  runChecked,
  stopServerProcesses,
  withTrialServer,
} from '../programs.ts';

/** From `grastate.dat`, by which the agent chooses the first server. */
interface GaleraState {
  /** The same for all servers of one Galera. */
  readonly uuid: string;
  /** This server was the last one of its Galera. */
  readonly isLast: boolean;
}

export interface GaleraFacts extends ServerFacts {
  /** The server's options that the set-up checks, by their names with underscores. */
  readonly options: Options;
  readonly hasDatabase: boolean;
  readonly hasProvider: boolean;
  readonly hasRsync: boolean;
  /** As `DATABASE.TABLE`. */
  readonly unreplicatedTables: readonly string[];
  /** Absent if the data have no position in a Galera. */
  readonly state?: GaleraState | undefined;
  readonly dataBytes: number;
  readonly freeBytes: number;
}

type Options = Readonly<Record<string, string | undefined>>;

interface Server {
  readonly account: Account;
  readonly options: Options;
  readonly dataFolder: string;
}

const PROCESS = /^(?:mariadbd|mysqld)$/;
const UNITS = [
  'mariadb.socket',
  'mariadb-extra.socket',
  'mariadb.service',
  'mysql.service',
  'mysqld.service',
];
const JUDGED_OPTION =
  /^(?:datadir|socket|bind_address|wsrep_(?:on|provider|cluster_address|node_address|sst_method|mode|replicate_myisam))$/;
const STATE_FILE = 'grastate.dat';
/** The agent creates its log there, but Debian's MariaDB has no such folder. */
const LOG_FOLDER = '/var/log/mysql';
/** The agent takes its login from these files. */
const LOGIN_FILES = ['/etc/default/clustercheck', '/etc/sysconfig/clustercheck'];

/** MariaDB's own reader prints one option a line. The last one counts. */
function queryOptions(account: Account): Options {
  const lines = runChecked('my_print_defaults', ['--mysqld'], { account });
  const pairs = [...lines.matchAll(/^--(?:loose[-_])?([\w-]+)(?:=(.*))?$/gm)].map(
    ([, name = '', value = 'ON']) => [name.replaceAll('-', '_'), value] as const,
  );
  return Object.fromEntries(pairs.filter(([name]) => JUDGED_OPTION.test(name)));
}

function findServer(): Server {
  const programs = ['mysqld', 'mysqld_safe', 'mysql', 'mysqladmin', 'my_print_defaults'];
  const account = requireInstallation('mysql', programs, 'install the package mariadb-server');
  const options = queryOptions(account);
  return { account, options, dataFolder: realpathSync(options.datadir ?? '/var/lib/mysql') };
}

/** The flag belongs to Debian's package, which reads it at an upgrade. */
const listData = (dataFolder: string): readonly string[] =>
  listFolder(dataFolder).filter(name => !/^(?:lost\+found|debian-.*\.flag)$/.test(name));

/** A new or a half-copied folder has files of InnoDB, but no system tables. */
const hasDatabase = (dataFolder: string): boolean => existsSync(join(dataFolder, 'mysql'));

/** Such a server changes its data, but not its old position. */
const runsWithoutGalera = (dataFolder: string): boolean =>
  listServerProcesses(PROCESS, dataFolder).some(
    pid => readProcessFile(pid, 'maps')?.includes('libgalera') === false,
  );

function readState(dataFolder: string): GaleraState | undefined {
  if (runsWithoutGalera(dataFolder)) return undefined;

  const text = readText(join(dataFolder, STATE_FILE)) ?? '';
  const uuid = /^uuid:\s*(\S+)/m.exec(text)?.[1];
  if (uuid === undefined || /^[0-]+$/.test(uuid) || !hasDatabase(dataFolder)) return undefined;
  return { uuid, isLast: /^safe_to_bootstrap:\s*1/m.test(text) };
}

/** Without a login, each promotion fails after the server has started. */
function checkLogin(words: readonly string[]): void {
  if (LOGIN_FILES.some(existsSync)) return;
  const { stderr } = run('mysql', [...words, '--user=root', '--execute=DO 0']);
  if (!/^ERROR (?:1045|1698)\b/m.test(stderr)) return;
  throw new Error(
    `the agent cannot log in to MariaDB as root without a password; name a login on all nodes: "(umask 077; printf '%s\\n' MYSQL_USERNAME=USER MYSQL_PASSWORD=PASSWORD > ${LOGIN_FILES[0]})"`,
  );
}

/** MariaDB replicates its own tables by their statements. */
const SYSTEM_DATABASES = ['mysql', 'sys', 'performance_schema'];

/** Each table of these engines has one such file, so a stopped server need not be started for the question. */
function listUnreplicatedTables({ options, dataFolder }: Omit<Server, 'account'>): readonly string[] {
  const { wsrep_mode: mode = '', wsrep_replicate_myisam: oldSwitch = '' } = options;
  const replicatesMyIsam = /REPLICATE_MYISAM/i.test(mode) || /^(?:on|1|true)$/i.test(oldSwitch);
  const endings = [...(replicatesMyIsam ? [] : ['MYD']), ...(/REPLICATE_ARIA/i.test(mode) ? [] : ['MAD'])];

  return endings
    .flatMap(ending => globSync(`*/*.${ending}`, { cwd: dataFolder }))
    .filter(path => !SYSTEM_DATABASES.includes(dirname(path)))
    .map(path => `${dirname(path)}.${basename(path).replace(/[#.].*/, '')}`)
    .sort();
}

/** `du` also prints the sum if a running server deletes a file meanwhile. */
const measureData = (dataFolder: string): number =>
  Number.parseInt(run('du', ['--summarize', '--block-size=1', dataFolder]).stdout, 10);

function inspect({ options, dataFolder }: Server): GaleraFacts {
  const processes = listServerProcesses(PROCESS, dataFolder);
  if (processes.length > 0) checkLogin([]);

  return {
    isRunning: processes.length > 0,
    hasData: listData(dataFolder).length > 0,
    dataFolder,
    ...locateKeptData(dataFolder),
    starters: listNamedStarters(UNITS),
    options,
    hasDatabase: hasDatabase(dataFolder),
    hasProvider: existsSync(options.wsrep_provider ?? ''),
    hasRsync: isInstalled('rsync'),
    unreplicatedTables: listUnreplicatedTables({ options, dataFolder }),
    state: readState(dataFolder),
    dataBytes: measureData(dataFolder),
    freeBytes: measureDisk(dataFolder).free,
  };
}

const listErrors = (log: string): string => (log.match(/\[ERROR\].*/g) ?? []).slice(0, 2).join('; ');

/**
 * Among servers without a position, the agent starts the last name of its list, and copies that to the others. So this starts a new Galera
 * of one server, and stops it. That server is then the only one with a position.
 */
async function beginGalera({ account, dataFolder }: Server): Promise<void> {
  if (!hasDatabase(dataFolder)) throw new Error(`${dataFolder} has no database`);

  // The replaced servers must not belong to the new Galera.
  for (const name of [STATE_FILE, 'gvwstate.dat']) deleteDurably(join(dataFolder, name));

  const selectSocket = (folder: string): string => `--socket=${join(folder, 'socket')}`;
  await withTrialServer(
    {
      account,
      listWords: folder => [
        'mysqld',
        '--wsrep-cluster-address=gcomm://',
        '--skip-networking',
        selectSocket(folder),
        `--pid-file=${join(folder, 'pid')}`,
        `--log-error=${join(folder, 'log.err')}`,
      ],
      isReady: folder => run('mysqladmin', [selectSocket(folder), 'ping']).status === 0,
      stopSignal: 'SIGTERM',
      explainFailure: (output, folder) =>
        `MariaDB does not start with Galera: ${listErrors(output + readText(join(folder, 'log.err')))}`,
    },
    folder => checkLogin([selectSocket(folder)]),
  );

  if (!readState(dataFolder)?.isLast)
    throw new Error(`MariaDB has not recorded a position in ${join(dataFolder, STATE_FILE)}`);
}

async function prepare(server: Server, { step }: Job): Promise<void> {
  const { account, dataFolder } = server;
  if (listServerProcesses(PROCESS, dataFolder).length > 0)
    throw new Error('something has started MariaDB again; repeat the command');

  if (mkdirSync(LOG_FOLDER, { recursive: true }) !== undefined)
    chownSync(LOG_FOLDER, account.uid, account.gid);
  if (step === 'lead') await beginGalera(server);
  if (step === 'replace') keepAside(dataFolder, listData(dataFolder));
}

async function stop({ dataFolder }: Server): Promise<void> {
  // After the stop, nothing else would show that the position is outdated.
  if (runsWithoutGalera(dataFolder)) deleteDurably(join(dataFolder, STATE_FILE));

  disableUnits(listNamedStarters(UNITS).map(({ name }) => name));
  await stopServerProcesses(PROCESS, dataFolder);
}

export async function performGaleraJob(job: Job): Promise<GaleraFacts | undefined> {
  const server = findServer();
  if (job.step === 'inspect') return inspect(server);
  await (job.step === 'stop' ? stop(server) : prepare(server, job));
  return undefined;
}
