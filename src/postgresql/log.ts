/** The agent writes its decisions to the log of the server, between the lines that they cause. */
import { appendFileSync, closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { hideForDisplay } from '../core/model/secrets.ts';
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

const MAX_LOG_BYTES = 16_000;

/** The last whole lines. A client chooses the text of its queries, so they can have control characters. */
export function readLogEnd(instance: Instance): readonly string[] {
  if (!existsSync(instance.log)) return [];

  const descriptor = openSync(instance.log, 'r');
  try {
    const buffer = Buffer.alloc(MAX_LOG_BYTES);
    const position = Math.max(0, fstatSync(descriptor).size - MAX_LOG_BYTES);
    const text = buffer.toString('utf8', 0, readSync(descriptor, buffer, { position }));
    const lines = text.match(/[^\n]+/g) ?? [];
    return lines.slice(position > 0 ? 1 : 0).map(line => hideForDisplay(line.replace(/\p{Cc}/gu, ' ')));
  } finally {
    closeSync(descriptor);
  }
}

export const logDecision = ({ instance, run }: Context, topic: string, text: string): void =>
  run.logChange(topic, text, line => log(instance, line));
