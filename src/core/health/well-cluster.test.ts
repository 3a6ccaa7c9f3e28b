import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from './overview.ts';
import { describeWellCluster } from './well-cluster.ts';

const MONITOR = '<operations><op id="m" name="monitor" interval="10s"/></operations>';
const SHOP = formatPrimitive('shop', {}, MONITOR);

for (const [situation, facts, text] of [
  ['a monitored service', { resources: SHOP }, 'all services run'],
  ['a service without a monitor', { resources: formatPrimitive('shop') }, 'not monitored: shop'],
  [
    'a disabled monitor',
    { resources: SHOP.replace('interval=', 'enabled="false" interval=') },
    'not monitored: shop',
  ],
  [
    'a second monitor with the same interval',
    { resources: SHOP.replace('<op ', '<op id="n" name="monitor" interval="10s"/><op ') },
    'not monitored: shop',
  ],
  [
    'a frozen service whose monitor does not run',
    { resources: SHOP, constraints: '<rsc_ticket id="t" rsc="shop" ticket="site" loss-policy="freeze"/>' },
    'not monitored: shop',
  ],
  [
    'a blocked instance',
    { resources: `<clone id="c">${SHOP}</clone>`, history: ['n1 shop start', 'n2 shop stop 1'] },
    'partly blocked: c; not monitored: c',
  ],
  [
    'a clone in maintenance that has an old failure',
    {
      resources: `<clone id="c">${SHOP}</clone>`,
      options: { 'maintenance-mode': 'true' },
      history: ['n1 shop start', 'n2 shop start 1', 'n3 shop stop'],
    },
    'not monitored: c',
  ],
  [
    'a bundle that lacks a replica',
    {
      resources: '<bundle id="b"><podman image="shop" replicas="2"/></bundle>',
      history: ['n1 b-podman-0 start'],
    },
    'all services run',
  ],
])
  test(`${situation} gives "${text}"`, () => {
    const status = readStatedCluster({ history: ['n1 shop start'], ...facts });
    assert.equal(describeWellCluster(status, createOverview(status)), text);
  });
