/** The command `npm run twin`: see docs/internals/twin-runs.md. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findObstacle } from '../lab/hosts.ts';
import { ACCEPTED } from './accepted.ts';
import type { Observation } from './cluster.ts';
import { compareRuns, formatDifferences } from './compare.ts';
import { drawScenarios } from './draw.ts';
import { readFacts } from './facts.ts';
import { type Product, selectOurs, selectRelease } from './lab/products.ts';
import { runOnLabs } from './lab/run-on-labs.ts';
import {
  CACHE_FOLDER,
  listReferences,
  loadRecording,
  RELEASES,
  type Source,
  saveRecording,
} from './recordings.ts';
import { findReplayObstacle, listUnobserved, replayScenario } from './replay/replay.ts';
import { listSteps, loadTopics, type Scenario } from './scenario.ts';
import { digestRealMetadata } from './stand-ins.ts';

const USAGE = `Usage: npm run twin -- COMMAND [OPTIONS] [TOPIC | SCENARIO | PREFIX* | drawn-SEED[..SEED]]...

  list      the scenarios and their recordings
  record    run Debian's Pacemaker or the release before on lab hosts, for the scenarios without a recording
              --release ${RELEASES.join('|')} (default: all)   --again: also for those with one
              --packages FOLDER: has the package of the release before (default: build it from git)
  lab       run this project on lab hosts, and compare
              --packages FOLDER: install its packages (default: copy the files of the last "npm run build")
  replay    run this project on the simulator, and compare
  compare   compare the last run again
              --source lab|replay
  show      print the facts of a recording or of the last run
              --source RELEASE|lab|replay   --fact PATTERN   --raw

  --labs N  labs side by side (default: 2)
  --all     print all differences of a scenario
  --without-replay  select only the scenarios that the simulator cannot replay`;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: 'string' },
    again: { type: 'boolean' },
    packages: { type: 'string' },
    source: { type: 'string' },
    fact: { type: 'string', default: '^calls |^command ' },
    raw: { type: 'boolean' },
    labs: { type: 'string', default: '2' },
    'without-replay': { type: 'boolean' },
    all: { type: 'boolean' },
  },
});
const [command, ...selectors] = positionals;
const topics = await loadTopics();
const accepted = [...ACCEPTED, ...[...topics.values()].flatMap(topic => topic.accepted ?? [])];

function selectScenarios(): readonly Scenario[] {
  const written = [...topics.values()].flatMap(topic => topic.scenarios);
  if (selectors.length === 0) return written;
  return selectors.flatMap(selector => {
    const [, first, last = first] = /^drawn-(\d+)(?:\.\.(\d+))?$/.exec(selector) ?? [];
    if (first !== undefined) return drawScenarios(Number(first), Number(last));
    const selected =
      topics.get(selector)?.scenarios ??
      written.filter(({ name }) =>
        selector.endsWith('*') ? name.startsWith(selector.slice(0, -1)) : name === selector,
      );
    if (selected.length === 0) throw new Error(`no topic or scenario is named ${selector}`);
    return selected;
  });
}

function fail(scenario: Scenario, text: string): void {
  console.log(`FAILED   ${scenario.name}: ${text}`);
  process.exitCode = 1;
}

function printComparison(scenario: Scenario, observations: readonly Observation[]): void {
  const unobserved = observations[0]?.hosts === undefined ? listUnobserved(scenario) : [];
  const differences = compareRuns(scenario, observations, [...accepted, ...unobserved]);
  if (differences.length === 0) console.log(`agrees   ${scenario.name}`);
  else fail(scenario, formatDifferences(scenario, differences, options.all ? Infinity : undefined));
}

function runOnHosts(
  scenarios: readonly Scenario[],
  source: Source,
  selectProduct: (folder: string) => Product,
  print: typeof printComparison,
): Promise<void> {
  const obstacle = findObstacle();
  if (obstacle !== undefined) throw new Error(obstacle);
  return runOnLabs({
    scenarios,
    labs: Number(options.labs),
    selectProduct,
    findLogFolder: ({ name }) => join(CACHE_FOLDER, 'logs', source, name),
    report: (scenario, observations) => {
      if (observations instanceof Error) return fail(scenario, observations.message);
      saveRecording(scenario, source, { metadataDigest: digestRealMetadata(scenario), observations });
      print(scenario, observations);
    },
  });
}

async function record(scenarios: readonly Scenario[]): Promise<void> {
  for (const release of RELEASES.filter(name => (options.release ?? name) === name)) {
    const needed = scenarios.filter(
      scenario =>
        listReferences(scenario).includes(release) &&
        (options.again || loadRecording(scenario, release) === undefined),
    );
    if (needed.length === 0) continue;
    await runOnHosts(
      needed,
      release,
      folder => selectRelease(release, options.packages, folder),
      (scenario, observations) => {
        const notes = observations.flatMap(({ timeouts, commands }, step) => [
          ...timeouts.map(name => `; step ${step}: timeout for ${name}`),
          ...Object.values(commands).flatMap(({ status }) =>
            status === 0 ? [] : `; step ${step}: exit status ${status}`,
          ),
        ]);
        console.log(`recorded ${scenario.name} on ${release}${notes.join('')}`);
      },
    );
  }
}

async function replay(scenario: Scenario): Promise<void> {
  const obstacle = findReplayObstacle(scenario);
  if (obstacle !== undefined) return console.log(`skipped  ${scenario.name}: ${obstacle}`);
  const { observations, log } = await replayScenario(scenario);
  saveRecording(scenario, 'replay', { metadataDigest: '', observations });
  const folder = join(CACHE_FOLDER, 'logs', 'replay');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${scenario.name}.log`), `${log.join('\n')}\n`);
  printComparison(scenario, observations);
}

function show(scenario: Scenario): void {
  const source = (options.source ?? listReferences(scenario)[0]) as Source;
  const observations = loadRecording(scenario, source)?.observations ?? [];
  if (observations.length === 0) fail(scenario, `nothing is recorded for ${source}`);
  for (const [index, observation] of observations.entries()) {
    console.log(`${scenario.name}/${index}: ${listSteps(scenario)[index]?.title}`);
    if (options.raw)
      console.log(observation.cib, observation.statusText, observation.statusXml, observation.calls);
    else
      for (const [object, fields] of readFacts(observation))
        for (const [name, value] of Object.entries(fields))
          if (new RegExp(options.fact).test(`${object} ${name}`))
            console.log(`  ${object} ${name}: ${value}`);
  }
}

async function main(): Promise<void> {
  const scenarios = selectScenarios().filter(
    scenario => !options['without-replay'] || findReplayObstacle(scenario) !== undefined,
  );
  switch (command) {
    case 'list':
      for (const scenario of scenarios)
        console.log(scenario.name, ...RELEASES.filter(release => loadRecording(scenario, release)));
      return;
    case 'record':
      return record(scenarios);
    case 'lab':
      return runOnHosts(scenarios, 'lab', folder => selectOurs(options.packages, folder), printComparison);
    case 'replay':
      for (const scenario of scenarios)
        await replay(scenario).catch((error: Error) => fail(scenario, `${error.stack}`));
      return;
    case 'compare':
      for (const scenario of scenarios) {
        const run = loadRecording(scenario, (options.source ?? 'lab') as Source);
        if (run === undefined) fail(scenario, 'it has not run yet');
        else printComparison(scenario, run.observations);
      }
      return;
    case 'show':
      return scenarios.forEach(show);
    default:
      throw new Error(USAGE);
  }
}

await main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 2;
});
