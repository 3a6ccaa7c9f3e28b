import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject } from '../../../test/support/clusters/paper-cluster.ts';
import { DatabaseHosts } from '../../../test/support/hosts/database-hosts.ts';

const STUCK = /^ERROR: b does not stream/;

for (const [title, describeCopy, errors] of [
  [
    'the primary refuses a standby',
    () => ({ state: 'repairing', refusal: 'no entry' }),
    /b cannot connect to a: no entry/,
  ],
  ['a state is outdated', () => ({ state: 'standby' }), STUCK],
  ['a copy hangs', () => ({ state: 'repairing: 3 %' }), STUCK],
  ['a copy fails again and again', second => ({ state: second % 40 < 20 ? 'hindered' : 'repairing' }), STUCK],
  ['a copy grows', second => ({ state: `repairing: ${second >> 1} %` }), /^$/],
  ['a recovery advances', second => ({ state: 'starting', progress: String(second) }), /^$/],
  [
    'only the first connection is refused',
    second => ({ state: 'standby', refusal: 'no role', isStreaming: second > 30 }),
    /^$/,
  ],
] as const)
  test(`the result of the set-up if ${title}`, async () => {
    const hosts = new DatabaseHosts();
    let second = 0;
    hosts.afterPause = () => Object.assign(hosts.copies.b, { isStreaming: false }, describeCopy(++second));
    hosts.afterPause();
    assert.match((await hosts.crm('script run postgresql')).errors, errors);
  });

test('a takeover does not wait for a database that is stopped on purpose', async () => {
  const hosts = new DatabaseHosts();
  await hosts.crm('resource stop postgresql');
  hosts.settle();
  assert.match((await hosts.crm('script run postgresql-takeover primary=b')).output, /stays stopped/);
});

test('the failed start of a copy is cleared after its data were given up, and no other', async () => {
  const hosts = new DatabaseHosts();
  const operations = ['b', 'c'].map(node => `postgresql-server_start_0@${node}=1`);
  hosts.cib = inject(hosts.cib, { operations }, hosts.status.now);
  await hosts.crm('script run postgresql replace=b');
  assert.deepEqual(
    hosts.changes.filter(change => !change.includes('admit')),
    ['b: give up data', 'b: clean up'],
  );
});

test('a takeover does not wait for a copy whose start has failed', async () => {
  const hosts = new DatabaseHosts();
  hosts.cib = inject(hosts.cib, { operations: ['postgresql-server_start_0@a=1'] }, hosts.status.now);
  Object.assign(hosts.copies.a, { role: 'stopped', state: 'stopped', isStreaming: false });
  hosts.afterPause = () => Object.assign(hosts.copies.b, { role: 'primary', state: 'primary' });
  const { status, errors } = await hosts.crm('script run postgresql-takeover primary=b');
  assert.match(errors, /has failed on a, so/);
  assert.equal(status, 0);
});

test('a takeover on new servers names the script that stores the password', async () => {
  const hosts = new DatabaseHosts();
  const withoutPassword = { password: undefined, refusal: 'no password supplied' };
  Object.assign(hosts.copies.a, { role: 'stopped', state: 'stopped', isStreaming: false }, withoutPassword);
  hosts.afterPause = () => Object.assign(hosts.copies.b, { role: 'primary', state: 'primary' });
  const { errors } = await hosts.crm('script run postgresql-takeover primary=b');
  assert.match(errors, /password for the replication is missing on a: run "crm script run postgresql"/);
  assert.doesNotMatch(errors, /firewall/);
});

test('the set-up ends within seconds if the login rules of a started server refuse the agent', async () => {
  const hosts = new DatabaseHosts();
  let seconds = 0;
  Object.assign(hosts.copies.b, { state: 'starting', isStreaming: false });
  hosts.afterPause = () => {
    seconds += 1;
    Object.assign(hosts.copies.b, { state: 'hindered: no login', refusedLogin: 'add this line' });
  };

  const { status, errors } = await hosts.crm('script run postgresql');
  assert.match(errors, /ERROR: b: add this line/);
  assert.equal(status, 2);
  assert.ok(seconds < 10, `${seconds} s`);
});
