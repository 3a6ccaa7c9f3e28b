/** Chooses the synchronous standby. Only that one can take over, so the scheduler must be willing to promote it (rule 13). */
import { uptime } from 'node:os';
import { MEGABYTE } from '../agents/files.ts';
import { holds } from '../core/replication/position.ts';
import { rankStandbys } from '../core/replication/standby-rank.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import type { ServerFacts } from './queries.ts';
import { parseStandbyNames } from './settings.ts';
import { followReturns, listDistantNodes } from './standby-sites.ts';

/** A standby that lacks more is not made the synchronous one, because commits would wait for it. */
export const MAX_LAG_BYTES = 16 * MEGABYTE;
/** Node attributes and the time change the scheduler's answer without a change of the configuration. */
const ANSWER_SECONDS = 20;

/** -1 unless the standby streams. */
export const findFlushed = ({ senders }: ServerFacts, standby: string): number =>
  Math.max(
    -1,
    ...senders.map(({ name, state, flushed }) =>
      name === standby && state === 'streaming' ? (flushed ?? -1) : -1,
    ),
  );

/** The standbys that stream close behind the primary, the closest first. */
export function listCandidates({ run }: Context, { peers }: Reading, facts: ServerFacts): readonly string[] {
  const { leaving } = run.state ?? {};
  const awaited = parseStandbyNames(facts.standbyNames);
  return peers
    .filter(
      ({ state, position }) =>
        state === 'standby' &&
        position?.timeline.id === facts.position.timeline.id &&
        holds(facts.position, position),
    )
    .map(({ node }) => node)
    .filter(node => !(leaving?.nodes.includes(node) && uptime() < leaving.until))
    .filter(
      node => findFlushed(facts, node) >= (node === awaited ? 0 : Math.max(0, facts.flushed - MAX_LAG_BYTES)),
    )
    .sort((left, right) => findFlushed(facts, right) - findFlushed(facts, left));
}

export async function isPromotable({ run, cluster }: Context, node: string): Promise<boolean> {
  const epoch = await cluster.readEpoch();
  const answers = run.state?.promotable ?? [];
  const last = answers.find(answer => answer.node === node);
  if (last !== undefined && last.epoch === epoch && uptime() < last.until) return last.isPromotable;
  const next = {
    node,
    epoch,
    until: uptime() + ANSWER_SECONDS,
    isPromotable: await cluster.wouldPromote(node),
  };
  run.update({ promotable: [...answers.filter(answer => answer !== last), next] });
  return next.isPromotable;
}

/** The logical slots of the primary that a promotion of this standby would lose. */
function countMissingSlots({ peers }: Reading, { failoverSlots }: ServerFacts, standby: string): number {
  const copies = peers.find(({ node }) => node === standby)?.slotCopies ?? [];
  return failoverSlots.filter(({ name }) => !copies.some(copy => copy.name === name && copy.isReady)).length;
}

async function rankCandidates(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
): Promise<readonly string[]> {
  const streaming = listCandidates(context, reading, facts);
  const returned = followReturns(context, reading, streaming);
  const distant = streaming.length > 1 ? await listDistantNodes(context) : [];

  const candidates = streaming.map(node => ({
    node,
    isDelayed: reading.peers.some(peer => peer.node === node && peer.isDelayed),
    missingSlots: countMissingSlots(reading, facts, node),
    isAwaited: node === parseStandbyNames(facts.standbyNames),
    isAtOtherSite: distant.includes(node),
    hasJustReturned: returned.includes(node),
  }));
  return rankStandbys(candidates).map(({ node }) => node);
}

export async function chooseStandby(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
  successor: string | undefined,
): Promise<{ readonly wanted: string | undefined; readonly reason: string }> {
  const candidates = await rankCandidates(context, reading, facts);
  const [first] = candidates;
  if (first === undefined) return { wanted: undefined, reason: 'no standby streams close behind' };
  if (successor !== undefined && candidates.includes(successor))
    return { wanted: successor, reason: 'it is about to be promoted' };
  if (candidates.length === 1) return { wanted: first, reason: 'no other standby streams close behind' };
  for (const node of candidates) {
    // Commits can be waiting for a lost standby, so a failure must not prevent the choice.
    const verdict = await isPromotable(context, node).catch(() => undefined);
    if (verdict === undefined)
      return { wanted: first, reason: 'it streams, and the scheduler gives no answer' };
    if (verdict) return { wanted: node, reason: 'it streams, and the scheduler would promote it' };
  }
  return { wanted: first, reason: 'it streams, and the scheduler would promote no standby' };
}
