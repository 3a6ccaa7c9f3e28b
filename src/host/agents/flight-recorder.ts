/**
 * Records the activity of an agent when its timeout ends, before it is killed: its processes, its last output, the pressure
 * on the host, and how long the action took before. The host is probably unwell then, so nothing that can block runs in
 * the executor's thread, and the kill waits for it at most `MAX_WAIT_MS`.
 */
import { readFileSync } from 'node:fs';
import { open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { FlightRecord } from '../../core/daemons/contract.ts';
import { listLastLines } from '../../core/daemons/executor/outcome.ts';
import { BlockingQueue, diskOf, waitAtMost } from '../../system/blocking-queue.ts';
import {
  findBlockingProcess,
  type ProcessOwner,
  readCommandLine,
  readProcessTree,
  type TreeProcess,
} from './process-tree.ts';
import { abbreviateCommand, type SecretFilter } from './secret-filter.ts';

const MAX_WAIT_MS = 200;
const MAX_FILES = 20;
const MAX_OUTPUT_LINES = 30;
const MAX_LINE_LENGTH = 500;
const MAX_DURATIONS = 5;
const MAX_ACTIONS = 20_000;
const FILE_NAME = /^timeout-\d{8}T[\d.]+Z-.*\.txt$/;

export interface RecordedAction {
  readonly resource: string;
  readonly action: string;
  /** The time of the begin, by `performance.now()`. */
  readonly startedAt: number;
  readonly hideSecrets: SecretFilter;
}

interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

type CommandLines = ReadonlyMap<number, readonly string[]>;

export class FlightRecorder {
  readonly #folder: string | undefined;
  /** Milliseconds of the last runs that have ended with an exit status, by action and resource. */
  readonly #durations = new Map<string, readonly number[]>();
  readonly #reads = new BlockingQueue();
  readonly #writes: BlockingQueue;

  /** Without a folder, no files are written. */
  constructor(folder: string | undefined) {
    this.#folder = folder;
    this.#writes = new BlockingQueue(folder && diskOf(folder));
  }

  recordEnd(action: RecordedAction): void {
    const key = formatSubject(action);
    const durations = [...(this.#durations.get(key) ?? []), performance.now() - action.startedAt];
    if (this.#durations.size >= MAX_ACTIONS) this.#durations.clear();
    this.#durations.set(key, durations.slice(-MAX_DURATIONS));
  }

  async record(action: RecordedAction, owner: ProcessOwner, output?: Output): Promise<FlightRecord> {
    const seconds = (performance.now() - action.startedAt) / 1000;
    const tree = readProcessTree(owner);
    const commands = await this.#readCommandLines(tree);
    const abbreviate = ({ pid, name }: TreeProcess) =>
      abbreviateCommand(name, (commands.get(pid) ?? []).map(action.hideSecrets));
    const surroundings = [...describeHost(), this.#describeDurations(action)];
    const file = this.#save(action, [
      `${formatSubject(action)} timed out after ${seconds.toFixed(1)} s`,
      ...formatTree(tree, ({ pid, name }) => action.hideSecrets(commands.get(pid)?.join(' ') ?? '') || name),
      ...surroundings,
      ...formatOutput('standard output', action.hideSecrets(output?.stdout ?? '')),
      ...formatOutput('standard error', action.hideSecrets(output?.stderr ?? '')),
    ]);
    const blocker = findBlockingProcess(tree, owner);
    return {
      ...(blocker && {
        summary: `${action.action} ${describeBlocker(blocker, abbreviate(blocker), seconds)}`,
      }),
      ...(file === undefined ? {} : { file }),
      details: [...formatTree(tree, abbreviate), ...surroundings],
    };
  }

  async #readCommandLines(tree: readonly TreeProcess[]): Promise<CommandLines> {
    const commands = new Map<number, readonly string[]>();
    const blockedLast = tree.toSorted(
      (left, right) => Number(left.state === 'D') - Number(right.state === 'D'),
    );
    const reading = this.#reads.add(async () => {
      for (const { pid } of blockedLast) commands.set(pid, await readCommandLine(pid));
    });
    await waitAtMost(reading, MAX_WAIT_MS);
    return commands;
  }

  #describeDurations(action: RecordedAction): string {
    const durations = this.#durations.get(formatSubject(action)) ?? [];
    const texts = durations.map(duration => `${Math.round(duration)} ms`);
    return `earlier durations, the last one last: ${texts.join(', ') || 'none'}`;
  }

  /** Returns the path of the file, which is written in the background. */
  #save({ resource, action }: RecordedAction, lines: readonly string[]): string | undefined {
    const folder = this.#folder;
    if (folder === undefined) return undefined;
    const time = new Date().toISOString().replace(/[-:]/g, '');
    const name = `${resource}-${action}`.replace(/[^\w.-]/g, '_').slice(-100);
    const path = join(folder, `timeout-${time}-${name}.txt`);
    const text = lines.map(line => `${line.slice(0, MAX_LINE_LENGTH)}\n`).join('');
    void this.#writes.add(() => writeRecord(folder, path, text));
    return path;
  }
}

/** Only the owner may read the file, because it has whole command lines. It must survive the fencing that can follow. */
async function writeRecord(folder: string, path: string, text: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  const names = (await readdir(folder)).filter(name => FILE_NAME.test(name)).sort();
  const others = names.map(name => join(folder, name)).filter(other => other !== path);
  for (const old of others.slice(0, 1 - MAX_FILES)) await rm(old, { force: true });
}

const formatSubject = ({ action, resource }: RecordedAction): string => `${action} of ${resource}`;

/** A process that is young, compared with the action, is only the last of many: the agent is slow, or it polls. */
function describeBlocker({ state, ageSeconds }: TreeProcess, command: string, actionSeconds: number): string {
  const place = `\`${command}\` (state ${state})`;
  return ageSeconds >= Math.min(10, actionSeconds / 2)
    ? `hung in ${place} for ${Math.round(ageSeconds)} s`
    : `was still busy, last in ${place}`;
}

function formatTree(tree: readonly TreeProcess[], formatCommand: (process: TreeProcess) => string): string[] {
  const formatRow = (pid: string, state: string, age: string, channel: string, command: string) =>
    `${pid.padStart(7)} ${state.padEnd(5)} ${age.padStart(7)}  ${channel.padEnd(22)} ${command}`;
  const rows = tree.map(process => {
    const { pid, state, ageSeconds, waitChannel, depth } = process;
    const command = `${'  '.repeat(depth)}${formatCommand(process).replace(/\p{Cc}/gu, ' ')}`;
    return formatRow(String(pid), state, `${ageSeconds.toFixed(1)} s`, waitChannel || '-', command);
  });
  return rows.length === 0
    ? ['no process']
    : [formatRow('PID', 'STATE', 'AGE', 'WAITS IN', 'COMMAND'), ...rows];
}

function formatOutput(stream: string, text: string): readonly string[] {
  const lines = listLastLines(text, MAX_OUTPUT_LINES);
  return lines.length === 0 ? [`${stream}: nothing`] : [`${stream}:`, ...lines.map(line => `  ${line}`)];
}

function describeHost(): readonly string[] {
  const read = (name: string, pattern: RegExp): string | undefined => {
    try {
      return pattern.exec(readFileSync(`/proc/${name}`, 'utf8'))?.[1];
    } catch {
      return undefined;
    }
  };
  const pressures = ['cpu', 'io', 'memory'].flatMap(name => {
    const percent = read(`pressure/${name}`, /^some avg10=(\S+)/);
    return percent === undefined ? [] : `${name} ${percent} %`;
  });
  const memory = Math.round(Number(read('meminfo', /^MemAvailable: +(\d+)/m)) / 1024);
  return [
    `load average: ${read('loadavg', /^(\S+ \S+ \S+)/)}; available memory: ${memory} MiB`,
    `pressure (share of the last 10 s in which a process waited): ${pressures.join(', ') || 'not measured by this kernel'}`,
  ];
}
