import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { failWith } from '../core/base/failure.ts';
import { instant } from '../core/base/time.ts';
import {
  decodeTaskMessage,
  encodeTaskAnswer,
  encodeTaskMessage,
  fitAnswer,
  MAX_LOG_BYTES,
} from '../core/messages/node-tasks.ts';
import { applyAssumptions } from '../core/rehearsal/node-loss.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { formatXml } from '../core/xml/format.ts';
import { listInspections } from '../planning/agents/candidates.ts';
import { listAgentChanges } from '../planning/agents/changed-agents.ts';
import { inspectChange } from './inspections.ts';

const now = instant(Date.UTC(2030, 0, 1));
const CLUSTER = `node 1: n1\nnode 2: n2\nprimitive power stonith:fence_apc
property cluster-infrastructure=corosync
primitive web systemd:web\nprimitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.9\n`;
const SHOP = 'primitive shop systemd:shop';

const { cib } = startOnPaper(CLUSTER, now);
const inspect = (change: string, before = cib) => listInspections({ cib: before, now }, load(before, change));
const inspectNodes = (client, inspections) =>
  inspectChange(client, { inspections, primitives: [], stops: [], tests: [], alerts: [] });

for (const [title, change, expected] of [
  ['a new unit', SHOP, ['n1 shop', 'n2 shop']],
  ['another address', 'primitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.8', ['n1 vip', 'n2 vip']],
  ['another timeout', 'primitive web systemd:web op stop timeout=99s', []],
  ['another netmask', 'primitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 cidr_netmask=24', []],
  ['an agent without a check', 'primitive idle ocf:pacemaker:Dummy', []],
  ['an unmanaged unit', `${SHOP} meta is-managed=false`, []],
  ['a unit that n2 never probes', `${SHOP}\nlocation l shop resource-discovery=never -inf: n2`, ['n1 shop']],
] as const)
  test(`${title} is inspected on ${expected.length} nodes`, () =>
    assert.deepEqual(
      inspect(change).flatMap(({ node, candidates }) => candidates.map(({ id }) => `${node} ${id}`)),
      expected,
    ));

test('a node that has been fenced is not inspected', () => {
  const lost = applyAssumptions(readClusterStatus({ cib, now }), { lostNodes: ['n2'] });
  const fenced = settle({ cib: lost, now }).status.cib;
  assert.deepEqual(
    inspect(SHOP, lost).map(({ node }) => node),
    ['n1', 'n2'],
  );
  assert.deepEqual(
    inspect(SHOP, fenced).map(({ node }) => node),
    ['n1'],
  );
});

test('a new disk is refused while a node is down, unless ssh finds that host sound', async () => {
  const lost = applyAssumptions(readClusterStatus({ cib, now }), { lostNodes: ['n2'] });
  const fenced = settle({ cib: lost, now }).status.cib;
  const refuseDisk = async (parameters: string, bySsh?: readonly never[]) => {
    const client = {
      request: async () => answer(),
      sleep: async () => undefined,
      inspectBySsh: async () => bySsh && { harms: bySsh },
    };
    const change = `primitive files ocf:heartbeat:Filesystem params directory=/srv ${parameters}`;
    return (await inspectNodes(client, inspect(change, fenced))).map(({ message }) => message).join();
  };

  assert.match(
    await refuseDisk('device=/dev/vg/files fstype=xfs'),
    /^n2: it is offline, and its boot may mount/,
  );
  assert.equal(await refuseDisk('device=/dev/vg/files fstype=xfs', []), '');
  assert.equal(await refuseDisk('device=filer:/files fstype=nfs'), '');
});

test('an inspection reaches its node unchanged, and without a password', () => {
  const [{ candidates }] = inspect(`primitive db ocf:heartbeat:mysql params datadir=/srv/db test_passwd=secret
primitive files ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv options=password=secret`);
  const message = { kind: 'request', id: '1', task: 'inspect', resource: '', node: 'n1', candidates };

  assert.deepEqual(decodeTaskMessage(encodeTaskMessage(message)), message);
  assert.deepEqual(candidates[0].newMountPoints, ['/srv']);
  assert.doesNotMatch(JSON.stringify(candidates), /secret/);
});

const ENABLED = { resource: 'shop', text: 'shop.service is enabled' };
const answer = (...harms) => ({ ok: true, output: encodeTaskAnswer({ kind: 'inspected', harms }) });
const refuse = (refusal: string) => ({ ok: false, refusal, message: 'no answer' });
const SILENCE = /^n2: the check for shop has no result \(no answer\)/;

for (const [title, ofN1, ofN2, bySsh, expected] of [
  ['two sound hosts', [answer()], [answer()], undefined, /^$/],
  [
    'the same harm on two hosts',
    [answer(ENABLED)],
    [answer(ENABLED)],
    undefined,
    /^n1, n2: shop.service is enabled$/,
  ],
  [
    'a host that is busy at first',
    [answer()],
    [refuse('exists'), answer(ENABLED)],
    undefined,
    /^n2: shop.service/,
  ],
  ['a silent host', [answer()], [refuse('timeout')], undefined, SILENCE],
  ['a host that ssh does not reach either', [answer()], [refuse('timeout')], failWith('no route'), SILENCE],
  ['a sound host that only ssh reaches', [answer()], [refuse('unsupported')], { harms: [] }, /^$/],
  [
    'a harm that only ssh finds',
    [answer()],
    [refuse('unsupported')],
    { harms: [ENABLED] },
    /^n2: shop.service/,
  ],
] as const)
  test(`the refusals for ${title}`, async () => {
    const replies = { n1: [...ofN1], n2: [...ofN2] };
    const client = {
      request: async ({ node }) => replies[node].shift(),
      sleep: async () => undefined,
      inspectBySsh: async () => bySsh,
    };
    const risks = await inspectNodes(client, inspect(SHOP));

    assert.match(risks.map(({ message }) => message).join('\n'), expected);
    assert.ok(risks.every(({ verdict }) => verdict === 'refused'));
  });

const listChanges = (change: string) => listAgentChanges({ cib, now }, load(cib, change));
const ROUTE = 'primitive net ocf:heartbeat:Route params device=eht0\nlocation home net 9: n2';

/** n1 is a node of 0.9.0, which reports no tests. */
async function listCauses(change: string, ofN2): Promise<readonly string[]> {
  const request = async ({ node }) => (node === 'n1' ? answer() : ofN2);
  const findings = await inspectChange({ request }, listChanges(change));
  return findings.map(({ cause }) => cause);
}
const withTests = tests => ({
  ok: true,
  output: encodeTaskAnswer(
    fitAnswer({ kind: 'inspected', harms: [], tests: { limits: [], advice: [], results: [], ...tests } }),
  ),
});
const withAdvice = (seconds: number) =>
  withTests({ advice: [{ agent: 'ocf:heartbeat:Route', stopMs: seconds * 1000 }] });
const withResult = (kind: string) => withTests({ results: [{ resource: 'net', kind, text: 'a\nb' }] });

for (const [title, change, ofN2, expected] of [
  ['a harm', SHOP, answer({ ...ENABLED, cause: 'boot-start' }), ['boot-start']],
  ['a harm from a node of 0.9.0', SHOP, answer(ENABLED), ['host-harm']],
  ['a silent node', SHOP, refuse('timeout'), ['silent-host']],
  ['a silent node that has only tests', ROUTE, refuse('timeout'), []],
  ['a node of 0.9.0', ROUTE, answer(), []],
  ['a rejection', ROUTE, withResult('rejection'), ['rejected-parameters']],
  ['a slow test', ROUTE, withResult('unfinished'), ['doubtful-setting']],
  ['a broken agent', ROUTE, withResult('broken-agent'), ['broken-agent']],
  [
    'a unit without a limit',
    `${SHOP} op stop timeout=30s`,
    withTests({ limits: [{ type: 'shop', stopSteps: 1, killsProcesses: true }] }),
    ['short-stop'],
  ],
  ['an agent that advises 120 s for its stop', ROUTE, withAdvice(120), []],
  ['an agent that advises more', ROUTE, withAdvice(180), ['short-untyped-stop']],
  ['an advice beside a typed timeout', `${ROUTE}\nop_defaults timeout=60s`, withAdvice(180), []],
  [
    'an advice below a ticket',
    `${ROUTE}\nrsc_ticket needs site: net`,
    withAdvice(60),
    ['short-untyped-stop'],
  ],
] as const)
  test(`the causes for ${title}`, async () => assert.deepEqual(await listCauses(change, ofN2), expected));

test('a pacemakerd that refuses the questions still reports the harms', async () => {
  const request = async ({ questions }) => (questions === undefined ? answer(ENABLED) : refuse('invalid'));
  const [{ message }] = await inspectChange({ request }, listChanges(SHOP));
  assert.equal(message, 'n1, n2: shop.service is enabled');
});

test('a change of a meta attribute or of a constraint asks no node', async () => {
  for (const change of ['primitive web systemd:web meta priority=1', 'location l web 5: n1'])
    assert.deepEqual(await inspectChange({ request: () => assert.fail(change) }, listChanges(change)), []);
});

test('the questions reach their node unchanged, and only a validation has a password', () => {
  const { tests } = listChanges(`${ROUTE}\nprimitive power stonith:fence_apc params password=secret`);
  const questions = JSON.parse(JSON.stringify({ tests: tests[1].tests }));
  const message = {
    kind: 'request',
    id: '1',
    task: 'inspect',
    resource: '',
    node: 'n2',
    candidates: [],
    questions,
  };

  assert.deepEqual(decodeTaskMessage(encodeTaskMessage(message)), message);
  assert.equal(questions.tests.validations[0].id, 'net');
  assert.doesNotMatch(JSON.stringify(tests), /secret/);
});

test('a long answer is cut, and keeps its rejection', () => {
  const warnings = Array.from({ length: 200 }, () => ({
    resource: 'a',
    kind: 'warning',
    text: '"'.repeat(5000),
  }));
  const { output } = withTests({
    results: [...warnings, { resource: 'net', kind: 'rejection', text: 'no device' }],
  });

  assert.ok(JSON.stringify(formatXml(output)).length <= MAX_LOG_BYTES);
  assert.match(formatXml(output), /no device/);
});
