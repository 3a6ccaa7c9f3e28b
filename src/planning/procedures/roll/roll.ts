/** The decisions of a roll, which drains one node after the other. */

import { listInactive } from '../../../core/health/problems.ts';
import { listRows } from '../../../core/health/rows.ts';
import { judgeServices } from '../../../core/health/service-states.ts';
import { DRAIN_PREFIX } from '../../../core/model/command-ids.ts';
import { stripInstanceNumber } from '../../../core/model/names.ts';
import type { Durations } from '../../../core/rehearsal/timeline.ts';
import { isFailedProbe } from '../../../core/report/status/failed-probes.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation } from '../../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../../../core/xml/element.ts';
import { createPlan, type Plan } from '../../plan.ts';
import type { Finding } from '../../risks/finding.ts';
import type { PrimaryChange } from '../../risks/primary-changes.ts';
import { findService, listServices, type Service } from '../copies.ts';
import { createRollHolds, isTemporaryObject, listLocations, replaceLocations } from '../holds.ts';
import { lookAhead } from '../outlook.ts';
import { planProcedure } from '../procedure.ts';
import { type DrainRequest, setStandby } from '../stage.ts';

/**
 * The services of the first node must move twice, and all others once. So the emptiest node is the first, and those with
 * primaries are the last. Among equal nodes, that of the command is the last: its reboot ends the command.
 */
export function orderNodes(
  status: ClusterStatus,
  nodes: readonly string[],
  localNode?: string,
): readonly string[] {
  const services = listServices(status);
  const count = (name: string, kind: Service['kind']) =>
    services.filter(service => service.kind === kind && service.node === name).length;
  return nodes.toSorted(
    (left, right) =>
      count(left, 'primary') - count(right, 'primary') ||
      count(left, 'single') - count(right, 'single') ||
      Number(left === localNode) - Number(right === localNode),
  );
}

/** A roll takes redundancy away, so it begins only in a cluster that has all of it. */
export function listObstacles(status: ClusterStatus, nodes: readonly string[]): readonly string[] {
  return [
    ...nodes
      .filter(name => !status.nodeByName.get(name)?.online || status.nodeByName.get(name)?.pending)
      .map(name => `${name} is offline`),
    ...listInactive(listRows(status)).map(id => describeInactive(status, id)),
    ...new Set(status.failures.flatMap(failure => describeLostReplica(status, failure) ?? [])),
  ];
}

function describeInactive(status: ClusterStatus, id: string): string {
  const state = judgeServices(status).get(findService(status, id)?.id ?? id)?.state;
  if (state === 'changing') return `the cluster is busy with ${id}; repeat the command afterwards`;
  return state === 'unknown' ? `${id} may be down` : `${id} is not running; repair it, or stop it`;
}

/** Nothing if the replica runs again, there or elsewhere, or if its node is not meant to run one. */
function describeLostReplica(
  status: ClusterStatus,
  { resource, node, record }: FailedOperation,
): string | undefined {
  const service = findService(status, resource);
  if (service === undefined || node.standby || isFailedProbe(record)) return undefined;
  const id = stripInstanceNumber(resource);
  const copies = service.copies.filter(copy => stripInstanceNumber(copy.resource) === id);
  const { clone, bundle } = status.resourceById.get(service.id) ?? {};
  const isShort = copies.length > 0 && copies.length < (clone?.max ?? bundle?.replicas.length ?? 1);
  return isShort && !copies.some(copy => copy.node === node.name)
    ? `${id} has failed on ${node.name}`
    : undefined;
}

/** Ends the standby, and holds all services. They could return to the node, and a returning replica can get a higher score. */
export function readmitNode(input: ScheduleInput, node: string): XmlElement {
  const status = readClusterStatus(input);
  const holds = createRollHolds(status, listServices(status));
  return replaceLocations(setStandby(input.cib, node, undefined), () => false, holds);
}

/** The transient attributes of rules that other nodes have, and this one lacks. `ping` sets its own some seconds after its start. */
export function listMissingAttributes(
  { cib, nodes, nodeByName }: ClusterStatus,
  name: string,
): readonly string[] {
  const tested = new Set(
    listLocations(cib)
      .filter(location => !isTemporaryObject(idOf(location) ?? ''))
      .flatMap(location => [...walk(location)].flatMap(part => attribute(part, 'attribute') ?? [])),
  );
  const transient = nodes
    .flatMap(({ nodeState }) => (nodeState && child(nodeState, 'transient_attributes')) ?? [])
    .flatMap(set => [...walk(set)].flatMap(pair => attribute(pair, 'name') ?? []));
  return [...new Set(transient)].filter(key => tested.has(key) && !nodeByName.get(name)?.attributes.has(key));
}

export const releaseHolds = (cib: XmlElement, isKept?: (id: string) => boolean): XmlElement =>
  replaceLocations(cib, id => id.startsWith(DRAIN_PREFIX) && !isKept?.(id));

export interface RollPlan {
  readonly refusals: readonly string[];
  readonly turns: readonly {
    readonly node: string;
    readonly steps: readonly string[];
    readonly warnings: readonly string[];
    readonly findings: readonly Finding[];
    readonly primaries: readonly PrimaryChange[];
  }[];
  /** The sentences on the services that move at the end, when their constraints are deleted. */
  readonly returns: readonly string[];
  readonly plans: readonly Plan[];
  /** A drain can interrupt a service without an action, as by the stop of its last replica. */
  readonly hasCautions?: boolean;
}

interface RollPlanOptions {
  /** These nodes stay in standby. */
  readonly standbyNodes: readonly string[];
  readonly durations: Durations;
}

export function planRoll(
  input: ScheduleInput,
  drains: readonly DrainRequest[],
  { standbyNodes, durations }: RollPlanOptions,
): RollPlan {
  const turns: RollPlan['turns'][number][] = [];
  const plans: Plan[] = [];
  const observed = readClusterStatus(input);
  let current = input;
  let hasCautions = false;
  for (const request of drains) {
    const {
      refusals,
      steps,
      notes: [, ...cautions],
      warnings,
      findings,
      primaries,
      plan,
      result,
    } = planProcedure(current, request, { durations, observed });
    if (refusals.length > 0) return { refusals, turns, returns: [], plans };
    const { node } = request;
    const cib = standbyNodes.includes(node) ? result.cib : readmitNode(result, node);
    turns.push({ node, steps: [...steps, ...cautions], warnings, findings, primaries });
    hasCautions ||= cautions.length > 0;
    plans.push(plan, createPlan(result, cib, { durations }));
    current = { ...input, cib: lookAhead(result, cib).status.cib };
  }
  const last = createPlan(current, releaseHolds(current.cib), { durations });
  return {
    refusals: [],
    turns,
    returns: last.effects.map(({ text }) => text),
    plans: [...plans, last],
    hasCautions,
  };
}
