import { expectDefined } from '../../base/assert.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { CibMessage } from '../../messages/cib.ts';
import type { ClientReply } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { LogLevel, SupervisorEnv } from '../contract.ts';
import type { CommonEffect, EffectOf } from '../daemon-messages.ts';
import type { Agreed, Requester, State } from './state.ts';

export type Effect = CommonEffect | EffectOf<'store-cib' | 'save-status'>;

export type Turn = MachineTurn<State, Effect, SupervisorEnv>;

export const getCib = ({ state }: Turn): XmlElement => expectDefined(state.cib, 'the CIB');

export const getAgreed = ({ state: { agreement } }: Turn): Agreed | undefined =>
  agreement.kind === 'agreed' ? agreement : undefined;

export function updateAgreed(turn: Turn, agreed: Agreed, changes: Partial<Agreed>): void {
  updateState(turn, { agreement: { ...agreed, ...changes } });
}

export function multicast({ effects }: Turn, body: CibMessage): void {
  effects.push({ kind: 'multicast', message: { to: 'cib', body } });
}

export function send({ effects }: Turn, to: NodeName, body: CibMessage): void {
  effects.push({ kind: 'send', to, message: { to: 'cib', body } });
}

export function sendReply({ effects }: Turn, requester: Requester, reply: ClientReply): void {
  if (requester.kind === 'client') {
    effects.push({ kind: 'reply', client: requester.client, request: requester.request, reply });
  } else {
    const body = { kind: 'cib-write-result', request: requester.request, outcome: reply } as const;
    effects.push({ kind: 'send-write-result', to: requester.name, body });
  }
}

export function log(
  { effects }: Turn,
  level: LogLevel,
  text: string,
  fields?: Readonly<Record<string, string | number | undefined>>,
): void {
  effects.push({ kind: 'log', level, text, ...(fields === undefined ? {} : { fields }) });
}
