/** The failed attempts in the fencing history. The CIB has no record of them. */
import { isDownWithoutHistory } from '../cib/node-state.ts';
import { POWER_ON_CLIENT } from '../model/fence-parameters.ts';
import type { FencingEvent } from '../report/status/fencing-history.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { FinderContext, Finding } from './problems.ts';

const findLastEnded = (events: readonly FencingEvent[], node: string): FencingEvent | undefined =>
  events.find(({ target, state }) => target === node && state !== 'pending');

/** Also while the next attempt is pending: with a device that times out, one nearly always is. */
export function findFailedAttempt(events: readonly FencingEvent[], node: string): FencingEvent | undefined {
  const event = findLastEnded(events, node);
  return event?.state === 'failed' && event.action !== 'on' ? event : undefined;
}

const formatFailure = ({ reason }: FencingEvent): string =>
  `The last attempt failed${reason === undefined ? '' : `: ${reason}`}.`;

export function describeFencing(events: readonly FencingEvent[], node: string): string {
  const failure = findFailedAttempt(events, node);
  if (failure !== undefined)
    return `${formatFailure(failure)} The cluster tries again; "crm node fence ${node}" does so now. If the node is certainly off, run stonith_admin --confirm=${node}.`;
  return events.some(({ target, state }) => target === node && state === 'pending')
    ? 'It is being fenced now.'
    : '';
}

/** It only needs attention: a service that waits for the unfencing is a problem of its own. */
export const findFailedUnfencings = (
  { nodes, options }: ClusterStatus,
  { fencing: events }: Pick<FinderContext, 'fencing'>,
): readonly Finding[] =>
  nodes.flatMap(({ name, online, unclean }): readonly Finding[] => {
    const event = options.unfencing && online && !unclean ? findLastEnded(events, name) : undefined;
    if (event?.state !== 'failed' || event.action !== 'on' || event.client === POWER_ON_CLIENT) return [];
    return [
      {
        kind: 'unfencing-failed',
        severity: 'attention',
        subject: name,
        text: `The unfencing of ${name} has failed`,
        details: `Services that need it do not start. ${formatFailure(event)} Repair the fence device; the cluster tries again.`,
      },
    ];
  });

/** A node that has joined since has an operation history, also after a later shutdown. */
export const findFailedPowerOns = (
  { nodes }: ClusterStatus,
  { fencing: events }: Pick<FinderContext, 'fencing'>,
): readonly Finding[] =>
  nodes.flatMap(({ name, kind, online, pending, nodeState }): readonly Finding[] => {
    const event = findLastEnded(events, name);
    if (event?.client !== POWER_ON_CLIENT || event.state !== 'failed' || online || pending) return [];
    if (kind === 'cluster' && !isDownWithoutHistory(nodeState)) return [];

    const reason = event.reason === undefined ? '' : ` The ${event.reason}.`;
    return [
      {
        kind: 'power-on-failed',
        severity: 'attention',
        subject: name,
        nodes: [name],
        text: `${name} was fenced, and could not be switched on again`,
        details: `Check the server and its fence device, and switch it on.${reason}`,
      },
    ];
  });
