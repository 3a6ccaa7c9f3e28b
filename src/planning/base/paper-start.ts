/** Starts a configuration that has no status on paper, so that failures can be simulated without a cluster. */

import { readConnectionValues } from '../../core/health/settings.ts';
import { listPrimitiveIds } from '../../core/health/ties.ts';
import { listPromotables } from '../../core/health/weaknesses.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { NO_INJECTIONS } from '../../core/injection/inject.ts';
import { readClusterOption } from '../../core/model/options/registry.ts';
import { releaseFollowers } from '../../core/rehearsal/agent-attributes.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { injectChanges } from '../../core/rehearsal/simulate.ts';
import { PROMOTION_SCORE_PREFIX } from '../../core/scheduler/model/node.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { findTickets } from '../../core/status/tickets.ts';
import { child, type XmlElement } from '../../core/xml/element.ts';

const PROMOTION_SCORE = '10';

export const hasNodeStates = (cib: XmlElement): boolean =>
  child(child(cib, 'status') ?? cib, 'node_state') !== undefined;

/** Assumes the best: all nodes join, the site has all tickets, each replica can be promoted, all networks work, and agents set their attributes. */
export function assumeStarted(input: ScheduleInput): ScheduleInput {
  const status = readClusterStatus(input);
  const nodesUp = status.nodes.flatMap(({ kind, name }) => (kind === 'cluster' ? name : []));
  const ticketsGranted = findTickets(input.cib).map(({ id }) => id);
  const watchdog =
    Number.parseInt(readClusterOption('fencing-watchdog-timeout', status.options.values) ?? '0', 10) !== 0;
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
  for (const [name, value] of readConnectionValues(status)) setEverywhere(name, value);
  for (const id of listPromotables(status).flatMap(clone => listPrimitiveIds(status, clone.id)))
    setEverywhere(`${PROMOTION_SCORE_PREFIX}${id}`, PROMOTION_SCORE);
  return { ...input, cib: settle({ ...input, cib: releaseFollowers(status, draft.toCib()) }).status.cib };
}
