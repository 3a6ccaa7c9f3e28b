import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck, withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { rewrite } from '../scheduler/explain/edit-parts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { attribute, withAttributes } from '../xml/element.ts';
import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { PROBLEM_TABLE } from './problem-table.ts';

const now = Date.UTC(2026, 0, 1);
const START = startOnPaper(
  `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync
primitive shop systemd:shop op monitor interval=10s\nlocation home shop 1: node1`,
  now,
);
const CHECKED = withCheck(START, 'node1');
const REPAIRED = withCheck(CHECKED, 'node2');
const BROKEN = withObstacle(CHECKED, 'shop', 'node2', '/bin/shop is missing');
const SPARE = { id: 'service-check shop node2', subjects: ['shop', 'node2'] };

const change = (status, text) => readClusterStatus({ cib: load(status.cib, text), now });

function answer(status, weakness) {
  const { present, absent } = assessProblems(status, { open: [weakness] });
  if (present.some(({ id }) => id === weakness.id)) return 'present';
  return absent.some(({ id }) => id === weakness.id) ? 'absent' : 'unknown';
}

test('a broken spare alerts by the result of its check, with its advice', () =>
  assert.deepEqual(assessProblems(BROKEN).present, [
    {
      ...SPARE,
      text: 'node2 is not ready for shop: /bin/shop is missing',
      advice: 'After a repair, "crm cluster health" checks again.',
      delayMs: 60_000,
    },
  ]));

for (const [situation, status, expected] of [
  ['a new check has no finding', REPAIRED, 'absent'],
  [
    'the finding is accepted',
    change(BROKEN, 'primitive shop systemd:shop meta accept-service-check=known'),
    'absent',
  ],
  ['the service is banned from the spare', change(BROKEN, 'location away shop -inf: node2'), 'absent'],
  ['the spare has no result', CHECKED, 'unknown'],
  ['the active node has no result', withCheck(START, 'node2'), 'unknown'],
  ['the spare is in standby', change(BROKEN, 'node 2: node2 attributes standby=on'), 'unknown'],
  ['the spare is in maintenance', change(BROKEN, 'node 2: node2 attributes maintenance=on'), 'unknown'],
  ['the cluster is in maintenance', change(BROKEN, 'property maintenance-mode=true'), 'unknown'],
  [
    'the service is unmanaged',
    change(BROKEN, 'primitive shop systemd:shop meta is-managed=false'),
    'unknown',
  ],
  ['the service has a new definition', change(BROKEN, 'primitive shop systemd:shop params a=1'), 'unknown'],
  [
    'the spare is offline',
    readClusterStatus({ cib: inject(BROKEN.cib, { nodesDown: ['node2'] }, now), now }),
    'unknown',
  ],
])
  test(`a broken spare is ${expected} if ${situation}`, () => assert.equal(answer(status, SPARE), expected));

test('an offline node resolves no problem of any kind', () => {
  const offline = readClusterStatus({ cib: inject(REPAIRED.cib, { nodesDown: ['node2'] }, now), now });
  const kinds = Object.entries(PROBLEM_TABLE).flatMap(([kind, { alerts }]) => ('no' in alerts ? [] : kind));
  const released = 'replica vote carrier procedure quorum roll commits unwatched held serving'.split(' ');
  for (const word of [...kinds, ...released]) {
    const weakness = { id: `${word} node2`, subjects: ['node2'] };
    assert.equal(answer(REPAIRED, weakness), 'absent', word);
    assert.equal(answer(offline, weakness), 'unknown', word);
  }
});

test('a node with a stopped pacemakerd and a running Corosync resolves nothing', () => {
  const stop = xml =>
    xml.name === 'node_state' && attribute(xml, 'uname') === 'node2'
      ? withAttributes(xml, { crmd: 'offline', join: 'down', expected: 'down' })
      : xml;
  const cib = rewrite(load(REPAIRED.cib, 'property stonith-enabled=true'), stop);
  assert.equal(answer(readClusterStatus({ cib, now }), { id: 'vote node2', subjects: ['node2'] }), 'unknown');
});

test('the weakness of a later release stays unknown', () =>
  assert.equal(answer(REPAIRED, { id: 'future node2', subjects: ['node2'] }), 'unknown'));

const DATABASE = `primitive db ocf:pacemaker:PostgreSQL op monitor interval=5s op monitor interval=4s role=Promoted
clone base db meta promotable=true notify=true\nproperty stonith-enabled=false node-health-strategy=only-green`;

// The attributes of n2; whether crm_mon -s warns; and the delay of the alert in seconds.
for (const [attributes, warns, delay] of [
  ['db-wal-archiver="failing: 0001 cannot be archived"', true, 90],
  ['db-wal-archiver="stalled: WAL has waited"', true, 90],
  ['db-wal-archive="pending: its WAL is not archived yet"', true, 90],
  ['db-wal-archive="lost: 0001"', true, 90],
  ['db-wal-archive="forked: another copy"', true, 30],
  ['db-wal-slots="left: its inactive slot holds back WAL"', true, 30],
  ['db-state="conflict: newer"', true, 30],
  ['db-state="standby: over 32 MB behind"', false],
  ['db-state="repairing: copy from n1, 40 %"', false],
  ['standby=on', false],
  ['maintenance=on', false],
  ['#stall-pacemakerd="the disk of /var/log"', true, 120],
])
  test(`with ${attributes}, the health ${warns ? `warns, and alerts after ${delay} s` : 'is silent'}`, () => {
    const state = attributes.startsWith('db-state') ? '' : 'db-state=standby';
    const nodes = `node 1: n1 attributes master-db=1000 db-state=primary\nnode 2: n2 attributes master-db=100 ${state} ${attributes.replace(/^#[\w-]+/, '"$&"')}`;
    const status = readClusterStatus({ cib: startOnPaper(`${nodes}\n${DATABASE}`, now).cib, now });

    assert.equal(
      createOverview(status).problems.some(problem => problem.warns),
      warns,
    );
    assert.deepEqual(
      assessProblems(status).present.map(({ delayMs }) => delayMs / 1000),
      delay === undefined ? [] : [delay],
    );
  });

test('a kind that alerts also warns, and one that is only a note does neither', () => {
  for (const [kind, { severities, warns, alerts }] of Object.entries(PROBLEM_TABLE)) {
    if (!('no' in alerts)) assert.equal(warns, 'yes', kind);
    if (severities.every(severity => severity === 'note')) assert.notEqual(warns, 'yes', kind);
    if (severities.every(severity => severity === 'failed')) assert.equal(warns, 'yes', kind);
  }
});
