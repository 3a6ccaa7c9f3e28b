import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck, withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { CERTIFICATE_EXPIRY } from '../model/certificate-expiry.ts';
import { INTERNAL_ERROR } from '../model/internal-errors.ts';
import { rewrite } from '../scheduler/explain/edit-parts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { attribute, withAttributes } from '../xml/element.ts';
import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { PROBLEM_TABLE } from './problem-table.ts';

const now = Date.UTC(2026, 0, 1);
const startOn = home =>
  startOnPaper(
    `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync
primitive shop systemd:shop op monitor interval=10s\nlocation home shop 1: ${home}`,
    now,
  );
const START = startOn('node1');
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
      advice:
        'After a repair, "crm cluster health" checks again. See /usr/share/doc/pacemaker-ts/docs/operating/health.md#is-the-spare-node-ready',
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

const listIds = status => assessProblems(status).present.map(({ id }) => id);
const warn = (cause, more = {}) => ({ level: 'warning', cause, text: `a finding about ${cause}`, ...more });

test('each finding about a host has its own alert', () =>
  assert.deepEqual(listIds(withCheck(CHECKED, 'node2', { findings: [warn('selinux'), warn('full-disk')] })), [
    'node-check selinux node2',
    'node-check full-disk node2',
  ]));

test('a warning about a service hides neither an obstacle nor a second copy', () => {
  const findings = [
    warn(),
    warn(undefined, { obstacle: 'a file is missing' }),
    warn(undefined, { isStray: true }),
  ];
  assert.deepEqual(listIds(withCheck(CHECKED, 'node2', { services: [{ id: 'shop', findings }] })), [
    'service-check setting shop node2',
    'service-check shop node2',
    'service-check stray shop node2',
  ]);
});

for (const [title, finding] of [
  ['a web server from before an upgrade', warn('old-web')],
  ['a finding about a host with 0.7.0', warn()],
])
  test(`${title} warns, and sends no alert`, () => {
    const status = withCheck(CHECKED, 'node2', { findings: [finding] });
    assert.equal(createOverview(status).problems.find(({ kind }) => kind === 'node-check').warns, true);
    assert.deepEqual(listIds(status), []);
  });

test('an incomplete check resolves no finding of its node', () => {
  const status = withCheck(CHECKED, 'node2', { findings: [warn('incomplete')] });
  const disk = { id: 'node-check full-disk node2', subjects: ['node2'] };
  assert.equal(answer(REPAIRED, disk), 'absent');
  assert.equal(answer(status, disk), 'unknown');
  assert.equal(answer(status, SPARE), 'unknown');
});

const withFacts = (status, first, second) =>
  withCheck(withCheck(status, 'node1', { services: [{ id: 'shop', ...first }] }), 'node2', {
    services: [{ id: 'shop', ...second }],
  });

test('a difference between two nodes is the same problem after a move', () => {
  const [first, second] = ['1000', '1001'].map(value => ({
    facts: [{ kind: 'owner', name: 'shop', value }],
  }));
  const moved = startOn('node2');
  assert.deepEqual(listIds(withFacts(START, first, second)), ['service-check difference shop']);
  assert.deepEqual(listIds(withFacts(moved, first, second)), ['service-check difference shop']);
});

test('a file that the spare lacks is unknown while the two results cannot be compared', () => {
  const file = { kind: 'file', name: '/etc/shop', value: '' };
  const spare = { facts: [{ ...file, value: 'missing' }] };
  const edited = { facts: [{ ...file, changed: now / 1000 + 60 }] };
  const kept = { facts: [{ kind: 'test', name: 'agent', value: 'passed' }], time: now };

  assert.equal(answer(withFacts(START, { facts: [file] }, spare), SPARE), 'present');
  assert.equal(answer(withFacts(START, edited, spare), SPARE), 'unknown');
  assert.equal(answer(withFacts(START, kept, spare), SPARE), 'unknown');
  assert.equal(answer(withFacts(START, edited, { facts: [file] }), SPARE), 'absent');
});

test('an offline node resolves no problem of any kind', () => {
  const offline = readClusterStatus({ cib: inject(REPAIRED.cib, { nodesDown: ['node2'] }, now), now });
  const kinds = Object.entries(PROBLEM_TABLE).flatMap(([kind, { alerts }]) => ('no' in alerts ? [] : kind));
  const released = 'replica vote carrier procedure quorum roll commits unwatched held serving'.split(' ');
  for (const word of [...kinds, ...released].filter(kind => kind !== 'messages-stalled')) {
    const weakness = { id: `${word} node2`, subjects: ['node2'] };
    assert.equal(answer(REPAIRED, weakness), 'absent', word);
    assert.equal(answer(offline, weakness), word === 'node-offline' ? 'present' : 'unknown', word);
  }
});

test('the DC never ends the stall of a node, which the CIB does not show', () => {
  assert.equal(answer(REPAIRED, { id: 'messages-stalled node2', subjects: ['node2'] }), 'unknown');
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
  ['#health-disk=red', true, 120],
  ['#health-disk=green', false],
  [`${INTERNAL_ERROR}="an assertion has failed"`, true, 30],
  [`${CERTIFICATE_EXPIRY}="2026-01-20T00:00:00Z"`, true, 60],
  [`${CERTIFICATE_EXPIRY}="2026-03-01T00:00:00Z"`, false],
])
  test(`with ${attributes}, the health ${warns ? `warns, and alerts after ${delay} s` : 'is silent'}`, () => {
    const state = attributes.startsWith('db-state') ? '' : 'db-state=standby';
    const nodes = `node 1: n1 attributes master-db=1000 db-state=primary\nnode 2: n2 attributes master-db=100 ${state} ${attributes.replace(/^#[\w-]+/, '"$&"')}`;
    const status = readClusterStatus({ cib: startOnPaper(`${nodes}\n${DATABASE}`, now).cib, now });

    assert.equal(
      createOverview(status).problems.some(problem => problem.warns && problem.kind !== 'fencing-disabled'),
      warns,
    );
    assert.deepEqual(
      assessProblems(status).present.map(({ delayMs }) => delayMs / 1000),
      delay === undefined ? [] : [delay],
    );
  });

test('the hole that a switchover leaves in a failing archive gives no second alert, but a permanent one does', () => {
  const withArchive = (archiver, archive) => {
    const nodes = `node 1: n1 attributes master-db=1000 db-state=primary ${archiver}
node 2: n2 attributes master-db=100 db-state=standby db-wal-archive="${archive}"`;
    return readClusterStatus({ cib: startOnPaper(`${nodes}\n${DATABASE}`, now).cib, now });
  };
  const failing = 'db-wal-archiver="failing: 0002"';
  const hole = { id: 'database-copy archive-hole base', subjects: ['base'] };

  assert.equal(answer(withArchive('', 'pending: 0001'), hole), 'present');
  assert.equal(answer(withArchive(failing, 'pending: 0001'), hole), 'unknown');
  assert.equal(answer(withArchive('', 'lost: 0001'), hole), 'unknown');
  assert.equal(answer(withArchive('', 'forked: timeline 7'), hole), 'unknown');
  assert.deepEqual(listIds(withArchive(failing, 'lost: 0001')), [
    'database-copy archiver base',
    'database-copy archive-loss base',
  ]);
});

test('a kind that alerts also warns, and one that is only a note does neither', () => {
  for (const [kind, { severities, warns, alerts }] of Object.entries(PROBLEM_TABLE)) {
    if (!('no' in alerts)) assert.equal(warns, 'yes', kind);
    if (severities.every(severity => severity === 'note')) assert.notEqual(warns, 'yes', kind);
    if (severities.every(severity => severity === 'failed')) assert.equal(warns, 'yes', kind);
  }
});
