/** Logs the step at which a start or a shutdown of the node waits, so that neither hangs in silence. */
import type { ControllerState } from '../core/daemons/controller/state.ts';
import type { Log } from './log.ts';

const FIRST_REPORT_MS = 10_000;
const REPORT_INTERVAL_MS = 300_000;

/** Completes "waiting for". `undefined` for a node that has joined and stays. */
export function describeWait(state: ControllerState): string | undefined {
  const { view, local, cibAgreed, dc, join, shutdown } = state;
  if (view.peers.size === 0)
    return 'the membership and the quorum from the cluster layer: see "journalctl -u corosync"';
  if (dc !== undefined && join?.phase === 'joined')
    return shutdown && `the DC ${dc} to stop the services of this node: see "crm status"`;
  if (!cibAgreed) return 'the nodes to agree on a configuration';
  if (local.history === undefined) return 'pacemaker-execd: see "journalctl -u pacemaker-execd"';
  return dc === undefined ? 'the election of a DC' : `the DC ${dc} to accept this node`;
}

export class WaitReport {
  readonly #log: Pick<Log, 'write'>;
  #subject: string | undefined;
  #dueAt = 0;

  constructor(log: Pick<Log, 'write'>) {
    this.#log = log;
  }

  /** Call it regularly. A short wait is not logged. */
  update(subject: string | undefined, time = performance.now()): void {
    if (subject !== this.#subject) this.#dueAt = time + FIRST_REPORT_MS;
    this.#subject = subject;
    if (subject === undefined || time < this.#dueAt) return;
    this.#dueAt = time + REPORT_INTERVAL_MS;
    this.#log.write('notice', `waiting for ${subject}`);
  }
}
