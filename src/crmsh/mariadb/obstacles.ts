/** The reasons for which `crm script run mariadb` refuses to change the hosts. */
import { isIPv6 } from 'node:net';
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { MARIADB } from '../../core/crm-language/recipes/mariadb.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { findRecord } from '../../core/replication/record.ts';
import { DEFAULTS } from '../../databases/mariadb/instance.ts';
import { describeMissingRoom, listPlaceObstacles, selectSocket } from '../databases/mariadb-hosts.ts';
import { findSetUpProblem } from '../databases/replicated.ts';
import type { Request } from '../databases/request.ts';
import type { Choice } from '../databases/servers.ts';
import type { Copy } from './hosts.ts';

const OLDEST_VERSION = '10.11';

/** A replica lacks the address of the clients until its promotion, so its server cannot listen on that one by name. */
function listBindingObstacles({ binding, address }: Copy, ip: string | undefined): readonly string[] {
  if (binding === undefined) return [];
  const needsIpv6 = isIPv6(address) || isIPv6(ip ?? '');
  const wildcards = ['*', '::', ...(needsIpv6 ? [] : ['0.0.0.0'])];
  if (binding.addresses.split(',').some(entry => wildcards.includes(entry.trim()))) return [];

  const remedy = `sed -i 's/^ *bind.address.*/bind-address = */' ${binding.file}`;
  return [
    `MariaDB listens only on ${binding.addresses}, but the other nodes and the clients of the address must reach it; "${remedy}" opens it to each network of this host`,
  ];
}

function listVersionObstacles({ version }: Copy, source: Copy): readonly string[] {
  if (version.localeCompare(OLDEST_VERSION, 'en', { numeric: true }) < 0)
    return [`it has MariaDB ${version}; the agent needs ${OLDEST_VERSION} or newer`];
  if (version === source.version) return [];
  return [
    `it has MariaDB ${version}, and ${source.name} has ${source.version}; a copy needs the same version`,
  ];
}

/** For a host that gets a copy of `source`, or is that one. */
export function listInstallationObstacles(
  copy: Copy,
  source: Copy,
  ip: string | undefined,
): readonly string[] {
  const ports = `MariaDB has the port ${copy.port}, and ${source.port} on ${source.name}; the clients need the same on all nodes`;
  const obstacles = [
    ...listVersionObstacles(copy, source),
    ...copy.refusedOptions,
    ...listBindingObstacles(copy, ip),
    ...(copy.port === source.port ? [] : [ports]),
  ];
  return [
    ...obstacles.map(text => `${copy.name}: ${text}`),
    ...(copy === source ? [] : describeMissingRoom(copy, source)),
  ];
}

export const describeOtherData = ({ name, dataFolder }: Copy, source: Copy): string =>
  `${name} has other data in ${dataFolder}; replace=${name} lets a copy of ${source.name} replace them, and keeps the old ones`;

/** The first command is repeated after the deletion of the service. Since then, the primary can have moved. */
function listRecordObstacles(
  { status, server }: Request,
  { name, system, dataFolder }: Copy,
): readonly string[] {
  const record = findRecord(status, server);
  const isOutdated = record !== undefined && record.system === system && record.primary !== name;
  if (!isOutdated) return [];
  return [
    `${record.primary} was the last primary of this database, so ${name} can lack commits; give primary=${record.primary}. If its data are gone, "rm ${dataFolder}/pacemaker-copy.json" on ${name} accepts that loss`,
  ];
}

/** Each first run begins a new database, so all other tables need `replace=`: also the copies and the consent of an earlier run. */
export function chooseSource(request: Request, copies: readonly Copy[], { ip }: Values): Choice | Failure {
  const source = expectDefined(
    copies.find(({ name }) => name === request.primary),
    'the copy of primary=',
  );
  const unchosen = copies.filter(
    copy => copy !== source && (copy.hasData || copy.hasOwnTables) && !request.replaced.includes(copy.name),
  );
  const obstacles = [
    ...source.dataProblems.map(text => `${source.name}: ${text}`),
    ...listRecordObstacles(request, source),
    ...unchosen.map(copy => describeOtherData(copy, source)),
    ...copies.flatMap(copy => [
      ...listInstallationObstacles(copy, source, ip),
      ...listPlaceObstacles(copy, source),
    ]),
  ];

  const { dataFolder: datadir, log } = source;
  const values = {
    ...(datadir !== DEFAULTS.datadir && { datadir }),
    ...selectSocket(source),
    ...(log !== DEFAULTS.log && { log }),
  };
  return failWithAny(obstacles) ?? { leader: source.name, values };
}

export const findRequestProblem = (request: Request, values: Values): string | undefined =>
  findSetUpProblem(request, { script: 'mariadb', program: 'MariaDB', recipe: MARIADB }, values);
