/**
 * Absent nodes: their Corosync was stopped in order while `pacemakerd` was running, usually to start it again within
 * seconds. An absent node stays a member without `pacemakerd` until it returns or its time is over: its services continue
 * meanwhile. Corosync reports that the process has left, and a moment later that the node has left the ring. When a node
 * fails, it reports both at once. A process that has missed these reports gets the absent nodes from the greetings.
 * A node whose `pacemakerd` has sent a farewell runs no services, and is never absent.
 */
import { addDuration, type Duration, earliest, type Instant, milliseconds, seconds } from '../base/time.ts';
import type { NodeId } from '../model/names.ts';
import type { Greeting, Node } from './process-frames.ts';

export interface AbsentNodes {
  /** When the process of a node has left the group while its node was in the ring. */
  readonly departures: ReadonlyMap<NodeId, Instant>;
  readonly nodes: ReadonlyMap<NodeId, AbsentNode>;
}

interface AbsentNode {
  readonly node: Node;
  readonly until: Instant;
}

export const NO_ABSENT_NODES: AbsentNodes = { departures: new Map(), nodes: new Map() };

/** Maximum time between the two reports. A few milliseconds are usual. */
const MAX_REPORT_INTERVAL = seconds(1);
const MIN_RESTART_TIME = seconds(10);
/** Time to stop the services of a node that counts as isolated. */
const STOP_TIME = seconds(5);

/** How long a node may be without `pacemakerd`. After `reconnectTime`, a node without Corosync begins to stop its services. */
export const computeRestartTime = (reconnectTime: Duration): Duration =>
  milliseconds(Math.max(MIN_RESTART_TIME, reconnectTime + STOP_TIME));

export function recordDepartures(
  absentNodes: AbsentNodes,
  departedNodes: readonly NodeId[],
  now: Instant,
): AbsentNodes {
  if (departedNodes.length === 0) return absentNodes;
  const recent = [...absentNodes.departures].filter(([, time]) => isRecent(time, now));
  return { ...absentNodes, departures: new Map([...recent, ...departedNodes.map(id => [id, now] as const)]) };
}

const isRecent = (time: Instant, now: Instant): boolean => now <= addDuration(time, MAX_REPORT_INTERVAL);

export interface RingMembers {
  readonly previous: readonly Node[];
  readonly next: readonly Node[];
}

interface Timing {
  readonly now: Instant;
  readonly reconnectTime: Duration;
}

/** Adds the nodes that have left the ring after their process, and removes those that have returned. */
export function updateAbsentNodes(
  { departures, nodes }: AbsentNodes,
  { previous, next }: RingMembers,
  { now, reconnectTime }: Timing,
): AbsentNodes {
  const members = new Set(next.map(({ id }) => id));
  const absent = new Map([...nodes].filter(([id]) => !members.has(id)));

  const until = addDuration(now, computeRestartTime(reconnectTime));
  for (const node of previous) {
    // A node whose pacemakerd has ended long before, and which then fails, must get no time: its fencing would be late.
    const departure = departures.get(node.id);
    const wasStoppedCleanly = departure !== undefined && isRecent(departure, now);
    if (wasStoppedCleanly && !members.has(node.id)) absent.set(node.id, { node, until });
  }
  return { departures: new Map(), nodes: absent };
}

type Absences = NonNullable<Greeting['absentNodes']>;

/** Has durations in the place of times, because the clocks of the nodes differ. */
export const listAbsences = ({ nodes }: AbsentNodes, now: Instant): Absences =>
  [...nodes.values()]
    .filter(({ until }) => until > now)
    .map(({ node, until }) => ({ node, remainingTime: Math.ceil(until - now) }));

/** Adds the absent nodes of another process. Does not extend the time of a node that is absent already. */
export function addAbsences(
  absentNodes: AbsentNodes,
  absences: Absences,
  { now, reconnectTime }: Timing,
): AbsentNodes {
  // The limit is this node's own, so that no greeting can postpone a fencing beyond it.
  const limit = computeRestartTime(reconnectTime);
  const added = absences.map(
    ({ node, remainingTime }) =>
      [node.id, { node, until: addDuration(now, milliseconds(Math.min(remainingTime, limit))) }] as const,
  );
  return { ...absentNodes, nodes: new Map([...added, ...absentNodes.nodes]) };
}

export const removeOverdueNodes = (absentNodes: AbsentNodes, now: Instant): AbsentNodes => ({
  ...absentNodes,
  nodes: new Map([...absentNodes.nodes].filter(([, { until }]) => until > now)),
});

export const returnDeadline = ({ nodes }: AbsentNodes): Instant | undefined =>
  earliest(...[...nodes.values()].map(({ until }) => until));
