import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { failWith } from '../core/base/failure.ts';
import { instant } from '../core/base/time.ts';
import { decodeTaskMessage, encodeTaskAnswer, encodeTaskMessage } from '../core/messages/node-tasks.ts';
import { applyAssumptions } from '../core/rehearsal/node-loss.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { listInspections } from '../planning/agents/candidates.ts';
import { inspectNodes } from './inspections.ts';

const now = instant(Date.UTC(2030, 0, 1));
const CLUSTER = `node 1: n1\nnode 2: n2\nprimitive power stonith:fence_apc
property cluster-infrastructure=corosync
primitive web systemd:web\nprimitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.9\n`;
const SHOP = 'primitive shop systemd:shop';

const { cib } = startOnPaper(CLUSTER, now);
const inspect = (change: string, before = cib) => listInspections({ cib: before, now }, load(before, change));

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
      inspectBySsh: async () => bySsh,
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
  ['a sound host that only ssh reaches', [answer()], [refuse('unsupported')], [], /^$/],
  ['a harm that only ssh finds', [answer()], [refuse('unsupported')], [ENABLED], /^n2: shop.service/],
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
