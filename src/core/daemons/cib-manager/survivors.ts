/**
 * Survivors are peers with quorum but without a majority of the votes: one of two nodes, or nodes with the vote of a quorum
 * device. The absent nodes can have writes that the survivors never received, and with `two_node` they have quorum, too.
 * Invariants:
 *
 * 1. Survivors store a term of their own before they confirm a client's change.
 * 2. They start no term while an absent node is still to be fenced. So the loser of a fencing race has none.
 * 3. When all absent nodes are known to be off, they start the term at once, which also protects the status.
 * 4. While the absent nodes have a majority of the votes, a change waits until enough of them are back, have left in order,
 *    or are confirmed by an administrator. Their fencing is not enough: their disks can have changes that the survivors lack.
 */

import { memoize } from '../../base/memoize.ts';
import { addDuration, type Instant, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readClusterOptions } from '../../cib/cluster-options.ts';
import { findNodeState, hasLeftCleanly, isConfirmedManually, isReturning } from '../../cib/node-state.ts';
import { sectionOf } from '../../cib/sections.ts';
import { hasMajority } from '../../cluster/votes.ts';
import type { NodeName } from '../../model/names.ts';
import { findHistoryElement } from '../../operation-history/node-history.ts';
import { attribute, walk, type XmlElement } from '../../xml/element.ts';
import { hostNow } from '../host-clock.ts';
import type { PendingWrite } from './state.ts';
import type { Turn } from './turn.ts';
import { getAgreed, getCib, sendReply } from './turn.ts';

/** Longest wait of a client's change for the fencing. Agents also make changes, within a timeout of 20 s. */
const FENCING_PATIENCE = seconds(15);

export type TermNeed =
  /** The peers have a term, or they confirm changes like a partition without quorum. */
  | { readonly kind: 'none' }
  | { readonly kind: 'at-once' }
  | { readonly kind: 'for-change' }
  | { readonly kind: 'after-fencing'; readonly targets: readonly NodeName[] };

const NO_NEED: TermNeed = { kind: 'none' };

/** When the peers have to start a term of their own. */
export function findTermNeed(turn: Turn): TermNeed {
  const { view, lineage } = turn.state;
  if (!view.quorate || view.hasMajority) return NO_NEED;
  const agreed = getAgreed(turn);
  const cib = getCib(turn);
  if (agreed?.hasOwnTerm) return NO_NEED;
  const absent = view.configuredNodes.map(({ name }) => name).filter(name => !view.peers.includes(name));
  const uncertain = absent.filter(name => !isOff(findNodeState(cib, name)));
  // Quorum counts hosts. If it rests on hosts without `pacemakerd`, the absent nodes can have the CIB of a majority.
  const isOutvoted = view.members.length > view.peers.length && hasMajority(absent, view.configuredNodes);
  const unheard = isOutvoted ? absent.filter(name => !hasHandedOver(findNodeState(cib, name))) : [];
  if (lineage.term > 0 && hasMajority(unheard, view.configuredNodes))
    return { kind: 'after-fencing', targets: unheard };
  if (uncertain.length === 0) return { kind: lineage.term > 0 ? 'at-once' : 'for-change' };
  // A cluster without a term has no confirmed change, and is often configured on its first node.
  if (isOutvoted && lineage.term > 0) return { kind: 'after-fencing', targets: uncertain };
  const rivals = isOutvoted ? uncertain : uncertain.filter(name => !view.members.includes(name));
  // After a reboot no node is known. The absent one can be fencing this one, and would start the later term.
  const fencesUnseen =
    lineage.term > 0 && readClusterOptions(cib, { now: hostNow(turn.env) }).flag('startup-fencing');
  const targets = rivals.filter(name => isToBeFenced(findNodeState(cib, name), fencesUnseen));
  if (targets.length > 0 && canFence(cib, hostNow(turn.env))) return { kind: 'after-fencing', targets };
  return isOutvoted ? NO_NEED : { kind: 'for-change' };
}

/** Whether the reply to this write promises that the configuration is kept. */
export const isAppliedChange = ({ requester, isChange }: PendingWrite): boolean =>
  requester.kind === 'client' && isChange === true;

/** The reason for which this node requests a term now, if any. */
export function findTermRequest(turn: Turn): 'change' | 'fencing' | undefined {
  const { kind } = findTermNeed(turn);
  if (kind === 'none' || kind === 'after-fencing') return undefined;
  if ([...turn.state.pending.values()].some(isAppliedChange)) return 'change';
  return kind === 'at-once' ? 'fencing' : undefined;
}

/** Answers the changes that have waited too long. They stay applied: one of them may repair the fence device. */
export function refuseOverdueChanges(turn: Turn): void {
  const agreed = getAgreed(turn);
  const need = agreed === undefined ? NO_NEED : findTermNeed(turn);
  const changes =
    need.kind === 'after-fencing'
      ? [...turn.state.pending].filter(([, write]) => isAppliedChange(write))
      : [];
  const { fencingAwaitedUntil: until } = turn.state;
  if (need.kind !== 'after-fencing' || changes.length === 0) {
    if (until !== undefined) updateState(turn, { fencingAwaitedUntil: undefined });
  } else if (until === undefined) {
    updateState(turn, { fencingAwaitedUntil: addDuration(turn.env.now, FENCING_PATIENCE) });
  } else if (until <= turn.env.now) {
    const [target] = need.targets;
    const message = `The change was applied but is not confirmed: it is lost if ${target} continues without this node. It is safe when ${target} is back${isOff(findNodeState(getCib(turn), target ?? '')) ? '' : ' or fenced'}; if that host is off, run: stonith_admin --confirm ${target}`;
    const pending = new Map(turn.state.pending);
    for (const [call, { requester }] of changes) {
      pending.delete(call);
      sendReply(turn, requester, { ok: false, refusal: 'timeout', message });
    }
    updateState(turn, { pending, fencingAwaitedUntil: undefined });
  }
}

/** The DC records a fenced node like one that has left in order. */
const isOff = (state: XmlElement | undefined): boolean => state !== undefined && hasLeftCleanly(state);

/** Only a node that has left in order keeps its history. */
const hasHandedOver = (state: XmlElement | undefined): boolean =>
  isOff(state) && (findHistoryElement(state) !== undefined || isConfirmedManually(state));

function isToBeFenced(state: XmlElement | undefined, fencesUnseen: boolean): boolean {
  const expected = state && attribute(state, 'expected');
  if (expected === undefined) return fencesUnseen;
  return expected === 'member' || (state !== undefined && isReturning(state));
}

function canFence(cib: XmlElement, now: Instant): boolean {
  const options = readClusterOptions(cib, { now });
  const resources = sectionOf(cib, 'resources');
  const hasWatchdog = Number.parseInt(options.text('fencing-watchdog-timeout') ?? '0', 10) !== 0;
  return (
    options.flag('fencing-enabled') && (hasWatchdog || (resources !== undefined && hasDevice(resources)))
  );
}

const hasDevice = memoize((resources: XmlElement): boolean =>
  [...walk(resources)].some(resource => attribute(resource, 'class') === 'stonith'),
);
