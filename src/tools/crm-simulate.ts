import { isExpectedFailure } from '../core/base/failure.ts';
import type { Instant } from '../core/base/time.ts';
import { translateToNewestSchema } from '../core/cib/upgrade/upgrade.ts';
import { type InjectedResult, parseInjectedResult } from '../core/injection/inject.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { parseDate } from '../core/model/iso8601.ts';
import { runSimulation, type SimulationRun } from '../core/rehearsal/simulate.ts';
import { formatDot } from '../core/report/simulation/dot-text.ts';
import type { Question } from '../core/scheduler/explain/explain.ts';
import { drawGraph } from '../core/scheduler/graph/drawing.ts';
import { formatGraph } from '../core/transition/graph-xml.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { localNow, localTimeZone, systemTime } from '../system/clock.ts';
import type { OptionValues } from './shared/command-line.ts';
import { JSON_NOT_SUPPORTED, printAnswers } from './shared/explanation.ts';
import { main, type Tool, ToolError } from './shared/tool.ts';
import {
  findSchemaWarning,
  getCibSource,
  transferStatus,
  updateVersion,
  writeOutputFile,
} from './simulate/cib-source.ts';
import { definition } from './simulate/definition.ts';
import { profileFolder } from './simulate/profile.ts';
import { formatSimulation, type SimulationView } from './simulate/text.ts';
import { simulationElements } from './simulate/xml.ts';

type Values = OptionValues<typeof definition.options>;

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text', 'xml', 'json', 'none'],
  perform: async (commandLine, report, invocation) => {
    const { values } = commandLine;
    const { 'set-datetime': requestedTimeText, profile: folder, repeat = 1 } = values;
    const requestedTime = parseTime(requestedTimeText);
    if (folder !== undefined) {
      return profileFolder(folder, { repeat, requestedTime, requestedTimeText }, report);
    }
    const source = getCibSource(commandLine, invocation);
    const sourceCib = await source.read();
    const warning = findSchemaWarning(sourceCib);
    if (warning !== undefined) report.log(warning);
    const cib = translateToNewestSchema(sourceCib);
    const question = getQuestion(values);
    if (report.format === 'json' && question === undefined) throw JSON_NOT_SUPPORTED;
    const failures = values['op-fail'].map(parseFailure);
    const executes = values.simulate || values['in-place'] || failures.length > 0;
    const run = runSimulation({
      cib,
      requestedTime,
      currentTime: systemTime(),
      timeZone: localTimeZone,
      injections: getInjections(values),
      failures,
      lastStep: executes ? 'execute' : needsSchedule(values) ? 'schedule' : 'status',
      sanitized: !source.isLive,
    });
    if (question !== undefined) {
      const input = {
        cib: run.cib,
        now: run.now,
        timeZone: localTimeZone,
        sanitized: !source.isLive,
      };
      printAnswers(input, question, { report, scores: values['show-scores'] });
      return 'ok';
    }
    const view = getView(values);
    for (const step of run.injection?.steps ?? []) {
      if (step.kind === 'rejected') report.error(step.message, { bare: true });
    }
    if (report.format === 'xml') report.xml(...simulationElements(run, view));
    else report.text(formatSimulation(run, view));
    saveFiles(run, { before: cib, values });
    if (values['in-place']) {
      await source.replace(sourceCib, transferStatus(run.execution?.cib ?? run.cib, cib, sourceCib));
    }
    if (run.execution === undefined || run.execution.complete) return 'ok';
    report.error('Transition failed: terminated', { bare: true });
    report.error('An invalid transition was produced', { bare: true });
    return 'error';
  },
};

/** The question of `--why` or `--why-action`. */
function getQuestion({ why, on, 'why-action': key }: Values): Question | undefined {
  if (why !== undefined) return { about: 'resource', resource: why, node: on };
  return key === undefined ? undefined : { about: 'action', key, node: on };
}

function parseTime(text: string | undefined): Instant | undefined {
  if (text === undefined) return undefined;
  const time = parseDate(text, localNow());
  if (time === undefined) throw new ToolError('usage', `Invalid date/time specification: ${text}`);
  return time;
}

/** Whether an option prints or saves the result of the scheduler. */
const needsSchedule = (values: Values): boolean =>
  values.run ||
  values['show-scores'] ||
  values['show-utilization'] ||
  values['save-graph'] !== undefined ||
  values['save-dotfile'] !== undefined;

const getView = (values: Values): SimulationView => ({
  quiet: values.quiet,
  attributes: values['show-attrs'],
  failCounts: values['show-failcounts'],
  scores: values['show-scores'],
  utilization: values['show-utilization'],
  requestedTimeText: values['set-datetime'],
});

function parseBooleanOption(
  name: 'quorum' | 'watchdog',
  text: string | undefined,
): { readonly [key: string]: boolean } {
  if (text === undefined) return {};
  const value = parseBoolean(text);
  if (value === undefined) throw new ToolError('usage', `Invalid value for --${name}: ${text}`);
  return { [name]: value };
}

const getInjections = (values: Values) => ({
  ...parseBooleanOption('quorum', values.quorum),
  ...parseBooleanOption('watchdog', values.watchdog),
  nodesUp: values['node-up'],
  nodesDown: values['node-down'],
  nodesFailed: values['node-fail'],
  ticketsGranted: values['ticket-grant'],
  ticketsRevoked: values['ticket-revoke'],
  ticketsStandby: values['ticket-standby'],
  ticketsActivated: values['ticket-activate'],
  operations: values['op-inject'],
});

function parseFailure(specification: string): InjectedResult {
  const result = parseInjectedResult(specification);
  if (isExpectedFailure(result)) throw new ToolError('usage', result.message);
  return result;
}

function saveFiles(
  run: SimulationRun,
  { before, values }: { readonly before: XmlElement; readonly values: Values },
): void {
  const { schedule, execution, cib } = run;
  const {
    'save-input': inputPath,
    'save-output': outputPath,
    'save-graph': graphPath,
    'save-dotfile': dotPath,
  } = values;
  const format = (element: XmlElement): string => formatXml(element, { pretty: true });
  if (inputPath !== undefined) writeOutputFile(inputPath, format(cib));
  if (graphPath !== undefined && schedule !== undefined) {
    writeOutputFile(graphPath, formatGraph(schedule.graph), { exit: 'io-error' });
  }
  if (dotPath !== undefined && schedule !== undefined) {
    const options = { allActions: values['all-actions'], numbers: values.verbose > 0 };
    writeOutputFile(dotPath, formatDot(drawGraph(schedule.cluster, options)), {
      exit: 'io-error',
      isPublic: true,
    });
  }
  if (outputPath !== undefined) {
    writeOutputFile(outputPath, format(updateVersion(before, execution?.cib ?? cib)));
  }
}

if (import.meta.main) void main(tool);
