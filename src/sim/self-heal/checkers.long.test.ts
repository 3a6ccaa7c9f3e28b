/** Each test takes one rule out of the healing. Its accident passes with the rule, and a checker fails it without. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HealingNotes } from '../../core/cib/healing-notes.ts';
import type { ComputedTransition } from '../../core/daemons/contract.ts';
import { describeTransition } from '../../core/healing/compute-transition.ts';
import { heal } from '../../core/healing/heal.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import type { Bug } from '../bugs.ts';
import { failFor, HEALING_OPERATIONS, toStage } from '../sweep/healing-operations.ts';
import { type Operation, service } from '../sweep/operations.ts';
import { runTrial, type TrialResult } from '../sweep/trial.ts';
import { startByHand, stopForRepair } from './accidents.ts';
import { removeElements } from './outlook.ts';

function changeResult(change: (result: ComputedTransition, input: ScheduleInput) => ComputedTransition): Bug {
  let input: ScheduleInput | undefined;
  return {
    name: 'rule-missing',
    description: 'the healing lacks a rule',
    supervisorEffect: effect => {
      if (effect.kind === 'compute-transition') input = effect;
      return [effect];
    },
    supervisorEvent: event =>
      event.kind === 'transition-computed' && input
        ? [{ ...event, result: change(event.result, input) }]
        : [event],
  };
}

/** The scheduler still has these elements. */
const hideFromHealing = (isHidden: (xml: XmlElement) => boolean): Bug =>
  changeResult(({ graph }, input) => {
    const blind = describeTransition(heal({ ...input, cib: removeElements(input.cib, isHidden) }));
    return { ...blind, graph: { ...blind.graph, synapses: graph.synapses } };
  });

const changeNotes = (change: (notes: HealingNotes) => HealingNotes): Bug =>
  changeResult(({ healing, ...result }) => ({
    ...result,
    ...(healing && { healing: { ...healing, notes: change(healing.notes) } }),
  }));

function expectSuccess(operation: Operation): TrialResult {
  const result = runTrial({ ...operation, selfHeal: true }, []);
  assert.equal(result.violation, undefined);
  return result;
}

const findViolation = (operation: Operation, bug: Bug): string =>
  runTrial({ ...operation, selfHeal: true, bug }, []).violation ?? 'none';

const WEB = service('web', 'n2');
const ONLY_ON_N2 = 'location only web rule -inf: #uname ne n2\n';

test('a cluster that makes no retry does not settle', () => {
  const operation = HEALING_OPERATIONS['retry-start'];
  expectSuccess(operation);
  const bug = hideFromHealing(xml => attribute(xml, 'name') === 'self-heal');
  assert.match(findViolation(operation, bug), /^settling: not healed.* web starts on n2/);
});

test('a retry that displaces a running service is detected', () => {
  const operation = {
    configuration: `${WEB}${ONLY_ON_N2}${service('batch', 'n2')}colocation apart -inf: batch web\n`,
    begin: failFor('web', ['start']),
    stops: ['batch'],
  };
  const { allowances } = expectSuccess(operation);
  assert.ok(allowances.includes('interrupting-retry'));
  const bug = hideFromHealing(({ name }) => name === 'rsc_colocation');
  assert.match(findViolation(operation, bug), /^healing-stop: stop of the running batch on n2/);
});

test('a service that moves back when its old failure is forgotten is detected', () => {
  const operation: Operation = {
    configuration: WEB,
    begin: scene => {
      failFor('web', ['start'], { node: 'n2' })(scene);
      toStage(scene).healing.busyUntil = scene.cluster.now + 62 * 60_000;
    },
  };
  expectSuccess(operation);
  const bug = hideFromHealing(({ name }) => name === 'rsc_location');
  assert.match(findViolation(operation, bug), /^healing-stop: stop of the running web/);
});

test('a retry without probes is detected, and doubles a service that a person has started', () => {
  const bug = changeNotes(notes => ({
    ...notes,
    retries: notes.retries.map(retry => ({ ...retry, places: [] })),
  }));
  assert.match(findViolation(HEALING_OPERATIONS['retry-start'], bug), /^retry-probe: web is tried on n2/);
  const operation: Operation = {
    configuration: WEB,
    begin: scene => startByHand(toStage(scene), 'web', 'n3'),
  };
  assert.match(expectSuccess(operation).steps.at(-1) ?? '', /^end probe web/);
  assert.match(findViolation(operation, bug), /^(exclusivity|retry-probe): web/);
});

test('a retry in spite of on-fail=stop is detected', () => {
  const operation = {
    configuration: `primitive web ocf:sim:Service op monitor interval=10s op start on-fail=stop\n${ONLY_ON_N2}`,
    begin: failFor('web', ['start']),
  };
  assert.ok(expectSuccess(operation).allowances.includes('final-failure'));
  const bug = hideFromHealing(xml => attribute(xml, 'on-fail') === 'stop');
  assert.match(findViolation(operation, bug), /^forbidden-retry: web is started on n2/);
});

test('a retry during a repair is detected', () => {
  const operation: Operation = {
    configuration: WEB,
    begin: scene => {
      failFor('web', ['start'], { durationMs: 120_000 })(scene);
      // In the third pause, which is long enough for a rest after the request.
      scene.cluster.after(55_000, () => stopForRepair(toStage(scene), 'web'));
    },
  };
  expectSuccess(operation);
  const bug = hideFromHealing(xml => attribute(xml, 'name') === 'target-role');
  assert.match(findViolation(operation, bug), /^forbidden-retry: .* which a person has stopped/);
});

test('a third start of a resource that gets its nodes fenced is detected', () => {
  const { brake } = HEALING_OPERATIONS;
  assert.deepEqual(
    expectSuccess(brake).allowances.filter(name => name !== 'failed-action'),
    ['failed-stop', 'failed-stop', 'engaged-brake'],
  );
  assert.match(
    findViolation(
      brake,
      changeNotes(notes => ({ ...notes, fenced: [] })),
    ),
    /^fencing-loop: web/,
  );
});
