import { hostname } from 'node:os';
import { lookUp } from '../../core/base/table.ts';
import type { LogLevel } from '../../core/daemons/contract.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { type HostOptionName, readHostOption } from '../../core/model/options/registry.ts';
import { formatLine, Log, type LogOutput, openFileOutput } from '../log.ts';
import type { LogFile } from '../log-file.ts';
import type { ClusterAccount } from './privileges.ts';
import { openSyslog, type SyslogWriter } from './syslog.ts';

export interface SystemLogOptions {
  readonly daemon: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Owner of a new log file, because daemons with different accounts write to it. */
  readonly owner: ClusterAccount | undefined;
}

export function openSystemLog({ daemon, environment, owner }: SystemLogOptions): {
  readonly log: Log;
  readonly file: LogFile | undefined;
  readonly syslog: SyslogWriter | undefined;
} {
  const read = (name: HostOptionName) => readHostOption(name, environment);
  const outputs: LogOutput[] = [];
  const path = read('PCMK_logfile');
  if (path !== 'none') {
    const source = { node: hostname(), daemon, pid: process.pid };
    const level = isDebugging(read('PCMK_debug'), daemon) ? 'debug' : 'info';
    const mode = Number.parseInt(read('PCMK_logfile_mode'), 8);
    outputs.push(openFileOutput(level, entry => formatLine(entry, source), { path, mode, owner }));
  }
  const facility = lookUp(FACILITIES, read('PCMK_logfacility'));
  const syslog = facility === undefined ? undefined : openSyslog(daemon, facility);
  if (syslog !== undefined) {
    const level = lookUp(PRIORITY_LEVELS, read('PCMK_logpriority')) ?? 'notice';
    outputs.push({ level, write: syslog });
  }
  return { log: new Log(outputs), file: outputs[0]?.file, syslog };
}

const isDebugging = (setting: string, daemon: string): boolean =>
  parseBoolean(setting) ?? setting.split(',').includes(daemon);

/** Numbers of `syslog(3)`. */
const FACILITIES: Readonly<Record<string, number>> = {
  user: 1,
  daemon: 3,
  ...Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`local${index}`, 16 + index])),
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
