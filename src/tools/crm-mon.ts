import { writeFileSync } from 'node:fs';
import { isExpectedFailure } from '../core/base/failure.ts';
import { type Duration, seconds } from '../core/base/time.ts';
import { createOverview } from '../core/health/overview.ts';
import { listLineProblems } from '../core/health/warning-line.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { parseInterval } from '../core/model/interval.ts';
import type { PageOptions } from '../core/report/outline-html.ts';
import { simpleStatus } from '../core/report/status/simple-status.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { attribute } from '../core/xml/element.ts';
import { hostTime } from '../system/clock.ts';
import { openOutputFile } from '../system/private-file.ts';
import { definition } from './monitor/definition.ts';
import { runDisplay } from './monitor/display.ts';
import { ExternalAgent } from './monitor/external-agent.ts';
import { applyKey, formatKeyHelp } from './monitor/keys.ts';
import { getStatusOptions, xmlTool } from './monitor/print-xml.ts';
import { explainByCrash } from './monitor/scheduler-crash.ts';
import { createFileScreen, createPlainScreen, openTerminalScreen, type Screen } from './monitor/screen.ts';
import { addSections } from './monitor/sections.ts';
import { getSettings, type Settings } from './monitor/settings.ts';
import { openSnapshotSource, readSnapshot } from './monitor/snapshot.ts';
import { formatStatusPage, formatStatusText } from './monitor/status.ts';
import type { OptionValues } from './shared/command-line.ts';
import { type Invocation, main, type Report, type Tool, ToolError } from './shared/tool.ts';

type Values = OptionValues<typeof definition.options>;

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['console', 'text', 'xml', 'html', 'none'],
  perform: async (commandLine, report, invocation) => {
    const { values } = commandLine;
    const isXml = report.format === 'xml' || values['as-xml'];
    const settings = getSettings(commandLine, isXml ? 'xml' : 'text');
    const interval = parseUpdateInterval(values.interval);
    const pageOptions = getPageOptions(values, report, interval);
    // A web server reads the page, but agents such as ClusterMon run with a stricter umask.
    if (pageOptions !== undefined) process.umask(0o022);
    const agent = createExternalAgent(values, invocation);
    if (values.daemonize) {
      const path = values['as-html'] ?? values['output-to'];
      if (path === undefined && agent === undefined) {
        throw new ToolError('usage', '--daemonize requires at least one of --output-to and --external-agent');
      }
      if (invocation.environment[BACKGROUND_VARIABLE] === undefined) {
        startInBackground(invocation.args, values['pid-file']);
        return 'ok';
      }
      const screen = path === undefined ? createPlainScreen(() => undefined) : createFileScreen(path);
      return showDisplay({ settings, interval, pageOptions, screen, agent }, invocation);
    }
    if (values['simple-status']) return printSimpleStatus(values['xml-file'], report, invocation);
    if (values['as-xml'] || (isXml && pageOptions === undefined))
      return xmlTool.perform(commandLine, report, invocation);
    if (pageOptions !== undefined || values['one-shot'] || values['xml-file'] !== undefined) {
      return printStatus({ values, settings, pageOptions }, report, invocation);
    }
    const isTerminal = report.format === 'console' && process.stdout.isTTY;
    const screen = isTerminal ? openTerminalScreen() : createPlainScreen(text => report.raw(text));
    const isHealthShown = isTerminal && values.include.length + values.exclude.length === 0;
    const sections = addSections(settings.sections, isHealthShown ? ['health'] : []);
    return showDisplay({ settings: { ...settings, sections }, interval, screen, agent }, invocation);
  },
};

async function printSimpleStatus(
  file: string | undefined,
  report: Report,
  invocation: Invocation,
): Promise<ExitCode> {
  const { cib, fencing, isLive, stalledNode } = await readSnapshot(file, report, invocation).catch(error =>
    reportCritical(error, report),
  );
  try {
    const status = readClusterStatus({ cib, ...hostTime() });
    const failovers = isLive || isOwnFile(status) ? (await loadJudge(invocation, file))(status) : undefined;
    const overview = failovers && createOverview(status, fencing, { failovers, stalledNode });
    report.line(simpleStatus(status, overview && listLineProblems(overview)));
  } catch (error) {
    report.line(`CLUSTER WARN: ${explainByCrash(cib, error).text}`);
  }
  return 'ok';
}

/** From a cluster of this project, or started on paper. A file from a cluster of Pacemaker gets the line that Pacemaker prints. */
const isOwnFile = ({ hasOwnStatus, options, nodes }: ClusterStatus): boolean =>
  hasOwnStatus ||
  (!options.values.has('dc-version') &&
    nodes.some(({ nodeState }) => nodeState && attribute(nodeState, 'crm-debug-origin') === 'crm_simulate'));

/** Only the health needs the scheduler. */
async function loadJudge({ environment }: Invocation, file?: string) {
  const { readFailoverFindings } = await import('./monitor/failovers.ts');
  const source = file === undefined ? environment : { ...environment, CIB_file: file, CIB_shadow: undefined };
  return (status: ClusterStatus) => readFailoverFindings(status, source);
}

/** Nagios reads only the standard output, and takes the exit status 2 as critical. */
function reportCritical(error: unknown, report: Report): never {
  if (!(error instanceof ToolError)) throw error;
  const message = `CLUSTER CRIT: ${error.message}`;
  report.line(message);
  throw new ToolError('invalid-parameter', message);
}

/** Set in the environment of the `crm_mon` that runs in the background. */
const BACKGROUND_VARIABLE = 'PCMK_crm_mon_background';

/** Starts `crm_mon` again with the same arguments as a background process, and writes its process id to a file. */
function startInBackground(args: readonly string[], pidFile: string | undefined): void {
  const { spawn } = process.getBuiltinModule('node:child_process');
  // First, so that no process is left if the file cannot be written.
  const file = pidFile === undefined ? undefined : openPidFile(pidFile);
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1] ?? '', ...args], {
    detached: true,
    stdio: 'ignore',
    env: { ...process.env, [BACKGROUND_VARIABLE]: '1' },
  });
  if (file !== undefined) writeFileSync(file, `${child.pid}\n`);
  child.unref();
}

function openPidFile(path: string): number {
  try {
    return openOutputFile(path);
  } catch (error) {
    throw new ToolError('error', `Cannot write ${path}: ${(error as Error).message}`);
  }
}

function createExternalAgent(values: Values, { environment }: Invocation): ExternalAgent | undefined {
  const program = values['external-agent'];
  if (program === undefined) return undefined;
  return new ExternalAgent({
    watchesFencing: values['watch-fencing'],
    recipient: values['external-recipient'],
    startProgram: variables => {
      const { spawn } = process.getBuiltinModule('node:child_process');
      const child = spawn(program, [], { env: { ...environment, ...variables }, stdio: 'ignore' });
      child.on('error', error => process.stderr.write(`crm_mon: ${program}: ${error.message}\n`));
    },
  });
}

/** Options for HTML output; none for other formats. */
function getPageOptions(values: Values, report: Report, interval: Duration): PageOptions | undefined {
  if (report.format !== 'html' && values['as-html'] === undefined) return undefined;
  return {
    title: values['html-title'] ?? 'Cluster Status',
    stylesheet: values['html-stylesheet'],
    refresh: Math.ceil(interval / 1000),
  };
}

function parseUpdateInterval(text: string | undefined): Duration {
  if (text === undefined) return seconds(5);
  const interval = parseInterval(text);
  if (interval === undefined || interval === 0) throw new ToolError('usage', `Invalid value for -i: ${text}`);
  return interval;
}

interface PrintOptions {
  readonly values: Values;
  readonly settings: Settings;
  readonly pageOptions: PageOptions | undefined;
}

async function printStatus(
  { values, settings, pageOptions }: PrintOptions,
  report: Report,
  invocation: Invocation,
): Promise<ExitCode> {
  const options = {
    ...getStatusOptions(await readSnapshot(values['xml-file'], report, invocation), settings),
    judgeFailovers: settings.sections.has('health')
      ? await loadJudge(invocation, values['xml-file'])
      : undefined,
  };
  if (pageOptions !== undefined) {
    const text = formatStatusPage(options, pageOptions);
    if (values['as-html'] !== undefined) createFileScreen(values['as-html']).draw(text);
    else report.raw(`${values['html-cgi'] ? 'Content-Type: text/html\n\n' : ''}${text}`);
  } else {
    report.text(formatStatusText(options));
  }
  return 'ok';
}

const CONTROL_C = '\u0003';

interface DisplaySettings {
  readonly settings: Settings;
  readonly interval: Duration;
  readonly screen: Screen;
  readonly pageOptions?: PageOptions | undefined;
  readonly agent?: ExternalAgent | undefined;
}

async function showDisplay(
  { settings: initialSettings, interval, screen, pageOptions, agent }: DisplaySettings,
  invocation: Invocation,
): Promise<ExitCode> {
  let settings = initialSettings;
  let isKeyHelpShown = false;
  let connectionProblem = '';
  const judgeFailovers = settings.sections.has('health') ? await loadJudge(invocation) : undefined;
  return runDisplay({
    interval,
    screen,
    connect: async () => {
      const source = await openSnapshotSource(invocation, { failsDuringRestart: true });
      connectionProblem = isExpectedFailure(source) ? `${source.message}\n` : '';
      return isExpectedFailure(source) ? undefined : source;
    },
    format: snapshot => {
      if (snapshot !== undefined) {
        agent?.handleCib(snapshot.cib);
        agent?.handleFencing(snapshot.fencing);
      }
      if (isKeyHelpShown) return formatKeyHelp(settings);
      if (snapshot === undefined) return `Waiting for the cluster …\n${connectionProblem}`;
      const options = { ...getStatusOptions(snapshot, settings), judgeFailovers };
      return pageOptions === undefined ? formatStatusText(options) : formatStatusPage(options, pageOptions);
    },
    onKey: key => {
      isKeyHelpShown = key === '?';
      settings = applyKey(settings, key);
      return key === 'q' || key === CONTROL_C;
    },
  });
}

if (import.meta.main) void main(tool);
