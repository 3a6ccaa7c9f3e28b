/** A standby's part in the synchronization of logical slots: it follows the offer in the report of its primary. */
import type { Report } from '../core/replication/decision.ts';
import type { Context } from './context.ts';
import { log } from './log.ts';
import { formatSlotDeletion, nameStandbySlot, query, type ServerFacts } from './queries.ts';
import type { RoleSettings } from './settings.ts';

export function chooseSlot(
  { node }: Context,
  { slotOffer }: Report,
  facts: ServerFacts | undefined,
): RoleSettings['slot'] {
  if (!slotOffer?.streamers.includes(node)) return undefined;

  // With a lower wal_level, `sync_replication_slots` ends a server of the early releases of 17.
  return {
    name: nameStandbySlot(node),
    copies: slotOffer.copiers.includes(node) && facts?.isWalLogical === true,
  };
}

export function reportSlotCopies({ failoverSlots }: ServerFacts): Report['slotCopies'] {
  const copies = failoverSlots.filter(({ isCopy }) => isCopy);
  if (copies.length === 0) return undefined;
  return copies.map(({ name, isValid, isTemporary }) => ({ name, isReady: isValid && !isTemporary }));
}

/**
 * A former primary still has its own slots, which prevent the copies of the same names. One is dropped only if the primary has
 * inherited it: a slot that a person has created there again lacks the changes that the consumer has not read.
 */
export const listSupersededSlots = (
  { failoverSlots }: ServerFacts,
  primary: Report | undefined,
): readonly string[] =>
  failoverSlots
    .filter(({ name, isCopy }) => !isCopy && primary?.slotOffer?.inherited.includes(name))
    .map(({ name }) => name);

export function dropFormerSlots(
  { instance }: Context,
  facts: ServerFacts,
  primary: Report | undefined,
): void {
  for (const name of listSupersededSlots(facts, primary)) {
    query(instance, formatSlotDeletion(name));
    log(instance, `the slot ${name} is dropped, because ${primary?.node} continues it`);
  }
  for (const { name } of facts.standbySlots) query(instance, formatSlotDeletion(name));
}
