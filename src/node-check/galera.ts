/** The hosts that a Galera admits, the login of its agent, and the data that its first copy would delete. */
import { formatList } from '../core/base/text.ts';
import { MYSQL_DATA_FOLDER } from '../core/model/data-folders.ts';
import {
  formatDataCause,
  formatGaleraCommand,
  isLocalOnly,
  listGaleraNodes,
  parseGaleraUuid,
  SYSTEM_DATABASES,
  splitAllowlist,
} from '../core/model/galera.ts';
import { listValues, type Probe } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import {
  type Check,
  hasAgent,
  type NewService,
  type Service,
  type ServiceResult,
  type Subject,
  warnOf,
} from './services.ts';

type Parameters = Subject['parameters'];

export interface GaleraData {
  /** Absent if the data have no position in a Galera. */
  readonly uuid: string | undefined;
  /** Those with a table, besides the databases of each installation. */
  readonly databases: readonly string[];
  readonly isRunning: boolean;
}

export interface GaleraAccess {
  readonly isInstalled: boolean;
  /** The account of the agent, unless the resource has `check_user`. */
  readonly login: string | undefined;
  readonly method: string | undefined;
  readonly hasBackupProgram: boolean;
  /** The allowlist of the next bootstrap. */
  readonly option: readonly string[];
  /** The allowlist of the running server. Absent without an answer. */
  readonly table: readonly string[] | undefined;
  /** The running server is older than MariaDB 10.10. */
  readonly lacksTable: boolean;
  /** By the name of each listed node, without the addresses that no peer sees. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
}

const getAddress = (parameters: Parameters): string => parameters.get('wsrep_cluster_address') ?? '';

export const getGaleraFolder = (parameters: Parameters): string =>
  parameters.get('datadir') ?? MYSQL_DATA_FOLDER;

export const probeGaleraData = (parameters: Parameters): Probe<GaleraData> => ({
  script: formatShellCall('node-check/scripts/galera-data.sh', getGaleraFolder(parameters)),
  read: output => ({
    uuid: parseGaleraUuid(listValues(output, 'uuid')[0]),
    databases: listValues(output, 'database').filter(name => !SYSTEM_DATABASES.includes(name)),
    isRunning: listValues(output, 'running').length > 0,
  }),
});

export function probeGaleraAccess(parameters: Parameters): Probe<GaleraAccess> {
  const nodes = listGaleraNodes(getAddress(parameters));
  const places = ['config', 'socket'].map(name => parameters.get(name) ?? '');
  const read = (output: string): GaleraAccess => {
    const pairs = listValues(output, 'address').map(line => line.split(' '));
    const listAddresses = (node: string) =>
      pairs.flatMap(([name, address = '']) => (name === node && !isLocalOnly(address) ? address : []));
    return {
      isInstalled: listValues(output, 'installed').length > 0,
      login: listValues(output, 'login')[0],
      method: listValues(output, 'method').at(-1),
      hasBackupProgram: listValues(output, 'backup').length > 0,
      option: splitAllowlist(listValues(output, 'allowlist').at(-1)),
      table: listValues(output, 'table').includes('read') ? listValues(output, 'row') : undefined,
      lacksTable: listValues(output, 'table').includes('missing'),
      addresses: new Map(nodes.map(node => [node, listAddresses(node)])),
    };
  };
  return { script: formatShellCall('node-check/scripts/galera-access.sh', ...places, ...nodes), read };
}

/** Runs one probe for each server of Galera that this host can get. */
function checkServers<Server extends Subject, Facts>(
  services: readonly Server[],
  probe: (parameters: Parameters) => Probe<Facts>,
  judge: (server: Server, facts: Facts) => readonly ServiceResult[],
): Check | undefined {
  const servers = services.filter(
    service => service.mayRunHere && hasAgent(service, /^galera$/) && getAddress(service.parameters) !== '',
  );
  if (servers.length === 0) return undefined;

  const separator = '-- crm: server --';
  return {
    script: servers.map(({ parameters }) => `${probe(parameters).script}\necho '${separator}'`).join('\n'),
    read: output =>
      servers.flatMap((server, i) =>
        judge(server, probe(server.parameters).read(output.split(separator)[i] ?? '')),
      ),
  };
}

/** An empty allowlist admits each host. */
const listLockedOut = ({ addresses }: GaleraAccess, allowlist: readonly string[]): readonly string[] =>
  [...addresses]
    .filter(([, own]) => allowlist.length > 0 && own.length > 0 && !own.some(ip => allowlist.includes(ip)))
    .map(([name]) => name);

function describeAllowlist(access: GaleraAccess): string | undefined {
  const { table, option } = access;
  if (table?.length === 0) return 'gives its tables to any MariaDB that reaches its port';

  const lockedOut = new Set([...listLockedOut(access, table ?? []), ...listLockedOut(access, option)]);
  if (lockedOut.size > 0) return `has an allowlist without ${formatList([...lockedOut])}`;
  return table !== undefined && option.length === 0
    ? 'can lose its allowlist at a start of all servers'
    : undefined;
}

function judgeAccess({ id, parameters, resource }: Service, access: GaleraAccess): readonly ServiceResult[] {
  // The needs of the service report a missing MariaDB.
  if (!access.isInstalled) return [];

  const lacks = [
    describeAllowlist(access),
    (parameters.get('check_user') ?? access.login) === 'root' && 'is stopped by a new password for root',
    access.method === undefined && 'accepts no write while another server copies it',
  ].filter(text => typeof text === 'string');
  const command = formatGaleraCommand(resource.parent?.id ?? id, getAddress(parameters));
  // The recipe takes only the names of nodes.
  const remedy = parameters.has('cluster_host_map')
    ? 'the guide for Galera has the settings'
    : `"${command}" corrects that without a restart`;

  const results: ServiceResult[] = [];
  if (lacks.length > 0) results.push(warnOf(id, `${id} ${lacks.join(', and ')}; ${remedy}`));
  if (access.method === 'mariabackup' && !access.hasBackupProgram)
    results.push(warnOf(id, `${id} cannot copy a database; install the package mariadb-backup`));
  if (access.lacksTable) {
    const text = `${id} has no allowlist before MariaDB 10.10, so only a firewall keeps other hosts from its tables`;
    results.push([id, { level: 'advice', text }]);
  }
  return results;
}

export const checkGaleraAccess = (services: readonly Service[]): Check | undefined =>
  checkServers(services, probeGaleraAccess, judgeAccess);

/** The id of the clone is unknown to an inspection. The recipe derives that of the primitive from it. */
const formatRecipe = ({ id, parameters }: NewService): string =>
  formatGaleraCommand(id.replace(/-server$/, ''), getAddress(parameters));

export const checkGaleraAllowlist = (services: readonly NewService[]): Check | undefined =>
  checkServers(services, probeGaleraAccess, (server, access) => {
    const lockedOut = formatList(listLockedOut(access, access.option));
    const text = `the allowlist of ${server.id} would lock out ${lockedOut}; "${formatRecipe(server)}" renews it`;
    return lockedOut === '' ? [] : [warnOf(server.id, text)];
  });

export const describeGaleraData = ({ databases }: GaleraData, parameters: Parameters): string =>
  `${databases.length === 0 ? 'the data' : `the databases (${databases.slice(0, 3).join(', ')})`} in ${getGaleraFolder(parameters)}`;

/** Data without a table count, too: with a position, the agent can start the Galera from them. */
export const checkGaleraData = (services: readonly NewService[]): Check | undefined =>
  checkServers(services, probeGaleraData, (server, data) => {
    // A running server has no position in its file during each change of a table's definition.
    const isHarmless = data.uuid === undefined && (data.isRunning || data.databases.length === 0);
    if (isHarmless) return [];

    const command = `${formatRecipe(server)} primary=NODE replace=NODES`;
    const text = `the first copy of ${server.id} can delete ${describeGaleraData(data, server.parameters)}; "${command}" keeps the data of one node, and moves the others aside`;
    return [[server.id, { level: 'warning', text, cause: formatDataCause(data.uuid) }]];
  });
