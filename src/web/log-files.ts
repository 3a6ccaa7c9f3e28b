/** Reads a time span from the log files of the daemons, also from rotated and compressed ones. */
import { createReadStream } from 'node:fs';
import { lstat, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { LogExcerpt } from '../core/api/inventory.ts';
import { MONTH_NAMES } from '../core/model/calendar.ts';
import { BlockingQueue } from '../system/blocking-queue.ts';
import { hasTrustedOwner } from '../system/private-file.ts';
import type { TimeSpan } from './services.ts';

const MAX_LINES = 2000;
const MAX_LINE_LENGTH = 2000;
const DAY_MS = 86_400_000;

interface Line {
  readonly time: number;
  readonly text: string;
}

const disk = new BlockingQueue();

export const readLogFiles: typeof readFiles = (folder, span) => disk.run(() => readFiles(folder, span));

async function readFiles(folder: string, span: TimeSpan): Promise<Omit<LogExcerpt, 'node'>> {
  const names = (await readdir(folder).catch(() => [])).filter(name => /\.log(?:$|[-.])/.test(name));
  let [lines, count] = [[] as Line[], 0];
  const keepLast = (): void => {
    lines = lines.sort((left, right) => left.time - right.time).slice(-MAX_LINES);
  };
  for (const name of names) {
    try {
      for await (const line of readLines(join(folder, name), span)) {
        count += 1;
        if (lines.push(line) > 2 * MAX_LINES) keepLast();
      }
    } catch (error) {
      count += 1;
      lines.push({ time: span.to, text: `error: cannot read ${name}: ${(error as Error).message}` });
    }
  }
  keepLast();
  return { lines: lines.map(({ text }) => text), omitted: count - lines.length };
}

/** A line without a time belongs to the one before. */
async function* readLines(path: string, { from, to }: TimeSpan): AsyncGenerator<Line> {
  if (await lstat(path).then(entry => entry.isSymbolicLink() && !hasTrustedOwner(entry))) return;
  const status = await stat(path);
  if (!status.isFile() || status.mtimeMs < from) return;
  const file = createReadStream(path);
  const input = path.endsWith('.gz') ? pipeline(file, createGunzip(), () => undefined) : file;
  let time = Number.NaN;
  for await (const text of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
    time = parseTime(text, status.mtime) ?? time;
    if (time >= from && time <= to) yield { time, text: text.slice(0, MAX_LINE_LENGTH) };
  }
}

/** The lines have local times without a year. None is much later than the last change of its file. */
function parseTime(line: string, changed: Date): number | undefined {
  const [, name = '', ...numbers] =
    /^\uFEFF?(\w{3}) +(\d+) (\d\d):(\d\d):(\d\d)(?:\.(\d{3}))?/.exec(line) ?? [];
  const month = MONTH_NAMES.indexOf(name);
  if (month < 0) return undefined;
  const parts = numbers.map(text => Number(text ?? 0));
  const inYear = (year: number): number => new Date(year, month, ...parts).getTime();
  const time = inYear(changed.getFullYear());
  return time > changed.getTime() + DAY_MS ? inYear(changed.getFullYear() - 1) : time;
}
