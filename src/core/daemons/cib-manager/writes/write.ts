/** Writes are multicast to all peers and applied by each in the same order. `progress.ts` answers them. */

import { expectDefined } from '../../../base/assert.ts';
import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { type CibOutcome, refuse } from '../../../cib/call.ts';
import type { WriteContext } from '../../../cib/finalize-change.ts';
import { performCall } from '../../../cib/perform-call.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { CibWriteMessage } from '../../../messages/cib.ts';
import type { NodeName } from '../../../model/names.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { userOf } from '../../client-access.ts';
import { hostNow, ruleTime } from '../../host-clock.ts';
import { recordUnsharedChanges } from '../agreement/dropped-changes.ts';
import { countWrite } from '../agreement/term.ts';
import { isDaemon } from '../daemon-identities.ts';
import type { Agreed, PendingWrite, Request, State, Target } from '../state.ts';
import { refuseUnsavableChange } from '../storage/disk.ts';
import { announceChange, mustPersist, storeCibIfNeeded } from '../storage/local-cib.ts';
import type { Turn } from '../turn.ts';
import { getAgreed, getCib, log, multicast, sendReply, updateAgreed } from '../turn.ts';
import { takeBatch } from './batch.ts';
import { checkWrite, describeError } from './check-write.ts';
import { type AppliedSeries, applyHistorySeries, readHistoryWrite } from './history-series.ts';
import { refuseMaintenanceEnd } from './maintenance.ts';
import { isReporter } from './progress.ts';

/** Requests that can wait until they are sent; further ones are refused. */
const MAX_UNSENT = 10_000;

/** Time between a write and the comparison of the CIB between peers. */
const CHECK_DELAY = seconds(60);

export function handleRequest(turn: Turn, request: Request): void {
  if (request.body.operation === 'query') {
    answerQuery(turn, request);
  } else if (turn.state.unsent.length < MAX_UNSENT) {
    updateState(turn, { unsent: [...turn.state.unsent, request] });
  } else {
    const message = 'Too many requests are waiting to be sent to the other nodes';
    sendReply(turn, request.requester, { ok: false, refusal: 'failed', message });
  }
}

function answerQuery(turn: Turn, { requester, body, identity }: Request): void {
  if (turn.state.cib === undefined) {
    sendReply(turn, requester, {
      ok: false,
      refusal: 'not-connected',
      message: 'The CIB has not been read yet',
    });
    return;
  }
  const caller = { user: userOf(identity), now: hostNow(turn.env) };
  const outcome = performCall(turn.state.cib, body, { validate: () => [] }, caller);
  sendReply(turn, requester, outcome.ok ? { ok: true, ...outputOf(outcome) } : createRefusal(outcome));
}

/** Ends each step: sends the writes that are due in one message. */
export function sendUnsentWrites(turn: Turn): void {
  const batch = takeBatch(turn);
  if (batch.length === 0) return;
  const writes: CibWriteMessage[] = [];
  let expectedCib = getCib(turn);
  let expectedWrites = 0;
  for (const request of batch) {
    // Nothing refuses such a write before it is sent, so only a later write needs its result.
    if (readHistoryWrite(request.body, request.identity) !== undefined) {
      writes.push(createWrite(turn, request));
      addPendingWrite(turn, { requester: request.requester });
      continue;
    }
    expectedCib = predictCib(turn, expectedCib, writes.slice(expectedWrites));
    const prepared = prepareWrite(turn, request, {
      before: expectedCib,
      place: formatPlace(turn, writes.length),
    });
    if (prepared !== undefined) writes.push(prepared.write);
    expectedCib = prepared?.after ?? expectedCib;
    expectedWrites = writes.length;
  }
  // All were refused: the next ones need not wait.
  if (writes.length === 0) sendUnsentWrites(turn);
  else multicast(turn, { kind: 'writes', writes });
}

function predictCib(turn: Turn, before: XmlElement, writes: readonly CibWriteMessage[]): XmlElement {
  let cib = before;
  for (let i = 0; i < writes.length; ) {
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
  const { round, applied } = expectDefined(getAgreed(turn), 'the agreement');
  return `${round}/${applied + offset}`;
}

/**
 * Checks a write on the CIB that results from the writes before it. It arrives with this result, unless writes of other
 * nodes arrive first. Returns `undefined` if the request was refused.
 */
function prepareWrite(
  turn: Turn,
  request: Request,
  { before, place }: { readonly before: XmlElement; readonly place: string },
): { readonly write: CibWriteMessage; readonly after: XmlElement } | undefined {
  if (refuseUnsavableChange(turn, request)) return undefined;
  const { requester } = request;
  const unchecked = createWrite(turn, request);
  const write = { ...unchecked, validAt: place };
  const check = checkWrite(before, () => computeOutcome(turn, before, { from: turn.env.node.name, write }));
  if (!check.ok && requester.kind === 'client') {
    sendReply(turn, requester, check);
    return undefined;
  }
  const expected = check.ok ? { expected: { before, outcome: check.outcome } } : {};
  addPendingWrite(turn, { requester, ...expected });
  return check.ok && check.outcome.ok
    ? { write, after: check.outcome.cib }
    : { write: unchecked, after: before };
}

/** Applies writes at their place in the total order, or defers them until the peers have agreed on a CIB. */
export function receiveWrites(turn: Turn, from: NodeName, writes: readonly CibWriteMessage[]): void {
  const received = writes.map(write => ({ from, write }));
  if (getAgreed(turn) === undefined) {
    updateState(turn, { deferredWrites: [...turn.state.deferredWrites, ...received] });
    return;
  }
  applyWrites(turn, received);
}

/** The changes are announced and stored together. */
export function applyWrites(turn: Turn, writes: State['deferredWrites']): void {
  const before = getCib(turn);
  const messages = writes.map(({ write }) => write);
  const isOfOneNode = writes.every(({ from }) => from === writes[0]?.from);
  for (let i = 0; i < writes.length; ) {
    const { from, write } = writes[i] as State['deferredWrites'][number];
    const series = isOfOneNode ? applyHistorySeries(getCib(turn), messages, i) : undefined;
    if (series === undefined) applyWrite(turn, from, write);
    else recordSeries(turn, from, messages.slice(i, i + series.length), series);
    i += series?.length ?? 1;
  }
  if (writes.length > 0 && turn.state.checkAt === undefined)
    updateState(turn, { checkAt: addDuration(turn.env.now, CHECK_DELAY) });
  announceChange(turn, before);
  recordUnsharedChanges(turn);
  storeCibIfNeeded(turn);
}

/** The writes of a series are confirmed together. */
function recordSeries(
  turn: Turn,
  from: NodeName,
  writes: readonly CibWriteMessage[],
  { cib, changes }: AppliedSeries,
): void {
  const agreed = expectDefined(getAgreed(turn), 'the agreement');
  const target = {
    applied: agreed.applied + writes.length,
    durable: agreed.lastPersistentWrite,
    needsDisk: false,
  };
  updateAgreed(turn, agreed, {
    applied: target.applied,
    awaitedReports: addReport(turn, agreed, from, target),
  });
  updateState(turn, { cib });
  if (agreed.hasOwnTerm) {
    for (const { sentAt } of writes.slice(0, changes))
      countWrite(turn, { round: agreed.round, isChange: false, sentAt });
  }
  if (from !== turn.env.node.name) return;
  for (const { call } of writes) recordOutcome(turn, call, { ok: true, cib }, { target, isChange: false });
}

const addReport = (turn: Turn, agreed: Agreed, origin: NodeName, target: Target): Agreed['awaitedReports'] =>
  isReporter({ peer: turn.env.node.name, origin, target }, agreed, turn.state.view)
    ? [...agreed.awaitedReports, { origin, target }]
    : agreed.awaitedReports;

function applyWrite(turn: Turn, from: NodeName, write: CibWriteMessage): void {
  const agreed = expectDefined(getAgreed(turn), 'the agreement');
  const before = getCib(turn);
  const outcome = applyToCib(turn, from, write);
  const applied = agreed.applied + 1;
  const after = outcome.ok ? outcome.cib : before;
  const isPersistent = mustPersist(before, after);
  const lastPersistentWrite = isPersistent ? applied : agreed.lastPersistentWrite;
  // A no-op write, too, is answered only when the last persisted write is durable: it may repeat that write.
  const needsDisk = !isDaemon(write.identity) && (isPersistent || after === before);
  const target = { applied, durable: lastPersistentWrite, needsDisk };
  const isChange = isPersistent && !isDaemon(write.identity);
  const hasChange = agreed.hasChange || isChange;
  updateAgreed(turn, agreed, {
    applied,
    lastPersistentWrite,
    hasChange,
    awaitedReports: outcome.ok ? addReport(turn, agreed, from, target) : agreed.awaitedReports,
  });
  if (after !== before) {
    if (agreed.hasOwnTerm) countWrite(turn, { round: agreed.round, isChange, sentAt: write.sentAt });
    updateState(turn, { cib: after });
    if (!isDaemon(write.identity) && sectionOf(before, 'status') !== sectionOf(after, 'status')) {
      const body = {
        kind: 'client-status-write',
        origin: from,
        request: write.request,
        before,
        after,
      } as const;
      turn.effects.push({ kind: 'send-to-attributes', body });
    }
    if (isPersistent) {
      const body = { identity: write.identity, origin: from, isByCluster: !isChange, before, after };
      turn.effects.push({ kind: 'send-to-recorder', body });
    }
  }
  if (from === turn.env.node.name)
    recordOutcome(turn, write.call, outcome, {
      target,
      isChange: needsDisk && hasChange,
      ...(!isDaemon(write.identity) && { change: [before, after] }),
    });
}

/** The CIB is usually still that of the check before the write was sent. */
function applyToCib(turn: Turn, from: NodeName, write: CibWriteMessage): CibOutcome {
  const expected = from === turn.env.node.name ? turn.state.pending.get(write.call)?.expected : undefined;
  if (expected?.before === getCib(turn)) return expected.outcome;
  try {
    return computeOutcome(turn, getCib(turn), { from, write, isValid: write.validAt === formatPlace(turn) });
  } catch (error) {
    log(turn, 'crit', `cannot apply a write of ${from}: ${describeError(error)}`);
    return refuse('invalid');
  }
}

interface AppliedWrite {
  readonly validate: Turn['env']['validate'];
  readonly outcome: CibOutcome;
}

/** Outcomes by write and CIB. In the simulator, where all nodes share one process, each write is computed once. */
const appliedWrites = new WeakMap<CibWriteMessage, WeakMap<XmlElement, AppliedWrite>>();

interface WriteToApply {
  readonly from: NodeName;
  readonly write: CibWriteMessage;
  /** The sender has validated the same result. */
  readonly isValid?: boolean;
}

function computeOutcome(turn: Turn, before: XmlElement, { from, write, isValid }: WriteToApply): CibOutcome {
  const { validate } = turn.env;
  let byDocument = appliedWrites.get(write);
  if (byDocument === undefined) {
    byDocument = new WeakMap();
    appliedWrites.set(write, byDocument);
  }
  const cached = byDocument.get(before);
  if (cached?.validate === validate) return cached.outcome;
  const caller = { user: userOf(write.identity), now: write.sentAt };
  const context = createWriteContext(write, from, isValid ? () => [] : validate);
  const performed = performCall(before, write.request, context, caller);
  const outcome =
    performed.ok && write.request.force !== true
      ? (refuseMaintenanceEnd({ before, after: performed.cib, now: write.sentAt }) ?? performed)
      : performed;
  byDocument.set(before, { validate, outcome });
  return outcome;
}

/** Time and origin come from the message, so that every node writes the same. */
const createWriteContext = (
  { identity, sentAt, zoneOffset = 0 }: CibWriteMessage,
  from: NodeName,
  validate: WriteContext['validate'],
): WriteContext => ({
  validate,
  origin: {
    ...{ time: sentAt, zoneOffset, node: from },
    ...{ client: identity.name ?? 'unknown', user: identity.user },
  },
});

function recordOutcome(
  turn: Turn,
  call: number,
  outcome: CibOutcome,
  applied: Pick<PendingWrite, 'target' | 'isChange' | 'change'>,
): void {
  const write = turn.state.pending.get(call);
  if (write === undefined) return;
  const { pending } = turn.state;
  if (outcome.ok) {
    const appliedWrite = { requester: write.requester, ...applied, ...outputOf(outcome) };
    updateState(turn, { pending: withEntry(pending, call, appliedWrite) });
  } else {
    updateState(turn, { pending: withoutEntry(pending, call) });
    sendReply(turn, write.requester, createRefusal(outcome));
  }
}

const outputOf = ({ output }: { readonly output?: XmlElement }): { readonly output?: XmlElement } =>
  output === undefined ? {} : { output };

type Failure = Extract<ReturnType<typeof performCall>, { readonly ok: false }>;

const createRefusal = ({ refusal: reason, message, output, problems }: Failure) => ({
  ok: false as const,
  refusal: reason,
  message,
  ...(output === undefined ? {} : { output }),
  ...(problems === undefined ? {} : { problems }),
});
