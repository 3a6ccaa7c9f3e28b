import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createExampleValues } from '../../../../test/support/data/recipe-values.ts';
import {
  fillNamedTemplate,
  sketchTemplate,
  TEMPLATES,
} from '../../../core/crm-language/recipes/templates.ts';
import { listKinds, readForm, rewordNotes } from './form.ts';

const SHOP = { unit: 'shop.service', ip: '192.0.2.9' };
const readApplication = (typed: Record<string, string>, isAlternative = false) =>
  readForm({ kind: 'application', isAlternative, typed });

test('the list of kinds and its questions lead to each recipe once', () => {
  const reached = listKinds().flatMap(([name, { alternative }]) => [
    name,
    ...(alternative ? [alternative.recipe] : []),
  ]);
  assert.deepEqual(reached.toSorted(), Object.keys(TEMPLATES).toSorted());
});

test('no two fields of a form have the same label', () => {
  for (const kind of Object.keys(TEMPLATES)) {
    const labels = Object.values(readForm({ kind, isAlternative: false, typed: {} }).fields).map(
      ({ label }) => label,
    );
    assert.deepEqual(labels, [...new Set(labels)], kind);
  }
});

test('an application that may run on all hosts gets the recipe stateless, without the values that only the other has', () => {
  const typed = { ...SHOP, 'self-heal': 'true' };
  assert.equal(readApplication(typed).name, 'application');

  const { name, values, mistakes } = readApplication(typed, true);
  assert.equal(name, 'stateless');
  assert.deepEqual(values, { ...SHOP, id: 'shop' });
  assert.deepEqual([...mistakes.keys()], ['check-url']);
});

test('the unit gives the name, unless the user types one or the unit is no id', () => {
  assert.equal(readApplication({ unit: 'shop@1.service' }).values.id, 'shop-1');
  assert.equal(readApplication({ ...SHOP, id: 'store' }).values.id, 'store');
  assert.equal(readApplication({ unit: '3proxy' }).values.id, 'application');
});

test('a wrong value and a value that another one needs are mistakes of their fields', () => {
  const { mistakes } = readApplication({ ...SHOP, ip: '192.0.2', 'check-restart': '2min' });
  assert.deepEqual(Object.fromEntries(mistakes), {
    ip: 'Expected an IPv4 or IPv6 address, such as 192.0.2.9',
    'check-url': 'Needs a value, such as http://localhost:8080/health',
  });
});

test('the conditions about a disk need a disk', () => {
  assert.doesNotMatch(readApplication(SHOP).conditions.join('\n'), /Two mounts/);
  assert.match(readApplication({ ...SHOP, device: '/dev/drbd0' }).conditions.join('\n'), /Two mounts/);
});

test('the note about a value that is left out names its field, and no command', () => {
  const listNotes = (typed: Record<string, string>, isAlternative = false) => {
    const form = readApplication(typed, isAlternative);
    return rewordNotes(form, fillNamedTemplate(form.name, form.values).notes).join('\n');
  };
  assert.ok(listNotes(SHOP).includes(`“${TEMPLATES.application.parameters['self-heal'].label}”`));
  assert.doesNotMatch(listNotes(SHOP), /crm /);
  assert.equal(listNotes({ ...SHOP, 'self-heal': 'true' }), '');
  assert.match(listNotes({ ...SHOP, 'check-url': 'http://localhost/' }, true), /add a witness/);

  for (const { parameters } of Object.values(TEMPLATES))
    for (const [key, { noteWithoutValue, noteInForm }] of Object.entries(parameters))
      assert.equal(noteInForm === undefined, noteWithoutValue === undefined, key);
});

test('a variable has a field, keeps its blanks, and is left out while it is empty', () => {
  const { fields, values } = readApplication({ unit: 'shop', 'env-A': ' b ', 'env-C': '' });
  assert.equal(fields['env-C'].label, 'Variable C');
  assert.deepEqual(values, { id: 'shop', unit: 'shop', 'env-A': ' b ' });
});

test('copies need no note about a retry, and are a mistake beside an address', () => {
  const form = readApplication({ unit: 'shop', copies: '2' });
  assert.deepEqual([...form.mistakes], []);
  assert.deepEqual(rewordNotes(form, fillNamedTemplate(form.name, form.values).notes), []);

  assert.match(readApplication({ ...SHOP, copies: '2' }).mistakes.get('copies'), /together with ip/);
});

for (const [name, recipe] of Object.entries(TEMPLATES))
  test(`the sketch of ${name} has no placeholder while its form is empty, and is the real text when the form is complete`, () => {
    assert.match(sketchTemplate(name, {}), /^primitive [^{}]*$/);

    const values = createExampleValues(recipe);
    assert.equal(sketchTemplate(name, values), fillNamedTemplate(name, values).text);
  });

test('the sketch has each value as soon as it is valid', () => {
  const sketch = sketchTemplate('application', readApplication({ unit: 'shop', ip: '192.0.' }).values);
  assert.match(sketch, /^primitive shop-ip \S+ params ip=IP .*^primitive shop-unit systemd:shop /ms);
});
