/** The agent writes its decisions to the log of the server, between the lines that they cause. */
import { appendFileSync } from 'node:fs';
import { runAs } from '../../../agents/account.ts';
import type { Instance } from '../instance.ts';
import type { Context } from './context.ts';

export function log({ account, log: path }: Instance, text: string): void {
  try {
    runAs(account, () =>
      appendFileSync(path, `${new Date().toISOString()} pacemaker: ${text}\n`, { mode: 0o640 }),
    );
  } catch {
    // A full disk must not fail the action.
    process.stderr.write(`${text}\n`);
  }
}

export const logDecision = ({ instance, run }: Context, topic: string, text: string): void =>
  run.logChange(topic, text, line => log(instance, line));
