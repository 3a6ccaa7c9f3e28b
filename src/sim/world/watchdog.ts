/**
 * Simulated `sbd` with a watchdog: resets a node that has been unhealthy for some time. Unhealthy are a frozen node, one
 * without quorum, and one whose `pacemakerd` hangs, crashes in a loop, or is missing without an orderly stop.
 */
import { type Duration, seconds } from '../../core/base/time.ts';
import type { SimNode } from './node.ts';

export const WATCHDOG_TIMEOUT: Duration = seconds(5);
const CHECK_INTERVAL_MS = 500;

export class Watchdog {
  readonly #node: SimNode;
  #hasHadQuorum = false;
  #unhealthySince: number | undefined;

  constructor(node: SimNode) {
    this.#node = node;
  }

  start(): void {
    const { world } = this.#node;
    world.queue.schedule(CHECK_INTERVAL_MS, () => {
      this.#check(world.now);
      this.start();
    });
  }

  #check(now: number): void {
    if (this.#isHealthy()) {
      this.#unhealthySince = undefined;
      return;
    }
    this.#unhealthySince ??= now;
    if (now - this.#unhealthySince < WATCHDOG_TIMEOUT - CHECK_INTERVAL_MS) return;
    this.#unhealthySince = undefined;
    this.#hasHadQuorum = false;
    const { world, member, isPowered } = this.#node;
    if (isPowered) {
      this.#node.note('reset by its watchdog');
      this.#node.reset();
    }
    world.confirmFencing({ nodename: member.name });
  }

  #isHealthy(): boolean {
    const { isPowered, isFrozen, isStopped, supervisor } = this.#node;
    if (!isPowered || isFrozen || this.#node.lastingFault === 'crash-loop') return false;
    if (supervisor === undefined) return isStopped;
    if (supervisor.process.isSuspended) return false;
    const { membership } = supervisor;
    const isQuorate = membership?.kind === 'membership' && membership.quorate;
    this.#hasHadQuorum ||= isQuorate;
    return isQuorate || !this.#hasHadQuorum;
  }
}
