/** The steps of `crm script run galera` on one host. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { measureDisk, readText, writeDurably } from '../../agents/files.ts';
import { expectDefined } from '../../core/base/assert.ts';
import type { Options } from '../../core/mariadb/server-options.ts';
import { AGENT_ACCOUNT } from '../../core/model/galera.ts';
import type { Job, ServerFacts, Step } from '../job.ts';
import { locateKeptData } from '../kept-data.ts';
import { hasDatabase, hasOwnTables, measureData } from '../mariadb-common/data-files.ts';
import { findIncludedFolder, readOptions } from '../mariadb-common/options.ts';
import { addLogin, listAccessStatements, SET_COPY_LOGIN } from './access.ts';
import {
  deleteState,
  type GaleraState,
  hasAllowlistTable,
  hasData,
  listTopFolders,
  listUnreplicatedTables,
  moveDataAside,
  readState,
} from './data.ts';
import { findInstallation, type Installation } from './installation.ts';
import {
  COPY_ACCOUNT,
  completeAllowlist,
  findLastAllowlist,
  formatOwnFile,
  OWN_FILE,
  selectReportedOptions,
  setsCopyLogin,
  setsCopyMethod,
} from './settings.ts';

/**
 * - `admit` gives a running or a stopped server its accounts and its allowlist.
 * - `configure` writes the options and the login of the agent.
 *
 * `lead`, `follow` and `replace` end with both.
 */
export type GaleraStep = Step | 'admit' | 'configure';

/** `values.addresses` has the addresses of all servers, with commas between them. */
export interface GaleraJob extends Omit<Job, 'step' | 'salt'> {
  readonly step: GaleraStep;
}

export interface GaleraFacts extends ServerFacts {
  /** Those of the administrator that the set-up checks. */
  readonly options: Options;
  readonly socket: string;
  /** The folders of InnoDB and Aria outside of the data folder. */
  readonly otherFolders: readonly string[];
  readonly hasDatabase: boolean;
  /** Besides those of each installation. */
  readonly hasOwnTables: boolean;
  readonly hasProvider: boolean;
  /** MariaDB has it since 10.10. */
  readonly hasAllowlist: boolean;
  /** The package with the program that copies a database, if that is missing. */
  readonly missingPackage?: string | undefined;
  /** As `DATABASE.TABLE`. */
  readonly unreplicatedTables: readonly string[];
  /** Absent if the data have no position in a Galera. */
  readonly state?: GaleraState | undefined;
  /** Those of the running server's Galera. Absent if the set-up cannot log in. */
  readonly memberCount?: number | undefined;
  /** For each node of the job, the addresses of its name on this host. */
  readonly nodeAddresses: Readonly<Record<string, readonly string[]>>;
  /** Those with which this host connects to the nodes. */
  readonly sourceAddresses: readonly string[];
  readonly dataBytes: number;
  readonly freeBytes: number;
}

interface Server extends Installation {
  readonly ownFile: string;
  /** Those of the administrator. */
  readonly options: Options;
}

function readServer(installation: Installation): Server {
  const ownFile = join(findIncludedFolder(installation.mainFile), OWN_FILE);
  const options = readOptions({ printed: installation.printOptions(), ownText: readText(ownFile) ?? '' });
  return { ...installation, ownFile, options };
}

function findMissingPackage({ options, isInstalled }: Server): string | undefined {
  const method = setsCopyMethod(options) ? 'mariabackup' : options.wsrep_sst_method;
  if (method === 'rsync') return isInstalled('rsync') ? undefined : 'rsync';
  if (method !== 'mariabackup') return undefined;
  if (!isInstalled('mariadb-backup')) return 'mariadb-backup';
  return isInstalled('socat') ? undefined : 'socat';
}

/** A host with several networks connects from the source address of its route, which can differ from the address of its name. */
function readAddresses(
  { options, resolveName, findSourceAddress }: Server,
  nodes: readonly string[],
): Pick<GaleraFacts, 'nodeAddresses' | 'sourceAddresses'> {
  const nodeAddresses = Object.fromEntries(nodes.map(name => [name, resolveName(name)]));

  const ownName = /^\[(.*)\]|^([^:]+)/
    .exec(options.wsrep_node_address ?? '')
    ?.slice(1)
    .join('');
  const targets = [...Object.values(nodeAddresses).flat(), ...(ownName ? resolveName(ownName) : [])];
  return { nodeAddresses, sourceAddresses: [...new Set(targets.flatMap(ip => findSourceAddress(ip) ?? []))] };
}

function inspect(server: Server, { nodes = [] }: GaleraJob): GaleraFacts {
  const { options, variables, dataFolder } = server;
  const process = server.findServer();
  const topFolders = listTopFolders(server);

  return {
    isRunning: process !== undefined,
    hasData: hasData(server),
    dataFolder,
    keptFolder: locateKeptData(dataFolder).keptFolder,
    unfinishedFolder: topFolders.map(folder => locateKeptData(folder).unfinishedFolder).find(Boolean),
    starters: server.listStarters(),
    options: selectReportedOptions(options),
    socket: variables.socket ?? '',
    otherFolders: topFolders.slice(1),
    hasDatabase: hasDatabase(dataFolder),
    hasOwnTables: hasOwnTables(dataFolder),
    hasProvider: existsSync(options.wsrep_provider ?? ''),
    hasAllowlist: 'wsrep_allowlist' in variables,
    missingPackage: findMissingPackage(server),
    unreplicatedTables: listUnreplicatedTables(dataFolder, options),
    // A server without Galera changes its data, but not its old position.
    state: process === 'plain' ? undefined : readState(dataFolder),
    memberCount: process === 'galera' ? server.countMembers() : undefined,
    ...readAddresses(server, nodes),
    dataBytes: measureData(dataFolder),
    freeBytes: measureDisk(dataFolder).free,
  };
}

async function stop(server: Server): Promise<void> {
  // After the stop, nothing else would show that the position is outdated.
  if (server.findServer() === 'plain') deleteState(server.dataFolder);
  await server.stopServer();
}

/**
 * Among servers without a position, the agent starts the last name of its list, and copies that to the others. So this starts a new Galera
 * of one server, and stops it. That server is then the only one with a position.
 */
async function beginGalera({ dataFolder, bootstrap }: Server): Promise<void> {
  if (!hasDatabase(dataFolder)) throw new Error(`${dataFolder} has no database`);

  // The replaced servers must not belong to the new Galera.
  deleteState(dataFolder);
  await bootstrap();
  if (!readState(dataFolder)?.isLast) throw new Error(`MariaDB has not recorded a position in ${dataFolder}`);
}

/** Writes the accounts and the table of the allowlist. A server reads that table at each connection, and the option only at a bootstrap. */
async function admit(server: Server, addresses: readonly string[]): Promise<void> {
  const { dataFolder, options } = server;
  // The copy brings both.
  if (!hasDatabase(dataFolder)) return;

  const hasCopyAccount = setsCopyLogin(options);
  const allowlist = hasAllowlistTable(dataFolder) ? completeAllowlist(addresses, options) : undefined;
  const statements = listAccessStatements({ allowlist, hasCopyAccount });
  const users = [AGENT_ACCOUNT, ...(hasCopyAccount ? [COPY_ACCOUNT] : [])];

  if (server.findServer() === undefined) await server.changeStoppedServer(statements, users);
  else server.changeRunningServer([...statements, ...(hasCopyAccount ? [SET_COPY_LOGIN] : [])], users);
}

/** The agent uses its account from the next monitor on, so all servers must have that account by now. */
function configure(server: Server, addresses: readonly string[]): void {
  const { ownFile, loginFile, options } = server;
  const missing = findMissingPackage(server);
  if (missing !== undefined)
    throw new Error(`install the package ${missing}, with which Galera copies a database`);

  const allowlist = completeAllowlist(addresses, options);
  writeDurably(ownFile, formatOwnFile(allowlist, options), 0o644);
  if (findLastAllowlist(server.printOptions()) !== allowlist.join())
    throw new Error(
      `MariaDB does not use wsrep_allowlist of ${ownFile}; delete that option from later files`,
    );

  // A file of the administrator keeps its mode, and a link to it stays.
  const text = readText(loginFile);
  if (text === undefined) writeDurably(loginFile, addLogin(''));
  else writeDurably(realpathSync(loginFile), addLogin(text), statSync(loginFile).mode & 0o777);
}

async function prepare(
  server: Server,
  step: GaleraStep,
  addresses: readonly string[] | undefined,
): Promise<void> {
  if (server.findServer() !== undefined)
    throw new Error('something has started MariaDB again; repeat the command');

  if (step === 'lead') await beginGalera(server);
  if (step === 'replace') moveDataAside(server);

  // A host can join a Galera that has no account for the agent, as one that was configured by hand.
  if (addresses === undefined) return;
  await admit(server, addresses);
  configure(server, addresses);
}

export async function performGaleraJob(
  job: GaleraJob,
  installation: Installation = findInstallation(job.parameters),
): Promise<GaleraFacts | undefined> {
  const server = readServer(installation);
  if (job.step === 'inspect') return inspect(server, job);

  const addresses = job.values?.addresses?.match(/[^,]+/g) ?? undefined;
  server.createLogFolder();
  if (job.step === 'stop') await stop(server);
  else if (job.step === 'admit') await admit(server, expectDefined(addresses, 'the addresses'));
  else if (job.step === 'configure') configure(server, expectDefined(addresses, 'the addresses'));
  else await prepare(server, job.step, addresses);
  return undefined;
}
