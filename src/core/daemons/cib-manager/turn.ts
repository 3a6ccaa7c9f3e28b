import { expectDefined } from '../../base/assert.ts';
import type { CibMessage } from '../../messages/cib.ts';
import type { ClientReply } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { LogLevel, SupervisorEnv } from '../contract.ts';
import type { CommonEffect, EffectOf } from '../daemon-messages.ts';
import type { Agreed, Requester, State } from './state.ts';

export type Effect = CommonEffect | EffectOf<'store-cib' | 'save-status'>;

/** The state and the effects of the current step. Must not be kept after it. */
export class Turn {
  state: State;
  readonly env: SupervisorEnv;
  readonly effects: Effect[] = [];

  constructor(state: State, env: SupervisorEnv) {
    this.state = state;
    this.env = env;
  }

  get self(): NodeName {
    return this.env.node.name;
  }

  get cib(): XmlElement {
    return expectDefined(this.state.cib, 'the CIB');
  }

  get agreed(): Agreed | undefined {
    return this.state.agreement.kind === 'agreed' ? this.state.agreement : undefined;
  }

  set(changes: Partial<State>): void {
    this.state = { ...this.state, ...changes };
  }

  setAgreed(agreed: Agreed, changes: Partial<Agreed>): void {
    this.set({ agreement: { ...agreed, ...changes } });
  }

  multicast(body: CibMessage): void {
    this.effects.push({ kind: 'multicast', message: { to: 'cib', body } });
  }

  send(to: NodeName, body: CibMessage): void {
    this.effects.push({ kind: 'send', to, message: { to: 'cib', body } });
  }

  reply(requester: Requester, reply: ClientReply): void {
    if (requester.kind === 'client') {
      this.effects.push({ kind: 'reply', client: requester.client, request: requester.request, reply });
    } else {
      const body = { kind: 'cib-write-result', request: requester.request, outcome: reply } as const;
      this.effects.push({ kind: 'send-write-result', to: requester.name, body });
    }
  }

  log(level: LogLevel, text: string, fields?: Readonly<Record<string, string | number | undefined>>): void {
    this.effects.push({ kind: 'log', level, text, ...(fields === undefined ? {} : { fields }) });
  }
}
