import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { GATE } from '../crm-language/recipes/gate.ts';
import { fillTemplate } from '../crm-language/recipes/templates.ts';
import { settle } from '../rehearsal/settle.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { findClosedGates } from './closed-gates.ts';
import { describeSilentAddresses, findGatePlace } from './gates.ts';

const now = instant(Date.UTC(2026, 0, 1));

const CLUSTER = `node 1: n1 attributes master-server=1000
node 2: n2 attributes master-server=100
node 3: n3 attributes master-server=10
primitive power stonith:fence_apc
rsc_defaults resource-stickiness=1
primitive server ocf:pacemaker:PostgreSQL
clone db server meta promotable=true notify=true
primitive address ocf:heartbeat:IPaddr2 params ip=192.0.2.9
colocation with-primary inf: address db:Promoted
order after-promotion Mandatory: db:promote address:start
primitive shop-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.10
primitive shop-unit systemd:shop
group shop shop-ip shop-unit
primitive cache systemd:cache
clone caches cache
`;

const start = (text = '') => startOnPaper(`${CLUSTER}${text}`, now);

function fillGate(resource, values = {}) {
  const status = start();
  const cluster = { cib: status.cib, findGatePlace: id => findGatePlace(status, id) };
  return fillTemplate('gate', GATE, { resource, close: 'pause', open: 'resume', ...values }, cluster);
}

test('a gate follows the addresses of a primary, and the whole of a group', () => {
  const status = start('primitive six IPv6addr\ncolocation both inf: six address');
  for (const id of ['db', 'server'])
    assert.deepEqual(findGatePlace(status, id), { beside: 'db:Promoted', after: ['address', 'six'] });
  assert.deepEqual(findGatePlace(status, 'address'), { beside: 'db:Promoted', after: ['address'] });
  assert.deepEqual(findGatePlace(status, 'shop-ip'), { beside: 'shop', after: ['shop'] });
});

test('the recipe refuses a service that does not move, and values that cannot work', () => {
  assert.match(fillGate('caches').message, /it runs on several nodes, and no address follows/);
  assert.match(fillGate('bd').message, /cannot use bd for resource: it does not exist/);
  assert.match(fillGate('db', { open: ' ' }).message, /for open: expected a shell command/);
  assert.match(fillGate('db', { patience: '0' }).message, /for patience: expected whole seconds/);
  assert.match(fillGate('db', { patience: '1min' }).message, /needs a lease above its patience of 60 s/);
});

test('the timeouts of a gate grow with its patience', () => {
  const { text } = fillGate('db', { patience: '30', lease: '2min' });
  assert.match(text, /patience=30s lease=120s/);
  assert.deepEqual(new Set(text.match(/timeout=\S+/g)), new Set(['timeout=45s']));
});

/** A copy that was promoted and demoted again is `Unpromoted`, and any other standby is `Started`. */
const listPlaces = ({ nodes }) =>
  nodes.flatMap(({ name, activeResources }) =>
    activeResources
      .filter(({ id }) => /^(?:server|address)/.test(id))
      .map(({ id, role }) => `${id.replace(/:\d/, '')} ${role} on ${name}`),
  );

const NO_PRIMARY = 'location wait db rule role=Promoted -inf: defined #uname';
const ANY_PRIMARY = 'location wait db rule role=Promoted -inf: defined nothing';

for (const [situation, ban] of [
  ['on the node of the primary', 'location ban gate -inf: n1'],
  ['on its successor', 'location ban gate -inf: n2'],
  ['on any node', 'location ban gate rule -inf: defined #uname'],
])
  test(`a gate that cannot run ${situation} changes no place of the database`, () => {
    const listOutcomes = text => {
      const running = load(start().cib, text);
      const betweenPrimaries = load(start(NO_PRIMARY).cib, `${text}\n${ANY_PRIMARY}`);
      const withoutStandby = settle({ cib: inject(running, { nodesFailed: ['n2'] }, now), now }).status.cib;
      const changed = [
        running,
        betweenPrimaries,
        inject(running, { nodesFailed: ['n1'] }, now),
        inject(withoutStandby, { nodesUp: ['n2'] }, now),
      ];
      return changed.map(cib => listPlaces(settle({ cib, now }).status));
    };
    assert.deepEqual(listOutcomes(`${fillGate('db').text}${ban}`), listOutcomes(''));
  });

for (const operation of ['start_0', 'monitor_10000', 'reload-agent_0', 'stop_0'])
  test(`a failed ${operation} of a gate disturbs nothing else, also with the default on-fail=fence`, () => {
    const { cib } = start(`op_defaults on-fail=fence\n${fillGate('db').text}`);
    const failed = inject(cib, { operations: [`gate_${operation}@n1=1`] }, now);
    const { status } = settle({ cib: failed, now });
    assert.deepEqual(listPlaces(status), listPlaces(start()));
  });

test('the health warns while open fails on the node of the gate, or on any node while the gate is stopped', () => {
  const listTexts = (node, more = '') => {
    const { cib } = start(`${fillGate('db').text}${more}`);
    const changed = load(cib, `node ${node.at(-1)}: ${node} attributes gate-open-failure="exit status 2"`);
    return findClosedGates(readClusterStatus({ cib: changed, now })).map(({ text }) => text);
  };
  assert.deepEqual(findClosedGates(start(fillGate('db').text)), []);
  assert.deepEqual(listTexts('n1'), ['gate cannot open on n1, so its clients may still wait']);
  assert.deepEqual(listTexts('n2'), []);
  assert.deepEqual(listTexts('n2', 'location ban gate -inf: n1'), [
    'gate cannot open on n2, so its clients may still wait',
  ]);
});

test('the note on an address names its database', () => {
  const status = startOnPaper(CLUSTER.replace('PostgreSQL', 'MariaDB'), now);
  assert.match(
    describeSilentAddresses(status).join('\n'),
    /^Note: when the address of MariaDB moves.*\n.* meta address set /,
  );
});

test('only an address of PostgreSQL without a value for reset-connections gets the note', () => {
  assert.deepEqual(describeSilentAddresses(start()).slice(1), [
    '  crm resource meta address set reset-connections true',
  ]);
  for (const value of [true, false]) {
    const cib = load(start().cib, `primitive address ocf:heartbeat:IPaddr2 meta reset-connections=${value}`);
    assert.deepEqual(describeSilentAddresses(readClusterStatus({ cib, now })), []);
  }
});
