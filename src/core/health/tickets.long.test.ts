import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { startCluster, startServer } from '../../../test/support/clusters/simulated-server.ts';
import { RemedySearch } from '../rehearsal/find-remedy.ts';
import { settle } from '../rehearsal/settle.ts';
import { formatEdit } from '../report/explanation/edit-text.ts';
import { explain } from '../scheduler/explain/explain.ts';
import { schedule } from '../scheduler/schedule.ts';
import { appendChildren } from '../xml/edit.ts';
import { element, withChildren } from '../xml/element.ts';
import { createOverview } from './overview.ts';

const now = Date.UTC(2030, 0, 1);
const LEDGER = 'primitive ledger Dummy\nrsc_ticket guard east: ledger\n';
const BOOTH = `primitive booth-ip IPaddr2 params ip=10.1.0.9
primitive booth-site ocf:pacemaker:booth-site
group booth booth-ip booth-site\n`;

/** A lease as booth writes it. */
const createLease = (address: string, seconds: number) => ({
  owner: crc32(Uint8Array.from(address.split('.'), Number)) & 0x7fffffff,
  expires: now / 1000 + seconds,
});

function startSite(text: string, state = {}) {
  const { cib } = startOnPaper(
    `node 1: ash attributes master-store=5\nproperty stonith-enabled=false\n${text}`,
    now,
  );
  const tickets = element('tickets', {}, [element('ticket_state', { id: 'east', ...state })]);
  const sections = cib.children.map(part => (part.name === 'status' ? appendChildren(part, tickets) : part));
  return settle({ cib: withChildren(cib, sections), now }).status;
}

const listProblems = (text: string, state = {}) =>
  createOverview(startSite(text, state), [])
    .problems.filter(({ kind }) => kind !== 'fencing-disabled' && kind !== 'no-monitor')
    .map(problem => `${problem.severity}: ${problem.text}`);

for (const [title, state, expected] of [
  ['a renewed lease is no problem', { granted: true, ...createLease('10.1.0.9', 60) }],
  [
    'a manual ticket of booth does not expire',
    { granted: true, term: 0, 'last-granted': now / 1000 - 60, ...createLease('10.1.0.9', -60) },
  ],
  ['a ticket that was granted by hand is no problem', { granted: true }],
  [
    'a waiting site names the other one',
    createLease('192.168.7.9', 60),
    'note: The site 192.168.7.9 has ticket east',
  ],
  ['a distant address is not guessed', createLease('203.0.113.9', 60), 'note: Another site has ticket east'],
  [
    'an expired lease is a failure',
    { granted: true, term: 0, 'last-granted': now / 1000 - 180, ...createLease('10.1.0.9', -60) },
    'failed: Ticket east is still granted, but its lease has expired',
  ],
  [
    'the expired lease of another site is a failure',
    createLease('10.2.0.9', -60),
    'failed: No site is known to have ticket east',
  ],
  [
    'a ticket without an owner is a failure',
    { owner: -1, expires: now / 1000 + 60 },
    'failed: No site is known to have ticket east',
  ],
  [
    'a granted ticket in standby is a failure',
    { granted: true, standby: true },
    'failed: Ticket east is in standby',
  ],
])
  test(title, () => assert.deepEqual(listProblems(LEDGER + BOOTH, state), expected ? [expected] : []));

test('all that depends on a waiting service waits, too, and nothing else', () => {
  const waiting = 'note: This site does not have ticket east';
  const services = `${LEDGER}primitive a Dummy\nprimitive b Dummy\n`;
  for (const ties of [
    'group g a ledger b',
    'colocation c inf: a ledger\norder o Mandatory: a b',
    'tag both a b\nrsc_ticket t east: both',
    'group g a b\nclone all g\nrsc_ticket t east: all',
    'primitive store ocf:pacemaker:Stateful\nclone db store meta promotable=true\nrsc_ticket t east: db:Promoted\ncolocation c inf: a db:Promoted',
  ])
    assert.deepEqual(listProblems(services + ties), [waiting], ties);
  assert.deepEqual(listProblems(`${services}location l a -inf: ash\ncolocation c 5: a ledger`), [
    'failed: a is not running',
    waiting,
  ]);
});

test('the remedy for a ticket of booth is the command of booth', () => {
  const input = { cib: startSite(LEDGER + BOOTH, createLease('10.2.0.9', 60)).cib, now };
  const [explanation] = explain(schedule(input), { about: 'resource', resource: 'ledger' });
  const [remedy] = new RemedySearch(input).advise(explanation).remedies;
  assert.match(formatEdit(remedy.changes[0]), /"booth grant -s 10.1.0.9 east"/);
});

test('the API leaves a ticket of booth to booth, also if that refuses, and only for a user who may grant it', async context => {
  const { call, services } = await startServer(context, startCluster(LEDGER + BOOTH));
  const booth = context.mock.method(services.agents, 'runBooth', async ([verb]) => ({
    ok: verb === 'revoke',
    message: 'already granted',
  }));
  const { body: token } = await call('POST tokens', {
    body: { name: 'op', role: 'operate', expires: '2100-01-01T00:00:00Z' },
  });
  assert.equal(
    (await call('POST tickets/east/revoke', { headers: { Authorization: `Bearer ${token.secret}` } })).status,
    403,
  );
  assert.match((await call('POST tickets/east/grant')).body.message, /failed: already granted/);
  assert.equal((await call('POST tickets/east/revoke')).status, 200);
  assert.deepEqual(
    booth.mock.calls.map(({ arguments: [words] }) => words.join(' ')),
    ['grant -s 10.1.0.9 east', 'revoke -s 10.1.0.9 east'],
  );
  assert.doesNotMatch((await call('GET cib')).body, /ticket_state/);
});

test('the server notices the end of a lease without a change of the CIB, and revokes such a ticket itself', {
  timeout: 60_000,
}, async context => {
  const { call, services, settle } = await startServer(context);
  const state = {
    id: 'east',
    granted: true,
    owner: 7,
    expires: Math.floor(services.cluster.clock().now / 1000) + 2,
  };
  const input = element('status', {}, [element('tickets', {}, [element('ticket_state', state)])]);
  await services.cluster.request(
    { kind: 'cib', operation: 'modify', section: 'status', input },
    services.account,
  );
  const isExpired = async () =>
    (await call('GET status')).body.problems.some(({ kind }) => kind === 'ticket-expired');
  assert.ok(!(await isExpired()));
  await settle();
  while (!(await isExpired())) await wait(100, undefined, { signal: context.signal });
  assert.equal((await call('POST tickets/east/revoke')).status, 200);
  assert.ok(!(await isExpired()));
});
