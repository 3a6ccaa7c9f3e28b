/** Moves a service, or the primary of a promotable clone, to another node. */

import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { formatPreferId, SWITCHOVER_PREFIX } from '../../core/model/command-ids.ts';
import { hasPart } from '../../core/report/status/resource-properties.ts';
import type { Schedule, ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import { findPlaces } from '../base/places.ts';
import { findServiceSteps } from '../base/service-steps.ts';
import { findUnreadyPlaces } from '../base/unready-places.ts';
import { listStrayCopies } from '../risks/stray-copies.ts';
import {
  findReplicaProblem,
  findService,
  listBadPromotions,
  listLosses,
  listServices,
  nameService,
  type Service,
} from './copies.ts';
import { createBan, createPreference, listLocations, readPreferredNode, replaceLocations } from './holds.ts';
import { findNodeOf, findReason, lookAhead } from './outlook.ts';
import { applyStage, type Beginning, isHoldOf, type Stage, type SwitchoverRequest } from './stage.ts';
import { yieldMoveToWatches } from './watched-moves.ts';

interface Situation {
  readonly input: ScheduleInput;
  readonly present: Schedule;
  readonly service: Service;
}

const getPrefix = (service: string): string => `${SWITCHOVER_PREFIX}${service}`;

export function beginSwitchover(
  input: ScheduleInput,
  present: Schedule,
  request: SwitchoverRequest,
): Beginning<SwitchoverRequest> {
  const moved = findServiceSteps(input, { verb: 'move', subject: request.resource }).map(
    ({ subject }) => subject,
  );
  if (moved.length > 1)
    return {
      refusals: [
        `the addresses ${formatList(moved)} of ${request.resource} move separately; name one of them`,
      ],
    };

  const service = findService(present.status, moved[0] ?? request.resource);
  if (service === undefined) return { refusals: [`there is no service ${request.resource}`] };
  const problem = findServiceProblem(present.status, service);
  if (problem !== undefined) return { refusals: [problem] };

  const situation = { input, present, service };
  const prefix = getPrefix(service.id);

  // A killed switchover leaves its preference. Its repetition continues to the same node, and does not move the service again.
  const leftover = listLocations(input.cib).find(location => idOf(location) === prefix);
  const named = request.node ?? (leftover && readPreferredNode(leftover));
  const targets = named === undefined ? listTargets(situation) : [resolveNodeNameInCib(input.cib, named)];

  const refusals: string[] = [];
  for (const node of targets) {
    const stages = node === service.node ? [] : createStages(situation, node);
    if (isExpectedFailure(stages)) {
      refusals.push(stages.message);
      continue;
    }

    return { request: { ...request, resource: service.id, node }, prefix, stages };
  }
  return { refusals: refusals.length > 0 ? refusals : ['the cluster has no other node'] };
}

function findServiceProblem(status: ClusterStatus, { id, kind, node, copies }: Service): string | undefined {
  if (copies.length === 0) return `${id} is not running`;
  if (kind === 'several') {
    const verb = new Set(copies.map(copy => copy.node)).size > 1 ? 'serves on' : 'is configured for';
    return `${id} ${verb} several nodes at once; "crm node drain" takes it off one`;
  }
  if (node === undefined) return `${id} has no primary`;

  const root = status.resourceById.get(id);
  const hasUnmanagedPart = root !== undefined && hasPart(root, ({ flags }) => !flags.managed);
  return hasUnmanagedPart ? `the cluster does not manage ${id} now` : undefined;
}

/** The nodes whose check has found an obstacle come last. Otherwise the node that the cluster would choose comes first. */
function listTargets({ input, present, service }: Situation): readonly string[] {
  const banned = replaceLocations(input.cib, () => false, [createBan(service, SWITCHOVER_PREFIX)]);
  const choice = findNodeOf(lookAhead(input, banned).services, service.id);
  const unready = findUnreadyPlaces(present.status)[service.id] ?? [];
  const hasStrayCopy = (node: string): boolean => {
    const starts = service.copies.map(({ resource }) => ({ resource, node }));
    return listStrayCopies(present.status, starts).length > 0;
  };
  const rank = (node: string): number =>
    (unready.includes(node) || hasStrayCopy(node) ? 2 : 0) + (node === choice ? 0 : 1);

  return present.status.nodes
    .filter(({ name, connection }) => name !== service.node && !connection?.flags.bundled)
    .map(({ name }) => name)
    .sort((left, right) => rank(left) - rank(right));
}

/** Fails if the service cannot go there, or only at the cost of another one. */
function createStages(situation: Situation, node: string): readonly Stage[] | Failure {
  const { input, present, service } = situation;
  const problem = findTargetProblem(situation, node);
  if (problem !== undefined) return failWith(problem);

  const prefix = getPrefix(service.id);
  const text = `move ${nameService(service)} from ${service.node} to ${node}`;
  const services = listServices(present.status);

  // The preference alone is tried first. An infinite stickiness or preference for the present node outweighs it, and needs the ban.
  const preference = createPreference(present.status, service, { id: prefix, node });
  const ban = createBan(service, SWITCHOVER_PREFIX);

  let refusal = '';
  for (const holds of [[preference], [preference, ban]]) {
    const stage = { text, holds, arrivals: [{ id: service.id, kind: service.kind, node }] };
    const outlook = lookAhead(input, applyStage(input.cib, prefix, stage));
    const arrives = findNodeOf(outlook.services, service.id) === node;
    if (!arrives) {
      refusal = describeObstacle(outlook.transitions[0] ?? present, service, node);
      continue;
    }

    const [loss] = listLosses(services, outlook.services);
    if (loss !== undefined) return failWith(`a move to ${node} would stop ${loss.resource}`);

    const [badPromotion] = listBadPromotions(services, outlook.services);
    return badPromotion === undefined ? [stage] : failWith(badPromotion);
  }
  return failWith(refusal);
}

function describeObstacle(transition: Schedule, service: Service, node: string, part = service.id): string {
  const reason = service.kind === 'single' ? findReason(transition, part, node) : undefined;
  return `${nameService(service)} cannot run on ${node}: ${reason ?? 'the constraints do not allow it'}`;
}

function findTargetProblem({ present, service }: Situation, name: string): string | undefined {
  const node = present.status.nodeByName.get(name);
  if (node === undefined) return `there is no node ${name}`;
  if (!node.online || node.shutdown) return `${name} is offline`;
  if (node.standby) return `${name} is in standby`;
  if (node.maintenance) return `${name} is in maintenance`;

  if (service.kind === 'primary') return findReplicaProblem(service, name);

  // A preference would override a negative score, and give the permission that a cluster with symmetric-cluster=false requires.
  const places = findPlaces(present.cluster);
  if (places[service.id]?.includes(name)) return undefined;

  // The refusal names the member that cannot run there. The first member's reason can be a mere stickiness.
  const group = present.cluster.resources.find(({ id, kind }) => id === service.id && kind === 'group');
  const barred = group?.children.find(({ id }) => !places[id]?.includes(name));
  return describeObstacle(present, service, name, barred?.id);
}

export interface Ending {
  readonly cib: XmlElement;
  readonly lines: readonly string[];
  /** The agents may yet change their scores, and make a constraint unnecessary. */
  readonly dependsOnScores?: boolean;
}

/** Deletes the constraints, also that of an earlier move. If the service would leave then, one stays, which `resource clear` deletes. */
export function endSwitchover(input: ScheduleInput, status: ClusterStatus, id: string): Ending {
  const service = findService(status, id);
  const keptId = formatPreferId(id);
  const isOwn = (other: string) => isHoldOf(getPrefix(id), other);
  const cib = replaceLocations(input.cib, other => isOwn(other) || other === keptId);
  if (service?.node === undefined) return { cib, lines: [] };

  const { node } = service;
  const result = `${nameService(service)} is on ${node}`;
  const outlook = lookAhead(input, cib);
  const next = findNodeOf(outlook.services, id);
  if (next === node) return { cib, lines: [result] };

  const reason = describeReturn(outlook.transitions[0], service, next);
  const consequence = next === undefined ? 'stop' : `move to ${next}`;
  const preference = createPreference(status, service, { id: keptId, node });
  const unconditional = replaceLocations(cib, isOwn, [preference]);
  const kept = yieldMoveToWatches({ ...input, cib: unconditional }, id);
  if (kept !== unconditional && findNodeOf(lookAhead(input, kept).services, id) !== node)
    return {
      cib,
      lines: [result, `${nameService(service)} will ${consequence}, because a watch fails on ${node}`],
    };

  return {
    cib: kept,
    lines: [
      result,
      `the constraint ${keptId} stays: without it, ${nameService(service)} would ${consequence}${reason && ` (${reason})`}`,
      `"crm resource clear ${id}" deletes it`,
    ],
    dependsOnScores: service.kind === 'primary',
  };
}

function describeReturn(
  transition: Schedule | undefined,
  service: Service,
  next: string | undefined,
): string {
  if (transition === undefined || next === undefined) return '';
  if (service.kind === 'single') return findReason(transition, service.id, next) ?? '';

  const findScore = (node: string | undefined): number =>
    service.copies.find(copy => copy.node === node && copy.score !== undefined)?.score ?? 0;
  const nextScore = findScore(next);
  const presentScore = findScore(service.node);
  return nextScore > presentScore
    ? `its agent has set the promotion score ${nextScore} there, and ${presentScore} on ${service.node}`
    : 'the constraints and the promotion scores do not favour its present node';
}
