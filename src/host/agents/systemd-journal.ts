/** The last lines of a unit in the journal, which usually explain its failure. */
import { stripVTControlCharacters } from 'node:util';
import { readOutput } from './read-output.ts';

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

/** `sinceMs`: the last start, since 1970. Undefined if `journalctl` cannot run or is slow. */
export async function readJournal(
  unit: string,
  { sinceMs, timeoutMs }: { readonly sinceMs: number; readonly timeoutMs: number },
): Promise<readonly JournalLine[] | undefined> {
  const words = [
    `--unit=${unit}`,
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
