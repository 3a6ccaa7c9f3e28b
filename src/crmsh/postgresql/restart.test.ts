import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import { AUDIT, DatabaseHosts, NOW } from '../../../test/support/hosts/database-hosts.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { createRestartEnd, listRestartRequests } from '../../core/cib/restart-request.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { withAttribute, withChildren } from '../../core/xml/element.ts';
import { auditPrimaries } from '../hosts/postgresql-jobs.ts';
import { tryStandbyFirst } from './restart.ts';

const SERVER = 'postgresql-server';
type Step = (hosts: DatabaseHosts) => void;

function edit(hosts: DatabaseHosts, change: (draft: CibDraft) => void): void {
  const draft = new CibDraft(hosts.cib);
  change(draft);
  hosts.cib = draft.toCib();
}

const setState =
  (node: string, state: string): Step =>
  hosts =>
    edit(hosts, draft => draft.setTransientAttribute(node, `${SERVER}-state`, state));

const record =
  (standby: string): Step =>
  hosts => {
    const value = `system=7 generation=5 primary=a${standby && ` standby=${standby}`}`;
    hosts.cib = load(hosts.cib, `property ${SERVER}-record: ${SERVER}_REPL_INFO="${value}"`);
  };

const endRequest: Step = hosts => {
  const requests = listRestartRequests(hosts.cib);
  assert.deepEqual(
    requests.map(({ resource, node }) => `${resource} ${node}`),
    ['postgresql b'],
  );
  const outcome = performCall(hosts.cib, createRestartEnd(hosts.cib, requests), { validate: () => [] });
  hosts.cib = outcome.ok ? outcome.cib : assert.fail(outcome.message);
};

const stop: Step = hosts => {
  for (const step of [() => hosts.settle(), setState('b', 'stopped'), record(''), endRequest]) step(hosts);
};

const start: Step = hosts => {
  hosts.settle();
  setState('b', 'standby: not connected to a')(hosts);
};

const failStart: Step = hosts => {
  hosts.cib = inject(hosts.cib, { operations: [`${SERVER}_start_0@b=1`] }, NOW);
  edit(hosts, draft => {
    const history = draft.getHistory('b', SERVER);
    const records = history.children.map(record => withAttribute(record, 'exit-reason', 'no library "x"'));
    draft.setHistory('b', SERVER, withChildren(history, records));
  });
};

/** The cluster takes one step in each pause of the command. */
async function runTrial(steps: readonly Step[], { prepare = (() => {}) as Step, isForced = false } = {}) {
  const hosts = new DatabaseHosts();
  for (const [node, state] of Object.entries({ a: 'primary', b: 'synchronous standby', c: 'standby' })) {
    hosts.copies[node].state = state;
    setState(node, state)(hosts);
  }
  prepare(hosts);
  const rest = [...steps];
  hosts.afterPause = () => {
    if (rest.length > 0) hosts.elapsedMs = 0;
    rest.shift()?.(hosts);
  };
  const { session, takeErrors } = hosts.createSession();
  const [database] = await auditPrimaries(session, ['postgresql']);
  const mayRestart = await tryStandbyFirst(session, database, { isForced });
  assert.equal(rest.length, 0, 'the command has waited for each step');
  assert.deepEqual(listRestartRequests(hosts.cib), []);
  return { mayRestart, errors: takeErrors() };
}

for (const [title, steps] of [
  ['it streams, and is in the record again', [stop, start, setState('b', 'standby'), record('b')]],
  ['it streams, and another standby is in the record', [stop, record('c'), start, setState('b', 'standby')]],
] as const)
  test(`a restart continues after its trial on the standby when ${title}`, async () =>
    assert.deepEqual(await runTrial(steps), { mayRestart: true, errors: '' }));

const lose =
  (node: string): Step =>
  hosts => {
    hosts.cib = inject(hosts.cib, { nodesDown: [node] }, NOW);
  };

for (const [title, steps, expected] of [
  ['does not start', [stop, failStart], /start of postgresql on b has failed: no library "x"\n.*cleanup/],
  ['does not connect', [stop, start], /b \(standby: not connected to a\) cannot take over after 240 s/],
  ['cannot be stopped', [endRequest], /cannot stop postgresql on b/],
  ['leaves the cluster', [stop, lose('b')], /b has left the cluster/],
  ['loses its primary', [stop, lose('a')], /a is no longer the primary/],
] as const)
  test(`a restart spares the primary if the standby ${title}`, async () => {
    const { mayRestart, errors } = await runTrial(steps);
    assert.match(errors, expected);
    assert.match(errors, /postgresql was not restarted on a \(/);
    assert.equal(mayRestart, false);
  });

const delay: Step = hosts => {
  hosts.copies.b.report = { isDelayed: true };
};

for (const [title, options, expected] of [
  ['without a synchronous standby', { prepare: record('') }, /has no synchronous standby/],
  ['with a delayed standby', { prepare: delay }, /standby b is delayed/],
  ['that is forced', { isForced: true }, /is forced/],
] as const)
  test(`a restart ${title} warns, and has no trial`, async () => {
    const { mayRestart, errors } = await runTrial([], options);
    assert.match(errors, /^WARNING: .* a wrong setting stops all copies\n$/);
    assert.match(errors, expected);
    assert.equal(mayRestart, true);
  });

test('no copy stops while the primary cannot read its settings', async () => {
  const hosts = new DatabaseHosts();
  Object.assign(hosts.copies.a, { audit: { ...AUDIT, settings: {} }, problems: ['syntax error in line 3'] });
  const { cib } = hosts;
  const { status, errors } = await hosts.crm('resource restart postgresql', { force: false });
  assert.match(errors, /settings on a have an error: syntax error in line 3/);
  assert.equal(status, 1);
  assert.equal(hosts.cib, cib);
});

test('a wrong login rule on the primary is refused before any copy stops', async () => {
  const hosts = new DatabaseHosts();
  hosts.copies.a.audit = { ...AUDIT, settings: { port: '1' }, refusedRules: ['line 9 of /etc/pg_hba.conf'] };
  const { cib } = hosts;
  const { status, errors } = await hosts.crm('resource restart postgresql', { force: false });
  assert.match(errors, /settings on a have an error: line 9 of \/etc\/pg_hba.conf is no valid login rule/);
  assert.equal(status, 1);
  assert.equal(hosts.cib, cib);
});

test('a word that is no resource is refused before the first restart', async () => {
  const hosts = new DatabaseHosts();
  const { status, errors } = await hosts.crm('resource restart postgresql bb', { force: false });
  assert.equal(errors, 'ERROR: resource bb does not exist; nothing was restarted\n');
  assert.equal(status, 1);
  assert.deepEqual(listRestartRequests(hosts.cib), []);
});

for (const subject of ['postgresql', SERVER, `${SERVER}:0`])
  test(`a restart of ${subject} on the primary's node changes nothing while an unlogged table has rows`, async () => {
    const hosts = new DatabaseHosts();
    hosts.copies.a.audit = { ...AUDIT, unloggedTables: ['baskets'] };
    const { cib } = hosts;
    const { errors } = await hosts.crm(`resource restart ${subject} a`);
    assert.match(errors, /^ERROR: .*baskets.*--may-empty/);
    assert.equal(hosts.cib, cib);
  });
