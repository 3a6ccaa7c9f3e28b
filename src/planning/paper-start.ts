/** Starts a configuration that has no status on paper, so that failures can be simulated without a cluster. */

import { simulateNodeLosses } from '../core/healing/node-losses.ts';
import { lacksPrimary } from '../core/health/expectations.ts';
import { indexResources, listPrimitiveIds } from '../core/health/ties.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import { NO_INJECTIONS } from '../core/injection/inject.ts';
import { type NodeLoss, simulateAssumptions } from '../core/rehearsal/node-loss.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { injectChanges } from '../core/rehearsal/simulate.ts';
import { isConnectionTest, readConnectionTest } from '../core/scheduler/explain/connectivity.ts';
import { PROMOTION_SCORE_PREFIX } from '../core/scheduler/model/node.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import { readParameters } from '../core/status/configuration/attribute-sets.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { findTickets } from '../core/status/tickets.ts';
import { child, type XmlElement } from '../core/xml/element.ts';

const PROMOTION_SCORE = '10';

export const hasNodeStates = (cib: XmlElement): boolean =>
  child(child(cib, 'status') ?? cib, 'node_state') !== undefined;

/** Assumes the best: all nodes join, the site has all tickets, each replica can be promoted, and all networks work. */
export function assumeStarted(input: ScheduleInput): ScheduleInput {
  const status = readClusterStatus(input);
  const nodesUp = status.nodes.flatMap(({ kind, name }) => (kind === 'cluster' ? name : []));
  const ticketsGranted = findTickets(input.cib).map(({ id }) => id);
  const watchdog = [...status.options.values].some(
    ([name, value]) => name.endsWith('-watchdog-timeout') && Number.parseInt(value, 10) !== 0,
  );
  const injections = {
    ...NO_INJECTIONS,
    quorum: true,
    nodesUp,
    ticketsGranted,
    ...(watchdog && { watchdog }),
  };
  const draft = new CibDraft(
    injectChanges(status, { cib: input.cib, injections, currentTime: input.now }).cib,
  );
  const setEverywhere = (name: string, value: string): void => {
    for (const node of status.nodes)
      if (!node.attributes.has(name)) draft.setTransientAttribute(node.name, name, value);
  };
  for (const [id, resource] of indexResources(status)) {
    if (isConnectionTest(resource)) {
      const test = readConnectionTest(resource, readParameters(status, resource, undefined));
      setEverywhere(test.attribute, test.fullValue);
    }
    if (((resource.clone ?? resource.bundle)?.promotedMax ?? 0) > 0)
      for (const primitive of listPrimitiveIds(status, id))
        setEverywhere(`${PROMOTION_SCORE_PREFIX}${primitive}`, PROMOTION_SCORE);
  }
  return { ...input, cib: settle({ ...input, cib: draft.toCib() }).status.cib };
}

/** For a started configuration. A missing primary counts as inactive, and a fence device does not. */
export function simulateServiceLosses(input: ScheduleInput, lost: 'node' | 'pair'): readonly NodeLoss[] {
  const { resources, resourceById } = readClusterStatus(input);
  const hasPrimaries = resources.some(({ clone, bundle }) => (clone ?? bundle)?.promotedMax);
  return simulateNodeLosses(input, lost).map(loss => {
    const status = hasPrimaries ? simulateAssumptions(input, { lostNodes: loss.nodes }).status : undefined;
    const primaries = status?.resources.filter(resource => lacksPrimary(status, resource)) ?? [];
    const services = loss.inactive.filter(id => !resourceById.get(id)?.flags.fenceDevice);
    return { ...loss, inactive: [...services, ...primaries.map(({ id }) => `the primary of ${id}`)] };
  });
}
