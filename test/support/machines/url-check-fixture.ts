import assert from 'node:assert/strict';
import { milliseconds } from '../../../src/core/base/time.ts';
import type { ExecutorOptions } from '../../../src/core/model/executor-options.ts';
import { OCF } from '../../../src/core/model/operation-status.ts';
import type { UrlAnswer } from '../../../src/core/model/url-check.ts';
import { createAction, ExecutorBench } from './executor-fixture.ts';

export const URL = 'http://127.0.0.1/';
export const INTERVAL = milliseconds(10_000);

export const repeat = (kind: UrlAnswer['kind'], count: number): readonly UrlAnswer['kind'][] =>
  Array(count).fill(kind);

/** An executor with the service `web`, whose start has a timeout of 20 s. */
export class CheckBench extends ExecutorBench {
  /** The exit status of the monitors. */
  status: number = OCF.ok;

  constructor(options: ExecutorOptions = {}) {
    super();
    this.request({ kind: 'list' });
    this.setOptions({ checkUrl: URL, ...options });
    this.run(1, 'start');
    this.orderMonitor(2);
  }

  setOptions(options: ExecutorOptions): void {
    this.request({ kind: 'set-options', options: { web: options } });
  }

  run(call: number, operation: string): void {
    this.request({ kind: 'execute', action: createAction(call, operation) });
    this.endAgent(OCF.ok);
  }

  orderMonitor(call: number, interval = INTERVAL): void {
    this.request({ kind: 'execute', action: createAction(call, 'monitor', { interval }) });
    this.endAgent(this.status);
  }

  endAgent(status: number): void {
    for (const effect of this.state.runs.keys()) this.exit(effect, status);
  }

  get pending(): number | undefined {
    return this.state.checks.get('web')?.request?.effect;
  }

  answer(kind: UrlAnswer['kind'], effect = this.pending ?? assert.fail('no request')): void {
    this.feed({ kind: 'url-answered', effect, resource: 'web', answer: { kind, text: `is ${kind}` } });
    this.advanceTo(this.now);
    this.endAgent(this.status);
  }

  /** Answers one request with each outcome, and lets the next monitor run. Returns the notes and results. */
  play(...kinds: readonly UrlAnswer['kind'][]): readonly string[] {
    this.takeLog();
    for (const kind of kinds) {
      this.answer(kind);
      this.advanceTo(this.now + INTERVAL);
      this.endAgent(this.status);
    }
    return this.takeReplies();
  }

  takeReplies(): readonly string[] {
    return this.takeLog().filter(line => /^(?:check|result) /.test(line));
  }
}
