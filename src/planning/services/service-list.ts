/** One summary for each service: the lines of `crm service list`, and the answer of the API. */

import { nameCopyAttributes, parseState } from '../../core/cib/copy-attributes.ts';
import { listServiceParts, type ServiceParts } from '../../core/cib/service-parts.ts';
import { listLeaves } from '../../core/health/copies.ts';
import { hasCopyState } from '../../core/health/databases.ts';
import { areOptionalMembers } from '../../core/health/expectations.ts';
import type { ServiceState } from '../../core/health/service-states.ts';
import type { TimeZone } from '../../core/model/calendar.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { Places } from '../base/places.ts';
import { listDoubted, readDeployment } from '../procedures/deploy/progress.ts';
import { readIfIntact } from '../procedures/progress-set.ts';
import { describeJob, type JobSummary } from './jobs.ts';
import { describeService, type ServiceFacts } from './service-facts.ts';
import type { Readiness } from './service-readiness.ts';

export interface ServiceSummary {
  readonly id: string;
  readonly state: ServiceState['state'];
  /** By the URL checks on its `nodes`. `null` without a check, and before its first result. */
  readonly serves: boolean | null;
  /** The nodes at which clients reach it. */
  readonly nodes: readonly string[];
  /** Empty unless it is `down` only for the lack of these members with `critical=false`. The other members work on its `nodes`. */
  readonly missingOptional: readonly string[];
  readonly hasPrimary: boolean;
  /** Otherwise the cluster does not recover it, and its state can be outdated. */
  readonly isManaged: boolean;
  readonly addresses: readonly string[];
  /** The nodes that could take it over. `role` is `spare`, `replica`, or the state of a copy of PostgreSQL, MariaDB or Redis. */
  readonly spares: readonly { readonly node: string; readonly role: string }[];
  readonly jobs: readonly JobSummary[];
  /** The ids of its top-level resources, and of the constraints among them. */
  readonly parts: readonly string[];
}

/** No client depends on a fence device, and the connection to a remote node stands for that node. */
export function listClientServices(status: ClusterStatus): readonly ServiceParts[] {
  return listServiceParts(status.cib).filter(({ id }) => {
    const main = status.resourceById.get(id);
    return (
      main !== undefined &&
      !listLeaves(main).every(({ flags }) => flags.fenceDevice || flags.remoteConnection)
    );
  });
}

export const summarizeServices = (status: ClusterStatus, places: Places): readonly ServiceSummary[] =>
  listClientServices(status).flatMap(parts => {
    const facts = describeService(status, parts.id, places);
    return facts === undefined ? [] : summarizeService(status, parts, facts);
  });

const SPARE_VERDICTS: readonly Readiness['verdict'][] = ['runs', 'ready', 'allowed', 'unchecked'];

function summarizeService(status: ClusterStatus, parts: ServiceParts, facts: ServiceFacts): ServiceSummary {
  const { id, state, addresses, checks } = facts;
  const listNodes = (...verdicts: readonly Readiness['verdict'][]): readonly string[] =>
    facts.nodes.flatMap(({ node, verdict }) => (verdicts.includes(verdict) ? node : []));

  // A clone runs on several nodes, and its clients reach only the one with the address.
  const active = listNodes('runs', 'primary');
  const holders = active.filter(node => addresses.some(({ nodes }) => nodes.includes(node)));
  const nodes = holders.length > 0 ? holders : active;

  const results = checks.flatMap(check => check.results);
  const failsOn = (node: string): boolean =>
    results.some(result => result.node === node && result.state === 'not-serving');
  const servesOn = (node: string): boolean =>
    !failsOn(node) && results.some(result => result.node === node && result.state === 'serves');
  const fails = nodes.length > 0 && nodes.every(failsOn);
  const isKnown = fails || nodes.some(servesOn);

  // A copy that has not served since its start can have a bad release.
  const isUnproven = (node: string): boolean =>
    failsOn(node) || results.some(result => result.node === node && result.state === 'starting');
  const deployment = readIfIntact(() => readDeployment(status.cib, id));
  const excluded = [...nodes, ...(deployment ? listDoubted(deployment) : [])];
  const spares = listNodes(...SPARE_VERDICTS).filter(node => !excluded.includes(node) && !isUnproven(node));

  const main = status.resourceById.get(id);
  const isManaged = main !== undefined && listLeaves(main).every(({ flags }) => flags.managed);
  const lacksOnlyOptional = state === 'down' && areOptionalMembers(status, facts.missing);
  return {
    id,
    state,
    serves: isKnown ? !fails : null,
    nodes: fails ? nodes : nodes.filter(node => (isKnown ? !isUnproven(node) : !failsOn(node))),
    missingOptional: lacksOnlyOptional ? facts.missing : [],
    hasPrimary: listNodes('primary').length > 0,
    isManaged,
    addresses: addresses.map(({ address }) => address),
    spares: [
      ...listNodes('replica').map(node => ({ node, role: nameReplica(status, id, node) })),
      ...(state === 'off' || !isManaged ? [] : spares).map(node => ({ node, role: 'spare' })),
    ],
    jobs: facts.jobs,
    parts: [id, ...parts.addresses, ...parts.companions, ...parts.constraints],
  };
}

function nameReplica(status: ClusterStatus, id: string, node: string): string {
  const server = status.resourceById.get(id)?.children.find(hasCopyState);
  const attributes = status.nodes.find(({ name }) => name === node)?.attributes;
  const state = server && attributes?.get(nameCopyAttributes(getDisplayId(server)).state);
  return state ? parseState(state).condition : 'replica';
}

const STATE_WORDS: Readonly<Record<ServiceState['state'], string>> = {
  running: 'runs',
  changing: 'changing',
  unstable: 'unstable',
  down: 'down',
  unknown: 'may be down',
  off: 'stopped',
};

function nameState({ id, state, serves, hasPrimary, jobs }: ServiceSummary): string {
  if (state !== 'running') return STATE_WORDS[state];
  if (serves === false) return 'does not serve';
  if (hasPrimary) return 'primary';
  if (jobs.some(({ resource }) => resource === id)) return 'scheduled';
  return serves ? 'serves' : STATE_WORDS.running;
}

/** `serves on node2`, `down`, `serves on node2 (cache down)`. */
function formatStateAndPlace(service: ServiceSummary): string {
  const { state, nodes, missingOptional } = service;
  if (nodes.length === 0) return nameState(service);

  const place = `on ${nodes.join(', ')}`;
  if (missingOptional.length > 0)
    return `${nameState({ ...service, state: 'running' })} ${place} (${missingOptional.join(', ')} down)`;
  return state === 'running' || state === 'unstable' ? `${nameState(service)} ${place}` : nameState(service);
}

function formatCells(service: ServiceSummary, timeZone: TimeZone): readonly string[] {
  const { id, isManaged, addresses, spares } = service;
  const byRole = [...Map.groupBy(spares, ({ role }) => role)];
  const summary = formatStateAndPlace(service);
  return [
    id,
    isManaged ? summary : `${summary} (unmanaged)`,
    addresses.join(', '),
    byRole.map(([role, same]) => `${role}: ${same.map(({ node }) => node).join(', ')}`).join('; '),
    service.jobs.map(job => describeJob(job, timeZone)).join('; '),
  ];
}

export function formatServiceLines(
  services: readonly ServiceSummary[],
  timeZone: TimeZone = () => 0,
): readonly string[] {
  const rows = services.map(service => formatCells(service, timeZone));
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map(row => row[i]?.length ?? 0))) ?? [];
  return rows.map(row =>
    row
      .flatMap((cell, i) => (widths[i] ? cell.padEnd(widths[i]) : []))
      .join('   ')
      .trimEnd(),
  );
}
