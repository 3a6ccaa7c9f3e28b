import { type Instant, instant, milliseconds } from '../../../src/core/base/time.ts';
import type { ExecutorEvent } from '../../../src/core/daemons/contract.ts';
import * as executor from '../../../src/core/daemons/executor/executor.ts';
import type { ExecutorAction, ExecutorReply, ExecutorRequest } from '../../../src/core/messages/executor.ts';

/** For tests of the executor: feeds it with events and logs its effects as text. */
export class ExecutorBench {
  state = executor.initial;
  now = 0;
  lastSpawn: executor.Effect | undefined;
  readonly log: string[] = [];
  /** The executor's log. Errors are in `log`, too. */
  readonly messages: string[] = [];

  constructor() {
    this.feed({ kind: 'connected' });
  }

  feed(event: ExecutorEvent): void {
    const [state, effects] = executor.step(this.state, event, { now: instant(this.now) });
    this.state = state;
    for (const effect of effects) {
      if (effect.kind === 'spawn') this.lastSpawn = effect;
      if (effect.kind === 'log') this.messages.push(`${effect.level} ${effect.text}`);
      if (effect.kind !== 'log' || effect.level === 'err') this.log.push(formatEffect(effect));
    }
  }

  request(request: ExecutorRequest): void {
    this.feed({ kind: 'request', request });
  }

  /** Lets time pass, with a tick at each deadline. */
  advanceTo(end: number): void {
    for (;;) {
      const next: Instant | undefined = executor.deadline(this.state);
      if (next === undefined || next > end) break;
      this.now = Math.max(this.now, next);
      this.feed({ kind: 'tick' });
    }
    this.now = end;
  }

  exit(effect: number, status: number, stderr = ''): void {
    this.feed({ kind: 'exited', effect, status, stdout: '', stderr });
  }

  /** The effects since the last call, without the records of active resources. */
  takeLog(): string[] {
    return this.log.splice(0).filter(line => !line.startsWith('save '));
  }

  /** The effects since the last call. */
  takeFullLog(): string[] {
    return this.log.splice(0);
  }
}

function formatEffect(effect: executor.Effect): string {
  switch (effect.kind) {
    case 'save-active-resource':
      return `save ${effect.resource} ${effect.action?.operation ?? 'deleted'}`;
    case 'spawn':
      return `spawn ${effect.effect} ${effect.resource} ${effect.action}`;
    case 'kill-group':
      return `${effect.signal} ${effect.effect}`;
    case 'reply':
      return formatReply(effect.reply);
    case 'spawn-alert':
      return `spawn ${effect.effect} ${effect.path} ${effect.environment.CRM_alert_node_sequence}`;
    case 'log':
      return `log ${effect.level}`;
    case 'open-link':
      return `open-link ${effect.link}`;
    case 'close-link':
      return `close-link ${effect.link}${effect.dropsUnsent ? ' at once' : ''}`;
    case 'send-on-link':
      return `send ${effect.link} ${effect.request.kind}`;
    case 'watch':
      return ['watch', effect.resource, ...(effect.pids ?? [])].join(' ');
    case 'unwatch':
      return `unwatch ${effect.resource}`;
    case 'kill-service':
      return `kill-service ${effect.effect} ${effect.resource}`;
    case 'run-task':
      return `run-task ${effect.task.kind}`;
    case 'request-url':
      return `request-url ${effect.effect} ${effect.request.url}`;
    case 'exit':
    case 'kill-client':
      return effect.kind;
  }
}

function formatReply(reply: ExecutorReply): string {
  if (reply.kind === 'check')
    return `check ${reply.note?.state ?? 'ended'} ${reply.note?.reason ?? ''}`.trim();
  if (reply.kind !== 'result') return reply.kind;
  const { action, status, exitStatus, exitReason = '' } = reply.result;
  return `result ${action.call} ${action.operation} ${status}/${exitStatus} ${exitReason}`.trim();
}

export const createAction = (
  call: number,
  operation: string,
  properties: Partial<ExecutorAction> = {},
): ExecutorAction => ({
  asker: 'controller',
  call,
  resource: 'web',
  agent: { standard: 'ocf', provider: 'heartbeat', type: 'Dummy' },
  operation,
  interval: milliseconds(0),
  timeout: milliseconds(20_000),
  parameters: {},
  ...properties,
});
