/** Each test takes one rule out of the healing. Its accident passes with the rule, and a checker fails it without. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HealingNotes } from '../../core/cib/healing-notes.ts';
import type { ComputedTransition } from '../../core/daemons/contract.ts';
import { describeTransition } from '../../core/healing/compute-transition.ts';
import { heal } from '../../core/healing/heal.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { attribute, element, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { Bug } from '../bugs.ts';
import { failFor, HEALING_OPERATIONS, toStage } from '../sweep/healing-operations.ts';
import { type Operation, service } from '../sweep/operations.ts';
import { runTrial, type TrialResult } from '../sweep/trial.ts';
import { keepCrashing, startByHand, stopForRepair } from './accidents.ts';
import { withOwnSetting } from './configuration.ts';
import { removeElements, removeSwitch } from './outlook.ts';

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

/** A bug that changes the input of the healing and the scheduler. The checkers still read the real configuration. */
function changeInput(name: string, change: (xml: XmlElement) => XmlElement): Bug {
  const edit = (xml: XmlElement): XmlElement =>
    xml.name === name ? change(xml) : withChildren(xml, xml.children.map(edit));
  return changeResult((_, input) => describeTransition(heal({ ...input, cib: edit(input.cib) })));
}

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

test('a third start on a node that the resource gets fenced is detected, also between other faults', () => {
  const operation: Operation = {
    ...HEALING_OPERATIONS.brake,
    begin: scene => {
      HEALING_OPERATIONS.brake.begin(scene);
      keepCrashing(toStage(scene), { service: 'batch', durationMs: 100_000 });
    },
    configuration: `${WEB}${ONLY_ON_N2}${service('batch', 'n3')}`,
  };
  assert.deepEqual(
    expectSuccess(operation).steps.filter(step => step.startsWith('fence')),
    ['fence n2', 'fence n2'],
  );
  const bug = changeNotes(notes => ({ ...notes, fenced: [] }));
  assert.match(findViolation(operation, bug), /^fencing-loop: web is started on n2/);
});

test('a default that retries a file system is detected by the person who repairs it', () => {
  const bug = changeInput('primitive', withOwnSetting);
  assert.match(findViolation(HEALING_OPERATIONS['repair-by-hand'], bug), /^repair-by-hand: files is started/);
});

test('a failed stop of an attempt that is never fenced is detected by a neighbour, and by a ticket', () => {
  const block = element('op', { id: 'block', name: 'stop', interval: '0', 'on-fail': 'block' });
  const bug = changeInput('operations', xml => withChildren(xml, [...xml.children, block]));
  assert.match(
    findViolation(HEALING_OPERATIONS['hanging-stop'], bug),
    /^comparison: address is down for 1\d\d/,
  );
  assert.match(findViolation(HEALING_OPERATIONS['revoked-ticket'], bug), /^revoked-ticket: ledger is active/);
});

test('a failed stop of an attempt that is fenced without a need is detected', () => {
  const operation: Operation = {
    ...HEALING_OPERATIONS['hanging-stop'],
    attempt: {
      victim: 'web',
      start: 'fails',
      stop: 'fails',
      need: { kind: 'none', service: 'address' },
      delayMs: 0,
    },
  };
  const bug = changeResult((result, input) =>
    result.healing?.notes.confined.some(({ stop }) => stop)
      ? describeTransition(heal({ ...input, cib: removeSwitch(input.cib) }))
      : result,
  );
  assert.match(findViolation(operation, bug), /^healing-stop: n2 is fenced/);
});

test('an attempt that does not yield to a recovery is detected', () => {
  const bug: Bug = {
    name: 'rule-missing',
    description: 'the executor cancels no start',
    executorEvent: event =>
      event.kind === 'request' && event.request.kind === 'interrupt-start' ? [] : [event],
  };
  assert.match(
    findViolation(HEALING_OPERATIONS['hanging-start'], bug),
    /^comparison: address is down for 3\d/,
  );
});
