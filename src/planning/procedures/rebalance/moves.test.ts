import assert from 'node:assert/strict';
import { test } from 'node:test';
import { now, run } from '../../../../test/support/clusters/decision-fixture.ts';
import { startWithDc } from '../../../../test/support/clusters/paper-cluster.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import { replaceLocations } from '../holds.ts';
import { planProcedure } from '../procedure.ts';
import { readLayout } from './layout.ts';

const formatService = (id: string, rest = 'meta self-heal=true'): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=10s ${rest}`;
const formatServices = (ids: string, rest?: string): string =>
  ids
    .split(' ')
    .map(id => formatService(id, rest))
    .join('\n');

/** All single services run on a, and second copies on b. The host c has just returned. */
function createInput(text: string, nodes = 'node 1: a\nnode 2: b\nnode 3: c'): ScheduleInput {
  const cib = startWithDc(
    `${nodes}\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=1 self-heal=true\n${text}
location begin-a /.*/ inf: a\nlocation begin-c /.*/ -inf: c`,
    now,
  );
  return { cib: run(replaceLocations(cib, id => id.startsWith('begin-'))), now };
}

const plan = (input: ScheduleInput, ...services: string[]) =>
  planProcedure(input, { kind: 'rebalance', services });

test('six services on one of three hosts need four moves, and a second call none', () => {
  const {
    steps,
    notes,
    result,
    plan: { differences, interruptions },
  } = plan(createInput(formatServices('s1 s2 s3 s4 s5 s6')));
  assert.deepEqual(steps, [
    'move s1 from a to b',
    'move s2 from a to c',
    'move s3 from a to b',
    'move s4 from a to c',
  ]);
  assert.deepEqual(interruptions.map(({ resource }) => resource).sort(), ['s1', 's2', 's3', 's4']);
  assert.deepEqual(notes, ['the hosts are balanced: of the services, a has 2, b has 2, c has 2']);
  assert.deepEqual(differences, []);
  assert.deepEqual(plan(result).steps, []);
});

test('a copy moves before a service that would be interrupted', () => {
  const input = createInput(`${formatServices('mail unit')}\nclone shop unit meta clone-max=2`);
  const {
    steps,
    plan: { interruptions },
  } = plan(input);
  assert.deepEqual(steps, ['move a copy of shop from a to c']);
  assert.deepEqual(interruptions, []);
});

test('self-heal from the defaults moves no service, and a name moves only that one', () => {
  const input = createInput(`${formatServices('s1 s2 s3', '')}`);
  assert.deepEqual(plan(input).steps, []);
  assert.match(plan(input).notes.join('\n'), /still uneven.*\n.*only if you name it/);
  assert.deepEqual(plan(input, 's3').steps, ['move s3 from a to b']);
});

const THREE = formatServices('s1 s2 s3');

for (const [title, text, steps] of [
  ['a ban', `${THREE}\nlocation no /s/ -inf: b`, ['move s1 from a to c']],
  [
    'a preference, also one that the stickiness outweighs',
    `${formatService('s1', 'meta self-heal=true resource-stickiness=100')}\n${formatService('s2')}\nlocation home s1 50: a`,
    ['move s2 from a to b'],
  ],
  [
    'an infinite stickiness',
    `${formatService('s1', 'meta self-heal=true resource-stickiness=INFINITY')}\n${formatServices('s2 s3')}`,
    ['move s2 from a to b', 'move s3 from a to c'],
  ],
  [
    'a colocation, whose services move together',
    `${THREE}\ncolocation with inf: s1 s2`,
    ['move s2, s1 from a to b'],
  ],
  [
    'a colocated service that may not move',
    `${formatService('s1')}\n${formatServices('s2 s3', '')}\ncolocation with inf: s2 s1`,
    [],
  ],
  [
    'an order, by which a move would restart another service',
    `${formatService('s1')}\n${formatService('s2', '')}\norder after Mandatory: s1 s2`,
    [],
  ],
  [
    'a preference for the host of another service, which would take the move back',
    `${formatService('s1')}\n${formatService('s2', '')}\ncolocation near 100: s1 s2`,
    [],
  ],
] as const)
  test(`a rebalancing obeys ${title}`, () => assert.deepEqual(plan(createInput(text)).steps, steps));

test('a service without stickiness is no candidate, unless a colocated one holds it', () => {
  const loose = 'meta self-heal=true resource-stickiness=0';
  const input = createInput(
    `${formatServices('s1 s2', loose)}\n${formatService('s3')}\ncolocation with inf: s3 s2`,
  );
  assert.deepEqual(
    readLayout(schedule(input), []).movables.map(({ services }) => services),
    [['s2', 's3']],
  );
});

const AFTER_S1 = `${THREE}\norder after Mandatory: s1 s2`;

test('a service whose move would restart a follower is no candidate', () => {
  const listCandidates = (text: string): readonly string[] =>
    readLayout(schedule(createInput(text)), []).movables.map(({ id }) => id);

  assert.deepEqual(listCandidates(AFTER_S1), ['s2', 's3']);
  assert.deepEqual(listCandidates(`${AFTER_S1} symmetrical=false`), ['s1', 's2', 's3']);
  assert.deepEqual(listCandidates(`${AFTER_S1}\ncolocation with inf: s2 s1`), ['s1', 's3']);
});

test('the move of a follower in the same plan does not hide its restart', () => {
  const input = createInput(`${THREE}\norder after Mandatory: ( s1 ) ( s2 )`);
  assert.deepEqual(plan(input).steps, ['move s2 from a to b', 'move s3 from a to c']);
});

test('a host without room gets no service', () => {
  const input = createInput(
    `property placement-strategy=utilization\n${formatServices('s1 s2 s3 s4', 'meta self-heal=true utilization memory=2')}`,
    'node 1: a utilization memory=8\nnode 2: b utilization memory=1\nnode 3: c utilization memory=3',
  );
  assert.deepEqual(plan(input).steps, ['move s1 from a to c']);
});

test('a rebalancing refuses an unknown service, a primary, and maintenance mode', () => {
  const input = createInput('primitive store ocf:pacemaker:Stateful\nclone db store meta promotable=true');
  assert.deepEqual(plan(input, 'nothing', 'store').refusals, [
    'there is no service nothing',
    'db has a primary; "crm resource switchover db" moves it',
  ]);
  assert.match(plan(createInput('property maintenance-mode=true')).refusals.join(), /is in maintenance/);
});
