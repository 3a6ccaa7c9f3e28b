import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { createOverview } from '../../core/health/overview.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { mergeFile } from '../apply/merge-file.ts';
import { applyChange, formatText } from '../change.ts';
import { findButtonSteps } from './button-steps.ts';

const now = Date.UTC(2026, 0, 1);
const NODES = 'node 1: n1\nnode 2: n2\nnode 3: n3\nprimitive power stonith:fence_apc';
const SHOP = fillNamedTemplate('application', { id: 'shop', unit: 'shop', copies: '2' }).text;
const RUNNING = startOnPaper(`${NODES}\nrsc_defaults resource-stickiness=1\n${SHOP}`, now);

const scale = (cib: XmlElement, copies: number, subject = 'shop') =>
  applyChange(cib, { steps: [{ verb: 'scale', subject, copies }] }, now);

const listEffects = (cib: XmlElement): readonly string[] =>
  settle({ cib, now }).effects.map(({ text }) => text);

const listWarnings = (cib: XmlElement): readonly string[] =>
  createOverview(settle({ cib, now }).status, [], { failovers: [] }).problems.flatMap(({ warns, text }) =>
    warns ? text : [],
  );

test('one copy more is one start, and one copy less is one stop', () => {
  assert.match(listEffects(scale(RUNNING.cib, 3).cib).join(), /^shop-unit[^,]* start[^,]*$/);
  assert.match(listEffects(scale(RUNNING.cib, 1).cib).join(), /^shop-unit[^,]* stop[^,]*$/);
});

test('a number that a file sets gives a warning, and the file resets it', () => {
  assert.deepEqual(scale(RUNNING.cib, 3).warnings, []);

  const file = { text: 'script application id=shop unit=shop copies=2' };
  const applied = mergeFile(RUNNING.cib, file).cib;
  const { cib, warnings } = scale(applied, 3);
  assert.match(warnings[0].message, /"crm apply" resets them/);
  assert.equal(formatText(mergeFile(cib, file).cib), formatText(applied));
});

test('only a clone with a number of equal copies can be scaled, and not to none', () => {
  const cib = load(
    RUNNING.cib,
    `primitive a Dummy; primitive b Dummy; clone everywhere b
primitive c ocf:pacemaker:Stateful; clone pair c meta promotable=true clone-max=2`,
  );
  for (const id of ['a', 'everywhere', 'pair'])
    assert.match(scale(cib, 2, id).problems[0].message, /has no number of copies/, id);
  assert.match(scale(cib, 2, 'absent').problems[0].message, /there is no service absent/);
  assert.match(scale(cib, 0).problems[0].message, /"crm resource stop shop"/);
  assert.match(scale(cib, 1e6).problems[0].message, /from 1 to 1000/);
});

test('the health warns of fewer copies than declared, but not while a spare node takes one over', () => {
  assert.deepEqual(listWarnings(RUNNING.cib), []);

  const tooMany = scale(RUNNING.cib, 4);
  assert.match(tooMany.warnings[0].message, /can run only 3 copies/);
  assert.deepEqual(listWarnings(tooMany.cib), ['shop has only 3 of its 4 copies']);

  const oneBanned = load(RUNNING.cib, 'location not1 shop -inf: n1');
  assert.deepEqual(listWarnings(oneBanned), []);
  assert.deepEqual(listWarnings(load(oneBanned, 'location not2 shop -inf: n2')), [
    'shop has only 1 of its 2 copies',
  ]);
});

test('the page has the button for a service with copies, and for no other', () => {
  assert.deepEqual(findButtonSteps(RUNNING, 'shop-unit').scale, {
    verb: 'scale',
    subject: 'shop',
    copies: 2,
  });
  assert.equal(findButtonSteps(RUNNING, 'power').scale, undefined);
});

test('the shell plans and changes the number, and refuses a word in its place', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  await crm('configure', 'property', 'stonith-enabled=false');
  assert.ok(await crm('script', 'run', 'application', 'id=shop', 'unit=shop', 'copies=2'), takeErrors());

  assert.ok(await crm('service', 'scale', 'shop', '3', '--plan'), takeErrors());
  assert.match(takeOutput(), /- .*clone-max=2\n +\+ .*clone-max=3$/m);
  assert.equal(await crm('service', 'scale', 'shop', 'three'), false);

  assert.ok(await crm('service', 'scale', 'shop', '3'), takeErrors());
  await crm('configure', 'show', 'shop');
  assert.match(takeOutput(), /clone-max=3/);
});
