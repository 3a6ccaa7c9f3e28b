/**
 * Compares a run of this project with the recordings of Pacemaker. Where the two releases differ from each other, the
 * newer one counts. A fact that follows 2.1 is a difference like any other, and needs its row in the manual.
 * The same holds for the release before this one, and no service may stop that continued with it.
 */
import type { Observation } from './cluster.ts';
import { type Facts, readFacts } from './facts.ts';
import { loadRecording, RELEASES } from './recordings.ts';
import { type AcceptedDifference, listSteps, type Scenario } from './scenario.ts';

const ABSENT = '(absent)';
const PRINTED_DIFFERENCES = 12;

export interface Difference {
  readonly step: number;
  readonly fact: string;
  /** By release. */
  readonly pacemaker: Readonly<Record<string, string>>;
  readonly ours: string;
}

/** Returns the differences that are not accepted. */
export function compareRuns(
  scenario: Scenario,
  observations: readonly Observation[],
  accepted: readonly Omit<AcceptedDifference, 'row'>[],
): readonly Difference[] {
  const recordings = RELEASES.flatMap(release => {
    const recording = loadRecording(scenario, release);
    return recording === undefined ? [] : [{ release, ...recording }];
  });
  if (recordings.length === 0)
    return [{ step: 0, fact: 'recording of this text of the scenario', pacemaker: {}, ours: '' }];
  const isOwn = scenario.reference !== undefined;
  const read = isOwn ? readPromisedFacts : readFacts;
  const differences = observations
    .flatMap((observation, step) => {
      const references = recordings.map(
        ({ release, observations }) => [release, read(observations[step])] as const,
      );
      return compareFacts(step, read(observation), references);
    })
    .filter(difference => !accepted.some(entry => isAccepted(scenario, difference, entry)));
  const stops = (isOwn ? recordings : []).flatMap(recording => listNewStops(observations, recording));
  return [...stops, ...differences];
}

/** The facts that a script relies on: results of commands, actions on services, and the configuration. */
function readPromisedFacts(observation: Observation): Facts {
  const calls = observation.calls.filter(({ action }) => !/^(?:probe|monitor|validate-all)$/.test(action));
  // The ids and times of changes, the tokens of plans, and measured durations.
  const mask = (text: string) =>
    text.replace(/^\w{6}(?: {2}\w{3} +\d+ [\d:]+|(?= is taken))|\b[\da-f]{16}$|about .*/gm, '…');
  const commands = Object.fromEntries(
    Object.entries(observation.commands).map(([index, result]) => [
      index,
      { ...result, output: mask(result.output) },
    ]),
  );
  const isPromised = (name: string) =>
    /^(?:step$|command |calls$|order$|cib (?!cib$|status))/.test(name) && !name.includes('dc-version');
  return new Map([...readFacts({ ...observation, calls, commands })].filter(([name]) => isPromised(name)));
}

/** No entry can accept these differences. */
function listNewStops(
  observations: readonly Observation[],
  reference: { readonly release: string; readonly observations: readonly Observation[] },
): readonly Difference[] {
  const listStops = ({ calls }: Observation) =>
    calls.flatMap(({ action, subject, node }) => (action === 'stop' ? `stops of ${subject} on ${node}` : []));
  return observations.flatMap((observation, step) =>
    [...Map.groupBy(listStops(observation), String)].flatMap(([fact, { length }]) => {
      const earlier = listStops(reference.observations[step]).filter(other => other === fact).length;
      return length > earlier
        ? { step, fact, pacemaker: { [reference.release]: String(earlier) }, ours: String(length) }
        : [];
    }),
  );
}

function compareFacts(
  step: number,
  ours: Facts,
  references: readonly (readonly [string, Facts])[],
): readonly Difference[] {
  const differences: Difference[] = [];
  const compare = (fact: string, value: string, values: readonly (readonly [string, string])[]) => {
    if (values.at(-1)?.[1] !== value)
      differences.push({ step, fact, pacemaker: Object.fromEntries(values), ours: value });
  };
  for (const object of new Set([...references.flatMap(([, facts]) => [...facts.keys()]), ...ours.keys()])) {
    const describe = (facts: Facts) => (facts.has(object) ? 'present' : ABSENT);
    // The object `calls` already lists the calls.
    if (!object.startsWith('call '))
      compare(
        object,
        describe(ours),
        references.map(([release, facts]) => [release, describe(facts)]),
      );
    const fields = ours.get(object);
    const others = references.flatMap(([release, facts]) =>
      facts.has(object) ? [[release, facts.get(object) ?? {}] as const] : [],
    );
    if (fields === undefined || others.length === 0) continue;
    for (const name of new Set([
      ...others.flatMap(([, other]) => Object.keys(other)),
      ...Object.keys(fields),
    ]))
      compare(
        `${object} ${name}`,
        fields[name] ?? ABSENT,
        others.map(([release, other]) => [release, other[name] ?? ABSENT]),
      );
  }
  return differences;
}

const isAccepted = (
  { name }: Scenario,
  difference: Difference,
  { step, fact, pacemaker, ours, follows }: Omit<AcceptedDifference, 'row'>,
): boolean =>
  fact.test(difference.fact) &&
  (step?.test(`${name}/${difference.step}`) ?? true) &&
  (ours?.test(difference.ours) ?? true) &&
  (follows === undefined || difference.pacemaker[follows] === difference.ours) &&
  (pacemaker === undefined || Object.values(difference.pacemaker).some(value => pacemaker.test(value)));

/** A difference that repeats, in later steps or in the same field of other objects, is printed once. */
export function formatDifferences(
  scenario: Scenario,
  differences: readonly Difference[],
  limit = PRINTED_DIFFERENCES,
): string {
  const steps = listSteps(scenario);
  const groups = Map.groupBy(differences, ({ fact, pacemaker, ours }) =>
    JSON.stringify([/^calls |^text /.test(fact) ? fact : fact.split(' ').at(-1), pacemaker, ours]),
  );
  const lines = [`${groups.size} differences`];
  let lastStep = -1;
  for (const [{ step, fact, pacemaker, ours }, ...repetitions] of [...groups.values()].slice(0, limit)) {
    if (step !== lastStep) lines.push(`  step ${step}: ${steps[step]?.title}`);
    lastStep = step;
    lines.push(`    ${fact}${repetitions.length > 0 ? ` (and ${repetitions.length} more)` : ''}`);
    const values = Map.groupBy(Object.entries(pacemaker), ([, value]) => value);
    const sources = [...values].map(([value, entries]) => [
      entries.map(([release]) => release).join(', '),
      value,
    ]);
    for (const [source, value] of [...sources, ['ours', ours]])
      lines.push(`      ${source.padEnd(10)}${value.trimEnd().replaceAll('\n', `\n${' '.repeat(16)}`)}`);
  }
  return lines.join('\n');
}
