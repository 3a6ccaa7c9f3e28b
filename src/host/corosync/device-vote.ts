/**
 * Watches the vote of the quorum device. Corosync reports its loss only if the quorum changes, so it has to be queried. One shell
 * runs all queries: a call of the library would block `pacemakerd` while Corosync hangs, and a new process while the disk does.
 */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { parseVotes } from '../../core/corosync/votes.ts';

const INTERVAL_MS = 5000;
const END = 'end of the votes';
/** One query for each line of input. The shell ends with `pacemakerd`. */
const SCRIPT = `PATH=$PATH:/usr/sbin; while read -r _; do corosync-quorumtool -si; echo; echo ${END}; done`;

export class DeviceVoteWatch {
  readonly #report: (isMissing: boolean) => void;
  #shell: ChildProcessByStdio<Writable, Readable, null> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isQuerying = false;

  /** `report` is called after each query. */
  constructor(report: (isMissing: boolean) => void) {
    this.#report = report;
  }

  update({ hasQuorumDevice }: { readonly hasQuorumDevice: boolean }): void {
    if (hasQuorumDevice) this.#timer ??= setInterval(() => this.#query(), INTERVAL_MS);
    else if (this.#timer !== undefined) {
      this.close();
      this.#report(false);
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#shell?.stdin.end();
  }

  #query(): void {
    if (this.#isQuerying) return;
    try {
      this.#shell ??= this.#startShell();
      this.#shell.stdin.write('\n');
      this.#isQuerying = true;
    } catch {
      // The host lacks memory or descriptors. The next query tries again.
    }
  }

  #startShell(): ChildProcessByStdio<Writable, Readable, null> {
    const shell = spawn('/bin/sh', ['-c', SCRIPT], { stdio: ['pipe', 'pipe', 'ignore'] });
    const handleEnd = (): void => {
      this.#shell = undefined;
      this.#isQuerying = false;
    };
    shell.on('error', handleEnd).on('exit', handleEnd);
    shell.stdin.on('error', () => undefined);
    const lines: string[] = [];
    createInterface({ input: shell.stdout }).on('line', line => {
      lines.push(line);
      if (line !== END) return;
      this.#isQuerying = false;
      const votes = parseVotes(lines.splice(0).join('\n'));
      const hasVote = votes?.members.get(votes.ownId)?.hasDeviceVote;
      if (hasVote !== undefined && this.#timer !== undefined) this.#report(!hasVote);
    });
    return shell;
  }
}
