/**
 * Writes are multicast to all peers and applied by each in the same order. `replies.ts` answers them.
 *
 * A write is *persistent* if it changes the configuration or its version, which belong on the disk. Its *target* is the progress that
 * enough peers must report before the reply: the number of `applied` writes, and that of the last one that must be `durable`. With
 * `needsDisk`, a copy under `/run` cannot stand in for a slow disk.
 */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { memoize } from '../../../base/memoize.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { hideSecretsInCib, seesSecrets } from '../../../cib/access/hide-secrets.ts';
import {
  type CibCall,
  type CibFailure,
  type CibOutcome,
  MAX_TRIAL_PATCHSETS,
  refuse,
  TRIAL,
} from '../../../cib/call.ts';
import type { WriteContext } from '../../../cib/finalize-change.ts';
import { type Caller, performCall } from '../../../cib/perform-call.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { CibWriteMessage } from '../../../messages/cib.ts';
import { TRIAL_ANSWER } from '../../../messages/cib-codec.ts';
import type { ClientReply } from '../../../messages/client.ts';
import type { NodeName } from '../../../model/names.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { userOf } from '../../client-access.ts';
import { hostNow, ruleTime } from '../../host-clock.ts';
import { recordUnsharedChanges } from '../agreement/dropped-changes.ts';
import { describeUnsavableWrites, scheduleReport } from '../agreement/progress.ts';
import { countWrite } from '../agreement/term.ts';
import { isDaemon } from '../daemon-identities.ts';
import type { PendingWrite, Request, State } from '../state.ts';
import { storeCibIfNeeded } from '../storage/disk.ts';
import { announceChange, mustPersist } from '../storage/local-cib.ts';
import {
  expectAgreed,
  getAgreed,
  getCib,
  log,
  multicast,
  sendReply,
  type Turn,
  updateAgreed,
} from '../turn.ts';
import { admitWrite, findUserForPeers } from './admission.ts';
import { takeBatch } from './batch.ts';
import { checkWrite, describeError } from './check-write.ts';
import { type AppliedSeries, applyHistorySeries, readHistoryWrite } from './history-series.ts';
import { explainUnsafeMaintenanceEnd } from './maintenance.ts';

/** Requests that can wait until they are sent; further ones are refused. */
const MAX_UNSENT = 10_000;

/** Time between a write and the comparison of the CIB between peers. */
const CHECK_DELAY = seconds(60);

export function handleRequest(turn: Turn, request: Request): void {
  const { unsent } = turn.state;
  if (request.body.operation === 'query') {
    sendReply(turn, request.requester, answerQuery(turn, request));
  } else if (unsent.length < MAX_UNSENT) {
    updateState(turn, { unsent: [...unsent, request] });
  } else {
    const message = 'Too many requests are waiting to be sent to the other nodes';
    sendReply(turn, request.requester, { ok: false, refusal: 'failed', message });
  }
}

function answerQuery(turn: Turn, request: Request): ClientReply {
  const { cib } = turn.state;
  const { body, identity } = request;
  if (cib === undefined)
    return { ok: false, refusal: 'not-connected', message: 'The CIB has not been read yet' };
  if (body.input?.name === TRIAL) return answerTrial(turn, request);

  const caller = { user: userOf(identity), now: hostNow(turn.env) };
  // The secrets are hidden before the query, because the predicate of an XPath could test their values.
  const shown = seesSecrets(cib, caller.user, caller.now) ? cib : hideSecretsInCib(cib, ruleTime(turn.env));
  const outcome = performCall(shown, body, { validate: () => [] }, caller);
  return outcome.ok ? { ok: true, ...(outcome.output && { output: outcome.output }) } : outcome;
}

/** Answers a *trial*: a query for the refusal that its patchsets would get as writes, one after the other. The CIB stays unchanged. */
function answerTrial(turn: Turn, { body, identity }: Request): ClientReply {
  const caller = { user: userOf(identity), ...ruleTime(turn.env) };
  let cib = getCib(turn);
  for (const input of body.input?.children.slice(0, MAX_TRIAL_PATCHSETS) ?? []) {
    const admission = admitWrite(cib, { ...body, operation: 'patch', input }, caller);
    if (!admission.ok) return admission;

    const { call } = admission;
    const check = checkWrite(cib, () => performWrite(cib, call, { validate: turn.env.validate }, caller));
    const outcome = check.ok ? check.outcome : check;
    if (!outcome.ok) return outcome;
    cib = outcome.cib;
  }

  return { ok: true, output: TRIAL_ANSWER };
}

/** Ends each step: sends the writes that are due in one message. */
export function sendUnsentWrites(turn: Turn): void {
  const batch = takeBatch(turn);
  if (batch.length === 0) return;

  // Each write is checked on the result of those before it. `expectedCib` includes the first `expectedWrites` of them.
  const writes: CibWriteMessage[] = [];
  let expectedCib = getCib(turn);
  let expectedWrites = 0;
  for (const request of batch) {
    // Nothing refuses the write of an operation history before it is sent, so only a later write needs its result.
    if (readHistoryWrite(request.body, request.identity) !== undefined) {
      writes.push(createWrite(turn, request));
      addPendingWrite(turn, { requester: request.requester });
      continue;
    }

    expectedCib = predictCib(turn, expectedCib, writes.slice(expectedWrites));
    const admitted = admitRequest(turn, request, expectedCib);
    if (admitted !== undefined) expectedCib = addCheckedWrite(turn, writes, admitted, expectedCib);
    expectedWrites = writes.length;
  }

  // If all were refused, no message will arrive and start another step. So the next batch follows now.
  if (writes.length === 0) sendUnsentWrites(turn);
  else multicast(turn, { kind: 'writes', writes });
}

/** Returns the request to send, or answers it with its refusal. */
function admitRequest(turn: Turn, request: Request, cib: XmlElement): Request | undefined {
  const { requester, body, identity } = request;
  if (requester.kind !== 'client') return request;

  const admission = admitWrite(cib, body, { user: userOf(identity), ...ruleTime(turn.env) });
  if (admission.ok) return { ...request, body: { kind: 'cib', ...admission.call } };
  sendReply(turn, requester, admission);
  return undefined;
}

function predictCib(turn: Turn, before: XmlElement, writes: readonly CibWriteMessage[]): XmlElement {
  let cib = before;
  for (let i = 0; i < writes.length;) {
    const write = writes[i] as CibWriteMessage;
    const series = applyHistorySeries(cib, writes, i);
    const outcome = series ?? computeOutcome(turn, cib, { from: turn.env.node.name, write });
    if ('cib' in outcome) cib = outcome.cib;
    i += series?.length ?? 1;
  }
  return cib;
}

function createWrite(turn: Turn, { body, identity }: Request): CibWriteMessage {
  const { now: sentAt, zoneOffset } = ruleTime(turn.env);
  return { kind: 'write', call: turn.state.nextCall, request: body, identity, sentAt, zoneOffset };
}

function addPendingWrite(turn: Turn, write: PendingWrite): void {
  const { pending, nextCall } = turn.state;
  updateState(turn, { pending: withEntry(pending, nextCall, write), nextCall: nextCall + 1 });
}

/** The place in the total order that follows the applied writes and `offset` others. There, all peers have the same CIB. */
function formatPlace(turn: Turn, offset = 0): string {
  const { round, applied } = expectAgreed(turn);
  return `${round}/${applied + offset}`;
}

/**
 * Adds the request to `writes`, unless it is refused, and returns its result. `before` is the result of the earlier ones.
 * The write arrives with this result, unless writes of other nodes arrive first.
 */
function addCheckedWrite(
  turn: Turn,
  writes: CibWriteMessage[],
  request: Request,
  before: XmlElement,
): XmlElement {
  const { requester } = request;
  const isByClient = requester.kind === 'client';
  const unchecked = createWrite(turn, request);
  const write = { ...unchecked, validAt: formatPlace(turn, writes.length) };
  const perform = () => computeOutcome(turn, before, { from: turn.env.node.name, write });
  const check =
    refuseUnsavableChange(turn, request) ?? checkWrite(before, perform, { hasLimits: isByClient });
  // `after` is also absent for a write that this CIB refuses. That write is still sent: writes of other nodes may arrive first.
  const after = check.ok && check.outcome.ok ? check.outcome.cib : undefined;

  // A client's write must reach no other node if it exceeds a limit, causes an exception, or cannot be saved. A daemon's write is always sent.
  if (!check.ok && isByClient) {
    sendReply(turn, requester, check);
    return before;
  }

  // `expected` only saves work: if the write arrives on the same CIB, its result is not computed again.
  addPendingWrite(turn, { requester, ...(check.ok && { expected: { before, outcome: check.outcome } }) });

  // The peers skip the validation of a write with `validAt`. So a write that has failed here is sent without it.
  writes.push(after === undefined ? unchecked : write);
  return after ?? before;
}

/** A client's change of the configuration is not sent if too few disks could save it. */
function refuseUnsavableChange(turn: Turn, { requester, body }: Request): CibFailure | undefined {
  const problems = describeUnsavableWrites(expectAgreed(turn), turn.state.view);
  if (requester.kind !== 'client' || problems === undefined) return undefined;

  const outcome = performCall(getCib(turn), body, { validate: () => [] });
  if (!outcome.ok || !mustPersist(getCib(turn), outcome.cib)) return undefined;
  const message = `The configuration cannot be changed because it cannot be saved (${problems})`;
  return { ok: false, refusal: 'failed', message };
}

/** Applies writes at their place in the total order, or defers them until the peers have agreed on a CIB. */
export function receiveWrites(turn: Turn, from: NodeName, writes: readonly CibWriteMessage[]): void {
  const received = writes.map(write => ({ from, write }));
  if (getAgreed(turn) !== undefined) applyWrites(turn, received);
  else updateState(turn, { deferredWrites: [...turn.state.deferredWrites, ...received] });
}

/** The changes are announced and stored together. */
export function applyWrites(turn: Turn, writes: State['deferredWrites']): void {
  const before = getCib(turn);
  const messages = writes.map(({ write }) => write);

  // A series is reported to one sender, so the deferred writes of several nodes are applied one by one.
  const isOfOneNode = writes.every(({ from }) => from === writes[0]?.from);
  for (let i = 0; i < writes.length;) {
    const { from, write } = writes[i] as State['deferredWrites'][number];
    const series = isOfOneNode ? applyHistorySeries(getCib(turn), messages, i) : undefined;
    if (series === undefined) applyWrite(turn, from, write);
    else recordSeries(turn, from, messages.slice(i, i + series.length), series);
    i += series?.length ?? 1;
  }

  // The peers compare their CIBs some time after a write. Further writes keep that time, or a busy cluster would never compare.
  if (writes.length > 0 && turn.state.checkAt === undefined)
    updateState(turn, { checkAt: addDuration(turn.env.now, CHECK_DELAY) });
  announceChange(turn, before);
  recordUnsharedChanges(turn);
  storeCibIfNeeded(turn);
}

/** The writes of a series are confirmed together. */
function recordSeries(turn: Turn, from: NodeName, writes: CibWriteMessage[], series: AppliedSeries): void {
  const { cib, changes } = series;
  const { applied, lastPersistentWrite: durable } = expectAgreed(turn);
  const target = { applied: applied + writes.length, durable, needsDisk: false };
  updateAgreed(turn, { applied: target.applied });
  scheduleReport(turn, from, target);

  updateState(turn, { cib });
  for (const { sentAt } of writes.slice(0, changes)) countWrite(turn, sentAt, { isClientChange: false });

  if (from !== turn.env.node.name) return;
  for (const { call } of writes) recordOutcome(turn, call, { ok: true, cib }, { target });
}

/** Applies one write at its place in the total order, and determines the progress that its reply must wait for. */
function applyWrite(turn: Turn, from: NodeName, write: CibWriteMessage): void {
  const { request, identity } = write;
  const agreed = expectAgreed(turn);

  // A refused write leaves the CIB as it is, but has its place in the count, as on all peers.
  const before = getCib(turn);
  const outcome = applyToCib(turn, from, write);
  const after = outcome.ok ? outcome.cib : before;
  const isByClient = !isDaemon(identity);
  const isPersistent = mustPersist(before, after);
  const isClientChange = isByClient && isPersistent;

  // Suppose that a client repeats a change whose reply it has lost, while no disk has that change yet. The repetition changes
  // nothing, but its reply confirms the change. So a client's no-op write, too, waits until the last persistent write is on disk.
  const isClientNoOp = isByClient && after === before;
  const applied = agreed.applied + 1;
  const durable = isPersistent ? applied : agreed.lastPersistentWrite;
  const target = { applied, durable, needsDisk: isClientChange || isClientNoOp };
  const hasClientChange = agreed.hasClientChange || isClientChange;
  updateAgreed(turn, { applied, lastPersistentWrite: durable, hasClientChange });
  // The sender answers a refused write at once, and needs no report.
  if (outcome.ok) scheduleReport(turn, from, target);
  // The count ranks this CIB in the next round, so only a write with an effect raises it.
  if (after !== before) countWrite(turn, write.sentAt, { isClientChange });
  updateState(turn, { cib: after });

  // The attribute manager has its own copy of the transient attributes, which a client can have changed in the status.
  if (isByClient && sectionOf(before, 'status') !== sectionOf(after, 'status')) {
    const body = { kind: 'client-status-write', origin: from, request, before, after } as const;
    turn.effects.push({ kind: 'send-to-attributes', body });
  }
  // The record of events has each change of the configuration, with its author.
  if (isPersistent) {
    const body = { identity, origin: from, isByCluster: !isClientChange, before, after };
    turn.effects.push({ kind: 'send-to-recorder', body });
  }

  // Only the sender answers the write. A no-op can confirm a change only if this agreement has one.
  if (from !== turn.env.node.name) return;
  const confirmsChange = target.needsDisk && hasClientChange;
  // Only a client's change is reported if it is dropped (`dropped-changes.ts`), or lets survivors request a first term (`survivors.ts`).
  const change = isByClient && { change: [before, after] as const, confirmsChange };
  recordOutcome(turn, write.call, outcome, { target, ...change });
}

/** The CIB is usually still that of the check before the write was sent. */
function applyToCib(turn: Turn, from: NodeName, write: CibWriteMessage): CibOutcome {
  const expected = from === turn.env.node.name ? turn.state.pending.get(write.call)?.expected : undefined;
  if (expected?.before === getCib(turn)) return expected.outcome;

  // All peers apply this write, so an exception would end their daemons together.
  try {
    return computeOutcome(turn, getCib(turn), { from, write, isValid: write.validAt === formatPlace(turn) });
  } catch (error) {
    log(turn, 'crit', `cannot apply a write of ${from}: ${describeError(error)}`);
    return refuse('invalid');
  }
}

/** By validator, write and CIB. In the simulator, where all nodes share one process, each write is computed once. */
const findOutcomes = memoize((_validate: WriteContext['validate']) =>
  memoize((_write: CibWriteMessage) => new WeakMap<XmlElement, CibOutcome>()),
);

interface WriteToApply {
  readonly from: NodeName;
  readonly write: CibWriteMessage;
  /** The sender has validated the same result. */
  readonly isValid?: boolean;
}

function computeOutcome(turn: Turn, before: XmlElement, { from, write, isValid }: WriteToApply): CibOutcome {
  const outcomes = findOutcomes(turn.env.validate)(write);
  const cached = outcomes.get(before);
  if (cached !== undefined) return cached;

  // Time and origin come from the message, so that every node writes the same.
  const { request, identity, sentAt: now, zoneOffset } = write;
  const origin = {
    time: now,
    zoneOffset,
    node: from,
    client: identity.name ?? 'unknown',
    user: identity.user,
  };

  const validate = isValid ? () => [] : turn.env.validate;
  const user = findUserForPeers(before, userOf(identity), now);
  const outcome = performWrite(before, request, { validate, origin }, { user, now });
  outcomes.set(before, outcome);
  return outcome;
}

function performWrite(before: XmlElement, call: CibCall, context: WriteContext, caller: Caller): CibOutcome {
  const outcome = performCall(before, call, context, caller);
  const danger =
    outcome.ok && !call.force && explainUnsafeMaintenanceEnd({ before, after: outcome.cib, now: caller.now });
  return danger
    ? { ok: false, refusal: 'failed', message: `Maintenance mode cannot end: ${danger}` }
    : outcome;
}

function recordOutcome(turn: Turn, call: number, outcome: CibOutcome, applied: Partial<PendingWrite>): void {
  const { pending } = turn.state;
  const requester = pending.get(call)?.requester;
  // A change of the membership can have answered the write already.
  if (requester === undefined) return;

  // A refusal promises nothing about the disks, so it need not wait for the peers.
  if (!outcome.ok) {
    updateState(turn, { pending: withoutEntry(pending, call) });
    sendReply(turn, requester, outcome);
    return;
  }

  const write = { requester, ...applied, ...(outcome.output && { output: outcome.output }) };
  updateState(turn, { pending: withEntry(pending, call, write) });
}
