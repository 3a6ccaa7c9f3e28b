import { lstatSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isExpectedFailure } from '../core/base/failure.ts';
import { type Instant, instant } from '../core/base/time.ts';
import { formatBuildInfo } from '../core/model/version.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { runCommand } from '../system/ssh/run-command.ts';
import { collectNodes, findReportNodes } from './report/collect-nodes.ts';
import { definition } from './report/definition.ts';
import { parseNamePattern } from './report/mask.ts';
import { parseReportTime } from './report/report-time.ts';
import { createReportFolder, packReport, summarizeReport } from './report/write-report.ts';
import type { OptionValues } from './shared/command-line.ts';
import { type Invocation, main, type Report, type Tool, ToolError } from './shared/tool.ts';

type Values = OptionValues<typeof definition.options>;

const failure = (message: string): ToolError => new ToolError('error', `ERROR: ${message}`, { bare: true });

export const tool: Tool<typeof definition.options> = {
  definition,
  lacksOutputOptions: true,
  perform: async ({ values, operands }, report, invocation) => {
    if (values.features) {
      report.text(formatBuildInfo());
      return 'ok';
    }
    const now = instant(Date.now());
    const from = await readTime(values.from, now);
    if (from === undefined) throw failure('no time range; specify its begin with --from');
    const to = (await readTime(values.to, now)) ?? now;
    const nodes = await findReportNodes(invocation, {
      names: values.nodes.flatMap(names => names.split(/[\s,]+/)).filter(name => name !== ''),
      isSingleNode: values['single-node'] || Boolean(values['sos-mode']),
      ...(values.user === undefined ? {} : { user: values.user }),
    });
    if (nodes.length === 0) throw failure('Cannot determine nodes; specify --nodes or --single-node');
    const [extra] = operands.slice(values.dest === undefined ? 1 : 0);
    if (extra !== undefined)
      throw new ToolError('usage', `extra word "${extra}"; put a value with blanks in quotes`);
    const maskedNames = values.mask.map(readNamePattern);
    const folder = chooseFolder(values.dest ?? operands[0], invocation, now);
    report.line(`Collecting data from ${nodes.map(({ name }) => name).join(' ')}`);
    createReportFolder(folder);
    const missing = await collectNodes(nodes, folder, {
      from,
      to,
      logFiles: values.logfile,
      maskedNames,
      logPatterns: values.pattern,
      ...(values.rsh === undefined ? {} : { rsh: values.rsh }),
    });
    for (const [node, reason] of missing) report.line(`WARNING: no data from ${node}: ${reason}`);
    if (missing.size === nodes.length) throw failure('no node has delivered data');
    await summarizeReport(folder);
    return finishReport(folder, values, report);
  },
};

async function readTime(text: string | undefined, now: Instant): Promise<Instant | undefined> {
  if (text === undefined) return undefined;
  const time = parseReportTime(text, now);
  if (time !== undefined) return time;
  // Other forms, such as "yesterday" or "2 hours ago".
  const { status, output } = await runCommand({ script: `date -d ${quoteForShell(text)} +%s` });
  if (status !== 0) throw failure(`"${text}" is not a time; use "YYYY-MM-DD HH:MM:SS"`);
  return instant(Number(output) * 1000);
}

function readNamePattern(text: string): string {
  const pattern = parseNamePattern(text);
  if (pattern === undefined) throw new ToolError('usage', `--mask: "${text}" is not a regular expression`);
  return pattern;
}

function chooseFolder(name: string | undefined, { environment }: Invocation, now: Instant): string {
  const date = new Date(now).toISOString().slice(0, 10);
  const folder = name === undefined ? join(environment.HOME ?? '.', `pcmk-${date}`) : resolve(name);
  const existing = [folder, `${folder}.tar.bz2`, `${folder}.tar.gz`].find(path =>
    lstatSync(path, { throwIfNoEntry: false }),
  );
  if (existing === undefined) return folder;
  throw failure(`${existing} already exists, specify another name with --dest`);
}

async function finishReport(folder: string, values: Values, report: Report): Promise<'ok'> {
  if (values['as-directory']) {
    report.line(`Collected results are available in ${folder}`);
    return 'ok';
  }
  const packed = await packReport(folder);
  if (isExpectedFailure(packed)) throw failure(`cannot pack ${folder}: ${packed.message}`);
  report.line(`Collected results are available in ${packed.path}`);
  report.line('It can contain sensitive data. Values of passwords in the configuration are masked.');
  return 'ok';
}

if (import.meta.main) void main(tool);
