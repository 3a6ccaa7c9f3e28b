import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { createPlan } from '../plan.ts';

const now = instant(Date.UTC(2030, 0, 1));
const NODES =
  'node 1: n1\nnode 2: n2\nnode 3: n3\nprimitive power stonith:fence_apc\nrsc_defaults self-heal=true\n';

const fill = (name: string, values = {}) =>
  fillNamedTemplate(name, { id: 'shop', ip: '192.0.2.9', ...values }).text;
const formatShop = (values = {}) => fill('application', { unit: 'shop', ...values });

const SHOP = formatShop();
const PROXY = fill('stateless', { unit: 'haproxy', 'check-url': 'http://127.0.0.1/' });
const SITE = fill('nginx');
const WATCH = fill('carrier', { id: 'cable', resource: 'shop' });
const PING = `primitive ping ocf:pacemaker:ping params host_list=a multiplier=500 op monitor interval=10s\nclone pings ping\n`;

const HOME = 'location home shop inf: n1';
const CABLE =
  /^home: it outweighs shop-carrier-preferred, so shop stays on a node that has lost its cable .*below 10000$/;

for (const [title, present, change, expected] of [
  ['a location above the watch of the cable', SHOP, HOME, [CABLE]],
  ['one with the same score', SHOP, 'location home shop 10000: n1', [CABLE]],
  ['one below it', SHOP, 'location home shop 9000: n1', []],
  ['one of a member, by a rule', SHOP, 'location home shop-ip rule inf: #uname eq n1', [CABLE]],
  ['two that add up', `${SHOP}location away shop -4000: n2`, 'location home shop 7000: n1', [CABLE]],
  ['a ban', SHOP, 'location away shop -inf: n2', []],
  ['a watch for a service with a location', SITE + HOME, WATCH, [/^home: it outweighs cable-preferred/]],
  ['a location without a watch', SITE, HOME, []],
  ['a move', SHOP, 'location cli-prefer-shop shop inf: n1', [/"crm resource clear shop" ends that/]],
  ['a switchover', SHOP, 'location cli-switchover-shop shop inf: n1', []],
  [
    'a location above a preference for the gateway',
    `${SITE + PING}location way shop rule pingd: defined pingd`,
    HOME,
    [/below 500$/],
  ],
  [
    'a location beside a ban by the gateway',
    `${SITE + PING}location way shop rule -inf: pingd lt 1`,
    HOME,
    [],
  ],
  [
    'a location above the URL check',
    PROXY,
    'location home shop-ip 2000: n1',
    [/on a node that does not serve; use a score below 1000$/],
  ],
])
  test(`${title}: ${expected.length === 0 ? 'no warning' : 'a warning'}`, () => {
    const { cib } = startOnPaper(NODES + present, now);
    const plan = createPlan({ cib, now }, load(cib, change));
    const warnings = plan.warnings.map(({ object, message }) => `${object}: ${message}`);

    assert.deepEqual(plan.problems, []);
    assert.equal(warnings.length, expected.length, warnings.join('\n'));
    for (const [i, pattern] of expected.entries()) assert.match(warnings[i], pattern);
    assert.doesNotMatch(plan.risks.map(({ message }) => message).join(), /outweighs/);
  });
