import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterFacts,
  formatDevice,
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { isIncompleteOn } from './expectations.ts';
import { createOverview } from './overview.ts';
import { selectFailures } from './problems.ts';

const STOPPED = { 'target-role': 'Stopped' };
const FENCING = { 'stonith-enabled': 'true' };

const clone = (meta: Record<string, string>, content = formatPrimitive('db')) =>
  `<clone id="c">${formatSet('meta_attributes', 'c', meta)}${content}</clone>`;
const group = (disk = {}, web = {}) =>
  `<group id="g">${formatPrimitive('disk', disk)}${formatPrimitive('web', web)}</group>`;

const overviewOf = (facts: ClusterFacts) => createOverview(readStatedCluster(facts));
const failuresOf = (facts: ClusterFacts) =>
  selectFailures(overviewOf(facts).problems).map(({ text }) => text);
const rowsOf = (facts: ClusterFacts) =>
  overviewOf(facts).resources.map(({ id, state, remark }) => `${id} ${state} ${remark}`.trim());

test('a promotable clone needs a primary that works', () => {
  const resources = clone({ promotable: 'true' });
  const replicas = { resources, history: ['n1 db start', 'n2 db start'] };
  assert.deepEqual(failuresOf(replicas), ['c has no primary']);
  assert.deepEqual(rowsOf(replicas), ['c failed no primary', 'db running']);
  assert.deepEqual(failuresOf({ resources, history: ['n1 db promote', 'n2 db start'] }), []);
  assert.deepEqual(failuresOf({ resources, history: ['n1 db promote 1', 'n2 db start'] }), [
    'c has no primary',
  ]);
  assert.deepEqual(failuresOf({ resources }), ['c is not running']);
  const groups = {
    resources: clone({ promotable: 'true' }, group()),
    history: ['n1 disk start', 'n1 web start'],
  };
  assert.deepEqual(failuresOf(groups), ['c has no primary']);
});

test('a clone that is kept unpromoted needs no primary', () => {
  const history = ['n1 db start'];
  for (const resources of [
    clone({ promotable: 'true', 'target-role': 'Unpromoted' }),
    clone({ promotable: 'true', 'promoted-max': '0' }),
    clone({ promotable: 'true' }, formatPrimitive('db', { 'target-role': 'Slave' })),
  ])
    assert.deepEqual(failuresOf({ resources, history }), [], resources);
  const constraints = '<rsc_ticket id="t" rsc="c" rsc-role="Promoted" ticket="site"/>';
  assert.deepEqual(failuresOf({ resources: clone({ promotable: 'true' }), history, constraints }), []);
});

test('the history of an instance beyond clone-max counts only while the instance is active', () => {
  const resources = clone({ 'clone-max': '2' });
  const history = ['n1 db start', 'n2 db start'];
  assert.deepEqual(rowsOf({ resources, history: [...history, 'n3 db stop'] }), ['c running', 'db running']);
  assert.equal(
    rowsOf({ resources, history: [...history, 'n3 db start'] })[0],
    'c attention too many instances',
  );
  const unique = clone({ 'clone-max': '1', 'globally-unique': 'true' });
  assert.deepEqual(rowsOf({ resources: unique, history: ['n1 db:0 start', 'n2 db:1 stop'] }), [
    'c running',
    'db:0 running',
  ]);
  assert.deepEqual(rowsOf({ history: ['n1 gone start'] }), ['gone attention not configured any more']);
});

test('a group needs each member, on each node of a clone', () => {
  assert.deepEqual(failuresOf({ resources: group(), history: ['n1 disk start'] }), ['web is not running']);
  const facts = {
    resources: clone({}, group()),
    history: ['n1 disk start', 'n1 web start', 'n2 disk start'],
  };
  assert.deepEqual(failuresOf(facts), ['web is not running on n2']);
  assert.equal(rowsOf(facts)[0], 'c failed 1 not running');
  for (const id of ['c', 'g'])
    assert.deepEqual(
      tabulate(['n1', 'n2'], node => isIncompleteOn(readStatedCluster(facts), id, node)),
      { n1: false, n2: true },
    );
});

test('resources that are stopped on purpose are well', () => {
  for (const resources of [
    group(STOPPED, STOPPED),
    clone({}, group(STOPPED, STOPPED)),
    clone({ promotable: 'true' }, formatPrimitive('db', STOPPED)),
    clone({ 'clone-max': '0' }),
  ])
    assert.deepEqual(failuresOf({ resources }), [], resources);
  assert.deepEqual(failuresOf({ resources: group({}, STOPPED), history: ['n1 disk start'] }), []);
});

test('a resource that is failed wherever it is active is not well', () => {
  assert.deepEqual(failuresOf({ resources: formatPrimitive('web'), history: ['n1 web stop 1'] }), [
    'web is down',
    'web failed on n1',
  ]);
  assert.deepEqual(failuresOf({ resources: clone({}), history: ['n1 db start 1', 'n2 db start'] }), []);
});

test('a bundle is judged like a clone', () => {
  const bundle = (attributes: string, meta = {}) =>
    `<bundle id="b"><podman image="i" replicas="2" ${attributes}/><network control-port="3121"/>${formatSet('meta_attributes', 'b', meta)}${formatPrimitive('db')}</bundle>`;
  const nodes = { n1: 'online', n2: 'online' } as const;
  const facts = { nodes, history: ['n1 b-podman-0 start', 'n1 b-0 start', 'b-0 db start'], guests: ['b-0'] };
  assert.deepEqual(failuresOf({ ...facts, resources: bundle('') }), []);
  assert.deepEqual(failuresOf({ ...facts, resources: bundle('promoted-max="1"') }), ['b has no primary']);
  assert.deepEqual(failuresOf({ nodes, resources: bundle('') }), ['b is not running']);
  assert.deepEqual(
    overviewOf({ nodes, resources: bundle('', STOPPED) }).problems.map(({ kind }) => kind),
    ['fencing-disabled'],
  );
});

test('a configured node that has never joined is not well, and one that has left is', () => {
  assert.deepEqual(failuresOf({ nodes: { n1: 'online', n2: 'online', n3: 'unseen' } }), [
    'n3 has never joined since the cluster started',
  ]);
  assert.deepEqual(failuresOf({ nodes: { n1: 'online', n2: 'online', n3: 'offline' } }), []);
});

test('a minority does not judge the nodes and services outside its partition', () => {
  const facts: ClusterFacts = {
    resources: `${clone({ promotable: 'true' })}${formatPrimitive('web')}${formatPrimitive('old', STOPPED)}`,
    nodes: { n1: 'online', n2: 'lost', n3: 'offline' },
    history: ['n1 db start'],
    quorate: false,
  };
  assert.deepEqual(rowsOf(facts).toSorted(), [
    'c unknown unknown from here',
    'db running',
    'old off stopped',
    'web unknown unknown from here',
  ]);
  assert.deepEqual(
    overviewOf(facts).problems.map(({ text }) => text),
    [
      'The cluster has no quorum',
      'The state of n2 is unknown from here',
      'The state of n3 is unknown from here',
      'db, web lack a monitor',
      'Fencing is disabled',
    ],
  );
  assert.ok(
    failuresOf({ ...facts, options: { 'no-quorum-policy': 'ignore' } }).includes('web is not running'),
  );
  const simulated = createOverview(readStatedCluster(facts), [], { isSimulated: true });
  assert.equal(simulated.resources.find(({ id }) => id === 'web')?.remark, 'not running');
});

const unfenceableOf = (facts: ClusterFacts) =>
  overviewOf({ ...facts, options: { ...FENCING, ...facts.options } }).problems.flatMap(({ kind, subject }) =>
    kind === 'node-unfenceable' ? subject : [],
  );

test('each node needs a fence device that another node may use', () => {
  assert.deepEqual(failuresOf({ options: FENCING }), ['No fence device is configured']);
  assert.deepEqual(unfenceableOf({ resources: formatDevice('f', { pcmk_host_list: 'n1 N2' }) }), ['n3']);
  const resources = formatDevice('f', {});
  assert.deepEqual(unfenceableOf({ resources }), []);
  const constraints = ['n2', 'n3']
    .map(node => `<rsc_location id="l-${node}" rsc="f" node="${node}" score="-INFINITY"/>`)
    .join('');
  assert.deepEqual(unfenceableOf({ resources, constraints }), ['n1']);
  assert.deepEqual(unfenceableOf({ resources, nodes: { n1: 'online' } }), []);
});

test('one fencing level must be complete', () => {
  const resources = formatDevice('f', {}) + formatDevice('p', { pcmk_host_list: 'n1' });
  const levels = (...devices: string[]) =>
    `<fencing-topology>${devices.map((list, i) => `<fencing-level id="l${i}" index="${i + 1}" target-pattern="n[12]" devices="${list}"/>`).join('')}</fencing-topology>`;
  assert.deepEqual(unfenceableOf({ resources, sections: levels('f,p') }), ['n2']);
  assert.deepEqual(unfenceableOf({ resources, sections: levels('f,p', 'f') }), []);
});

test('a watchdog fences its nodes only with a timeout', () => {
  const options = { 'have-watchdog': 'true', 'stonith-watchdog-timeout': '10s' };
  assert.deepEqual(unfenceableOf({ options }), []);
  assert.deepEqual(unfenceableOf({ options: { ...options, 'stonith-watchdog-timeout': '-1' } }), []);
  assert.deepEqual(unfenceableOf({ options: { 'have-watchdog': 'true' } }), ['n1', 'n2', 'n3']);
  const resources = formatDevice('watchdog', { pcmk_host_list: 'n1 n2' }, 'fence_watchdog');
  assert.deepEqual(unfenceableOf({ options, resources }), ['n3']);
});

for (const [attributes, text] of [
  ['id="cli-prefer-web" node="n1"', 'web is kept on n1'],
  ['id="cli-prefer-web" node="n2"', 'web prefers n2'],
  ['id="cli-ban-web-on-n1" node="n1" role="Promoted"', 'The primary of web is banned from n1'],
  ['id="cli-ban-web-on-n1"', 'web has a constraint from an earlier ban'],
])
  test(`the note for a constraint with ${attributes} is "${text}"`, () => {
    const status = readStatedCluster({
      resources: formatPrimitive('web'),
      constraints: `<rsc_location ${attributes} rsc="web"/>`,
      history: ['n1 web start'],
    });
    assert.equal(createOverview(status).problems.find(({ kind }) => kind === 'move-constraint').text, text);
  });

test('a lost node may still run its instance of a clone', () => {
  const status = readStatedCluster({
    resources: `<clone id="c">${formatPrimitive('web')}</clone>`,
    options: { 'stonith-enabled': 'true' },
    nodes: { n1: 'online', n2: 'lost', n3: 'offline' },
    history: ['n1 web start', 'n2 web start'],
  });
  assert.deepEqual(
    createOverview(status).problems.flatMap(({ kind, text }) => (kind === 'lost-redundancy' ? text : [])),
    ['c has no instance on n3'],
  );
});
