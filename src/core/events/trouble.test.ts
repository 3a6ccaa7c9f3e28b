import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeCost } from './trouble.ts';

test('beside a measured downtime, the cost names the services whose absence has no known begin', () => {
  const shop = { resource: 'shop', from: 0, to: 5000, precision: 'exact', cause: { kind: 'fencing' } };
  const absences = [shop, { ...shop, resource: 'api', hasUnknownBegin: true }];
  assert.match(
    describeCost({ events: [], unstable: [], absences }),
    /^shop was away for 5.*; api was away, too$/,
  );
});

test('the cost names the services even if no absence has a known begin', () => {
  const absences = ['shop', 'api'].map(resource => ({ resource, from: 0, to: 5000, hasUnknownBegin: true }));
  assert.equal(
    describeCost({ events: [], unstable: [], absences }),
    'shop, api were away for an unknown time',
  );
});
