/** The log of a daemon. A write never waits for its output. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { LogLevel } from '../core/daemons/contract.ts';
import { MONTH_NAMES } from '../core/model/calendar.ts';
import { exitNumber } from '../core/model/exit-code.ts';
import { LogFile, type LogFileOptions } from './log-file.ts';

export type Fields = Readonly<Record<string, string | number | undefined>>;

const SEVERITY: Readonly<Record<LogLevel, number>> = {
  crit: 0,
  err: 1,
  warning: 2,
  notice: 3,
  info: 4,
  debug: 5,
};
const LEVEL_NAMES: Readonly<Record<LogLevel, string>> = {
  crit: 'crit',
  err: 'error',
  warning: 'warning',
  notice: 'notice',
  info: 'info',
  debug: 'debug',
};

export interface LogEntry {
  readonly time: Date;
  readonly level: LogLevel;
  readonly text: string;
  readonly fields: Readonly<Record<string, string | number>>;
}

/** Where entries are written to, for example a file. */
export interface LogOutput {
  /** Less important entries are omitted. */
  readonly level: LogLevel;
  readonly write: (entry: LogEntry) => void;
  readonly file?: LogFile;
}

export class Log {
  readonly #outputs: readonly LogOutput[];

  constructor(outputs: readonly LogOutput[]) {
    this.#outputs = outputs;
  }

  write(level: LogLevel, text: string, fields: Fields = {}): void {
    const outputs = this.#outputs.filter(output => SEVERITY[level] <= SEVERITY[output.level]);
    if (outputs.length === 0) return;
    const entry = { time: new Date(), level, text, fields: omitUndefined(fields) };
    for (const output of outputs) output.write(entry);
  }

  /** Call it just before the process ends. */
  flush(): void {
    for (const { file } of this.#outputs) file?.flush();
  }
}

export const createWarning = (text: string): LogEntry => ({
  time: new Date(),
  level: 'warning',
  text,
  fields: {},
});

export function openFileOutput(
  level: LogLevel,
  format: (entry: LogEntry) => string,
  options: Omit<LogFileOptions, 'formatWarning'>,
): Required<LogOutput> {
  const file = new LogFile({ ...options, formatWarning: text => format(createWarning(text)) });
  return { level, file, write: entry => file.append(format(entry)) };
}

const omitUndefined = (fields: Fields): LogEntry['fields'] =>
  Object.fromEntries(
    Object.entries(fields).filter((field): field is [string, string | number] => field[1] !== undefined),
  );

/** The log of a node with a folder of its own: text lines, and one JSON object per line. */
export function openNodeLog(options: {
  readonly folder: string;
  readonly node: string;
  readonly daemon: string;
  readonly level?: LogLevel;
}): Log {
  const { folder, node, daemon, level = 'info' } = options;
  createFolder(folder);
  const source = { node, daemon, pid: process.pid };
  const formatJson = ({ time, level, text, fields }: LogEntry): string =>
    `${JSON.stringify({ time: time.toISOString(), level, ...source, text, ...fields })}\n`;
  return new Log([
    openFileOutput(level, entry => formatLine(entry, source), {
      path: join(folder, `${daemon}.log`),
      isLimited: true,
    }),
    openFileOutput(level, formatJson, { path: join(folder, `${daemon}.json`), isLimited: true }),
  ]);
}

function createFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch {
    // The daemon runs without a log.
  }
}

/** The process that writes a log entry. */
export interface LogSource {
  readonly node: string;
  readonly daemon: string;
  readonly pid: number;
}

/**
 * A line in the format of Pacemaker's log, which tools such as `crm history` read. In place of the function, it has the
 * part of the daemon with which the text starts.
 */
export function formatLine(
  { time, level, text, fields }: LogEntry,
  { node, daemon, pid }: LogSource,
): string {
  const [, part = 'main', message = text] = PART.exec(text) ?? [];
  const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
  const suffix = details.length === 0 ? '' : ` |${details.join('')}`;
  const source = `${node} ${daemon.padEnd(DAEMON_WIDTH)}[${pid}] (${part.replaceAll(' ', '_')})`;
  return `${formatTimestamp(time)} ${source} \t${LEVEL_NAMES[level]}: ${message}${suffix}\n`;
}

/** Parts of a daemon with which a text can start. */
const PART = /^(controller|cluster layer): (.*)$/s;
const DAEMON_WIDTH = 20;

export function formatTimestamp(time: Date): string {
  const padTwo = (value: number) => String(value).padStart(2, '0');
  const clock = [time.getHours(), time.getMinutes(), time.getSeconds()].map(padTwo).join(':');
  const fraction = String(time.getMilliseconds()).padStart(3, '0');
  return `${MONTH_NAMES[time.getMonth()]} ${padTwo(time.getDate())} ${clock}.${fraction}`;
}

/** Logs an uncaught error and ends the process. The init system starts a new one, which reads its state from disk. */
export function exitOnUncaughtError(log: Log): void {
  const fail = (error: unknown) => {
    log.write(
      'crit',
      `exiting on an internal error: ${error instanceof Error ? error.stack : String(error)}`,
    );
    process.exit(exitNumber('software'));
  };
  process.prependListener('exit', () => log.flush());
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
}
