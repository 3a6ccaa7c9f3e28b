/** Checks the requirements of each service on the hosts: see docs/operating/requirements.md. */
import { isDeepStrictEqual } from 'node:util';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { ChangedPrimitive } from '../../planning/agents/changed-agents.ts';
import { hostTime } from '../../system/clock.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { GLANCE, observeHost } from '../hosts/observe.ts';
import type { Session } from '../shell/session.ts';
import { checkAutostart, checkFstab, checkPostgresqlStart } from './boot-files.ts';
import { checkAddresses } from './network.ts';
import { checkNfsInitScript } from './nfs.ts';
import { checkGaleraNames, checkMigrationLogins, compareOwners, probeOwners } from './peers.ts';
import { type Check, listServicesByNode, type Service } from './services.ts';
import { checkUnits } from './units.ts';

/** Each returns nothing if no service needs it. */
const CHECKS = {
  serviceUnits: checkUnits,
  fstab: checkFstab,
  autostart: checkAutostart,
  postgresql: checkPostgresqlStart,
  network: checkAddresses,
  nfs: checkNfsInitScript,
  logins: checkMigrationLogins,
  names: checkGaleraNames,
  owners: probeOwners,
};

/** Each change waits this long if a firewall drops ssh. The health has logged in before. */
const LOGIN_SECONDS = 5;

interface NodeChecks {
  readonly name: string;
  readonly checks: Readonly<Record<string, Check>>;
}

/** Leaves out the nodes without a check. The nodes of the local bus are no hosts. */
function createChecks(
  status: ClusterStatus,
  isSelected: (service: Service) => boolean,
): readonly NodeChecks[] {
  if (status.options.values.get('cluster-infrastructure') !== 'corosync') return [];
  return [...listServicesByNode(status)].flatMap(([name, all]) => {
    const services = all.filter(isSelected);
    const entries = Object.entries(CHECKS).flatMap(([key, create]) => {
      const check = create(services);
      return check === undefined ? [] : [[key, check] as const];
    });
    return entries.length === 0 ? [] : { name, checks: Object.fromEntries(entries) };
  });
}

/** The hosts with the same mistake share a line. Returns the failures of the others. */
async function runChecks(
  session: Session,
  nodes: readonly NodeChecks[],
  hosts: readonly ClusterHost[],
): Promise<readonly string[]> {
  const observations = await Promise.all(
    nodes.flatMap(({ name, checks }) => {
      const host = findNodeByName(hosts, name);
      return host === undefined
        ? []
        : observeHost(session, host, checks, { ...GLANCE, loginSeconds: LOGIN_SECONDS });
    }),
  );
  const answers = observations.filter(({ failure }) => failure === undefined);
  const findings = answers.flatMap(({ host: { name }, facts: { owners: _, ...warnings } }) =>
    [...new Set(Object.values(warnings).flat())].map(text => ({ name, text })),
  );
  for (const [text, list] of Map.groupBy(findings, finding => finding.text))
    session.warn(`${list.map(({ name }) => name).join(', ')}: ${text}`);
  for (const text of compareOwners(
    answers.map(({ host, facts }) => ({ name: host.name, lines: facts.owners ?? [] })),
  ))
    session.warn(text);
  return observations.flatMap(({ host, failure }) =>
    failure === undefined ? [] : `${host.name}: cannot check the services: ${failure}`,
  );
}

/** For the health. Prints warnings. */
export async function checkAllServices(
  session: Session,
  status: ClusterStatus,
  hosts: readonly ClusterHost[],
): Promise<void> {
  for (const failure of await runChecks(
    session,
    createChecks(status, () => true),
    hosts,
  ))
    session.warn(failure);
}

/** Prints warnings for new primitives, and those with another agent or other parameters. A cluster needs no ssh, so a silent host gets none. */
export async function checkChangedServices(
  session: Session,
  cib: XmlElement,
  changes: readonly ChangedPrimitive[],
): Promise<void> {
  const ids = new Set(
    changes
      .filter(
        ({ primitive, old }) =>
          !isDeepStrictEqual([primitive.agent, primitive.values], [old?.agent, old?.values]),
      )
      .map(({ primitive }) => primitive.id),
  );
  if (ids.size === 0 || session.usesCibFile) return;
  const status = readClusterStatus({ cib, ...hostTime() });
  const nodes = createChecks(status, ({ id }) => ids.has(id)).filter(
    ({ name }) => findNodeByName(status.nodes, name)?.online,
  );
  const hosts = nodes.length === 0 ? [] : await selectHosts(session, []);
  if (!isExpectedFailure(hosts)) await runChecks(session, nodes, hosts);
}
