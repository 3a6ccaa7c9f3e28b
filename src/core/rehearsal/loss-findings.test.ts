import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REMOTE_EXAMPLE, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { judgeFailovers } from '../healing/node-losses.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { listCasualties } from './casualties.ts';
import { predictFailovers } from './failover-times.ts';
import { simulateAssumptions } from './node-loss.ts';
import { settle } from './settle.ts';

const now = instant(Date.UTC(2030, 0, 1));
const BASE =
  'node 1: n1; node 2: n2; primitive power stonith:fence_x; primitive web Dummy op monitor interval=10s; location home web 10: n1';
const STORE = 'primitive db ocf:pacemaker:Stateful; clone store db meta promotable=true';
const DOWN = 'web would stay down after the loss of n1';

/** `attributes` are transient ones: `NODE NAME VALUE`. */
function start(text: string, attributes: readonly string[] = []) {
  const draft = new CibDraft(startOnPaper(`${BASE}; ${text}`.replaceAll('; ', '\n'), now).cib);
  for (const [node, name, ...words] of attributes.map(entry => entry.split(' ')))
    draft.setTransientAttribute(node, name, words.join(' '));
  return settle({ cib: draft.toCib(), now }).status;
}

for (const [title, text, attributes, expected, cause = /./] of [
  ['a spare node', '', [], []],
  ['a ban', 'location cli-ban-web-on-n2 web -inf: n2', [], [DOWN], /cli-ban-web-on-n2/],
  ['a standby', '', ['n2 standby on'], [DOWN], /standby/],
  ['a failed start', '', ['n2 fail-count-web#start_0 INFINITY'], [DOWN], /fail.*n2/],
  ['a lost gateway', 'location l web rule -inf: pingd eq 0', ['n2 pingd 0'], [DOWN]],
  [
    'an enemy on the other node',
    'primitive db Dummy; location l db -inf: n1; colocation c -inf: web db',
    [],
    [DOWN],
  ],
  ['a pin', 'location l web -inf: n2', [], []],
  ['a pin by a rule', 'location l web rule -inf: #uname ne n1', [], []],
  ['a pin by a pattern', 'location l /we.*/ -inf: n2', [], []],
  ['a pin by a negative score', 'location l web -5: n2', [], []],
  ['a pin by discovery', 'location l web resource-discovery=exclusive 0: n1', [], []],
  ['a pinned group', 'primitive db Dummy; group g db web; location l g -inf: n2', [], []],
  ['an order after a pin', 'primitive db Dummy; location l db -inf: n1; order o Mandatory: db web', [], []],
  ['an opt-in cluster', 'property symmetric-cluster=false; location p power rule 1: defined #uname', [], []],
  [
    'one node in common',
    'node 3: n3; primitive db Dummy; location l db -inf: n2; location m web -inf: n3; colocation c inf: web db',
    [],
    [],
  ],
  [
    'a pinned machine',
    'primitive vm Dummy meta remote-node=box; location l vm -inf: n2; location m web rule -inf: #uname ne box',
    [],
    [],
  ],
  ['a unique clone on all nodes', 'primitive db Dummy; clone all db meta globally-unique=true', [], []],
  [
    'a follower of an attribute',
    'primitive flag ocf:pacemaker:attribute; location l web rule -inf: opa-flag ne 1',
    ['n1 opa-flag 1'],
    [],
  ],
  ['a ready replica', STORE, ['n1 master-db 10', 'n2 master-db 5'], []],
  ['a replica that has yet to start', `${STORE} clone-max=1`, ['n1 master-db 10'], []],
  ['a pinned primary', `${STORE}; location l store role=Promoted -inf: n2`, ['n1 master-db 10'], []],
  [
    'an unready replica',
    STORE,
    ['n1 master-db 10', 'n2 master-db -1'],
    [DOWN.replace('web', 'the primary of store')],
  ],
  [
    'no two_node',
    '',
    ['n1 #quorum votes=1:1,2:1 expected=2'],
    [`${DOWN} or n2`],
    /1 of the 2 votes.*two_node/,
  ],
  ['a frozen survivor', 'property no-quorum-policy=freeze', ['n1 #quorum votes=1:1,2:1'], [DOWN]],
  [
    'a survivor that fences itself',
    'property no-quorum-policy=suicide',
    ['n1 #quorum votes=1:1,2:1'],
    [`${DOWN} or n2`],
  ],
  ['an ignored quorum', 'property no-quorum-policy=ignore', ['n1 #quorum votes=1:1,2:1'], []],
  [
    'a pin, and no two_node',
    'location l web -inf: n2',
    ['n1 #quorum votes=1:1,2:1'],
    [DOWN.replace('n1', 'n2')],
  ],
  ['a heavy node', 'node 3: n3', ['n1 #quorum votes=1:2,2:1,3:1 expected=4'], [DOWN], /2 of the 3 votes/],
  ['a tie breaker', '', ['n1 #quorum votes=1:1,2:1 tie-breakers=7,1,2'], [DOWN]],
  ['a quorum device', '', ['n1 #quorum votes=1:1,2:1 expected=3 device=1'], []],
  [
    'a survivor without the device',
    '',
    ['n1 #quorum votes=1:1,2:1 expected=3 device=1', 'n2 #quorum-device-vote-missing true'],
    [DOWN],
  ],
  [
    'three of five votes',
    'node 3: n3',
    ['n1 #quorum votes=1:1,2:1,3:1 expected=5'],
    [DOWN.replace('n1', 'one of n1, n2, n3')],
  ],
  [
    'the same with last_man_standing',
    'node 3: n3',
    ['n1 #quorum votes=1:1,2:1,3:1 expected=5 last-man-standing=1'],
    [],
  ],
  ['damaged rules', '', ['n1 #quorum votes=many'], []],
])
  test(`the next failure with ${title}`, () => {
    const status = start(text, attributes);
    assert.equal(status.resourceById.get('web').activeOn.length, 1);
    const findings = judgeFailovers(status);
    assert.deepEqual(
      findings.map(finding => finding.text),
      expected,
    );
    for (const { details } of findings) assert.match(details, cause);
  });

test('remote nodes, guests and bundles with spare nodes have no finding', () =>
  assert.deepEqual(judgeFailovers(startOnPaper(REMOTE_EXAMPLE, now)), []));

test('without the votes for it, no failover has a time', () =>
  assert.deepEqual(predictFailovers(start('', ['n1 #quorum votes=1:1,2:1']), {}), [
    { resource: 'web', node: 'n1' },
  ]));

test('the survivor of two nodes has no spare node', () => {
  const { status } = simulateAssumptions({ cib: start('').cib, now }, { lostNodes: ['n2'] });
  assert.deepEqual(
    judgeFailovers(status).map(({ text }) => text),
    [DOWN],
  );
});

test('a service is lost with the host of its guest, and with a survivor that its watchdog resets', () => {
  const list = (status: ClusterStatus, node: string) =>
    listCasualties(status, status, [node]).map(({ id }) => id);
  assert.ok(list(startOnPaper(REMOTE_EXAMPLE, now), 'node1').includes('inner'));
  const losesWeb = (policy: string, quorate: boolean) =>
    list(
      {
        ...start(`property have-watchdog=true fencing-watchdog-timeout=10s no-quorum-policy=${policy}`),
        quorate,
      },
      'n2',
    ).includes('web');
  assert.equal(losesWeb('freeze', false), true);
  assert.equal(losesWeb('freeze', true), false);
  assert.equal(losesWeb('ignore', false), false);
});
