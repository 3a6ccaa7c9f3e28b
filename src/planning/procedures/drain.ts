/** Empties a node: the primaries move first, and then the node goes into standby. */

import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { DRAIN_PREFIX } from '../../core/model/command-ids.ts';
import { applyAssumptions } from '../../core/rehearsal/node-loss.ts';
import { collectEffects } from '../../core/rehearsal/settle.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import { formatNeededStop } from '../../core/report/status/retries.ts';
import type { Schedule, ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { formatNames } from '../base/names.ts';
import { findPlaces } from '../base/places.ts';
import { shouldRun } from './census.ts';
import {
  findReplicaProblem,
  findService,
  listBadPromotions,
  listDestabilized,
  listLosses,
  listServices,
  listUnserved,
  nameService,
  type Service,
} from './copies.ts';
import { createBan, createPreference, createRollHolds } from './holds.ts';
import { findMaintenance, findNodeOf, lookAhead, type Outlook } from './outlook.ts';
import { applyStage, type Beginning, type DrainRequest, type Stage } from './stage.ts';

/** Outweighs usual preferences and stickiness. Two finished nodes still differ by those. */
const FINISHED_NODE_SCORE = '100000';

interface Situation {
  readonly input: ScheduleInput;
  readonly present: Schedule;
  readonly request: DrainRequest;
  readonly services: readonly Service[];
  /** The services and primaries on the node. */
  readonly leaving: readonly Service[];
  /** In a roll, the constraints of the other services. */
  readonly otherHolds: readonly XmlElement[];
}

export function beginDrain(input: ScheduleInput, present: Schedule, given: DrainRequest): Beginning {
  const { status } = present;
  const request = { ...given, node: resolveNodeNameInCib(input.cib, given.node) };
  const problems = checkRequest(input, status, request);
  if (problems.length > 0) return { refusals: problems };
  const services = listServices(status);
  const leaving = services.filter(({ node }) => node === request.node);
  const staying = services.filter(service => !leaving.includes(service));
  const attempt = (otherHolds: readonly XmlElement[]): Beginning => {
    const situation = { input, present, request, services, leaving, otherHolds };
    const outlook = chooseTargets(situation);
    const refusals = judgeOutlook(request, services, outlook);
    return refusals.length > 0
      ? { refusals }
      : { request, prefix: DRAIN_PREFIX, stages: createStages(situation, outlook) };
  };
  // In a roll, the other services stay where they are, unless one of them must make room.
  const held = request.finishedNodes && attempt(createRollHolds(status, staying));
  return held === undefined || 'refusals' in held ? attempt([]) : held;
}

/** Why the standby must not begin any more. The move of the primaries may have taken minutes. */
export function checkStandby(
  input: ScheduleInput,
  status: ClusterStatus,
  request: DrainRequest,
  stage: Stage,
): readonly string[] {
  const problems = checkRequest(input, status, request);
  if (problems.length > 0) return problems;
  return judgeOutlook(
    request,
    listServices(status),
    lookAhead(input, applyStage(input.cib, DRAIN_PREFIX, stage)),
  );
}

const judgeOutlook = (
  request: DrainRequest,
  before: readonly Service[],
  { status, services }: Outlook,
): readonly string[] => [...listDamage(request, { before, status }), ...listBadPromotions(before, services)];

function checkRequest(input: ScheduleInput, status: ClusterStatus, request: DrainRequest): readonly string[] {
  const { node: name, mayStop = [] } = request;
  const node = status.nodeByName.get(name);
  if (node === undefined) return [`there is no node ${name}`];
  const maintenance = findMaintenance(status, name);
  if (maintenance !== undefined) return [maintenance];
  const unknown = mayStop.filter(id => findService(status, id) === undefined);
  if (unknown.length > 0) return unknown.map(id => `there is no service ${id}`);
  if (node.kind !== 'cluster' || !node.online || status.options.noQuorumPolicy === 'ignore') return [];
  const keepsQuorum =
    request.keepsQuorum ??
    readClusterStatus({ ...input, cib: applyAssumptions(status, { lostNodes: [name] }) }).quorate;
  return keepsQuorum ? [] : [`without ${name}, the other nodes would have no quorum`];
}

/** The services that a drain has stopped, or has left on the node. */
export function listDamage(
  { node, mayStop = [] }: DrainRequest,
  { before, status }: { readonly before: readonly Service[]; readonly status: ClusterStatus },
): string[] {
  const allowed = new Set(mayStop.map(id => findService(status, id)?.id));
  const isNeeded = (service: string): boolean => !allowed.has(service) && shouldRun(status, service);
  const after = listServices(status);
  const losses = listLosses(before, after).filter(({ service }) => isNeeded(service));
  const unstable = listDestabilized(before, after).filter(isNeeded);
  const remaining = status.nodeByName.get(node)?.activeResources.map(getDisplayId) ?? [];
  return [
    ...[...Map.groupBy(losses, ({ service }) => service)].map(([service, parts]) =>
      parts.every(({ isPrimary }) => isPrimary)
        ? `without ${node}, ${service} has no primary: no other replica can be promoted`
        : `without ${node}, ${formatNames(parts.map(({ resource }) => resource))} cannot run anywhere`,
    ),
    ...unstable.map(id => `without ${node}, ${id} has only unstable instances`),
    ...listUnserved(before, after)
      .filter(isNeeded)
      .map(id => `without ${node}, ${id} has no instance that passes its URL check`),
    ...(remaining.length === 0 ? [] : [`the cluster cannot stop ${formatNames(remaining)} on ${node}`]),
  ];
}

const rehearseStage = ({ input }: Situation, stage: Pick<Stage, 'holds' | 'standbyNode'>): Outlook =>
  lookAhead(input, applyStage(input.cib, DRAIN_PREFIX, { text: '', arrivals: [], ...stage }));

const isHarmless = ({ services }: Situation, outlook: Outlook): boolean =>
  listLosses(services, outlook.services).length + listBadPromotions(services, outlook.services).length === 0;

/** The scheduler chooses. A service that goes to a node which the roll has finished need not move again. */
function chooseTargets(situation: Situation): Outlook {
  const { present, request, services, leaving, otherHolds } = situation;
  const { node: standbyNode, finishedNodes = [] } = request;
  const usual = rehearseStage(situation, { holds: otherHolds, standbyNode });
  if (finishedNodes.length === 0) return usual;
  const places = findPlaces(present.cluster);
  const canTake = (service: Service, node: string) =>
    service.kind === 'primary' ? !findReplicaProblem(service, node) : places[service.id]?.includes(node);
  const preferences = leaving.flatMap(service =>
    finishedNodes
      .filter(node => canTake(service, node))
      .map((node, i) => {
        const id = `${DRAIN_PREFIX}${service.id}.${i}`;
        return createPreference(present.status, service, { id, node, score: FINISHED_NODE_SCORE });
      }),
  );
  const steered = rehearseStage(situation, { holds: [...otherHolds, ...preferences], standbyNode });
  const countDamage = (outlook: Outlook) =>
    listLosses(services, outlook.services).length +
    listBadPromotions(services, outlook.services).length +
    services.filter(({ id, node }) => node !== findNodeOf(outlook.services, id)).length;
  return countDamage(steered) <= countDamage(usual) ? steered : usual;
}

interface Move {
  readonly service: Service;
  readonly node: string;
  readonly hold: XmlElement;
}

function createStages(situation: Situation, outlook: Outlook): readonly Stage[] {
  const { present, request, leaving, otherHolds } = situation;
  const moves = leaving.flatMap(service => {
    const node = findNodeOf(outlook.services, service.id);
    if (node === undefined) return [];
    const hold = createPreference(present.status, service, { id: `${DRAIN_PREFIX}${service.id}`, node });
    return { service, node, hold };
  });
  const first = createFirstStage(situation, moves);
  const later = moves.filter(({ service }) => !first?.arrivals.some(({ id }) => id === service.id));
  const holds =
    first === undefined && request.finishedNodes === undefined ? [] : moves.map(({ hold }) => hold);
  const { cib, options } = present.status;
  const blocked = readHealingNotes(cib).confined.filter(
    ({ node, stop }) => stop && node === request.node && options.fencingEnabled,
  );
  const warnings = blocked.map(place => `; ${formatNeededStop(place)}`).join('');
  const last = {
    text: `put ${request.node} into standby${later.length === 0 ? '' : `, and move ${describeMoves(later)}`}${warnings}`,
    holds: [...otherHolds, ...holds],
    standbyNode: request.node,
    arrivals: [],
  };
  return first === undefined ? [last] : [first, last];
}

const describeMoves = (moves: readonly Move[]): string =>
  [...Map.groupBy(moves, ({ node }) => node)]
    .map(([node, group]) => `${formatNames(group.map(({ service }) => nameService(service)))} to ${node}`)
    .join('; ');

/**
 * Moves the primaries, while their old instances still run. A service that this interrupts moves at the same time, so that
 * the standby does not interrupt it again.
 */
function createFirstStage(situation: Situation, moves: readonly Move[]): Stage | undefined {
  const primaries = moves.filter(({ service }) => service.kind === 'primary');
  if (primaries.length === 0) return undefined;
  const alone = tryMoves(situation, primaries);
  if (alone === undefined) return tryMoves(situation, moves)?.stage;
  const interrupted = new Set(collectEffects(alone.outlook.transitions).map(({ subject }) => subject));
  const together = moves.filter(
    move => primaries.includes(move) || move.service.copies.some(({ resource }) => interrupted.has(resource)),
  );
  return (together.length > primaries.length && tryMoves(situation, together)?.stage) || alone.stage;
}

function tryMoves(situation: Situation, moves: readonly Move[]) {
  const preferences = [...situation.otherHolds, ...moves.map(({ hold }) => hold)];
  const bans = moves.map(({ service }) => createBan(service, DRAIN_PREFIX));
  const arrivals = moves.map(({ service: { id, kind }, node }) => ({ id, kind, node }));
  for (const holds of [preferences, [...preferences, ...bans]]) {
    const outlook = rehearseStage(situation, { holds });
    const isReached = arrivals.every(({ id, node }) => findNodeOf(outlook.services, id) === node);
    if (isReached && isHarmless(situation, outlook))
      return { outlook, stage: { text: `move ${describeMoves(moves)}`, holds, arrivals } };
  }
  return undefined;
}
