/** The logs and scheduler inputs of all nodes now, or those in a report. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { type Instant, instant, seconds } from '../../core/base/time.ts';
import type { Period } from '../../core/events/coverage.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { collectNodes, findReportNodes } from '../../tools/report/collect-nodes.ts';
import { ToolError } from '../../tools/shared/tool.ts';
import type { Session } from '../session/session.ts';
import { type LogLine, parseLogLine } from './log-line.ts';

export interface SchedulerInput {
  /** `NODE/FILE` */
  readonly name: string;
  readonly path: string;
  readonly time: Instant;
}

export interface History {
  /** Folder with a subfolder for each node. */
  readonly folder: string;
  readonly nodes: readonly string[];
  readonly lines: readonly LogLine[];
  readonly inputs: readonly SchedulerInput[];
}

/** Collects the history of the running cluster. */
export async function collectHistory(
  session: Session,
  period: Period,
  { omitsInputs = false } = {},
): Promise<History | Failure> {
  const { environment, writeOutput, writeError } = session.io;
  const folder = createTemporaryFolder();
  try {
    const nodes = await findReportNodes({ args: [], environment, writeOutput, writeError });
    if (nodes.length === 0)
      return failWith('the cluster has no known nodes; "history source FILE" reads a report');
    const missing = await collectNodes(nodes, folder, {
      from: period.from,
      to: period.to ?? instant(Date.now()),
      logFiles: [],
      maskedNames: [],
      logPatterns: [],
      isHistory: true,
      omitsInputs,
    });
    for (const [node, reason] of missing) session.warn(`no history from ${node}: ${reason}`);
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    return failWith(error.message);
  }
  return readHistory(folder, period);
}

/** Reads the archive or folder that `crm_report` has created. */
export async function openReport(
  session: Session,
  path: string,
  period: Period | undefined,
): Promise<History | Failure> {
  if (!existsSync(path)) return failWith(`${path} does not exist`);
  const begin: Period = period ?? { from: instant(0) };
  if (statSync(path).isDirectory()) return readHistory(path, begin);
  const folder = createTemporaryFolder();
  const script = `tar -xf ${quoteForShell(path)} -C ${quoteForShell(folder)}`;
  const result = await session.io.runCommand({ script });
  if (result.status !== 0) return failWith(`cannot unpack ${path}: ${result.errors.trim()}`);
  const [name = ''] = readdirSync(folder);
  return readHistory(join(folder, name), begin);
}

function createTemporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'crm-history-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function readHistory(folder: string, period: Period): History {
  const nodes = readdirSync(folder, { withFileTypes: true })
    .filter(entry => entry.isDirectory())
    .map(entry => entry.name)
    .sort();
  const lines = nodes
    .flatMap(node => readLogs(join(folder, node)))
    .filter(({ time }) => time >= period.from && time <= (period.to ?? Number.POSITIVE_INFINITY))
    .sort((left, right) => left.time - right.time);
  return {
    folder,
    nodes,
    lines,
    inputs: nodes.flatMap(node => listInputs(folder, node)).sort((left, right) => left.time - right.time),
  };
}

/** The cluster's log files or, on nodes without them, the journal. */
export function readLogs(folder: string, parseLine = parseLogLine): readonly LogLine[] {
  const files = readdirSync(folder, { withFileTypes: true }).flatMap(entry =>
    entry.isFile() && /^pacemaker.*\.extract\.txt$/.test(entry.name) ? [entry.name] : [],
  );
  return (files.length > 0 ? files : ['journal.log'])
    .map(name => join(folder, name))
    .filter(path => existsSync(path))
    .flatMap(path => {
      const end = instant(statSync(path).mtimeMs);
      return readFileSync(path, 'utf8')
        .split('\n')
        .flatMap(line => parseLine(line, end) ?? []);
    });
}

function listInputs(folder: string, node: string): readonly SchedulerInput[] {
  const inputFolder = join(folder, node, 'pengine');
  if (!existsSync(inputFolder)) return [];
  return readdirSync(inputFolder)
    .filter(name => /\.(?:bz2|gz|xml)$/.test(name))
    .map(name => {
      const path = join(inputFolder, name);
      return { name: `${node}/${name}`, path, time: instant(statSync(path).mtimeMs) };
    });
}

const HOUR = seconds(3600);

export const createLastHour = (): Period => ({ from: instant(Date.now() - HOUR) });
