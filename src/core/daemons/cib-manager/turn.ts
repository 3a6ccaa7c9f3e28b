import { expectDefined } from '../../base/assert.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { CibMessage } from '../../messages/cib.ts';
import type { ClientReply } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { LogLevel, SupervisorEnv } from '../contract.ts';
import type { CommonEffect, EffectOf } from '../daemon-messages.ts';
import type { Agreed, PendingWrite, Request, Requester, State } from './state.ts';

export type Effect = CommonEffect | EffectOf<'store-cib' | 'save-status'>;

export type Turn = MachineTurn<State, Effect, SupervisorEnv>;

export const getCib = ({ state }: Turn): XmlElement => expectDefined(state.cib, 'the CIB');

export const getAgreed = ({ state: { agreement } }: Turn): Agreed | undefined =>
  agreement.kind === 'agreed' ? agreement : undefined;

export const expectAgreed = (turn: Turn): Agreed => expectDefined(getAgreed(turn), 'the agreement');

export function updateAgreed(turn: Turn, changes: Partial<Agreed>): void {
  updateState(turn, { agreement: { ...expectAgreed(turn), ...changes } });
}

export function multicast({ effects }: Turn, body: CibMessage): void {
  effects.push({ kind: 'multicast', message: { to: 'cib', body } });
}

export function send({ effects }: Turn, to: NodeName, body: CibMessage): void {
  effects.push({ kind: 'send', to, message: { to: 'cib', body } });
}

export function sendReply(turn: Turn, requester: Requester, reply: ClientReply): void {
  const { effects } = turn;
  if (requester.kind === 'client') {
    effects.push({ kind: 'reply', client: requester.client, request: requester.request, reply });
  } else if (requester.name === 'cib') {
    // The CIB manager's only own write is the note of `dropped-changes.ts`. A note without a round has grown since, and is still to be
    // written.
    if (reply.ok && turn.state.droppedChanges?.round !== undefined)
      updateState(turn, { droppedChanges: undefined });
  } else {
    const body = { kind: 'cib-write-result', request: requester.request, outcome: reply } as const;
    effects.push({ kind: 'send-write-result', to: requester.name, body });
  }
}

export const isOfClient = ({ requester }: Pick<Request, 'requester'>): boolean => requester.kind === 'client';

type WriteFilter = (write: PendingWrite, call: number) => boolean;

export function refusePendingWrites(
  turn: Turn,
  matches: WriteFilter,
  message: string,
  flags: { readonly isApplied?: true } = {},
): void {
  const pending = new Map(turn.state.pending);
  for (const [call, write] of turn.state.pending) {
    if (!matches(write, call)) continue;
    pending.delete(call);
    sendReply(turn, write.requester, { ok: false, refusal: 'timeout', message, ...flags });
  }
  updateState(turn, { pending });
}

type LogFields = Readonly<Record<string, string | number>>;

export function log({ effects }: Turn, level: LogLevel, text: string, fields?: LogFields): void {
  effects.push({ kind: 'log', level, text, ...(fields && { fields }) });
}
