/** The agent writes its decisions to the log of the server, between the lines that they cause. */
import { appendFileSync } from 'node:fs';
import { describeError } from '../core/base/failure.ts';
import type { Context } from './context.ts';
import type { Instance } from './instance.ts';

export function log(instance: Instance, text: string): void {
  try {
    appendFileSync(instance.log, `${new Date().toISOString()} pacemaker: ${text}\n`, { mode: 0o640 });
  } catch {
    // A full disk must not fail the action.
    process.stderr.write(`${text}\n`);
  }
}

/** Each monitor decides again, so only a change is logged. */
export function logDecision({ instance, run }: Context, topic: string, text: string): void {
  const logged = run.state?.logged;
  if (logged?.[topic] === text) return;
  log(instance, `${topic}: ${text}`);
  run.update({ logged: { ...logged, [topic]: text } });
}

/** Runs work whose failure is no failure of the action. */
export async function attempt(work: () => unknown): Promise<void> {
  try {
    await work();
  } catch (error) {
    process.stderr.write(`${describeError(error)}\n`);
  }
}
