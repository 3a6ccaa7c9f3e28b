/**
 * Compares this scheduler with the `crm_simulate` of an installed Pacemaker, on random configurations. Prints the kinds
 * of output that differ, with the seeds. Differences that known changes between the versions may explain are listed
 * separately. For a single seed it prints the lines that differ; `--write` also saves the configuration.
 *
 *   node bench/differential.ts [--seeds 0..200] [--reference /usr/sbin/crm_simulate] [--write FILE]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { instant } from '../src/core/base/time.ts';
import { NO_INJECTIONS } from '../src/core/injection/inject.ts';
import { runSimulation } from '../src/core/rehearsal/simulate.ts';
import { graphElement } from '../src/core/transition/graph-xml.ts';
import type { XmlElement } from '../src/core/xml/element.ts';
import { formatXml } from '../src/core/xml/format.ts';
import { formatSimulation } from '../src/tools/simulate/text.ts';
import { CURRENT_TIME } from '../test/support/data/random-cib/history.ts';
import { generateCib } from '../test/support/data/random-cib/random-cib.ts';
import { findKnownDifferences, normalizeWording } from './known-differences.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '0..200' },
    reference: { type: 'string', default: '/usr/sbin/crm_simulate' },
    write: { type: 'string' },
  },
});
const [first = 0, end = first + 1] = values.seeds.split('..').map(Number);

type Parts = Readonly<Record<string, readonly string[]>>;

const PARTS = ['current', 'scores', 'summary', 'execution', 'revised', 'graph'] as const;
const HEADINGS = /^(Transition Summary|Executing Cluster|Revised Cluster)/m;
const VIEW = {
  quiet: false,
  attributes: false,
  failCounts: false,
  scores: false,
  utilization: false,
};

const folder = mkdtempSync(join(tmpdir(), 'differential-'));
const tally = new Map<string, number[]>();
for (let seed = first; seed < end; seed += 1) {
  const kind = compare(seed);
  tally.set(kind, [...(tally.get(kind) ?? []), seed]);
}
rmSync(folder, { recursive: true });
for (const [kind, seeds] of [...tally].sort(([, left], [, right]) => right.length - left.length)) {
  console.log(
    `${String(seeds.length).padStart(6)} ${kind}${kind === 'same' ? '' : `: ${seeds.slice(0, 12)}`}`,
  );
}

function compare(seed: number): string {
  const cib = generateCib(seed);
  if (values.write !== undefined) writeFileSync(values.write, formatXml(cib, { pretty: true }));
  const reference = runReference(cib);
  if (reference === undefined) return 'the reference fails';
  const own = runOwn(cib);
  const differences = PARTS.filter(part => !isEqual(own[part], reference[part]));
  if (end - first === 1) for (const part of differences) printDifference(part, own[part], reference[part]);
  if (differences.length === 0) return 'same';
  const rules = findKnownDifferences(cib);
  return rules.length === 0 ? differences.join(' ') : `known (${rules.join('; ')})`;
}

function runOwn(cib: XmlElement): Parts {
  const clock = instant(CURRENT_TIME * 1000);
  const run = runSimulation({
    cib,
    currentTime: clock,
    requestedTime: undefined,
    injections: NO_INJECTIONS,
    failures: [],
    lastStep: 'execute',
    sanitized: true,
  });
  if (run.schedule === undefined) throw new Error('the simulation has no plan');
  const graph = formatXml(graphElement(run.schedule.graph), { pretty: true });
  const scores = formatSimulation(run, { ...VIEW, quiet: true, scores: true });
  return splitOutput(formatSimulation(run, VIEW), scores, graph);
}

function runReference(cib: XmlElement): Parts | undefined {
  const input = join(folder, 'input.xml');
  const graph = join(folder, 'graph.xml');
  writeFileSync(input, formatXml(cib));
  rmSync(graph, { force: true });
  const text = runCommand(['-x', input, '-S', '-G', graph]);
  const scores = runCommand(['-x', input, '-S', '-s', '-Q']);
  if (text === undefined || scores === undefined || !existsSync(graph)) return undefined;
  return splitOutput(text, scores, readFileSync(graph, 'utf8'));
}

function runCommand(args: readonly string[]): string | undefined {
  const { stdout, status } = spawnSync(values.reference, args, {
    encoding: 'utf8',
    env: { LC_ALL: 'C', TZ: 'UTC' },
    timeout: 10_000,
  });
  // Exit status 1: the simulated transition was not completed.
  return status === 0 || status === 1 ? stdout : undefined;
}

/** Splits the output into parts, as lines without blanks. Scores are sorted, version numbers are removed. */
function splitOutput(text: string, scores: string, graph: string): Parts {
  const pieces = removeRemarks(text).split(HEADINGS);
  const [current = ''] = pieces;
  const under = (heading: string) => pieces[pieces.indexOf(heading) + 1] ?? '';
  return {
    current: normalizeLines(current),
    scores: [...normalizeLines(removeRemarks(scores))].sort(),
    summary: normalizeLines(under('Transition Summary')),
    execution: normalizeLines(under('Executing Cluster')),
    revised: normalizeLines(under('Revised Cluster')),
    graph: normalizeLines(
      graph
        .replaceAll(/(?:crm_feature_set|batch-limit|transition_id)="[^"]*"/g, '')
        .replace('stonith-timeout=', 'fencing-timeout='),
    ),
  };
}

function removeRemarks(text: string): string {
  return text.replace(/^(?:Only 'private' parameters|Using the original execution date).*\n/gm, '');
}

function normalizeLines(text: string): readonly string[] {
  return normalizeWording(text.split('\n').map(line => line.replaceAll(/\s+/g, '')));
}

function isEqual(left: readonly string[] = [], right: readonly string[] = []): boolean {
  return left.length === right.length && left.every((line, index) => line === right[index]);
}

function printDifference(part: string, own: readonly string[] = [], reference: readonly string[] = []): void {
  console.log(`${part}:`);
  for (const line of own) if (!reference.includes(line)) console.log(`  own:       ${line}`);
  for (const line of reference) if (!own.includes(line)) console.log(`  reference: ${line}`);
}
