/** The event of the DC for the end of its work. It corrects the services and nodes that the record has as down or lost, so that each incident ends. */
import { listClusterNodes } from '../../cib/cluster-nodes.ts';
import { idIndexOf } from '../../cib/id-index.ts';
import { findNodeState } from '../../cib/node-state.ts';
import { listAllAbsences } from '../../events/absences.ts';
import type { ClusterEvent } from '../../events/event.ts';
import { isAside } from '../../events/incidents.ts';
import { followLosses } from '../../events/node-losses.ts';
import { listAwaitedServices } from '../../events/trouble.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import { hasJoined } from './nodes.ts';
import { describeTroubles } from './service-states.ts';
import { getBundleId, isProvidedElsewhere, listNodeStates, nameOf } from './services.ts';
import { listKnownEvents, reportFact, type Turn } from './state.ts';

const TROUBLE_LISTS = ['unstable', 'troubled', 'down', 'outages'] as const;

/** Records the event `settled`, unless the record already ends with an equal one. `hasLateEvents`: the record may need corrections even then. */
export function reportEnd(turn: Turn, { hasLateEvents } = { hasLateEvents: false }): void {
  const { membership, cib } = turn.state;
  const events = listKnownEvents(turn);
  const troubles = describeTroubles(turn.state, events);

  // Each recheck and each attempt ends with an empty transition, too. Those must not fill the record.
  // So the events that show no new work are skipped: inputs, results of attempts, and asides such as alerts.
  const last = events.findLast(event => event.kind !== 'input' && !isAside(event) && !('attempt' in event));

  // A record without other events has no work to end. The event of another DC is no proof that this one has finished.
  const isRecorded =
    last === undefined ||
    (last.kind === 'settled' &&
      last.author === turn.env.node.name &&
      TROUBLE_LISTS.every(list => last[list]?.join() === troubles[list]?.join()));
  if (isRecorded && !hasLateEvents) return;

  // Without quorum, this node may be the one that is cut off, so its CIB corrects nothing.
  const hasQuorum = membership?.quorate === true;
  const corrections = hasQuorum && cib !== undefined ? findCorrections(turn, cib, events) : {};
  if (!isRecorded || Object.keys(corrections).length > 0)
    reportFact(turn, { kind: 'settled', hasQuorum, ...corrections, ...troubles }, { isUrgent: false });
}

/** The events of another partition can arrive after the last transition, and begin an incident that has ended. */
export function repeatEnd(turn: Turn): void {
  if (turn.state.isSettled && turn.state.dc === turn.env.node.name) reportEnd(turn, { hasLateEvents: true });
}

/** `running` has the services that run although the record has them as down. `closed` has the nodes and services that no incident must wait for. */
function findCorrections({ state: { goneNodes } }: Turn, cib: XmlElement, events: readonly ClusterEvent[]) {
  // The history of a node that has not joined yet is from before its absence.
  const unjoined = listNodeStates(cib).filter(state => !hasJoined(state));
  const absentNodes = [...goneNodes, ...unjoined.map(nameOf)];
  const openAbsences = listAllAbsences(events).filter(({ to }) => to === undefined);
  const running = openAbsences
    .map(({ resource }) => resource)
    .filter(id => isProvidedElsewhere(cib, id, absentNodes));

  // A node without a `node_state` is awaited as long as it is configured.
  const isAwaited = (node: string): boolean =>
    findNodeState(cib, node) === undefined
      ? listClusterNodes(cib).some(({ name }) => name === node)
      : absentNodes.includes(node);
  const lostNodes = new Set(events.reduce(followLosses, []).map(({ node }) => node));
  const closed = [
    ...[...lostNodes].filter(node => !isAwaited(node)),
    ...listAwaitedServices(openAbsences, events).filter(id => isDeleted(cib, id)),
  ];

  return { ...(running.length > 0 && { running }), ...(closed.length > 0 && { closed }) };
}

function isDeleted(cib: XmlElement, resource: string): boolean {
  const ids = idIndexOf(cib);
  return (
    ids.get(stripInstanceNumber(resource)) === undefined && ids.get(getBundleId(resource))?.name !== 'bundle'
  );
}
