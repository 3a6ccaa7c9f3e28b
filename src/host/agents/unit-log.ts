/** The end of a unit's journal, without the unit's secrets: for `crm resource log`. */

import { access } from 'node:fs/promises';
import { setImmediate as yieldToLoop } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { keepLastLines, type LogLine, refuseTask, type TaskAnswer } from '../../core/messages/node-tasks.ts';
import { createMasker } from '../../core/model/secrets.ts';
import { isVariableFile } from '../../system/systemd/variable-files.ts';
import { readProgram } from './agent-files.ts';
import { AgentProcess, type ExitResult } from './agent-process.ts';
import { findJournalSource, type JournalSource, selectJournal } from './systemd-journal.ts';
import { addSecretLines, listUnitSecrets, readAssignments } from './systemd-secrets.ts';
import { readServiceProperties, type Unit } from './systemd-unit.ts';

const MAX_ENTRIES = 200;
/** `journalctl` prints the newest entry first, so this much JSON has more lines than an answer can take. */
const MAX_JOURNAL_BYTES = 512 * 1024;
const LONG_LINE = '[a line of more than 4 KB is left out]';

/** An entry in the JSON of `journalctl`. */
interface JournalEntry {
  /** An array of bytes if it has control characters, and null if it has more than 4 KB. */
  readonly MESSAGE?: string | readonly number[] | null;
  readonly __REALTIME_TIMESTAMP: string;
  readonly _STREAM_ID?: string;
  /** `line-max`: the next entry of the stream continues this line. */
  readonly _LINE_BREAK?: string;
}

export class UnitLogReader {
  readonly #program: string;
  #isRunning = false;

  constructor(program = 'journalctl') {
    this.#program = program;
  }

  /**
   * Kills `journalctl` when `signal` aborts. Rejects if systemd does not answer. `variables` are those of the
   * configuration: the journal outlasts their file.
   */
  async read(unit: Unit, signal: AbortSignal, variables: readonly string[]): Promise<TaskAnswer> {
    const secrets = await readSecretValues(unit);
    if (typeof secrets === 'string')
      return refuseTask(
        'failed',
        `the journal of ${unit.name} is not shown, because its secrets cannot be masked: ${secrets}`,
      );
    return this.readJournal(
      await findJournalSource(unit),
      [...secrets, ...listUnitSecrets(variables)],
      signal,
    );
  }

  async readJournal(
    source: JournalSource,
    secrets: readonly string[],
    signal: AbortSignal,
  ): Promise<TaskAnswer> {
    // On a stalled disk, even a killed process stays. Each further request would add one.
    if (this.#isRunning) return refuseTask('timeout', 'journalctl still hangs in an earlier request');
    const { status, stdout, stderr } = await this.#runJournalctl(source, signal);
    if (status !== 0)
      return refuseTask('failed', `journalctl has failed: ${stderr.trim().split('\n').at(-1)}`);

    const { lines, isCut } = parseJournal(stdout);
    // The masker runs in the event loop that starts the monitors, so it gets only the lines that can be sent.
    const lastLines = keepLastLines(lines);
    const masked = await maskLines(lastLines, secrets);
    return { kind: 'log', unit: source.unit, lines: masked, isCut: isCut || lastLines.length < lines.length };
  }

  #runJournalctl(source: JournalSource, signal: AbortSignal): Promise<ExitResult> {
    signal.throwIfAborted();
    // Without `--boot`, because a fencing can have followed the failure.
    const words = [
      ...selectJournal(source),
      `--lines=${MAX_ENTRIES + 1}`,
      '--reverse',
      '--output=json',
      '--output-fields=MESSAGE,_STREAM_ID,_LINE_BREAK',
      '--quiet',
      '--no-pager',
    ];
    const program = {
      path: this.#program,
      arguments: words,
      environment: { PATH: '/usr/bin:/bin' },
      maxOutputBytes: MAX_JOURNAL_BYTES,
    };

    const { promise, resolve, reject } = Promise.withResolvers<ExitResult>();
    const child = new AgentProcess(program, { exited: resolve, failed: reject });
    const kill = (): void => child.kill('KILL');
    signal.addEventListener('abort', kill, { once: true });
    this.#isRunning = true;
    return promise.finally(() => {
      this.#isRunning = false;
      signal.removeEventListener('abort', kill);
    });
  }
}

/** Returns the values that the journal must not show, or the reason why they are unknown. */
async function readSecretValues(unit: Unit): Promise<readonly string[] | string> {
  const state = await unit.readState();
  if (state === undefined) return 'that is no valid name of a unit';

  // The files of the unit can be on a file system that has moved to another node since the lines were written.
  const loadState = await unit.readProperty(state, 'Unit.LoadState');
  if (loadState !== 'loaded') return `systemd has not loaded the unit on this host (${loadState})`;
  if (unit.name.endsWith('.service')) {
    const properties = await readServiceProperties(unit, state, ['EnvironmentFiles']);
    for (const { path, isOptional } of properties.listEnvironmentFiles())
      if (!isOptional && !isVariableFile(path) && !(await exists(path)))
        return `its EnvironmentFile= ${path} is missing on this host`;
  }

  const assignments = await readAssignments(unit, state);
  if (assignments === undefined) return 'a file of its EnvironmentFile= cannot be read, or has a wildcard';
  return listUnitSecrets(assignments);
}

const exists = (path: string): Promise<boolean> =>
  readProgram(path, access).then(
    () => true,
    () => false,
  );

/** Returns the lines with the oldest first. */
function parseJournal(output: string): { readonly lines: readonly LogLine[]; readonly isCut: boolean } {
  const rows = output.split('\n').filter(row => row !== '');
  const entries: JournalEntry[] = [];
  for (const row of rows) {
    try {
      entries.unshift(JSON.parse(row));
    } catch {
      // The output was cut in this row.
      break;
    }
  }

  // journald splits a very long line at any place, also within a secret. So the rest of such a line is left out, too.
  const splitStreams = new Set<string | undefined>();
  const linesByEntry = entries.map(entry => {
    const isRest = splitStreams.delete(entry._STREAM_ID);
    const isSplit = entry._LINE_BREAK === 'line-max';
    if (isSplit) splitStreams.add(entry._STREAM_ID);
    if (isRest) return [];

    const time = Math.floor(Number(entry.__REALTIME_TIMESTAMP) / 1000);
    const message = isSplit ? LONG_LINE : readMessage(entry);
    return message.split(/\r?\n/).map(text => ({ time, text }));
  });

  // If the journal has earlier entries, the first one here can be such a rest.
  const isCut = entries.length > MAX_ENTRIES || entries.length < rows.length;
  return { lines: linesByEntry.slice(isCut ? 1 : 0).flat(), isCut };
}

/** Removes the sequences for colors, which could stand within a secret or between it and its name. */
function readMessage({ MESSAGE: message = '' }: JournalEntry): string {
  if (message === null) return LONG_LINE;
  return stripVTControlCharacters(typeof message === 'string' ? message : Buffer.from(message).toString());
}

async function maskLines(lines: readonly LogLine[], secrets: readonly string[]): Promise<readonly LogLine[]> {
  const mask = createMasker({ values: addSecretLines(secrets), hasUnknownSecrets: true });

  const masked: LogLine[] = [];
  for (const { time, text } of lines) {
    masked.push({ time, text: mask(text) });
    await yieldToLoop();
  }
  return masked;
}
