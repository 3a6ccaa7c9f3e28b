/** An executor with many monitors, whose agents succeed at once. */
import * as executor from '../../../src/core/daemons/executor/executor.ts';

export class ManyMonitors {
  state = executor.initial;
  now = 0;
  runs = 0;

  /** The monitor of `r0` is requested at 0 ms, that of `r1` at 1 ms, and so on. */
  constructor(intervalsMs: readonly number[]) {
    const agent = { standard: 'ocf', provider: 'pacemaker', type: 'Dummy' };
    const monitor = { asker: 'controller', agent, operation: 'monitor', timeout: 20_000, parameters: {} };
    for (const [call, interval] of intervalsMs.entries()) {
      this.now = call;
      this.#post({
        kind: 'request',
        request: { kind: 'execute', action: { ...monitor, call, resource: `r${call}`, interval } },
      });
    }
  }

  runNextMonitors(): void {
    this.now = executor.deadline(this.state);
    this.#post({ kind: 'tick' });
  }

  #post(event: executor.Event): void {
    const [state, effects] = executor.step(this.state, event, { now: this.now });
    this.state = state;
    // As the loop of a host does after each event.
    executor.deadline(state);
    for (const { effect } of effects.filter(({ kind }) => kind === 'spawn')) {
      this.runs += 1;
      this.#post({ kind: 'exited', effect, status: 0, stdout: '', stderr: '' });
    }
  }
}
