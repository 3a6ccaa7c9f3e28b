import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { translateToNewestSchema } from '../../src/core/cib/upgrade/upgrade.ts';
import { NO_INJECTIONS } from '../../src/core/injection/inject.ts';
import { parseDate } from '../../src/core/model/iso8601.ts';
import { runSimulation } from '../../src/core/rehearsal/simulate.ts';
import { formatDot } from '../../src/core/report/simulation/dot-text.ts';
import { graphElement } from '../../src/core/transition/graph-xml.ts';
import { attribute, attributePairs, child, type XmlElement } from '../../src/core/xml/element.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { formatSimulation } from '../../src/tools/simulate/text.ts';
import { CONFORMANCE_FOLDER } from '../support/data/reference-data.ts';

/** A random cluster state, and Pacemaker's output for it. */
export interface RandomCase {
  readonly name: string;
  /** Names of the rules by which the decisions differed when the case was recorded. */
  readonly classes: readonly string[];
  readonly xml: string;
  /** Current time, as text. */
  readonly time: string;
  /** Standard output of `crm_simulate -S`. */
  readonly summary: string;
  /** Standard output of `crm_simulate -sSQ`. */
  readonly scores: string;
  readonly dot: string;
  /** The transition graph as XML. */
  readonly exp: string;
  /** Exit statuses of the two commands. */
  readonly status: readonly [number, number];
}

type Aspect = 'summary' | 'scores' | 'dot' | 'graph';
export const ASPECTS: readonly Aspect[] = ['summary', 'scores', 'dot', 'graph'];
type Lines = Readonly<Record<Aspect, readonly string[]>>;

const FOLDER = join(CONFORMANCE_FOLDER, 'random');

export function* readRandomCases(): Generator<RandomCase> {
  const files = readdirSync(FOLDER).filter(name => name.endsWith('.json.br'));
  for (const file of files.sort()) {
    yield* JSON.parse(brotliDecompressSync(readFileSync(join(FOLDER, file))).toString()) as RandomCase[];
  }
}

export const expectedLines = ({ summary, scores, dot, exp, status }: RandomCase): Lines => ({
  summary: [...textLines(summary), `exit status ${status[0]}`],
  scores: textLines(scores).sort(),
  dot: [...new Set(textLines(dot))].sort(),
  graph: graphLines(readXml(exp)),
});

const VIEW = { quiet: false, attributes: false, failCounts: false, scores: false, utilization: false };

export function simulateRandomCase({ xml, time }: RandomCase): Lines {
  const requestedTime = parseDate(time);
  assert.ok(requestedTime);
  const run = runSimulation({
    cib: translateToNewestSchema(readXml(xml)),
    currentTime: requestedTime,
    requestedTime,
    injections: NO_INJECTIONS,
    failures: [],
    lastStep: 'execute',
    sanitized: true,
  });
  assert.ok(run.schedule);
  const summary = formatSimulation(run, { ...VIEW, requestedTimeText: time });
  return {
    summary: [...textLines(summary), `exit status ${run.execution?.complete ? 0 : 1}`],
    scores: textLines(formatSimulation(run, { ...VIEW, quiet: true, scores: true })).sort(),
    dot: [...new Set(textLines(formatDot(run.schedule.drawing)))].sort(),
    graph: graphLines(graphElement(run.schedule.graph)),
  };
}

function readXml(text: string): XmlElement {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
}

const textLines = (text: string): string[] =>
  text
    .split('\n')
    .map(line => line.replace(/\s+/g, ''))
    .filter(line => line !== '');

/** The settings and actions of a transition graph, and the inputs of each action, without the numbers of both. */
function graphLines(graph: XmlElement): readonly string[] {
  const lines = [describe({ ...graph, children: [] })];
  for (const synapse of graph.children) {
    const actions = child(synapse, 'action_set')?.children ?? [];
    const triggers = child(synapse, 'inputs')?.children ?? [];
    const name = actions.map(nameAction).join(', ');
    const priority = attribute(synapse, 'priority') ?? 0;
    for (const action of actions) lines.push(`${name}: priority ${priority} ${describe(action)}`);
    for (const input of triggers.flatMap(({ children }) => children))
      lines.push(`${name}: after ${nameAction(input)}`);
  }
  return lines.sort();
}

function nameAction(action: XmlElement): string {
  const key = attribute(action, 'internal_operation_key') ?? attribute(action, 'operation_key') ?? '';
  return `${action.name} ${key} ${attribute(action, 'on_node') ?? ''}`;
}

/** Attributes that depend on the version of Pacemaker or on the order of the actions. */
const IGNORED: ReadonlySet<string> = new Set(['crm_feature_set', 'batch-limit']);

function describe(element: XmlElement): string {
  const attributes = [...attributePairs(element)]
    .filter(([name]) => !IGNORED.has(name) && (name !== 'id' || element.name === 'primitive'))
    .map(([name, value]) => `${name}="${value}"`);
  return `${element.name} ${attributes.sort().join(' ')}${element.children.map(child => ` (${describe(child)})`).join('')}`;
}
