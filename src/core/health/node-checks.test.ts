import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck, withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { readNodeChecks } from '../cib/node-checks.ts';
import { findCibChanges } from '../daemons/controller/dc/cib-changes.ts';
import { settle } from '../rehearsal/settle.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { digestService, findCheckProblems, listStartObstacles } from './node-checks.ts';

const now = Date.UTC(2026, 0, 1);
const HOUR = 3_600_000;
const START = startOnPaper(
  `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync
primitive shop systemd:shop\nlocation home shop 1: node1\nalert pager /bin/page`,
  now,
);
const CHECKED = withCheck(START, 'node1');
const BROKEN = withObstacle(CHECKED, 'shop', 'node2', '/bin/shop is missing');
const list = status =>
  findCheckProblems(status, {})
    .map(({ severity, text }) => `${severity} ${text}`)
    .join('\n');
const change = ({ cib }, text) => settle({ cib: load(cib, text), now: now + 60_000 }).status;
const NONE = /^$/;

test('an obstacle has its node and its age, and its result is no change for the DC', () => {
  assert.deepEqual(listStartObstacles(BROKEN), [
    { resource: 'shop', node: 'node2', text: '/bin/shop is missing on node2', time: now },
  ]);
  assert.equal(
    list({ ...BROKEN, now: now + HOUR }),
    'attention node2 is not ready for shop: /bin/shop is missing (checked 60 min ago)',
  );
  assert.deepEqual(findCibChanges(START.cib, BROKEN.cib), []);
});

for (const [text, expected] of [
  ['primitive shop systemd:shop meta priority=1', /^attention node2 is not ready/],
  ['location cli-drain-shop shop -inf: node2', /^attention node2 is not ready/],
  ['node 2: node2 attributes standby=on', /^note node2 is not ready/],
  ['primitive shop systemd:other', NONE],
  ['primitive shop systemd:shop params a=1', NONE],
  ['primitive shop systemd:shop meta target-role=Stopped', NONE],
  ['primitive shop systemd:shop meta is-managed=false', NONE],
  ['location never shop -inf: node2', NONE],
  ['location home shop inf: node2', NONE],
])
  test(`an obstacle ${expected === NONE ? 'ends' : 'stays'} with "${text}"`, () =>
    assert.match(list(change(BROKEN, text)), expected));

test('the result of an offline node does not count', () => {
  assert.equal(list(readClusterStatus({ cib: inject(BROKEN.cib, { nodesDown: ['node2'] }, now), now })), '');
});

test('a failed login counts until that peer leaves, and not after its return', () => {
  const withLogin = incarnation =>
    withCheck(CHECKED, 'node2', {
      services: [
        {
          id: 'shop',
          findings: [{ level: 'warning', text: 'no ssh', peer: { name: 'node1', incarnation } }],
        },
      ],
    });
  const status = withLogin('');
  assert.match(list(status), /^attention node2: no ssh/);
  assert.equal(list(readClusterStatus({ cib: inject(status.cib, { nodesDown: ['node1'] }, now), now })), '');
  assert.equal(list(withLogin('earlier')), '');
});

test('a second copy counts until the cluster has acted on that node', () => {
  const findings = [{ level: 'warning', text: 'runs twice', isStray: true }];
  const status = withCheck(CHECKED, 'node2', { services: [{ id: 'shop', findings }] });
  assert.match(list(status), /^attention node2: runs twice/);
  const moved = change(status, 'location home shop inf: node2');
  assert.equal(list(moved), '');
  assert.equal(list(change(moved, 'location home shop inf: node1')), '');
});

test('a dead link counts until a watch of that link reports its carrier', () => {
  const judge = (ip, value) => {
    const { cib } = change(
      CHECKED,
      `primitive vip IPaddr2 ip=10.0.0.9; primitive watch ocf:pacemaker:carrier ip=${ip}; clone watches watch`,
    );
    const edit = { kind: 'restore-connection', node: 'node2', attribute: 'carrier', value: String(value) };
    const status = readClusterStatus({ cib: applyEdit(cib, edit) ?? cib, now });
    const findings = [
      { level: 'warning', text: '', obstacle: 'the link of eth1 is down', allowsStart: true, link: 'eth1' },
    ];
    return list(withCheck(status, 'node2', { services: [{ id: 'vip', findings }] }));
  };
  assert.equal(judge('10.0.0.9', 1), '');
  assert.match(judge('10.0.0.9', 0), /eth1 is down/);
  assert.match(judge('10.1.0.9', 1), /eth1 is down/);
});

const old = now - 3 * HOUR;
for (const [title, result, expected] of [
  ['one missed check', { time: now - 2 * HOUR }, NONE],
  ['a stale result', { time: old }, /^attention The last check of node2 was 3 h ago$/],
  [
    'an old result of a node without the timer',
    { time: old, hasTimer: false },
    /^note node2 has not been checked$/,
  ],
  ['an old result of a node that was offline', { time: old, incarnation: 'earlier' }, /^note node2 has not/],
  ['a result of the wrong shape', { findings: [1] }, /^note node2 has not/],
  ['a result with an impossible time', { time: 9e15 }, /^note node2 has not/],
  ['advice', { findings: [{ level: 'advice', text: `"it's" so` }] }, /^note node2: "it's" so/],
  [
    'a broken alert',
    { findings: [{ level: 'warning', text: 'x', alert: '/bin/page' }] },
    /^attention node2: x/,
  ],
  ['a deleted alert', { findings: [{ level: 'warning', text: 'x', alert: '/bin/old' }] }, NONE],
])
  test(`the health judges ${title}`, () => assert.match(list(withCheck(CHECKED, 'node2', result)), expected));

test('a damaged result, and one of a newer format, count as none', () => {
  const count = (from, to) => readNodeChecks(parseXml(formatXml(CHECKED.cib).replace(from, to)).root).size;
  assert.equal(count('', ''), 1);
  assert.equal(count('format="1"', 'format="2"'), 0);
  assert.equal(count('result="{', 'result="'), 0);
});

test('a large result loses facts before findings', () => {
  const large = { id: 'shop', facts: [{ kind: 'file', name: 'x'.repeat(40_000), value: '' }] };
  const faulty = { ...large, findings: [{ level: 'warning', text: 'x' }] };
  const { services } = readNodeChecks(
    withCheck(START, 'node1', { services: [large, large, faulty] }).cib,
  ).get('node1');
  assert.deepEqual(
    services.map(({ facts, findings }) => `${facts.length} ${findings.length}`),
    ['1 0', '0 1'],
  );
});

test('the digest of a definition does not depend on a password', () => {
  const digest = password => {
    const status = change(START, `primitive shop Dummy params passwd=${password}`);
    return digestService(status, status.resourceById.get('shop'), status.nodes[0]);
  };
  assert.equal(digest('one'), digest('two'));
});

const file = (content, more = {}) => ({
  kind: 'file',
  name: '/etc/shop',
  ...(content === 'missing' ? { value: content } : { value: '', content }),
  ...more,
});
const outcome = value => ({ kind: 'test', name: 'nginx', value });
const LATER = { changed: now / 1000 + 1 };
const DROP_IN = { name: '/etc/systemd/system/shop.service.d/test.conf' };
const DATA = { name: '/srv/data' };
for (const [title, active, spare, expected, contentKeyId = 'key'] of [
  [
    'a test that fails on the spare',
    outcome('passed'),
    outcome('it fails'),
    /^attention node2 is not ready for shop: it fails/,
  ],
  [
    'a test that fails on both',
    outcome('it fails at a'),
    outcome('it fails at b'),
    /^note node2: the next start of shop may fail, also on node1: it fails at b/,
  ],
  ['a test that fails only on the active node', outcome('it fails'), outcome('passed'), NONE],
  ['equal files', file('a'), file('a'), NONE],
  ['different files', file('a'), file('b'), /^note node2: \/etc\/shop differs .* on node1/],
  ['digests with different keys', file('a'), file('b'), NONE, 'other'],
  ['a change after the check of the spare', file('a', LATER), file('b'), NONE],
  ['a change after the check of the active node', file('a'), file('b', LATER), NONE],
  [
    'a missing setting',
    file('a'),
    file('missing'),
    /^attention node2 is not ready for shop: \/etc\/shop is missing/,
  ],
  ['an optional setting', file('a'), file('missing', { isOptional: true }), /^note/],
  ['a file that the service may create', file('a', DATA), file('missing', DATA), /^note/],
  [
    'a drop-in of the spare',
    file('a'),
    file('a', DROP_IN),
    /^note node2: \S+ changes shop on node2, and not on node1/,
  ],
  ['a drop-in of the active node', file('a', DROP_IN), file('a'), /^note node2: \S+ changes shop on node1/],
  ['a drop-in of both', file('a', DROP_IN), file('a', DROP_IN), NONE],
  ['a drop-in that is newer than the other check', file('a'), file('a', { ...DROP_IN, ...LATER }), NONE],
  ['a drop-in beside a check without files', outcome('passed'), file('a', DROP_IN), NONE],
  ['a file that only the spare has', file('missing'), file('a'), NONE],
])
  test(`the comparison judges ${title}`, () => {
    const first = withCheck(START, 'node1', { services: [{ id: 'shop', facts: [active] }] });
    assert.match(
      list(withCheck(first, 'node2', { contentKeyId, services: [{ id: 'shop', facts: [spare] }] })),
      expected,
    );
  });

test('a declared path counts until it leaves same-files', () => {
  const declared = change(START, 'primitive shop systemd:shop meta same-files=/srv/data');
  const check = (status, node, value) =>
    withCheck(status, node, {
      services: [{ id: 'shop', facts: [file(value, { ...DATA, need: 'declared' })] }],
    });
  const status = check(check(declared, 'node1', ''), 'node2', 'missing');
  assert.match(list(status), /^attention node2 is not ready for shop: \/srv\/data is missing/);
  assert.equal(list(change(status, 'primitive shop systemd:shop meta same-files=/etc/shop')), '');
});
