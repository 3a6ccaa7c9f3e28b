/** The last lines of a unit in the journal, which usually explain its failure. */
import { stripVTControlCharacters } from 'node:util';
import { readOutput } from './read-output.ts';
import type { Unit } from './systemd-unit.ts';

/** Enough to reach the message above a stack trace. */
const LINES = 40;

export interface JournalLine {
  readonly text: string;
  /** Since 1970. */
  readonly timeMs: number;
  /** It is about the unit, and not from its program. */
  readonly isFromSystemd: boolean;
}

function parseEntry(json: string): readonly JournalLine[] {
  try {
    const { MESSAGE, UNIT, __REALTIME_TIMESTAMP: microseconds } = JSON.parse(json);
    // A message with control characters is an array of bytes.
    const lines = stripVTControlCharacters(Buffer.from(MESSAGE).toString()).split('\n');
    return lines.map(text => ({
      text,
      timeMs: Number(microseconds) / 1000,
      isFromSystemd: UNIT !== undefined,
    }));
  } catch {
    // The output was cut, or the message is too long for `journalctl`.
    return [];
  }
}

/** The place of a unit's lines. */
export interface JournalSource {
  /** The main name. `journalctl` finds nothing under a second one, such as `mysql` for `mariadb`. */
  readonly unit: string;
  /** That of `LogNamespace=`, or empty. */
  readonly namespace: string;
}

/** Never rejects: without an answer of systemd, the configured name is the best one. */
export async function findJournalSource(unit: Unit): Promise<JournalSource> {
  const state = await unit.readState().catch(() => undefined);
  // Other kinds of units, and old versions of systemd, lack the second property.
  const read = async (name: 'Unit.Id' | 'Service.LogNamespace'): Promise<string> =>
    String((state && (await unit.readProperty(state, name).catch(() => undefined))) ?? '');
  const [id, namespace] = await Promise.all([read('Unit.Id'), read('Service.LogNamespace')]);
  return { unit: id || unit.name, namespace };
}

/** The options of `journalctl`. The `+` adds the usual journal, which has systemd's own lines about the unit. */
export const selectJournal = ({ unit, namespace }: JournalSource): readonly string[] => [
  '-u',
  unit,
  ...(namespace === '' ? [] : [`--namespace=+${namespace}`]),
];

/** `sinceMs`: the last start, since 1970. Undefined if `journalctl` cannot run or is slow. */
export async function readJournal(
  source: JournalSource,
  { sinceMs, timeoutMs }: { readonly sinceMs: number; readonly timeoutMs: number },
): Promise<readonly JournalLine[] | undefined> {
  const words = [
    ...selectJournal(source),
    `--since=@${(Math.floor(sinceMs) / 1000).toFixed(3)}`,
    `--lines=${LINES}`,
    '--boot',
    '--output=json',
    '--output-fields=MESSAGE,UNIT',
    '--quiet',
    '--no-pager',
  ];
  const output = await readOutput('journalctl', words, AbortSignal.timeout(timeoutMs)).catch(() => undefined);
  return output?.stdout.split('\n').flatMap(parseEntry);
}
