import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { define, now, RUNNING } from '../../../test/support/clusters/planning-fixture.ts';
import { formatIncarnation } from '../../core/cib/incarnations.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { createPlan, type PlanOptions } from '../plan.ts';

const CACHE = 'primitive cache ocf:pacemaker:Redis\n';
const TEMPLATE = 'rsc_template server ocf:pacemaker:Redis\n';
const PREVIOUS = { incarnation: 'boot/1f/6' };

function withNodeState(attributes: Readonly<Record<string, string>>): XmlElement {
  const input = element('node_state', { id: 1, ...attributes });
  const call = { operation: 'modify', section: 'status', input } as const;
  const outcome = performCall(RUNNING, call, { validate: () => [] });
  assert.ok(outcome.ok);
  return outcome.cib;
}

const listRefusals = (cib: XmlElement, changed: XmlElement, options: PlanOptions = {}): readonly string[] =>
  createPlan({ cib, now }, changed, options).risks.flatMap(({ isRefused, message }) =>
    isRefused && message.includes('release') ? message : [],
  );

test('a resource with a new agent is refused while a node of the release before is online', () => {
  const mixed = withNodeState(PREVIOUS);
  assert.match(
    listRefusals(mixed, load(mixed, CACHE)).join(),
    /^cache: the release on a lacks the agent ocf:pacemaker:Redis; first install this release there$/,
  );
});

for (const [title, present, added] of [
  ['in the place of the stock agent', 'primitive cache ocf:heartbeat:redis', CACHE],
  ['for MariaDB', '', 'primitive cache ocf:pacemaker:MariaDB'],
  ['in a clone', '', `${CACHE}clone caches cache`],
  ['by a template', TEMPLATE, `${TEMPLATE}primitive cache @server`],
] as const)
  test(`a new agent is refused ${title}`, () => {
    const cib = load(withNodeState(PREVIOUS), present);
    assert.match(
      listRefusals(cib, load(cib, added)).join(),
      /^cache: the release on a lacks the agent[^,]*$/,
    );
  });

for (const [title, state] of [
  ['has this release', { incarnation: formatIncarnation('boot', 31) }],
  ['is offline', { ...PREVIOUS, crmd: 'offline' }],
] as const)
  test(`a new agent is accepted if that node ${title}`, () => {
    const cib = withNodeState(state);
    assert.deepEqual(listRefusals(cib, load(cib, CACHE)), []);
  });

test('a new timer is refused beside the release before, and one of that release stays', () => {
  const mixed = withNodeState(PREVIOUS);
  const timed = load(mixed, 'primitive report systemd:report.timer');
  assert.match(
    listRefusals(mixed, timed).join(),
    /^report: the release on a can run the job of report.timer twice/,
  );
  assert.deepEqual(
    listRefusals(timed, load(timed, 'primitive report systemd:report.timer op monitor interval=9s')),
    [],
  );
});

test('a removal and another change are accepted beside the release before', () => {
  const mixed = withNodeState(PREVIOUS);
  const cached = load(mixed, CACHE);
  assert.deepEqual(listRefusals(cached, mixed), []);
  assert.deepEqual(listRefusals(cached, load(cached, `${CACHE}${define('web')}`)), []);
});

test('a new variable of a unit is refused beside the release before, also one of its clone', () => {
  const unit = 'primitive app systemd:app';
  const mixed = load(withNodeState(PREVIOUS), unit);
  for (const text of [`${unit} params env-MODE=live`, 'clone apps app params env-MODE=live'])
    assert.deepEqual(listRefusals(mixed, load(mixed, text)), [
      'app: the release on a would start the unit without env-MODE; first install this release there',
    ]);
});

test('a year alone as a date is refused beside the release before, and a whole date is not', () => {
  const mixed = load(withNodeState(PREVIOUS), define('web'));
  const withDate = (date: string) => load(mixed, `location later web rule 10: date gt ${date}`);
  assert.match(listRefusals(mixed, withDate('2030')).join(), /the release on a cannot read a year alone/);
  assert.deepEqual(listRefusals(mixed, withDate('2030-01-01')), []);
});

test('the parameter site_attribute is refused beside the release before', () => {
  const database = 'primitive db ocf:pacemaker:PostgreSQL params pgdata=/data';
  const mixed = load(withNodeState(PREVIOUS), database);
  const sited = load(mixed, `${database} site_attribute=room`);
  assert.match(
    listRefusals(mixed, sited).join(),
    /^db: the release on a ignores the parameter site_attribute/,
  );
  assert.deepEqual(listRefusals(sited, mixed), []);
});
