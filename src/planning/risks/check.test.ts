import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createCib } from '../../playground/example.ts';
import { Planner } from '../planner.ts';
import { judgeChange } from './check.ts';
import { keepAgentNotes } from './keep-notes.ts';

const now = Date.UTC(2030, 0, 1);
const BASE = `node 1: ash; node 2: elm; primitive power stonith:fence_apc; primitive disk ocf:heartbeat:Filesystem
primitive db Dummy; primitive web Dummy; primitive store ocf:pacemaker:Stateful; clone stores store meta promotable=true`;
const DRBD = 'location drbd-fence-by-handler-r0 stores rule $role=Promoted -inf: #uname ne elm';
const BAN = 'location cli-ban-db-on-ash db role=Started -inf: ash';

/** Statements replace those of `BASE` with the same id. */
const toText = (statements: string): string =>
  [
    ...new Map(
      `${BASE}\n${statements}`.split(/; |\n/).map(line => [line.split(' ', 2).join(), line]),
    ).values(),
  ].join('\n');

const listRisks = (before: string, change) =>
  new Planner({ cib: startOnPaper(toText(before), now).cib, now })
    .plan(change)
    .risks.map(({ kind, object }) => `${kind} ${object}`);

for (const [title, before, after, expected] of [
  ['a deleted ticket constraint', 'rsc_ticket t east: db', '', 'protection t'],
  ['another ticket', 'rsc_ticket t east: db', 'rsc_ticket t west: db', 'protection t'],
  [
    'a ticket for the primary only',
    'rsc_ticket t east: stores',
    'rsc_ticket t east: stores:Promoted',
    'protection t',
  ],
  [
    'a ticket that freezes',
    'rsc_ticket t east: db',
    'rsc_ticket t east: db loss-policy=freeze',
    'protection t',
  ],
  [
    'a member that leaves the group of a ticket',
    'group g db web; rsc_ticket t east: g',
    'group g db; rsc_ticket t east: g',
    'protection t',
  ],
  [
    'a member that leaves the tag of a ticket',
    'tag g db web; rsc_ticket t east: g',
    'tag g db; rsc_ticket t east: g',
    'protection t',
  ],
  ['a renamed ticket constraint', 'rsc_ticket t east: db', 'rsc_ticket u east: db'],
  [
    'a constraint that goes with its service',
    'primitive old Dummy; rsc_ticket t east: old; order o Mandatory: disk old',
    '',
  ],
  [
    'a weaker colocation with a storage',
    'colocation c inf: db disk',
    'colocation c 100: db disk',
    'protection c',
  ],
  ['a deleted colocation of a storage', 'colocation c inf: disk db', '', 'protection c'],
  [
    'an optional order after a storage',
    'order o Mandatory: disk db web',
    'order o Optional: disk db web',
    'protection o',
  ],
  ['a service before its storage', 'group g disk db', 'group g db disk', 'protection g'],
  [
    'a colocation without its role',
    'colocation c inf: db stores:Promoted',
    'colocation c inf: db stores',
    'protection c',
  ],
  [
    'constraints that become a group',
    'colocation c inf: db disk; order o Mandatory: disk db',
    'group g disk web db',
  ],
  ['a deleted colocation of two services', 'colocation c inf: web db', ''],
  ['a deleted rule on the connectivity', 'location l db rule -inf: not_defined pingd', '', 'protection l'],
  ['the deleted constraint of DRBD', DRBD, '', 'protection drbd-fence-by-handler-r0'],
  ['an old constraint of DRBD', '', DRBD, 'agent-note drbd-fence-by-handler-r0'],
  ['disabled fencing', '', 'property stonith-enabled=false', 'protection fencing-enabled'],
  ['an ignored quorum', '', 'property no-quorum-policy=ignore', 'protection no-quorum-policy'],
  ['an old primary', 'property r: store_REPL_INFO=elm', 'property r: store_REPL_INFO=ash', 'agent-note r'],
  ['a deleted note of a node', 'node 1: ash attributes store-data-status=DISCONNECT', '', 'agent-note ash'],
  ['an ended standby', 'node 1: ash attributes standby=on', '', 'operator-state ash'],
  ['an ended maintenance', 'property p: maintenance-mode=true', '', 'operator-state p'],
  ['an ended stop', 'primitive db Dummy meta target-role=Stopped', '', 'operator-state db'],
  ['a dissolved unmanaged group', 'group g db web meta is-managed=false', '', 'operator-state g'],
  [
    'a standby that is switched off',
    'node 1: ash attributes standby=on',
    'node 1: ash attributes standby=off',
    'operator-state ash',
  ],
  ['the deleted progress of a roll', 'property cli-roll: roll-position=1', '', 'operator-state cli-roll'],
  ['a deleted stopped resource', 'primitive old Dummy meta target-role=Stopped', ''],
  ['a deleted node with a note', 'node 3: oak attributes store-data-status=DISCONNECT', ''],
  ['no fencing at the start', '', 'property startup-fencing=false', 'protection startup-fencing'],
  [
    'a ban that goes with its service',
    'primitive old Dummy; location drbd-fence-by-handler-r1 old -inf: ash',
    '',
  ],
  [
    'a member that leaves a group with target-role=Stopped',
    'group g db web meta target-role=Stopped',
    'group g db meta target-role=Stopped',
    'operator-state web',
  ],
  [
    'a member that leaves a group with is-managed=false',
    'group g db web meta is-managed=false',
    'group g db meta is-managed=false',
    'operator-state web',
  ],
  [
    'a member that leaves a group with maintenance=true',
    'group g db web meta maintenance=true',
    'group g db meta maintenance=true',
    'operator-state web',
  ],
  [
    'a member that moves between stopped groups',
    'group g db web meta target-role=Stopped',
    'group g db meta target-role=Stopped; group h web meta target-role=Stopped',
  ],
  [
    'a member that overrides the stop of its group',
    'group g db web meta target-role=Stopped',
    'group g db web meta target-role=Stopped; primitive db Dummy meta target-role=Started',
    'operator-state db',
  ],
  [
    'an instance that overrides a demotion',
    'clone stores store meta promotable=true target-role=Unpromoted',
    'clone stores store meta promotable=true target-role=Unpromoted; primitive store ocf:pacemaker:Stateful meta target-role=Promoted',
    'operator-state store',
  ],
  [
    'a resource that overrides an unmanaged default',
    'rsc_defaults d: is-managed=false',
    'rsc_defaults d: is-managed=false; primitive db Dummy meta is-managed=true',
    'operator-state db',
  ],
  [
    'a member that moves before a stopped one',
    'primitive db Dummy meta target-role=Stopped; group g db web',
    'primitive db Dummy meta target-role=Stopped; group g web db',
    'operator-state g',
  ],
  [
    'a deleted order after a stopped resource',
    'primitive db Dummy meta target-role=Stopped; order o Mandatory: db web',
    'primitive db Dummy meta target-role=Stopped',
    'operator-state web',
  ],
  [
    'a renamed stopped resource',
    'primitive old systemd:shop meta target-role=Stopped',
    'primitive new systemd:shop',
    'operator-state new',
  ],
  [
    'another service in the place of a stopped one',
    'primitive old systemd:shop meta target-role=Stopped',
    'primitive new systemd:mail',
  ],
  [
    'a member that leaves a banned group',
    'group g db web; location cli-ban-g-on-ash g -inf: ash',
    'group g db; location cli-ban-g-on-ash g -inf: ash',
    'operator-state web',
  ],
  ['an ended ban', BAN, '', 'operator-state cli-ban-db-on-ash'],
  ['a parameter with the name of a switch', 'primitive db Dummy params standby=on', ''],
])
  test(`${title} is ${expected === undefined ? 'no' : 'a'} risk`, () => {
    const risks = listRisks(before, { text: toText(after) }).filter(risk => !risk.startsWith('interruption'));
    assert.deepEqual(risks, expected === undefined ? [] : [expected]);
  });

test('the risks of a step leave out the state that it ends on purpose', () => {
  const listFor = (before, verb, subject) =>
    listRisks(`rsc_defaults resource-stickiness=9; ${before}`, { steps: [{ verb, subject }] });
  assert.deepEqual(listFor('node 1: ash attributes standby=on', 'online', 'ash'), []);
  assert.deepEqual(listFor('group g db web; rsc_defaults target-role=Stopped', 'start', 'g'), []);
  assert.deepEqual(listFor(BAN, 'clear', 'db'), []);
  assert.deepEqual(listFor('location cli-prefer-db db inf: ash', 'clear', 'db'), []);
  assert.deepEqual(listFor('', 'stop', 'db'), ['interruption db']);
  assert.deepEqual(listFor('rsc_ticket t east: db', 'grant', 'east'), ['protection east']);
  assert.deepEqual(listFor('rsc_ticket t east: db', 'delete', 't'), ['protection t']);
});

function openShell(context, statements: string, io = {}) {
  const fixture = createBench(context, io);
  writeFileSync(fixture.file, formatXml(createCib(toText(statements))));
  const saved = `${fixture.file}.crm`;
  writeFileSync(saved, toText('property r: store_REPL_INFO=stale; node 2: elm attributes master-store=-1'));
  return { ...fixture, saved, readCib: () => readFileSync(fixture.file, 'utf8') };
}

for (const method of ['update', 'push', 'replace'])
  test(`load ${method} keeps the notes of agents, and warns of the standby that it ends`, async context => {
    const state = `property r: store_REPL_INFO=fresh; node 2: elm attributes master-store=1001 standby=on; ${DRBD}`;
    const { crm, saved, takeErrors, readCib } = openShell(context, state);
    assert.ok(await crm('configure', 'load', method, saved));
    for (const note of [/"fresh"/, /"1001"/, /drbd-fence/]) assert.match(readCib(), note);
    assert.match(takeErrors(), /and stay: .*store_REPL_INFO.*WARNING: this ends the standby of elm/s);
  });

test('a terminal asks about a risk, but not about the purpose of a command', async context => {
  const state = 'node 2: elm attributes standby=on; rsc_ticket t east: db; property p: maintenance-mode=true';
  const { crm, saved, readCib } = openShell(context, state, {
    isTerminal: true,
    promptUser: async () => 'n',
  });
  const before = readCib();
  assert.ok(!(await crm('configure', 'load', 'update', saved)));
  assert.ok(!(await crm('configure', 'delete', 't')));
  assert.equal(readCib(), before);
  assert.ok(await crm('node', 'online', 'elm'));
  assert.ok(await crm('configure', 'property', 'maintenance-mode=false'));
});

test('the commit of an old shadow CIB and its plan name the state that they rewind', async context => {
  const { crm, takeErrors } = openShell(context, 'property r: store_REPL_INFO=ash');
  assert.ok(await crm('cib', 'new', 'old'));
  assert.ok(await crm('configure', 'property', 'r:', 'store_REPL_INFO=elm'));
  assert.ok(await crm('node', 'standby', 'ash'));
  for (const options of [['--plan'], []]) {
    takeErrors();
    assert.ok(await crm('cib', 'commit', 'old', ...options));
    assert.match(takeErrors(), /note store_REPL_INFO from elm to ash.*ends the standby of ash/s);
  }
});

test('the plan of an undo warns of a kept password, and of a deleted ticket constraint', async context => {
  const { call, settle } = await startServer(context);
  const planUndoOf = async (update: string) => {
    await call('POST changes', { body: { update } });
    await settle();
    return (await call(`POST changes/${(await call('GET changes')).body.at(-1).id}/undo?plan`)).body.plan;
  };
  assert.deepEqual((await planUndoOf('primitive mail ocf:test:Echo params word=jo passwd=one')).warnings, []);
  const account = await planUndoOf('primitive mail ocf:test:Echo params word=al passwd=two');
  assert.match(account.warnings[0].message, /passwords of mail stay/);
  assert.deepEqual((await planUndoOf('primitive mail ocf:test:Echo params word=cy passwd=two')).warnings, []);
  const ticket = await planUndoOf('rsc_ticket guard east: mail');
  assert.equal(ticket.risks[0].kind, 'protection');
  assert.match(ticket.risks[0].message, /two sites/);
});

const listMessages = (cib, changed, circumstances = {}) =>
  judgeChange({ cib, now }, changed, { interruptions: [], ...circumstances })
    .map(({ message }) => message)
    .join('\n');

test('to turn fencing off is a risk once the cluster has a device, or has run an agent', () => {
  const turnOff = (text, cib = createCib(text)) =>
    listMessages(cib, createCib(`${text}\nproperty fencing-enabled=false`));
  const text = 'node 1: ash\nprimitive db Dummy';
  assert.equal(turnOff(text), '');
  assert.match(turnOff('primitive power stonith:fence_apc'), /fencing/);
  const used = readStatedCluster({ options: { 'stonith-enabled': 'true' }, history: ['n1 db start'] });
  assert.match(turnOff(text, used.cib), /fencing/);
});

test('a new note is a risk only if an agent can read it', () => {
  const addNote = text => listMessages(createCib(text), createCib(`${text}\nproperty r: db_REPL_INFO=ash`));
  assert.equal(addNote('primitive power stonith:fence_apc'), '');
  assert.match(addNote('primitive db Dummy'), /from nothing to ash/);
});

test('a load keeps the notes and names them, unless it replaces all resources', () => {
  const present = createCib(toText(`property r: store_REPL_INFO=ash; ${DRBD}`));
  assert.deepEqual(keepAgentNotes(present, createCib(toText(''))).kept, [
    'drbd-fence-by-handler-r0',
    'store_REPL_INFO',
  ]);
  assert.deepEqual(keepAgentNotes(present, createCib('primitive new Dummy\nproperty r: x=1')).kept, []);
});

test('the sentence of a risk names the loss', () => {
  const before = createCib(toText('colocation c inf: db disk; location cli-prefer-db db inf: ash'));
  const text = listMessages(before, createCib(toText('')), {
    interruptions: [{ resource: 'db', durationMs: null }],
  });
  assert.match(text, /tie db to the storage disk.*\nthis ends a move of db.*\nthis stops db$/);
});

test('the revocation of a ticket of booth is a risk for the other site', () => {
  const cib = createCib(toText('primitive booth ocf:pacemaker:booth-site; rsc_ticket t east: db'));
  assert.match(
    listMessages(cib, cib, { steps: [{ verb: 'revoke', subject: 'east' }] }),
    /at the site that has it/,
  );
});
