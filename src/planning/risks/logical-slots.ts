/** A plan that promotes another node leaves no logical slot behind unasked: the slot's consumer would miss changes. */

import type { HeldSlot } from '../../core/postgresql/logical-slots.ts';
import { type Cause, createFinding, type Finding } from './finding.ts';
import type { PrimaryChange } from './primary-changes.ts';

const CAUSES: readonly Cause[] = ['left-slot', 'uncopied-slot', 'abandoned-slot', 'accepted-slot'];

export const isOfSlot = ({ cause }: Finding): boolean => CAUSES.includes(cause);

/** `mayLose` has the slots that the command gives up. */
export function listLeftSlots(change: PrimaryChange, mayLose: readonly string[] = []): readonly Finding[] {
  const { successor, slots } = change;
  if (successor === undefined) return [];

  const accepted = [...mayLose, ...change.mayLose];
  return slots
    .filter(({ copies }) => !copies?.includes(successor))
    .map(slot => judgeSlot(change, slot, accepted));
}

function judgeSlot(
  { id: object, primary, successor, hasProblem }: PrimaryChange,
  { name, copies }: HeldSlot,
  accepted: readonly string[],
): Finding {
  const loss = `stays behind on ${primary}, so its consumer misses changes`;
  if (accepted.includes(name))
    return createFinding('accepted-slot', { object, message: `the logical slot ${name} ${loss}` });

  // A refusal must not keep the database on a failing host, from which a failover would leave the slot behind, too.
  const slot = `the logical slot ${name} of ${object}`;
  if (hasProblem) return createFinding('abandoned-slot', { object, message: `${slot} ${loss}` });

  const isSynchronized = copies !== undefined;
  const reason = isSynchronized
    ? `${successor} has no copy of it yet, for which its consumer must run; the log of PostgreSQL there has any other reason`
    : 'only a slot with "failover" follows, from PostgreSQL 17 on';
  const message = `${slot} would stay behind on ${primary}, and its consumer would miss changes: ${reason}; --may-lose ${name} accepts that`;
  return createFinding(isSynchronized ? 'uncopied-slot' : 'left-slot', { object, message });
}
