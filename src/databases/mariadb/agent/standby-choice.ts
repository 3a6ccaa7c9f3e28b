/** Gathers the facts for the choice of the standby. Only that one can take over, so the scheduler must be willing to promote it. */
import { uptime } from 'node:os';
import { type Invitation, rankReplicas } from '../../../core/mariadb/standby-choice.ts';
import { attribute } from '../../../core/xml/element.ts';
import { remember } from './cache.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import type { PrimaryFacts } from './semi-sync.ts';

export interface Choice {
  readonly node: string | undefined;
  /** Commits can wait for it now. Otherwise it is only invited. */
  readonly isReady: boolean;
  readonly reason: string;
}

/** Longer than the interval of a replica's reports. */
const SAMPLE_SECONDS = 5;
/** Node attributes and the time change the scheduler's answer without a change of the configuration. */
const ANSWER_SECONDS = 20;

function findRecentLsn({ run }: Context, { position: { lsn } }: PrimaryFacts): number {
  const last = run.state?.samples;
  if (last !== undefined && uptime() < last.newerAt + SAMPLE_SECONDS) return last.older;

  const older = last?.newer ?? lsn;
  run.update({ samples: { older, newer: lsn, newerAt: uptime() } });
  return older;
}

function watchInvitation(
  { run, isStrict }: Context,
  { record }: Reading,
  facts: PrimaryFacts,
): Invitation | undefined {
  const { invited: node, hasLink, confirmed } = facts;
  const last = run.state;
  const now = uptime();

  const isSameGap = last?.unlinked?.node === node;
  const unlinked =
    node === undefined || hasLink
      ? undefined
      : ((isSameGap ? last?.unlinked : undefined) ?? { node, since: now });
  const isSameWait = last?.waiting?.confirmed === confirmed;
  const waiting = facts.hasWaitingCommits
    ? ((isSameWait ? last?.waiting : undefined) ?? { confirmed, since: now })
    : undefined;
  run.update({ unlinked, waiting });

  if (node === undefined) return undefined;
  return {
    node,
    hasLink,
    isRelied: record?.standby === node || (facts.isSemiSync && !isStrict),
    unlinkedSeconds: now - (unlinked?.since ?? now),
    waitedSeconds: now - (waiting?.since ?? now),
  };
}

async function selectPromotable(context: Context, replicas: readonly string[]): Promise<readonly string[]> {
  const { cluster, resource, node: primary } = context;
  const [root] = await cluster.select('/cib');
  const epoch = root && `${attribute(root, 'admin_epoch')}.${attribute(root, 'epoch')}`;
  const validity = { name: 'promotable', seconds: ANSWER_SECONDS, key: [epoch, ...replicas].join() } as const;

  return remember(context, validity, async () => {
    const cib = await cluster.query({ kind: 'cib', operation: 'query' });
    // Few actions need the scheduler.
    const { wouldPromote } = await import('../../../agents/succession.ts');
    const first = cib && replicas.find(standby => wouldPromote(cib, { resource, primary, standby }));
    return first === undefined ? [] : [first];
  });
}

/** `successor` is about to be promoted. */
export async function chooseStandby(
  context: Context,
  reading: Reading,
  { facts, successor }: { readonly facts: PrimaryFacts; readonly successor?: string | undefined },
): Promise<Choice> {
  const { run, node: primary } = context;
  const { leaving, setbacks: lastSetbacks = [] } = run.state ?? {};
  const { ready, prospect, setbacks, fault } = rankReplicas({
    primary,
    peers: reading.peers,
    leaving: leaving !== undefined && uptime() < leaving.until ? leaving.nodes : [],
    recentLsn: findRecentLsn(context, facts),
    invitation: watchInvitation(context, reading, facts),
    setbacks: lastSetbacks,
  });
  run.update({ setbacks, ...(fault !== undefined && { unlinked: undefined }) });

  const [first] = ready;
  if (first === undefined)
    return { node: prospect, isReady: false, reason: fault ?? 'no replica follows close behind' };

  const choose = (node: string, reason: string): Choice => ({ node, isReady: true, reason: fault ?? reason });
  if (successor !== undefined && ready.includes(successor))
    return choose(successor, 'it is about to be promoted');
  if (ready.length === 1) return choose(first, 'no other replica follows close behind');

  // Commits can be waiting for a lost standby, so a failure must not prevent the choice.
  const [promotable] = await selectPromotable(context, ready).catch(() => []);
  if (promotable === undefined)
    return choose(first, 'it follows, and the scheduler names no replica that it would promote');
  return choose(promotable, 'it follows, and the scheduler would promote it');
}
