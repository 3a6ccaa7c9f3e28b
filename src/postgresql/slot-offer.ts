/**
 * The primary's part in the synchronization of the logical slots that have `failover`. docs/internals/postgresql.md has the reasons.
 *
 * 1. Without such a slot, and without a copy of one, the agent creates no slot and changes no setting.
 * 2. A report offers only physical slots that exist, because a standby with a missing one does not stream.
 * 3. The logical slots wait for a standby before commits do. So no consumer has a change that the successor lacks.
 * 4. The slot of a standby that does not stream is empty: it holds back no WAL, no VACUUM and no consumer.
 */

import { attempt } from '../agents/action.ts';
import type { HeldSlot } from '../core/postgresql/logical-slots.ts';
import type { Report, SlotOffer } from '../core/replication/decision.ts';
import type { Reading } from './cluster.ts';
import type { Context, Occasion } from './context.ts';
import { logDecision } from './log.ts';
import { formatSlotDeletion, nameStandbySlot, query, type ServerFacts } from './queries.ts';
import { reloadServer } from './server.ts';
import { parseStandbyNames, writeSettings } from './settings.ts';
import { findFlushed, isPromotable, listCandidates } from './standby-choice.ts';
import { listAllowedNodes } from './wal-retention.ts';

/** A new copy of a standby needs one. */
const SPARE_SLOTS = 1;

const findSlot = ({ standbySlots }: ServerFacts, node: string) =>
  standbySlots.find(({ name }) => name === nameStandbySlot(node));

const hasFailoverSlot = ({ failoverSlots }: ServerFacts): boolean =>
  failoverSlots.some(({ isValid, isTemporary }) => isValid && !isTemporary);

/** Only the synchronization can drop a copy, so it continues until the last one is gone. */
const hasCopies = ({ slotCopies = [] }: Report): boolean => slotCopies.length > 0;

/** An absent node has its empty slot, too. It can become the synchronous standby with its first connection. */
async function listWantedNodes(
  context: Context,
  { peers, absent }: Reading,
  facts: ServerFacts,
  { mayRepair }: Occasion,
): Promise<readonly string[]> {
  if (!hasFailoverSlot(facts)) return peers.filter(hasCopies).map(({ node }) => node);

  const present = peers.map(({ node }) => node);
  // No promotion waits for a run of the scheduler.
  const allowed =
    mayRepair && absent.length > 0
      ? await listAllowedNodes(context).catch(() => absent)
      : absent.filter(node => findSlot(facts, node) !== undefined);
  return [...present, ...absent.filter(node => allowed.includes(node))];
}

/** The feedback of a node for reports, or of a delayed one, would hold back VACUUM. */
async function shouldCopy(context: Context, peer: Report, { mayRepair }: Occasion): Promise<boolean> {
  if (peer.state !== 'standby' || peer.isDelayed) return false;
  if (hasCopies(peer)) return true;
  return mayRepair === true && isPromotable(context, peer.node).catch(() => false);
}

/** Each standby that can become the synchronous one, if it streams through its slot. */
function listAwaitedSlots(context: Context, reading: Reading, facts: ServerFacts): readonly string[] {
  if (!hasFailoverSlot(facts)) return [];
  const names = listCandidates(context, reading, facts)
    .filter(node => findSlot(facts, node)?.isActive)
    .map(nameStandbySlot);

  // A synchronous standby that has lost its connection can be promoted until it has left the record.
  const awaited = parseStandbyNames(facts.standbyNames);
  if (awaited !== undefined && (findFlushed(facts, awaited) < 0 || findSlot(facts, awaited)?.isActive)) {
    const name = nameStandbySlot(awaited);
    if (context.run.state?.awaitedSlots?.includes(name)) names.push(name);
  }
  return [...new Set(names)].sort();
}

function setAwaitedSlots(context: Context, facts: ServerFacts, awaitedSlots: readonly string[]): void {
  const { run, instance } = context;
  const isUnused = awaitedSlots.length === 0 && run.state?.awaitedSlots === undefined;
  if (isUnused) return;

  // The file is compared each time, because an action can end between these two writes.
  run.update({ awaitedSlots });
  const written = /^synchronized_standby_slots = '(.*)'$/m.exec(run.read('postgresql.conf') ?? '')?.[1] ?? '';
  if (written === awaitedSlots.join(',')) return;
  writeSettings(context, { awaited: parseStandbyNames(facts.standbyNames) });
  reloadServer(instance);
  logDecision(context, 'logical slots wait for', awaitedSlots.join(', ') || 'no standby');
}

/** Returns the names of the slots that exist afterwards. */
async function adjustSlots(
  context: Context,
  facts: ServerFacts,
  wanted: readonly string[],
): Promise<readonly string[]> {
  const { instance, run } = context;
  const dropped = facts.standbySlots
    .filter(({ name, isActive }) => !isActive && !run.state?.awaitedSlots?.includes(name))
    .filter(({ name, hasPosition }) => hasPosition || !wanted.includes(name))
    .map(({ name }) => name);
  const kept = facts.standbySlots.map(({ name }) => name).filter(name => !dropped.includes(name));

  const missing = wanted.filter(name => !kept.includes(name));
  const created = missing.slice(0, Math.max(0, facts.freeSlotCount + dropped.length - SPARE_SLOTS));
  if (created.length < missing.length)
    logDecision(context, 'logical slots', 'not all standbys get their copies: raise max_replication_slots');

  const statements = [...dropped.map(formatSlotDeletion), ...created.map(formatSlotCreation)];
  if (statements.length === 0) return kept;

  // Neither a failover nor a commit waits for a slot: a standby without one streams as usual.
  let existing = kept;
  await attempt(() => {
    query(instance, statements.join('\n'), 2000);
    existing = [...kept, ...created];
  });
  return existing;
}

/** A standby can have connected since the facts were read, which has prevented the drop. */
const formatSlotCreation = (name: string): string =>
  `SELECT pg_create_physical_replication_slot('${name}') WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '${name}');`;

/** Runs before the report is published, and before a change of the synchronous standby. */
export async function offerSlots(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
  occasion: Occasion,
): Promise<SlotOffer | undefined> {
  setAwaitedSlots(context, facts, listAwaitedSlots(context, reading, facts));

  const wanted = await listWantedNodes(context, reading, facts, occasion);
  const names = wanted.map(nameStandbySlot);
  // Two long names of nodes can give one name of a slot, through which only one could stream.
  const existing = await adjustSlots(
    context,
    facts,
    names.filter(name => names.indexOf(name) === names.lastIndexOf(name)),
  );
  const streamers = wanted.filter(node => existing.includes(nameStandbySlot(node)));
  if (streamers.length === 0) return undefined;

  const copiers: string[] = [];
  for (const peer of reading.peers)
    if (streamers.includes(peer.node) && (await shouldCopy(context, peer, occasion))) copiers.push(peer.node);
  const inherited = facts.failoverSlots.filter(({ isCopy }) => isCopy).map(({ name }) => name);
  return { streamers, copiers, inherited };
}

/** Without its feedback through the slot, the primary can remove rows of the catalog that the copy of a standby needs. */
export function listHeldSlots(facts: ServerFacts, peers: readonly Report[]): readonly HeldSlot[] {
  const connected = peers.filter(({ node }) => findSlot(facts, node)?.isActive);
  return facts.logicalSlots.map(name => {
    if (!facts.failoverSlots.some(slot => slot.name === name)) return { name };
    const holders = connected.filter(({ slotCopies }) =>
      slotCopies?.some(copy => copy.name === name && copy.isReady),
    );
    return { name, copies: holders.map(({ node }) => node).sort() };
  });
}
