/**
 * Starts the daemons that `pacemakerd` needs where systemd does not: an executor while `pacemaker.service` has a stop job, and
 * a Corosync that has crashed. `pacemakerd` is no longer root then. So it starts `packaging/service-control` as a child while
 * it is root. That script checks each request, and ends its executor when its own input ends.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { findProjectFolder } from '../../system/project-folder.ts';
import type { Log } from '../log.ts';

export class Keeper {
  readonly #script: ChildProcessByStdio<Writable, Readable, null>;
  readonly #ended: Promise<void>;
  #isAnswerPending = false;
  #isClosed = false;

  /** Only the packages have the script. */
  static start(log: Log): Keeper | undefined {
    const path = join(findProjectFolder(), 'scripts/service-control');
    return existsSync(path) ? new Keeper(path, log) : undefined;
  }

  private constructor(path: string, log: Log) {
    this.#script = spawn(path, ['keep'], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#script.stdout.on('data', () => {
      this.#isAnswerPending = false;
    });
    // The end of the script is logged below.
    for (const stream of [this.#script.stdin, this.#script.stdout]) stream.on('error', () => {});
    this.#ended = new Promise(resolve => {
      const handleEnd = (): void => {
        if (!this.#isClosed) log.write('warning', `${path} has ended: run "systemctl reload pacemaker"`);
        resolve();
      };
      this.#script.once('exit', handleEnd).once('error', handleEnd);
    });
  }

  /** May be dropped, so the caller repeats it while the daemon is missing. */
  request(daemon: 'executor' | 'corosync'): void {
    if (this.#isAnswerPending || this.#isClosed) return;
    this.#isAnswerPending = true;
    this.#script.stdin.write(`${daemon}\n`);
  }

  /** Resolves when the script's executor has ended, so that it never runs beside the next one of systemd. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#script.stdin.end();
    return this.#ended;
  }
}
