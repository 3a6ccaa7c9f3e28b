import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { REDIS } from '../crm-language/recipes/redis.ts';
import { fillTemplate, TEMPLATES } from '../crm-language/recipes/templates.ts';
import { settle } from '../rehearsal/settle.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import { assessProblems } from './assessment.ts';
import { describeUnwatchedAddresses } from './carriers.ts';
import { createOverview } from './overview.ts';
import { selectWarnings } from './problems.ts';

const now = instant(Date.UTC(2026, 0, 1));
const fill = (name, values) => fillTemplate(name, name === 'redis' ? REDIS : TEMPLATES[name], values).text;
const start = text =>
  startOnPaper(
    `node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=1000\n${text}`,
    now,
  );

const ip = '192.0.2.9';
const SHOP = fill('application', { id: 'shop', unit: 'shop', ip });
const SITE = fill('nginx', { id: 'site', ip });
const ADVICE = `id=site-ip-carrier ip=${ip} resource=site`;

for (const [title, text, expected] of [
  ['an address without a watch gets the command for its group', SITE, ADVICE],
  ['the watch of another address does not count', SITE + fill('carrier', { ip: '198.51.100.1' }), ADVICE],
  ['a watch without a rule counts', SITE + fill('carrier', { ip }), undefined],
  [
    'a rule on the gateway counts',
    SITE + fill('gateway', { host_list: 'g', resource: 'site-server' }),
    undefined,
  ],
  ['the recipe for an application has its watch', SHOP, undefined],
  ['a stopped address needs no watch', `${SITE}rsc_defaults o: target-role=Stopped`, undefined],
  ['the address of a primary gets no rule', fill('redis', { ip }), `id=redis-ip-carrier ip=${ip}`],
])
  test(title, () =>
    assert.equal(describeUnwatchedAddresses(start(text))[1]?.split('run carrier ')[1], expected),
  );

function loseCarrier(nodes: readonly string[]) {
  const started = start(`${SHOP}location home shop 50: n1`);
  const lose = (cib, node) =>
    applyEdit(cib, { kind: 'restore-connection', node, attribute: 'shop-carrier', value: '0' });
  return settle({ cib: nodes.reduce(lose, started.cib), now }).status;
}

test('an application leaves a host without a carrier, and stays if no host has one', () => {
  const locate = nodes => loseCarrier(nodes).resourceById.get('shop-unit').activeOn[0]?.name;
  assert.equal(locate([]), 'n1');
  assert.equal(locate(['n1']), 'n2');
  assert.equal(locate(['n1', 'n2']), 'n1');
});

const listWarnings = nodes =>
  selectWarnings(createOverview(loseCarrier(nodes)).problems)
    .filter(({ kind }) => kind === 'lost-carrier')
    .map(({ severity, text }) => `${severity}: ${text}`);

test('the monitoring warns of the lost carrier of a spare host', () =>
  assert.deepEqual(listWarnings(['n2']), [`attention: n2 has no carrier or no route for ${ip}`]));

test('a lost carrier on the host of the address is a failure', () =>
  assert.equal(
    listWarnings(['n1', 'n2'])[0],
    `failed: n1 has no carrier for ${ip}, so no client reaches shop`,
  ));

test('a lost carrier is a weakness, which has an alert', () =>
  assert.deepEqual(
    assessProblems(loseCarrier(['n2'])).present.map(({ id, text, subjects }) => ({ id, text, subjects })),
    [{ id: 'carrier n2', text: `n2 has no carrier or no route for ${ip}`, subjects: ['n2'] }],
  ));
