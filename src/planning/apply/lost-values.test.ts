import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { planApplication } from './application.ts';

const now = Date.UTC(2026, 0, 1);
const EMPTY = startOnPaper('node 1: n1\nnode 2: n2\nproperty stonith-enabled=false', now).cib;
const LINE = 'script application id=shop unit=shop check-url=http://localhost/';
const CHECKED = 'primitive shop-unit systemd:shop meta check-url="http://localhost/" op monitor interval=10s';
const UNCHECKED = 'primitive shop-unit systemd:shop op monitor interval=10s';

const apply = (cib: XmlElement, ...lines: readonly string[]) =>
  planApplication({ cib, now }, { text: lines.join('\n') });

/** The lost values of each risk `protection`. */
function listLost(cib: XmlElement, ...lines: readonly string[]): readonly string[] {
  const { findings, plan } = apply(cib, ...lines);
  assert.deepEqual(plan.problems, []);
  return findings
    .filter(({ kind }) => kind === 'protection')
    .map(({ message }) => /loses its (.*);/.exec(message)?.[1] ?? message);
}

test('a statement that takes a value from a line is a risk, for a new line and for a running one', () => {
  assert.deepEqual(listLost(EMPTY, LINE, UNCHECKED), ['check-url']);
  assert.deepEqual(listLost(apply(EMPTY, LINE).cib, LINE, UNCHECKED), ['check-url']);
});

test('a statement that repeats the values of the line is no risk, although it lacks the defaults of the recipe', () => {
  assert.deepEqual(listLost(apply(EMPTY, LINE).cib, LINE, CHECKED), []);
});

test('an accepted loss is no risk again, until the line changes', () => {
  const { cib } = apply(EMPTY, LINE, UNCHECKED);
  assert.deepEqual(listLost(cib, LINE, UNCHECKED), []);
  assert.deepEqual(listLost(cib, `${LINE}health`, UNCHECKED), ['check-url']);
});

test('another value, another unit, a variable and the number of copies count, too', () => {
  assert.deepEqual(listLost(EMPTY, LINE, CHECKED.replace('localhost', 'localhost:81')), ['check-url']);
  assert.deepEqual(listLost(EMPTY, LINE, CHECKED.replace(':shop', ':store')), ['unit']);
  assert.deepEqual(listLost(EMPTY, `${LINE} env-KEY=swordfish`, CHECKED), ['env-KEY']);
  assert.deepEqual(listLost(EMPTY, `${LINE} copies=2`, 'clone shop shop-unit'), ['copies']);
});
