import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClusterFacts, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { formatHeading } from '../../observation/observe.ts';
import { finishFencingTest, listFencingTargets, reportFencingTest } from './fencing-test.ts';

interface Situation {
  /** The lines of each host. Default: each device of `power` works on n2 and n3. */
  readonly hosts?: Readonly<Record<string, readonly string[]>>;
  /** The answer of each device about n1. */
  readonly power?: Readonly<Record<string, string>>;
  /** These have no option `--power-status`. */
  readonly oldHosts?: readonly string[];
  readonly cluster?: ClusterFacts;
  /** The cluster after the first query. */
  readonly laterCluster?: ClusterFacts;
  readonly nodes?: readonly string[];
}

/** Tests the fencing of n1. */
async function run({
  power = { a: 'on' },
  oldHosts = [],
  cluster = {},
  nodes = ['n1'],
  ...situation
}: Situation) {
  const queries: string[] = [];
  const { session, takeOutput, takeErrors } = createTestSession(async ({ host = '', script }) => {
    const device = /--power-status 'n1' --device '(\w+)'/.exec(script)?.[1] ?? assert.fail(script);
    queries.push(`${host} ${device}`);
    return {
      status: 0,
      output: `${formatHeading('power')}${oldHosts.includes(host) ? '' : power[device]}`,
      errors: '',
    };
  });
  const working = [...Object.keys(power).flatMap(id => [`covers n1 ${id}`, `works ${id}`]), 'tested'];
  const outputs = Object.entries(situation.hosts ?? { n2: working, n3: working }).map(([name, lines]) => ({
    host: { name, host: name },
    lines,
    isStopped: false,
  }));
  const queryStatus = async () =>
    readStatedCluster((queries.length > 0 && situation.laterCluster) || cluster);
  const ok = reportFencingTest(session, await finishFencingTest(session, { nodes, outputs, queryStatus }));
  return { ok, queries, output: takeOutput(), errors: takeErrors() };
}

const withLevels = (...levels: readonly string[]): ClusterFacts => ({
  sections: `<fencing-topology>${levels
    .map((devices, i) => `<fencing-level id="l${i}" target="n1" index="${i + 1}" devices="${devices}"/>`)
    .join('')}</fencing-topology>`,
});

const FAILED = 'failed: no such machine';

test('one other node queries the power of a node', async () =>
  assert.deepEqual(await run({}), {
    ok: true,
    queries: ['n2 a'],
    output: 'Fencing, tested now:\n  n1: a (from n2, n3)\n',
    errors: '',
  }));

test('a device that works only on the node itself does not count, and its failure is printed', async () => {
  const hosts = {
    n1: ['covers n1 a', 'works a', 'tested'],
    n2: ['covers n1 a', 'fails a login failed', 'tested'],
  };
  const { ok, errors, queries } = await run({ hosts });
  assert.deepEqual({ ok, queries }, { ok: false, queries: [] });
  assert.match(errors, /n2: the fence device a does not work: login failed/);
  assert.match(errors, /n1: no other node has a working fence device for it/);
});

test('a host whose test did not finish is an error', async () => {
  const { ok, errors } = await run({ hosts: { n2: ['covers n1 a', 'works a'] } });
  assert.equal(ok, false);
  assert.match(errors, /n2: the test of the fence devices did not finish/);
});

test('a node whose peer could not be asked is not checked, and not without a device', async () => {
  const { output } = await run({ hosts: { n1: ['works a', 'tested'] }, nodes: ['n1', 'n2'] });
  assert.match(output, /n1: not checked, because n2 could not test the devices/);
});

for (const [title, situation, isOk, message] of [
  [
    'an unknown machine is an error',
    { power: { a: FAILED } },
    false,
    /ERROR: n1: .* a cannot query .*no such machine/,
  ],
  [
    'it is a warning beside a device that knows the machine',
    { power: { a: FAILED, b: 'on' } },
    true,
    /WARNING: n1: .* a /,
  ],
  [
    'it is an error beside an untested device',
    { power: { a: FAILED, b: 'untested: x' } },
    false,
    /ERROR: n1: .* a /,
  ],
  [
    'off is an error beside any device',
    { power: { a: 'off', b: 'on' } },
    false,
    /ERROR: n1: .* a reports .* as off/,
  ],
  [
    'a level needs all of its devices',
    { power: { a: FAILED, b: 'on' }, cluster: withLevels('a,b') },
    false,
    /n1: each of its fencing levels has a device that works on no other node/,
  ],
  [
    'a later level helps',
    { power: { a: FAILED, b: 'on' }, cluster: withLevels('a', 'b') },
    true,
    /WARNING: n1: .* a /,
  ],
  [
    'a device outside the levels does not count',
    { power: { a: 'on', b: 'off' }, cluster: withLevels('a') },
    true,
    /^$/,
  ],
] as const)
  test(title, async () => {
    const { ok, errors } = await run(situation);
    assert.equal(ok, isOk);
    assert.match(errors, message);
  });

/** The `monitor` of `a` fails on n2, and `b` works there. */
const failsBeside = (power: string, covers = 'covers n1 a', n3?: readonly string[]): Situation => ({
  power: { a: 'on', b: power },
  hosts: { n2: [covers, 'covers n1 b', 'fails a login failed', 'works b', 'tested'], ...(n3 && { n3 }) },
});
const UNTESTED = 'untested: the agent has no status';

for (const [title, situation, isOk] of [
  ['in the level after an untested one', { ...failsBeside(UNTESTED), cluster: withLevels('b', 'a') }, false],
  ['beside an untested one', failsBeside(UNTESTED), false],
  ['that cannot list its targets', failsBeside(UNTESTED, ''), false],
  ['beside one that reports the node as on', failsBeside('on'), true],
  ['for another node', failsBeside(UNTESTED, 'covers n3 a'), true],
  ['outside the levels', { ...failsBeside(UNTESTED), cluster: withLevels('b') }, true],
  [
    'that works on a third node',
    {
      ...failsBeside(UNTESTED, 'covers n1 a', ['covers n1 a', 'works a', 'tested']),
      power: { a: UNTESTED, b: UNTESTED },
    },
    true,
  ],
] as const)
  test(`a failed device ${title} is ${isOk ? 'a warning' : 'an error'}`, async () => {
    const { ok, errors } = await run(situation);
    assert.match(errors, /WARNING: n2: the fence device a does not work: login failed/);
    assert.equal(ok, isOk);
    assert.equal(errors.includes('ERROR: n1: the fence device a works on no other node'), !isOk);
  });

for (const [reason, situation, queries] of [
  ['the agent has no status', { power: { a: 'untested: the agent has no status' } }, ['n2 a']],
  ['no other node has "stonith_admin --power-status"', { oldHosts: ['n2', 'n3'] }, ['n2 a', 'n3 a']],
  ['the node is not known to be online', { cluster: { nodes: { n1: 'offline' } } }, []],
  [
    'the node is not known to be online',
    { power: { a: 'off' }, laterCluster: { nodes: { n1: 'offline' } } },
    ['n2 a'],
  ],
] as const)
  test(`the target is not tested after ${queries.length} queries: ${reason}`, async () =>
    assert.deepEqual(await run(situation), {
      ok: true,
      queries,
      output: `Fencing, tested now:\n  n1: a (from n2, n3) [target not tested: ${reason}]\n`,
      errors: '',
    }));

test('a host of this release queries the power in the place of an older one', async () =>
  assert.equal((await run({ power: { a: 'off' }, oldHosts: ['n2'] })).ok, false));

test('a watchdog completes a level', async () => {
  const options = { 'have-watchdog': 'true', 'stonith-watchdog-timeout': '30s' };
  const { ok, output } = await run({
    hosts: { n2: ['works a', 'tested'] },
    cluster: { ...withLevels('a', 'watchdog'), options },
  });
  assert.equal(ok, true);
  assert.match(output, /n1: its watchdog/);
});

test('the online remote nodes are targets, and guests are not', () => {
  const nodes = [
    { name: 'far', kind: 'remote', online: true },
    { name: 'down', kind: 'remote', online: false },
    { name: 'vm', kind: 'guest', online: true },
  ];
  assert.deepEqual(listFencingTargets(['n1'], { nodes }), ['n1', 'far']);
});
