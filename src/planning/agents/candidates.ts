/** The new resources of a change that each host has to inspect. */

import { readServiceAddress } from '../../core/health/addresses.ts';
import { findBarredPrimitives, listByDiscovery } from '../../core/health/barred-primitives.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { runsOnAllNodes } from '../../core/health/plain-clones.ts';
import { listServices } from '../../core/health/settings.ts';
import { findAwaitedTicket } from '../../core/health/tickets.ts';
import { listCompanions } from '../../core/health/ties.ts';
import {
  type Candidate,
  INSPECTED_PARAMETERS,
  type Job,
  type Mover,
} from '../../core/messages/inspection.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { isTimer } from '../../core/status/jobs.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readChangedStatus, readPresentStatus } from '../base/statuses.ts';
import { listRivalDisks, readDisk } from '../risks/taken-disks.ts';
import { describeLayout } from './layout.ts';

export interface Inspection extends Job {
  readonly node: string;
  readonly isRemote: boolean;
  /** Shut down or fenced. */
  readonly isDown: boolean;
}

/** The OCF agents for which `node-check/harms.ts` has a check. It has one for each unit. */
const INSPECTED_AGENTS =
  /^(?:IPaddr2?|IPv6addr|Filesystem|drbd|nfsserver|exportfs|VirtualDomain|nginx|apache|mysql|mariadb|MariaDB|galera|redis|Redis|PostgreSQL|pgsql|pgsqlms)$/;

const isInspected = ({ agent }: ResourceStatus): boolean =>
  agent !== undefined && (agent.standard !== 'ocf' || INSPECTED_AGENTS.test(agent.type));

const listInspected = (status: ClusterStatus): readonly (readonly [string, ResourceStatus])[] =>
  listServices(status).filter(([, service]) => isInspected(service));

const listParameters = (
  status: ClusterStatus,
  service: ResourceStatus,
  node?: NodeStatus,
): Candidate['parameters'] =>
  [...readParameters(status, service, node)]
    .filter(([name]) => INSPECTED_PARAMETERS.includes(name))
    .map(([name, value]) => ({ name, value }));

/** Without the id: neither a new name nor another timeout adds a harm. */
const identify = (status: ClusterStatus, service: ResourceStatus): string =>
  JSON.stringify([
    service.agent,
    listParameters(status, service).toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  ]);

const listMountPoints = (
  status: ClusterStatus,
  services: ReturnType<typeof listServices>,
  node: NodeStatus | undefined,
): readonly string[] =>
  services
    .filter(([, { agent }]) => agent?.type === 'Filesystem')
    .flatMap(([, service]) => readParameters(status, service, node).get('directory') ?? []);

function servesAddress(status: ClusterStatus, id: string, server: ResourceStatus): boolean {
  const commandLine = readParameters(status, server, undefined).get('additional_parameters') ?? '';
  if (/bind[-_]address/.test(commandLine)) return false;

  const companions = listCompanions(status, id);
  return listServices(status).some(
    ([other, service]) => companions.has(other) && readServiceAddress(status, service) !== undefined,
  );
}

const isDown = ({ online, unclean }: NodeStatus): boolean => !online && !unclean;

/** A node that is down checks itself at its next start. Only for a disk is that too late, because the boot may have mounted it. */
const needsInspection = (status: ClusterStatus, node: NodeStatus, service: ResourceStatus): boolean =>
  !isDown(node) || (node.kind === 'cluster' && readDisk(status, service) !== undefined);

/** Whether an answer from any host for the address of this new resource shows a conflict. The cluster has had the `former` addresses. */
function claimsAddress(status: ClusterStatus, service: ResourceStatus, former: ReadonlySet<string>): boolean {
  const address = readServiceAddress(status, service);
  if (address === undefined || former.has(address)) return false;
  // The nodes of a demo share a workstation, whose network is not theirs.
  if (status.options.values.get('cluster-infrastructure') !== 'corosync') return false;
  // The cluster is to take over an address that is in use.
  if (!service.flags.managed || status.nodes.some(({ maintenance }) => maintenance)) return false;
  // Until its start, the address can stay with the old server, or with the site that has the ticket.
  if (isStoppedOnPurpose(service) || findAwaitedTicket(status, service) !== undefined) return false;
  // With direct routing, the load balancer has the address, too.
  return !runsOnAllNodes(status, service) && !readParameters(status, service, undefined).has('lvs_support');
}

export function listInspections(
  input: ScheduleInput,
  changed: XmlElement,
  isWanted: (service: ResourceStatus) => boolean = () => true,
): readonly Inspection[] {
  const [before, after] = [readPresentStatus(input), readChangedStatus(input, changed)];
  const known = new Set(listInspected(before).map(([, service]) => identify(before, service)));
  const added = listInspected(after).filter(
    ([, service]) => isWanted(service) && !known.has(identify(after, service)),
  );
  if (added.length === 0) return [];

  const addresses = new Set(
    listServices(before).flatMap(([, service]) => readServiceAddress(before, service) ?? []),
  );
  const describe = (node: NodeStatus, id: string, service: ResourceStatus): readonly Candidate[] => {
    const { agent, flags, meta } = service;
    // An unmanaged resource rightly has another starter. A maintenance ends.
    if (agent === undefined || !(flags.managed || flags.maintenance)) return [];

    const isMysql = /^(?:mysql|mariadb)$/.test(agent.type);
    const candidate = {
      id,
      agent: {
        standard: agent.standard,
        type: agent.type,
        ...(agent.provider && { provider: agent.provider }),
      },
      parameters: listParameters(after, service, node),
      mayRunHere: !findBarredPrimitives(after).get(node)?.has(id),
      runsEverywhere: runsOnAllNodes(after, service),
      guidesAddress: meta.has('check-attribute'),
      servesAddress: isMysql && servesAddress(after, id, service),
      mayBeActive:
        !flags.managed || node.maintenance || addresses.has(readServiceAddress(after, service) ?? ''),
      ...(isTimer(service) && parseBoolean(meta.get('needs-calendar')) && { needsCalendar: true }),
      newMountPoints: isMysql ? listMountPoints(after, added, node) : [],
      managedMountPoints:
        readDisk(after, service) === undefined
          ? []
          : [
              ...listMountPoints(after, [[id, service]], node),
              ...listMountPoints(before, listServices(before), before.nodeByName.get(node.name)),
            ],
      rivalDisks: agent.type === 'Filesystem' ? listRivalDisks(after, id) : [],
    };
    return [candidate];
  };

  const unprobed = listByDiscovery(after, /never|exclusive/);
  const needsLayout = added.some(([, service]) => readServiceAddress(after, service) === undefined);
  const claims = added.flatMap(([id, service]) => (claimsAddress(after, service, addresses) ? id : []));
  const questions = {
    ...(needsLayout && { layout: describeLayout(after) }),
    ...(claims.length > 0 && { claims }),
  };
  return listHostNodes(after)
    .map(node => ({
      node: node.name,
      isRemote: node.kind !== 'cluster',
      isDown: isDown(node),
      questions,
      // A node that neither runs nor probes a resource can have its own use for that unit or folder.
      candidates: added
        .filter(([, service]) => needsInspection(after, node, service))
        .flatMap(([id, service]) => describe(node, id, service))
        .filter(({ id, mayRunHere }) => mayRunHere || !unprobed.includes(id)),
    }))
    .filter(({ candidates }) => candidates.length > 0);
}

/** Asks each online host about the units that it may run. */
export function addMovers(
  changed: ScheduleInput,
  inspections: readonly Inspection[],
  allMovers: readonly Mover[],
): readonly Inspection[] {
  if (allMovers.length === 0) return inspections;

  const status = readClusterStatus(changed);
  return listHostNodes(status).flatMap(node => {
    const inspection = inspections.find(other => other.node === node.name);
    const movers = allMovers.filter(({ id }) => !findBarredPrimitives(status).get(node)?.has(id));
    if (!node.online || movers.length === 0) return inspection ?? [];

    const { candidates = [], questions } = inspection ?? {};
    const isRemote = node.kind !== 'cluster';
    return {
      node: node.name,
      isRemote,
      isDown: false,
      candidates,
      questions: { ...questions, movers },
    };
  });
}
