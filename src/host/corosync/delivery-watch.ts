/**
 * Notices that Corosync passes no messages although it keeps its members. Suppose a switch drops only large packets. The token
 * still circles, so no node is lost. But Corosync repeats one large message without end, and all later ones wait behind it.
 *
 * Each frame returns to its sender, and a process sends one at least every `ALIVE_INTERVAL`. So the watch needs no timer
 * and no message of its own.
 */

import { ALIVE_INTERVAL } from '../../core/cluster/liveness.ts';
import { MIN_STALL_SECONDS } from '../../core/model/stalled-messages.ts';
import type { CorosyncConfiguration } from './node-list.ts';

type Times = Pick<CorosyncConfiguration, 'detectionTime' | 'deviceSyncTime'>;

/** No message passes while Corosync forms a ring. The loss of a second node meanwhile makes it begin again. */
const computeLimit = ({ detectionTime, deviceSyncTime }: Times): number =>
  Math.max(MIN_STALL_SECONDS * 1000, 2 * detectionTime + deviceSyncTime);

export class DeliveryWatch {
  readonly #report: (isStalled: boolean) => void;
  /** Absent if no frame was sent since the last one has returned. */
  #lastSentAt: number | undefined;
  #waitedMs = 0;
  #isStalled: boolean | undefined;

  /** `report` is called for the first verdict, and after each change. */
  constructor(report: (isStalled: boolean) => void) {
    this.#report = report;
  }

  /** `time` is in the milliseconds of a monotonic clock. */
  noteSending(time: number, times: Times): void {
    // A longer gap is a pause of this process or its host. The frame may have returned long ago, and wait to be read.
    this.#waitedMs += Math.min(time - (this.#lastSentAt ?? time), ALIVE_INTERVAL);
    this.#lastSentAt = time;
    if (this.#waitedMs >= computeLimit(times)) this.#judge(true);
  }

  /** A frame of this process has returned, or a part of one. */
  noteDelivery(): void {
    this.restart();
    this.#judge(false);
  }

  /** The frames of a lost connection never return. The verdict stays until the next connection has given another. */
  restart(): void {
    this.#lastSentAt = undefined;
    this.#waitedMs = 0;
  }

  #judge(isStalled: boolean): void {
    if (isStalled === this.#isStalled) return;
    this.#isStalled = isStalled;
    this.#report(isStalled);
  }
}
