/**
 * The last outputs of the agents, for `crm resource log`. They are only in memory. A resource has one entry for each action and exit
 * status, so that the monitors after a recovery do not displace the output of the failure.
 */

import { stripVTControlCharacters } from 'node:util';
import type { LogLine } from '../../core/messages/node-tasks.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { type ExitResult, OUTPUT_GAP } from './agent-process.ts';

/** The limit for each of stdout and stderr. */
const MAX_OUTPUT_CHARACTERS = 8000;
/** The limit for all resources together. */
const MAX_CHARACTERS = 1_000_000;
const OMITTED = '[earlier output is left out]';

interface Entry {
  readonly primitive: string;
  readonly time: number;
  readonly text: string;
}

export class AgentOutputs {
  /** The oldest entry is first. */
  readonly #entries = new Map<string, Entry>();
  #characters = 0;

  /** The secrets in `result` must be masked already. */
  add({ resource, action }: Readonly<Record<'resource' | 'action', string>>, result: ExitResult): void {
    const outputs = [result.stdout, result.stderr].map(keepEnd).filter(output => output !== '');
    if (outputs.length === 0) return;

    const end = result.status === undefined ? `signal ${result.signal}` : `exit status ${result.status}`;
    const heading = `${action} of ${resource} ended with ${end}:`;
    // The copy releases the whole output, to which a part of a string refers.
    const text = structuredClone([heading, ...outputs].join('\n'));
    this.#delete(heading);
    this.#entries.set(heading, { primitive: stripInstanceNumber(resource), time: Date.now(), text });
    this.#characters += text.length;

    for (const oldest of this.#entries.keys()) {
      if (this.#characters <= MAX_CHARACTERS) break;
      this.#delete(oldest);
    }
  }

  /** Returns the outputs for a primitive and its instances: a heading for each run, and its lines indented. */
  listLines(primitive: string): readonly LogLine[] {
    return [...this.#entries.values()]
      .filter(entry => entry.primitive === primitive)
      .flatMap(({ time, text }) =>
        stripVTControlCharacters(text)
          .split(/\r?\n/)
          .map((line, i) => ({ time, text: i === 0 ? line : `  ${line}` })),
      );
  }

  #delete(heading: string): void {
    this.#characters -= this.#entries.get(heading)?.text.length ?? 0;
    this.#entries.delete(heading);
  }
}

/** Returns the last whole lines. The gap in a long output can split a secret, whose parts the masker has then missed. */
function keepEnd(output: string): string {
  const gap = output.lastIndexOf(OUTPUT_GAP);
  const start = Math.max(gap === -1 ? 0 : gap + OUTPUT_GAP.length, output.length - MAX_OUTPUT_CHARACTERS);
  if (start === 0) return output.trimEnd();

  const lineEnd = output.indexOf('\n', start);
  return `${OMITTED}${lineEnd === -1 ? '' : output.slice(lineEnd)}`.trimEnd();
}
