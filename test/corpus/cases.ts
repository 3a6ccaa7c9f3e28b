import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { instant } from '../../src/core/base/time.ts';
import { NO_INJECTIONS } from '../../src/core/injection/inject.ts';
import { parseDate } from '../../src/core/model/iso8601.ts';
import { runSimulation } from '../../src/core/rehearsal/simulate.ts';
import { formatScoreLine, isUtilizationLine } from '../../src/core/report/simulation/scores-text.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../src/core/scheduler/schedule.ts';
import { graphElement } from '../../src/core/transition/graph-xml.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { findSchemaWarning } from '../../src/tools/simulate/cib-source.ts';
import { formatSimulation } from '../../src/tools/simulate/text.ts';
import { CONFORMANCE_FOLDER, skipWithoutConformance } from '../support/data/reference-data.ts';

/** A case of Pacemaker's scheduler regression tests, with additional arguments of `crm_simulate`. */
export interface TestCase {
  readonly name: string;
  readonly args: readonly string[];
}

export type Output = 'graph' | 'dot' | 'scores' | 'summary';
export const OUTPUTS: readonly Output[] = ['graph', 'dot', 'scores', 'summary'];

/** A checkout of Pacemaker 3.0.2, which has all cases. The conformance data have only a part. */
const SOURCE = process.env.PACEMAKER_SOURCE || undefined;
const FOLDER =
  SOURCE === undefined ? join(CONFORMANCE_FOLDER, 'scheduler') : resolve(SOURCE, 'cts/scheduler');

/** The option `skip` of a test that reads the cases. */
export const skipWithoutCases: string | false =
  SOURCE === undefined &&
  skipWithoutConformance !== false &&
  `${skipWithoutConformance}, and PACEMAKER_SOURCE is not set`;

export function readCases(): readonly TestCase[] {
  if (SOURCE === undefined) return JSON.parse(readFileSync(join(FOLDER, 'cases.json'), 'utf8'));
  // Pacemaker's test program lists the cases, as in: SchedulerTest("name", "description", ["-t", "2005-020"])
  // The folder has two more inputs. It does not run them, and their expected outputs are those of an old release.
  const program = readFileSync(join(FOLDER, '../cts-scheduler.in'), 'utf8');
  const entries = program.matchAll(/SchedulerTest\("([^"]+)",(?:\s*"[^"]*",\s*(\[[^\]]*\]))?/g);
  const cases = [...entries].map(([, name = '', args = '[]']) => ({ name, args: JSON.parse(args) }));
  assert.notEqual(cases.length, 0, `${SOURCE} is no checkout of Pacemaker 3.0.2`);
  return cases;
}

/** Path of the CIB of a case. */
export const inputPath = (name: string): string => join(FOLDER, 'xml', `${name}.xml`);

const SUFFIX: Readonly<Record<Output, string>> = {
  graph: 'exp',
  dot: 'dot',
  scores: 'scores',
  summary: 'summary',
};
export const readExpected = (name: string, output: Output): string =>
  readFileSync(join(FOLDER, SUFFIX[output], `${name}.${SUFFIX[output]}`), 'utf8');

/** Current time of a case, unless its CIB has an `execution-date` or its arguments a date. */
const NOW = instant(Date.UTC(2026, 5, 1));

function findTime({ args }: TestCase, cib: ReturnType<typeof readCib>): ReturnType<typeof instant> {
  const index = args.indexOf('-t');
  const requested = index < 0 ? undefined : parseDate(args[index + 1] ?? '');
  const recorded = cib.attributes[cib.attributes.indexOf('execution-date') + 1];
  if (requested !== undefined) return requested;
  return cib.attributes.includes('execution-date') ? instant(Number(recorded) * 1000) : NOW;
}

function readCib(name: string) {
  const parsed = parseXml(readFileSync(inputPath(name), 'utf8'));
  if (!parsed.ok) throw new Error(`${name}: ${parsed.message}`);
  return parsed.root;
}

export interface Simulation {
  readonly schedule: Schedule;
  /** Standard error and standard output of `crm_simulate -S`. */
  readonly summary: string;
}

/** The input that `crm_simulate` gives to the scheduler. */
export function readInput(testCase: TestCase): ScheduleInput {
  const cib = readCib(testCase.name);
  return { cib, now: findTime(testCase, cib), sanitized: true };
}

export const scheduleCase = (testCase: TestCase): Schedule => schedule(readInput(testCase));

export function simulateCase(testCase: TestCase, { hasOwnStatus = false } = {}): Simulation {
  const cib = readCib(testCase.name);
  const now = findTime(testCase, cib);
  const dateIndex = testCase.args.indexOf('-t');
  const date = dateIndex < 0 ? undefined : testCase.args[dateIndex + 1];
  const result = runSimulation({
    cib,
    currentTime: NOW,
    requestedTime: date === undefined ? undefined : now,
    injections: NO_INJECTIONS,
    failures: [],
    lastStep: 'execute',
    hasOwnStatus,
    sanitized: true,
  });
  assert.ok(result.schedule);
  return {
    schedule: result.schedule,
    summary: `${findSchemaWarning(cib) ?? ''}\n${formatSimulation(result, { ...SUMMARY_VIEW, requestedTimeText: date })}`,
  };
}

const SUMMARY_VIEW = {
  quiet: false,
  attributes: false,
  failCounts: false,
  scores: false,
  utilization: false,
  pending: false,
};

/** The outputs as Pacemaker's tests compare them: without blanks, and with sorted lines in DOT files and scores. */
export function formatOutputs({
  schedule: plan,
  summary,
}: Simulation): Readonly<Record<Output, readonly string[]>> {
  return {
    graph: graphLines(formatXml(graphElement(plan.graph), { pretty: true })),
    dot: dotLines(plan),
    scores: plan.scores
      .filter(line => !isUtilizationLine(line))
      .map(formatScoreLine)
      .map(removeBlanks)
      .sort(),
    summary: textLines(summary),
  };
}

const removeBlanks = (line: string): string => line.replace(/\s+/g, '');

export function readExpectedLines(name: string, output: Output): readonly string[] {
  const text = readExpected(name, output);
  if (output === 'graph') return graphLines(text);
  const lines = [...textLines(text)];
  if (output === 'summary') return lines;
  if (output === 'dot') return [...new Set(lines.slice(1, -1))].sort();
  return lines.sort();
}

const textLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .map(removeBlanks)
    .filter(line => line !== '');

const graphLines = (text: string): readonly string[] =>
  text
    .replaceAll(/crm_feature_set="[^"]*"/g, '')
    .replaceAll(/batch-limit="[0-9]*"/g, '')
    .split('\n')
    .map(removeBlanks)
    .filter(line => line !== '');

function dotLines({ drawing }: Schedule): readonly string[] {
  const lines = [
    ...drawing.actions.map(
      action => `"${action.name}"[style=${action.style}color="${action.color}"fontcolor="${action.font}"]`,
    ),
    ...drawing.edges.map(edge => `"${edge.from}"->"${edge.to}"[style=${edge.style}]`),
  ].map(removeBlanks);
  return [...new Set(lines)].sort();
}

export const isEqual = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((line, index) => line === right[index]);
