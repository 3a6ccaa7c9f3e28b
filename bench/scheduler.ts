/**
 * Measures the scheduler against an installed `crm_simulate`, on the same generated CIBs:
 *
 * - processor time and peak memory of the whole process,
 * - processor time in a process that has scheduled the same CIB before, as in a daemon (`warm`),
 * - the same after a change of one resource and one history entry (`changed`).
 *
 * Then it prints how the time grows with the number of resources, as an exponent. A kind with a number has groups or
 * chains of that length: `groups:3000,colocated:3000,ordered:5000`. The kind `remote` has remote nodes. Builds the
 * project first; needs GNU time.
 *
 *   node bench/scheduler.ts [--sizes 3x10,16x250,16x1000] [--kinds primitives,…,remote] [--states stopped,running]
 *                           [--mode R|S] [--reference /usr/sbin/crm_simulate|none] [--rounds 12] [--timeout 60]
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { instant } from '../src/core/base/time.ts';
import { schedule } from '../src/core/scheduler/schedule.ts';
import { findPath, updateElementAt } from '../src/core/xml/edit.ts';
import { attribute, withAttribute, type XmlElement } from '../src/core/xml/element.ts';
import { formatXml } from '../src/core/xml/format.ts';
import { parseXml } from '../src/core/xml/parse.ts';
import { createLargeCib } from '../test/support/data/large-cib.ts';
import { createRemoteCib } from './remote-cib.ts';

const { values } = parseArgs({
  options: {
    sizes: { type: 'string', default: '3x10,16x250,16x1000' },
    kinds: { type: 'string', default: 'primitives,groups,clones,promotable,colocated,ordered,mixed,bundles' },
    states: { type: 'string', default: 'stopped,running' },
    mode: { type: 'string', default: 'R' },
    reference: { type: 'string', default: '/usr/sbin/crm_simulate' },
    rounds: { type: 'string', default: '12' },
    timeout: { type: 'string', default: '60' },
  },
});
const fromRoot = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url));
/** Number of cluster nodes for the kind `remote`. */
const HOSTS = 16;

interface Cost {
  /** User and system time. */
  readonly seconds: number;
  /** Peak memory in MiB. */
  readonly memory: number;
}

function measureCommand(command: string, file: string): Cost | undefined {
  const args = ['-f', '%U %S %M', 'timeout', values.timeout, command, `-${values.mode}`, '-Q', '-x', file];
  const { stderr, status } = spawnSync('time', args, {
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const figures = /(\S+) (\S+) (\d+)\s*$/.exec(stderr);
  if (status !== 0 || figures === null) return undefined;
  return { seconds: Number(figures[1]) + Number(figures[2]), memory: Number(figures[3]) / 1024 };
}

/** Shortest processor time, in seconds, to schedule a parsed CIB and create the graph. */
function measurePlans(rounds: number, cibOf: (round: number) => XmlElement): number {
  let best = Number.POSITIVE_INFINITY;
  for (let round = 0; round < rounds; round += 1) {
    const cib = cibOf(round);
    const start = process.cpuUsage();
    const plan = schedule({ cib, now: instant(Date.now()) });
    // The graph is created when it is first read.
    if (plan.graph.synapses.length < 0) throw new Error('the graph has a negative size');
    const { user, system } = process.cpuUsage(start);
    best = Math.min(best, (user + system) / 1e6);
  }
  return best;
}

/** Sets an attribute of the first matching element to a new value. */
function changeAttribute(
  cib: XmlElement,
  name: string,
  round: number,
  matches: (element: XmlElement) => boolean,
): XmlElement {
  const path = findPath(cib, matches);
  return path === undefined
    ? cib
    : updateElementAt(cib, path, element => withAttribute(element, name, `${name}-${round}`));
}

function changeOneResource(cib: XmlElement, round: number): XmlElement {
  const configured = changeAttribute(cib, 'value', round, element => {
    return element.name === 'nvpair' && ['fake', 'server'].includes(attribute(element, 'name') ?? '');
  });
  return changeAttribute(configured, 'exec-time', round, element => element.name === 'lrm_rsc_op');
}

interface Row {
  readonly nodes: number;
  readonly resources: number;
  readonly reference: Cost | undefined;
  readonly own: Cost | undefined;
  readonly warm: number;
  readonly changed: number;
}

function measure(size: string, kind: string, state: string): Row {
  const [nodes = 0, resources = 0] = size.split('x').map(Number);
  const folder = mkdtempSync(join(tmpdir(), 'bench-scheduler-'));
  const file = join(folder, 'cib.xml');
  try {
    if (kind === 'remote') writeFileSync(file, createRemoteCib({ hosts: HOSTS, remotes: nodes, resources }));
    else
      writeFileSync(
        file,
        formatXml(createLargeCib({ nodes, resources, isRunning: state === 'running', ...parseKind(kind) }), {
          pretty: true,
        }),
      );
    const reference = values.reference === 'none' ? undefined : measureCommand(values.reference, file);
    const own = measureCommand(fromRoot('bin/crm_simulate'), file);
    const parse = parseXml(readFileSync(file, 'utf8'));
    if (!parse.ok) throw new Error(`${file}: ${JSON.stringify(parse)}`);
    let cib = parse.root;
    const rounds = Number(values.rounds);
    const warm = measurePlans(rounds, () => cib);
    const changed = measurePlans(Math.ceil(rounds / 2), round => {
      cib = changeOneResource(cib, round);
      return cib;
    });
    return { nodes, resources, reference, own, warm, changed };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function parseKind(text: string): { readonly kind: string; readonly length?: number } {
  const [kind = text, length] = text.split(':');
  return { kind, ...(length === undefined ? {} : { length: Number(length) }) };
}

const formatColumn = (value: number | undefined, digits: number, width = 8): string =>
  (value === undefined ? '-' : value.toFixed(digits)).padStart(width);
const ratio = (left: number | undefined, right: number | undefined): number | undefined =>
  left === undefined || right === undefined ? undefined : left / right;

function printRow(label: string, { reference, own, warm, changed }: Row): void {
  const processes = [reference, own]
    .map(cost => `${formatColumn(cost?.seconds, 2)} ${formatColumn(cost?.memory, 0)}`)
    .join(' ');
  const ratios = [own?.seconds, warm].map(seconds => formatColumn(ratio(reference?.seconds, seconds), 1));
  const memory = formatColumn(ratio(reference?.memory, own?.memory), 1);
  console.log(
    `${label} ${processes} ${formatColumn(warm, 3)} ${formatColumn(changed, 3)} ${ratios.join(' ')} ${memory}`,
  );
}

/** Prints the exponent with which time grows with the number of resources, at the same number of nodes. */
function printGrowth(label: string, rows: readonly Row[]): void {
  const countRows = ({ nodes }: Row): number => rows.filter(row => row.nodes === nodes).length;
  const maxCount = Math.max(...rows.map(countRows));
  const comparable = rows.filter(row => countRows(row) === maxCount);
  const [first, last] = [comparable[0], comparable.at(-1)];
  if (first === undefined || last === undefined || first.resources >= last.resources) return;
  const exponent = (secondsOf: (row: Row) => number | undefined): string => {
    const growth = ratio(secondsOf(last), secondsOf(first));
    return formatColumn(growth && Math.log(growth) / Math.log(last.resources / first.resources), 2);
  };
  const times = [
    exponent(row => row.reference?.seconds),
    exponent(row => row.own?.seconds),
    exponent(row => row.warm),
  ];
  console.log(`${label} ${times.join(' ')}`);
}

if (spawnSync('sh', [fromRoot('scripts/build')]).status !== 0) throw new Error('the build failed');
const label = (...words: readonly string[]): string => words.join(' ').padEnd(30);
const table = new Map<string, Row[]>();
console.log(
  `${label('')} ref CPU s ref MiB own CPU s own MiB  warm s  changed  process     warm   memory (reference / own)`,
);
for (const kind of values.kinds.split(','))
  for (const state of kind === 'remote' ? ['running'] : values.states.split(','))
    for (const size of values.sizes.split(',')) {
      const row = measure(size, kind, state);
      printRow(label(size, kind, state), row);
      table.set(label(kind, state), [...(table.get(label(kind, state)) ?? []), row]);
    }
console.log(`\n${label('exponent of growth')}      ref      own     warm`);
for (const [name, rows] of table) printGrowth(name, rows);
