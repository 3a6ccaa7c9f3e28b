/**
 * A copy is at rest while its next monitor would only confirm the last one. The executor then waits for the whole interval, unless one
 * of the named processes ends: see src/core/daemons/executor/rest.ts.
 */

import type { Report } from '../core/replication/decision.ts';
import { SCORES } from '../core/replication/states.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import type { ServerFacts } from './queries.ts';
import { findPostmaster } from './server.ts';
import { findFlushed } from './standby-choice.ts';

function hasOpenWork({ run }: Context, { record }: Reading, facts: ServerFacts): boolean {
  const { stall, untriedSettings } = run.state ?? {};
  // Commits are on one disk until a standby has entered the record.
  if (record?.standby === undefined) return true;
  // A logical slot is safe only after several monitors of each node, and its consumer waits for each change of the standbys.
  if (facts.failoverSlots.length > 0 || facts.standbySlots.length > 0) return true;
  return stall !== undefined || untriedSettings !== undefined;
}

function listProcesses({ instance }: Context, children: readonly number[]): readonly number[] | undefined {
  const postmaster = findPostmaster(instance);
  return postmaster && [postmaster.pid, ...children];
}

/** The postmaster and the senders of a primary at rest. Commits wait from the end of a sender until the next monitor. */
export function findPrimaryRest(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
): readonly number[] | undefined {
  const standbys = reading.peers.filter(({ state }) => state !== 'stopped').map(({ node }) => node);
  const areStreaming = standbys.every(node => findFlushed(facts, node) >= 0);
  // Only a monitor gives up the WAL for an absent standby when the disk runs low.
  const keepsWal = Boolean(context.run.state?.walRaiseBytes);
  // Without ssh, only the report shows a new logical slot that a move would lose, and the correction of the settings.
  const guardsCommands = facts.isWalLogical || Boolean(facts.settingsError);
  if (!areStreaming || keepsWal || guardsCommands || hasOpenWork(context, reading, facts)) return undefined;

  const senders = facts.senders.filter(({ name }) => standbys.includes(name)).map(({ pid }) => pid);
  return listProcesses(context, senders);
}

interface StandbyFacts {
  readonly facts: ServerFacts;
  /** The primary that it follows. */
  readonly primary: Report | undefined;
  readonly score: string;
}

/** The postmaster and the receiver of a standby at rest. */
export function findStandbyRest(
  context: Context,
  reading: Reading,
  { facts, primary, score }: StandbyFacts,
): readonly number[] | undefined {
  // A standby that lags or has no room can regain its score at any moment.
  if (primary === undefined || !facts.receiverPid || score === SCORES.never) return undefined;
  // The primary waits for the test writes of its standby, or for its copies of the logical slots.
  if (primary.stall !== undefined || primary.slotOffer !== undefined) return undefined;

  return hasOpenWork(context, reading, facts) ? undefined : listProcesses(context, [facts.receiverPid]);
}
