import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { createCib } from '../../playground/example.ts';
import { formatStep } from '../base/steps.ts';
import { findButtonSteps } from './button-steps.ts';

const formatRecipe = (name: string, id: string, ip: string): string =>
  fillNamedTemplate(name, { id, unit: id, ip, 'check-url': 'http://localhost/' }).text;

const cib =
  createCib(`${formatRecipe('application', 'shop', '192.0.2.9')}${formatRecipe('stateless', 'proxy', '192.0.2.10')}
primitive power stonith:fence_apc`);
const status = readClusterStatus({ cib, now: 0 });

for (const [resource, deletion, moved] of [
  ['shop', 'crm service remove shop', 'shop'],
  ['shop-unit', 'crm configure delete shop-unit', 'shop-unit'],
  ['shop-carrier', 'crm service remove shop-carrier', 'shop-carrier'],
  ['proxy', 'crm service remove proxy', 'proxy-ip'],
  ['proxy-unit:1', 'crm service remove proxy', 'proxy-ip'],
  ['proxy-ip', 'crm configure delete proxy-ip', 'proxy-ip'],
  ['power', 'crm configure delete power', 'power'],
])
  test(`Delete for ${resource} is "${deletion}", and Move moves ${moved}`, () => {
    const steps = findButtonSteps(status, resource);
    assert.deepEqual([formatStep(steps.delete), steps.move.subject], [deletion, moved]);
  });
