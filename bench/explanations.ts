/**
 * Measures the cost of recording the origins of scores and actions, which explanations need. Compares the scheduler
 * with a copy that does not record them, on the same CIBs, in turns, in one process. Fails if the cost is 10 % or more.
 * Needs the CIB generator of the conformance folder.
 *
 *   node bench/explanations.ts [--size 16x1000] [--kinds primitives,groups,…] [--states stopped,running] [--rounds 9]
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { instant } from '../src/core/base/time.ts';
import { schedule } from '../src/core/scheduler/schedule.ts';
import type { XmlElement } from '../src/core/xml/element.ts';
import { parseXml } from '../src/core/xml/parse.ts';
import { CONFORMANCE_FOLDER } from '../src/testing/reference-data.ts';

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '16x1000' },
    kinds: { type: 'string', default: 'primitives,groups,clones,promotable,colocated,ordered,mixed,bundles' },
    states: { type: 'string', default: 'stopped,running' },
    rounds: { type: 'string', default: '9' },
  },
});
const fromRoot = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url));
const generator = join(CONFORMANCE_FOLDER, 'scale-cib.mjs');

/** Statements that record an origin: of a score, an ordering, or the need or obstacle of an action. */
const ORIGIN_ASSIGNMENT = /^ *[\w.]+\.(?:addends|demand|obstacle|origin) (?:\?\?)?= .*;\n/gm;

/** Loads a copy of the scheduler without these statements. */
async function loadWithoutOrigins(folder: string): Promise<typeof schedule> {
  cpSync(fromRoot('src/core'), join(folder, 'core'), { recursive: true });
  symlinkSync(fromRoot('node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  const scheduler = join(folder, 'core/scheduler');
  let removed = 0;
  for (const file of readdirSync(scheduler, { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.ts')) continue;
    const path = join(scheduler, file);
    const source = readFileSync(path, 'utf8');
    removed += source.match(ORIGIN_ASSIGNMENT)?.length ?? 0;
    writeFileSync(path, source.replaceAll(ORIGIN_ASSIGNMENT, ''));
  }
  if (removed < MIN_ASSIGNMENTS) throw new Error(`only ${removed} statements found that record origins`);
  const module: { schedule: typeof schedule } = await import(
    pathToFileURL(join(scheduler, 'schedule.ts')).href
  );
  return module.schedule;
}

/** With fewer matches the pattern no longer fits the source. */
const MIN_ASSIGNMENTS = 8;

function generateCib(folder: string, kind: string, state: string): XmlElement {
  const [nodes = '', resources = ''] = values.size.split('x');
  const file = join(folder, 'cib.xml');
  const size = ['--nodes', nodes, '--resources', resources];
  const result = spawnSync(
    process.execPath,
    [generator, ...size, '--kind', kind, '--state', state, '--out', file],
    {
      encoding: 'utf8',
    },
  );
  if (result.status !== 0) throw new Error(result.stderr);
  const parsed = parseXml(readFileSync(file, 'utf8'));
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.root;
}

function measurePlan(scheduler: typeof schedule, cib: XmlElement): number {
  const start = process.cpuUsage();
  scheduler({ cib, now: instant(Date.now()) });
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

const formatMilliseconds = (value: number, width: number): string => value.toFixed(0).padStart(width);

const folder = mkdtempSync(join(tmpdir(), 'bench-explanations-'));
try {
  const scheduleWithoutOrigins = await loadWithoutOrigins(folder);
  let total = 0;
  let totalWithout = 0;
  console.log(`${' '.repeat(24)} with ms  without    cost`);
  for (const kind of values.kinds.split(','))
    for (const state of values.states.split(',')) {
      const cib = generateCib(folder, kind, state);
      const schedulers = [schedule, scheduleWithoutOrigins] as const;
      for (const scheduler of schedulers) measurePlan(scheduler, cib);
      let best = Number.POSITIVE_INFINITY;
      let bestWithout = Number.POSITIVE_INFINITY;
      for (let round = 0; round < Number(values.rounds); round += 1) {
        // The first run of a round also pays for garbage of the run before it, so the order alternates.
        for (const scheduler of round % 2 === 0 ? schedulers : schedulers.toReversed()) {
          const time = measurePlan(scheduler, cib);
          if (scheduler === schedule) best = Math.min(best, time);
          else bestWithout = Math.min(bestWithout, time);
        }
      }
      total += best;
      totalWithout += bestWithout;
      const cost = `${(100 * (best / bestWithout - 1)).toFixed(1)} %`;
      const label = `${kind} ${state}`.padEnd(24);
      console.log(
        `${label} ${formatMilliseconds(best, 7)} ${formatMilliseconds(bestWithout, 8)} ${cost.padStart(8)}`,
      );
    }
  const cost = 100 * (total / totalWithout - 1);
  const label = 'all'.padEnd(24);
  console.log(
    `${label} ${formatMilliseconds(total, 7)} ${formatMilliseconds(totalWithout, 8)} ${cost.toFixed(1).padStart(6)} %`,
  );
  if (cost >= 10) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}
