/**
 * The weakness of a node that gets no messages. The DC may never receive its event, so this node records it and sends its alerts,
 * whatever its rank is.
 */

import type { RecordedIncident } from '../../events/incidents.ts';
import { listOpenBegins } from '../../events/weaknesses.ts';
import { describeStall, MESSAGES_STALLED, STALL_ADVICE } from '../../model/stalled-messages.ts';
import { listKnownEvents, reportFact, type Turn } from './state.ts';

const identifyStall = (node: string): string => `${MESSAGES_STALLED} ${node}`;

/** It compares with the record, so the first delivery after a restart ends the stall of the previous `pacemakerd`. */
export function recordStall(turn: Turn, { isStalled }: { readonly isStalled: boolean }): void {
  const { name } = turn.env.node;
  const weakness = identifyStall(name);
  const isOpen = listOpenBegins(listKnownEvents(turn)).some(begin => begin.weakness === weakness);
  if (isOpen === isStalled) return;

  const fact = { kind: 'weakness', weakness, text: describeStall(name), subjects: [name] } as const;
  reportFact(turn, isStalled ? { ...fact, advice: STALL_ADVICE } : { ...fact, isOver: true });
}

/** The node that has recorded its stall in this incident, if any. */
export const findStalledAuthor = ({ events }: RecordedIncident): string | undefined =>
  events.find(event => event.kind === 'weakness' && event.weakness === identifyStall(event.author))?.author;
