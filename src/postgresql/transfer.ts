/** Runs the program of a repair, and publishes its progress. */
import { once } from 'node:events';
import type { Repair } from '../core/replication/decision.ts';
import { formatState } from '../core/replication/states.ts';
import { getLastLines } from '../system/last-lines.ts';
import type { Instance } from './instance.ts';
import { spawnProgram } from './programs.ts';
import { RunFolder } from './run-state.ts';

export interface RepairJob {
  readonly instance: Instance;
  readonly node: string;
  readonly repair: Repair;
  readonly runFolder: string;
}

export interface Progress {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

/** Ends the program if `check` throws. */
export async function transfer(
  { instance, repair, runFolder }: RepairJob,
  command: readonly [string, ...string[]],
  check?: (progress: Progress) => void,
): Promise<void> {
  const kind = command[0] === 'pg_rewind' ? 'rewind' : 'copy';
  const child = spawnProgram(instance, [...command, '--progress'], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  let output = '';
  try {
    for await (const chunk of child.stderr ?? []) {
      output = `${output}${chunk}`.slice(-2000);
      const [, done, total, percent] = [...output.matchAll(/(\d+)\/(\d+) kB \((\d+)%\)/g)].at(-1) ?? [];
      if (percent === undefined) continue;
      new RunFolder(runFolder).write(
        'progress',
        formatState('repairing', `${kind} from ${repair.primary.node}, ${percent} %`),
      );
      check?.({ doneBytes: Number(done) * 1024, totalBytes: Number(total) * 1024 });
    }
  } catch (error) {
    child.kill('SIGKILL');
    await ended;
    throw error;
  }
  const [status] = await ended;
  if (status !== 0) throw new Error(/error: (.*)/.exec(output)?.[1] ?? getLastLines(output));
}
