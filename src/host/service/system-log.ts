/** The log of a daemon that the init system started: Pacemaker's log file and the system log. */
import { chmodSync, chownSync, closeSync, openSync, statSync, writeSync } from 'node:fs';
import { hostname } from 'node:os';
import { lookUp } from '../../core/base/table.ts';
import type { LogLevel } from '../../core/daemons/contract.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { type HostOptionName, readHostOption } from '../../core/model/options/registry.ts';
import { formatLine, Log, type LogEntry, type LogOutput } from '../log.ts';
import { libc } from './libc.ts';
import { linuxNumbers } from './linux-numbers.ts';
import type { ClusterAccount } from './privileges.ts';

export interface SystemLogOptions {
  readonly daemon: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Owner of a new log file, because daemons with different accounts write to it. */
  readonly owner: ClusterAccount | undefined;
}

export function openSystemLog({ daemon, environment, owner }: SystemLogOptions): Log {
  const read = (name: HostOptionName) => readHostOption(name, environment);
  const outputs: LogOutput[] = [];
  const path = read('PCMK_logfile');
  if (path !== 'none') {
    const file = new LogFile({ path, mode: Number.parseInt(read('PCMK_logfile_mode'), 8), owner });
    const source = { node: hostname(), daemon, pid: process.pid };
    outputs.push({
      level: isDebugging(read('PCMK_debug'), daemon) ? 'debug' : 'info',
      write: entry => file.append(formatLine(entry, source)),
    });
  }
  const facility = lookUp(FACILITIES, read('PCMK_logfacility'));
  if (facility !== undefined) {
    const level = lookUp(PRIORITY_LEVELS, read('PCMK_logpriority')) ?? 'notice';
    outputs.push({ level, write: openSyslog(daemon, facility) });
  }
  return new Log(outputs);
}

const isDebugging = (setting: string, daemon: string): boolean =>
  parseBoolean(setting) ?? setting.split(',').includes(daemon);

/** Numbers of `syslog(3)`. */
const FACILITIES: Readonly<Record<string, number>> = {
  user: 1,
  daemon: 3,
  ...Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`local${index}`, 16 + index])),
};
const PRIORITIES: Readonly<Record<LogLevel, number>> = {
  crit: 2,
  err: 3,
  warning: 4,
  notice: 5,
  info: 6,
  debug: 7,
};
const PRIORITY_LEVELS: Readonly<Record<string, LogLevel>> = {
  emerg: 'crit',
  alert: 'crit',
  crit: 'crit',
  error: 'err',
  warning: 'warning',
  notice: 'notice',
  info: 'info',
  debug: 'debug',
};

function openSyslog(daemon: string, facility: number): LogOutput['write'] {
  const { openlog, syslog } = libc();
  openlog(daemon, linuxNumbers().LOG_PID, facility << 3);
  return ({ level, text, fields }: LogEntry) => {
    const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
    syslog(PRIORITIES[level], '%s', 'str', `${text}${details.join('')}`);
  };
}

/** How often to check whether the file was renamed, for example by `logrotate`. */
const CHECK_INTERVAL_MS = 1000;

interface LogFileOptions {
  readonly path: string;
  readonly mode: number;
  readonly owner: ClusterAccount | undefined;
}

/** A log file that other processes write to and may rename or delete. */
class LogFile {
  readonly #options: LogFileOptions;
  #descriptor: number | undefined;
  #inode = 0;
  #nextCheck = 0;

  constructor(options: LogFileOptions) {
    this.#options = options;
  }

  /** Without a file, for example because the disk is full, the line is only in the system log. */
  append(line: string): void {
    try {
      this.#reopenIfRenamed();
      if (this.#descriptor !== undefined) writeSync(this.#descriptor, line);
    } catch {}
  }

  #reopenIfRenamed(): void {
    const { path, mode, owner } = this.#options;
    const time = performance.now();
    if (this.#descriptor !== undefined && time < this.#nextCheck) return;
    this.#nextCheck = time + CHECK_INTERVAL_MS;
    const inode = statSync(path, { throwIfNoEntry: false })?.ino;
    if (this.#descriptor !== undefined && inode === this.#inode) return;
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
    this.#descriptor = openSync(path, 'a', mode);
    this.#inode = statSync(path).ino;
    if (inode !== undefined) return;
    chmodSync(path, mode);
    if (owner !== undefined) chownSync(path, owner.uid, owner.gid);
  }
}
