import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sumScores } from '../../src/core/scheduler/assign/node-scores.ts';
import { getAddends } from '../../src/core/scheduler/explain/score-reasons.ts';
import type { Schedule } from '../../src/core/scheduler/schedule.ts';
import { readCases, readInput, scheduleCase, skipWithoutCases } from './cases.ts';
import { explainAll, undoCauses } from './why.ts';

/**
 * How many causes can be undone without effect, by kind and case. A number may rise only if an answer names a further true cause.
 * For example, `remote-stale-node-entry` bans a clone. Without that ban, it would still have no primary until its agent sets a score.
 * The list also has the cases that only `PACEMAKER_SOURCE` contains, so measure with that variable before you lower it.
 */
const WITHOUT_EFFECT: Readonly<Record<string, Readonly<Record<string, number>>>> = JSON.parse(
  readFileSync(new URL('./causes-without-effect.json', import.meta.url), 'utf8'),
);

/** Every fourth case is tried; with PACEMAKER_WHY=whole every case, which takes 90 s of processor time. */
const STEP = process.env.PACEMAKER_WHY === 'whole' ? 1 : 4;

type Resource = Schedule['cluster']['resources'][number];
const withMembers = (resource: Resource): readonly Resource[] => [
  resource,
  ...resource.children.flatMap(withMembers),
];

test('in every case, each planned action and each stopped resource has a reason, and scores equal their parts', {
  skip: skipWithoutCases,
}, () => {
  const wrong: string[] = [];
  for (const testCase of readCases()) {
    const plan = scheduleCase(testCase);
    for (const { subject, name, reasons } of explainAll(plan)) {
      if (reasons.length === 0) wrong.push(`${testCase.name}: ${subject} ${name} has no reason`);
    }
    for (const resource of plan.cluster.resources.flatMap(withMembers)) {
      resource.allowedNodes.each(({ node, score }) => {
        const total = getAddends(resource, node).reduce((total, { value }) => sumScores(total, value), 0);
        if (total !== score)
          wrong.push(`${testCase.name}: ${resource.id} on ${node.name} has ${score}, not ${total}`);
      });
    }
  }
  assert.deepEqual(wrong, []);
});

test('undoing a cause alters the decision that it explains, except for the listed causes', {
  skip: skipWithoutCases,
}, () => {
  const counts = new Map<string, number>();
  let all = 0;
  for (const [index, testCase] of readCases().entries()) {
    if (index % STEP !== STEP - 1) continue;
    for (const { kind, effect } of undoCauses(readInput(testCase))) {
      all += 1;
      if (effect !== 'none') continue;
      const name = `${kind} in ${testCase.name}`;
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  const unlisted = [...counts].filter(([name, count]) => count > listedCount(name));
  assert.deepEqual(unlisted, []);
  const withoutEffect = [...counts.values()].reduce((sum, count) => sum + count, 0);
  assert.ok(STEP > 1 || withoutEffect <= all * 0.055, `${withoutEffect} of ${all} causes have no effect`);
});

function listedCount(name: string): number {
  const [kind = '', testCase = ''] = name.split(' in ');
  return WITHOUT_EFFECT[kind]?.[testCase] ?? 0;
}
