import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPairs, LoneController } from '../../../../../test/support/machines/lone-controller.ts';
import { FEATURE_SET } from '../../../model/version.ts';

const RISEN = { attribute: 'serves', serves: true, dampeningMs: 3000 };
const DOWN = { attribute: 'serves', serves: false, dampeningMs: 0 };

const formatResource = (id: string, attribute = 'serves') =>
  `<primitive id="${id}">${formatPairs('meta_attributes', id, { 'check-url': 'tcp://localhost:1', 'check-attribute': attribute })}</primitive>`;

function start({ verdicts = [], inCib = undefined } = {}): LoneController {
  const node = new LoneController({ resources: formatResource('r') + formatResource('twin') });
  if (inCib !== undefined) node.setAttributes('a', { serves: inCib });
  node.listing = { verdicts };
  return node.start('b');
}

/** Returns `VALUE after DAMPENING` of each value since the last call. */
const takeValues = (node: LoneController) =>
  node.effects
    .splice(0)
    .flatMap(({ body }) => (body?.kind === 'check-value' ? `${body.value} after ${body.dampeningMs}` : []));

const report = (node: LoneController, verdict, resource = 'r') =>
  node.reply({ kind: 'check', resource, verdict });

test('each new verdict is sent once, with its dampening', () => {
  const node = start();
  assert.deepEqual(takeValues(report(report(node, RISEN), RISEN)), ['1 after 3000']);
  node.setAttributes('a', { serves: '1' });
  assert.deepEqual(takeValues(node.advance(60_000)), []);
  assert.deepEqual(takeValues(report(node, DOWN)), ['0 after 0']);
});

test('without a verdict, the attribute keeps its value', () => {
  const node = report(start({ inCib: '1' }), RISEN).clear();
  node.feed({ kind: 'executor-disconnected' }).feed({ kind: 'executor-connected' });
  assert.deepEqual(takeValues(node.advance(60_000)), []);
});

test('a node that has lost its attribute sends it without a dampening, and again at its next join', () => {
  const node = start({ verdicts: [['r', RISEN]] });
  assert.deepEqual([...new Set(takeValues(node))], ['1 after 0']);
  node.receive('b', { kind: 'join_offer', join: 2, featureSet: FEATURE_SET });
  assert.deepEqual([...new Set(takeValues(node))], ['1 after 0']);
});

test('a value that has not reached the CIB is sent again', () => {
  const node = report(start(), RISEN).clear();
  assert.deepEqual(takeValues(node.advance(7000)), []);
  assert.equal(takeValues(node.advance(20_000))[0], '1 after 3000');
});

test('of two resources with one attribute, the one that serves counts', () => {
  const node = report(start(), RISEN).clear();
  assert.deepEqual(takeValues(report(node, DOWN, 'twin')), []);
});

test('an attribute is deleted when no resource names it any more', () => {
  const node = report(start(), RISEN).clear();
  assert.deepEqual(takeValues(node.merge('resources', formatResource('r', 'other'))), []);
  assert.deepEqual(takeValues(node.merge('resources', formatResource('twin', 'other'))), [
    'undefined after 2000',
  ]);
});
