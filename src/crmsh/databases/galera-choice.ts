/** Chooses the server from which a Galera starts, or refuses. */
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWithAny } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { isLocalOnly, listGaleraNodes } from '../../core/model/galera.ts';
import type { GaleraFacts } from '../../databases/galera/steps.ts';
import { describeMissingRoom, listPlaceObstacles, selectSocket } from './mariadb-hosts.ts';
import type { Request } from './request.ts';
import type { Choice, Server } from './servers.ts';

export type MariaDb = Server<GaleraFacts>;

const SETTINGS_FILE = '/etc/mysql/mariadb.conf.d/99-galera.cnf';

const joinNames = (servers: readonly MariaDb[], separator: string): string =>
  servers.map(({ name }) => name).join(separator);

/** The servers of the same Galera as this one, with itself. Among them, the agent finds the newest data. */
function listMembers(server: MariaDb, servers: readonly MariaDb[]): readonly MariaDb[] {
  const related = servers.filter(({ state }) => state !== undefined && state.uuid === server.state?.uuid);
  // Two servers that were each the last one have run apart, as after the cloning of a host.
  const isSplit = related.filter(({ state }) => state?.isLast).length > 1;
  return isSplit || related.length === 0 ? [server] : related;
}

/** The addresses from which the servers connect to each other. */
export function listAddresses(servers: readonly MariaDb[]): readonly string[] {
  const addresses = servers.flatMap(({ sourceAddresses, nodeAddresses }) => [
    ...sourceAddresses,
    ...servers.flatMap(({ name }) => nodeAddresses[name] ?? []).filter(address => !isLocalOnly(address)),
  ]);
  return [...new Set(addresses)].sort();
}

export function listSettingObstacles(
  { name, options, hasProvider, missingPackage, nodeAddresses }: MariaDb,
  address: string,
): readonly string[] {
  if (missingPackage !== undefined)
    return [
      `${name}: Galera copies a database with ${missingPackage}; "apt-get install ${missingPackage}" installs it`,
    ];

  // The allowlist would lack that node.
  const unknown = listGaleraNodes(address).find(node => !nodeAddresses[node]?.length);
  if (unknown !== undefined) return [`${name}: the name ${unknown} does not resolve; add it to /etc/hosts`];

  // Galera takes its own address from `bind-address`, if it has none.
  const hasOnlyLoopback =
    options.wsrep_node_address === undefined && /^(?:127\.|::1$|localhost$)/.test(options.bind_address ?? '');
  const missing = [
    ...(/^(?:on|1|true)$/i.test(options.wsrep_on ?? '') ? [] : ['wsrep_on=ON', 'binlog_format=row']),
    ...(hasProvider ? [] : ['wsrep_provider=/usr/lib/galera/libgalera_smm.so']),
    // The agent passes its own list to a start, but not when it asks for the position.
    ...(options.wsrep_cluster_address ? [] : [`wsrep_cluster_address=${address}`]),
    ...(hasOnlyLoopback ? [`wsrep_node_address=${name}`] : []),
  ];
  if (missing.length === 0) return [];
  return [
    `${name}: MariaDB lacks settings for Galera, which needs the package galera-4; "printf '%s\\n' '[mariadbd]' ${missing.join(' ')} >> ${SETTINGS_FILE}" adds them`,
  ];
}

/** Each server would have other rows in such a table, and the next copy of a whole server would delete some. */
function listTableObstacles({ name, unreplicatedTables: tables }: MariaDb): readonly string[] {
  const [first] = tables;
  if (first === undefined) return [];

  const subject =
    tables.length === 1 ? first : `${first} and ${tables.length - 1} further tables of MyISAM or Aria`;
  const remedy = `while MariaDB runs there, convert each, as by "mariadb -e 'ALTER TABLE ${first} ENGINE=InnoDB'"`;
  return [`${name}: Galera would not replicate the writes to ${subject}; ${remedy}`];
}

function describeMissingPrimary(servers: readonly MariaDb[]): string {
  const example = `primary=NODE replace=${servers.length > 2 ? 'NODE,NODE' : 'NODE'}`;
  return `${joinNames(servers, ', ')} are not one Galera yet, and all servers become copies of the first one; add "${example}": the node whose databases count, and the others, whose data are moved aside`;
}

function listDataObstacles(
  { replaced }: Request,
  source: MariaDb,
  servers: readonly MariaDb[],
): readonly string[] {
  if (!source.hasDatabase) return [`${source.name} has no database in ${source.dataFolder}`];

  const members = listMembers(source, servers);
  const strangers = servers.filter(server => !members.includes(server) && server.hasData);
  const values = `primary=${source.name}${strangers.length === 0 ? '' : ` replace=${joinNames(strangers, ',')}`}`;
  return servers.flatMap(server => {
    const { name, dataFolder } = server;
    const isMember = members.includes(server);

    // The first command is repeated after the deletion of the service. Since then, this server can have got the newest commits.
    if (isMember && replaced.includes(name))
      return `${name} is in one Galera with ${source.name}, and can have newer commits; give only "${values}". If ${source.name} has run alone since, "rm ${source.dataFolder}/grastate.dat" there takes it out of that Galera`;
    if (strangers.includes(server) && !replaced.includes(name))
      return `${name} has other databases in ${dataFolder}, perhaps only those of the installation; "${values}" moves them aside`;
    return isMember ? [] : describeMissingRoom(server, source);
  });
}

export function chooseGalera(
  request: Request,
  servers: readonly MariaDb[],
  { wsrep_cluster_address: address = '' }: Values,
): Choice | Failure {
  const { primary, replaced } = request;
  const source =
    servers.find(({ name }) => name === primary) ?? expectDefined(servers[0], 'a server of Galera');
  const members = listMembers(source, servers);
  const isOneGalera = source.state !== undefined && members.length === servers.length;

  const needsPrimary = primary === undefined && (!isOneGalera || replaced.length > 0);
  const obstacles = [
    ...(needsPrimary
      ? [isOneGalera ? 'replace= needs primary=, the node to copy' : describeMissingPrimary(servers)]
      : listDataObstacles(request, source, servers)),
    // With the settings for Galera, a stopped server no longer starts alone. So the first refusal names the tables, too.
    ...(needsPrimary ? servers : [source]).flatMap(listTableObstacles),
    ...servers.flatMap(server => [
      ...listSettingObstacles(server, address),
      ...listPlaceObstacles(server, source),
    ]),
  ];

  // The default of the agent need not be that of the server: new packages have /var/lib/mariadb.
  const values = { datadir: source.dataFolder, ...selectSocket(source) };
  return failWithAny(obstacles) ?? { leader: members.length > 1 ? undefined : source.name, values };
}
