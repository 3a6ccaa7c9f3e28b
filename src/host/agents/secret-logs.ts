/**
 * The logs of the resources with secret parameters. `ocf_run` logs whole command lines, and the library of resource-agents
 * sends each message to the system log itself. So such an agent gets no facility, and a file for its resource alone. The executor
 * reads that file only while it has the values to hide, which after its restart is from the next action on.
 */

import { join } from 'node:path';
import { lookUp } from '../../core/base/table.ts';
import { md5Of } from '../../core/cib/digest.ts';
import type { LogLevel } from '../../core/daemons/contract.ts';
import { AgentLog } from './agent-log.ts';

/** A child of the agent can log after the action. Even later lines wait for the next action. */
const LINGER_MS = 60_000;

interface Entry {
  readonly log: AgentLog;
  runningActions: number;
  endedAt: number;
}

export class SecretLogs {
  readonly #folder: string;
  readonly #append: (text: string) => void;
  readonly #entries = new Map<string, Entry>();

  constructor(folder: string, append: (text: string) => void) {
    this.#folder = folder;
    this.#append = append;
  }

  /** Call it before an action, and `close` after its end. */
  open(resource: string, secrets: readonly string[]): AgentLog {
    const entry = this.#entries.get(resource) ?? {
      log: new AgentLog(join(this.#folder, `agent-${md5Of(resource)}.log`), this.#append),
      runningActions: 0,
      endedAt: 0,
    };
    this.#entries.set(resource, entry);
    entry.runningActions += 1;
    entry.log.addSecrets(secrets);
    return entry.log;
  }

  close(resource: string): void {
    const entry = this.#entries.get(resource);
    if (entry === undefined) return;
    entry.runningActions -= 1;
    entry.endedAt = performance.now();
    entry.log.moveLines({ isIdle: entry.runningActions === 0 });
  }

  moveLines(): void {
    for (const [resource, { log, runningActions, endedAt }] of this.#entries) {
      const isIdle = runningActions === 0;
      log.moveLines({ isIdle });
      if (isIdle && performance.now() - endedAt > LINGER_MS) this.#entries.delete(resource);
    }
  }
}

/** The library for Python uses the system log with any facility that is not empty, even `none`. */
export const secretLogEnvironment = (log: AgentLog | undefined): Readonly<Record<string, string>> => ({
  HA_LOGFACILITY: '',
  ...(log && { HA_LOGFILE: log.path, HA_DEBUGLOG: log.path }),
});

interface AgentMessage {
  /** `nginx(web)[812]` */
  readonly tag: string;
  readonly level: LogLevel;
  readonly text: string;
}

/** The time is before or after the tag. */
const MESSAGE_START = /^(?:\S+ +){0,3}?(\S+\[\d+\]):\s+(?:.{0,30}?(?=(CRIT|ERROR|WARN|INFO|DEBUG)[A-Z]*: )|)/;
const LEVELS: Readonly<Record<string, LogLevel>> = {
  CRIT: 'crit',
  ERROR: 'err',
  WARN: 'warning',
  INFO: 'info',
  DEBUG: 'debug',
};

/** The lines of a log file, for the system log. A line without a tag continues the message before it. */
export function parseAgentMessages(lines: string): readonly AgentMessage[] {
  let source: Omit<AgentMessage, 'text'> = { tag: 'agent', level: 'notice' };
  return lines
    .trimEnd()
    .split('\n')
    .map(line => {
      const [start = '', tag, level = ''] = MESSAGE_START.exec(line) ?? [];
      if (tag !== undefined) source = { tag, level: lookUp(LEVELS, level) ?? 'notice' };
      return { ...source, text: line.slice(start.length) };
    });
}
