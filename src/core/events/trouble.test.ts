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
