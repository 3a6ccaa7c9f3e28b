import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createCopy,
  DATABASE,
  formatProperty,
  MariaDbHosts,
} from '../../../test/support/hosts/mariadb-hosts.ts';

const SET_UP = 'script run mariadb ip=192.0.2.9 primary=a';
const TAKEOVER = 'script run mariadb-takeover primary=b';
const COPY = createCopy('order');
const BACKUP = { ...COPY, system: undefined, isRunning: false };

async function expectRefusal(hosts: MariaDbHosts, command: string, reason: RegExp): Promise<void> {
  const { status, errors } = await hosts.crm(command);
  assert.match(errors, reason);
  assert.equal(status, 1);
  assert.deepEqual(hosts.changes, []);
}

for (const [title, b, reason] of [
  [
    'tables that an earlier run has given up',
    { rows: ['other'], isGivenUp: true },
    /b has other data.*replace=b/,
  ],
  ['an old version', { facts: { version: '10.6' } }, /b: it has MariaDB 10\.6; the agent needs 10\.11/],
  ['another version', { facts: { version: '11.8' } }, /b: it has MariaDB 11\.8, and a has 10\.11/],
  [
    'one address',
    { facts: { binding: { addresses: '192.0.2.2', file: '/b.cnf' } } },
    /only on 192\.0\.2\.2.*\/b\.cnf/,
  ],
  ['another port', { facts: { port: '3307' } }, /b: MariaDB has the port 3307/],
  ['another data folder', { facts: { dataFolder: '/srv' } }, /b and a differ in the setting datadir/],
  ['too little room', { facts: { freeBytes: 99 } }, /b: \/var\/lib\/mysql has no room/],
] as const)
  test(`the first run refuses a node with ${title}`, () =>
    expectRefusal(new MariaDbHosts({ a: { rows: ['order'] }, b }), SET_UP, reason));

for (const [title, text, reason] of [
  ['without fencing', 'property stonith-enabled=false', /a failover of MariaDB needs fencing/],
  ['beside a unit of MariaDB', 'primitive old systemd:mariadb', /old manages MariaDB already/],
  [
    'beside the same database with another id',
    'primitive old ocf:pacemaker:MariaDB',
    /old manages MariaDB already/,
  ],
  [
    'from a former replica',
    formatProperty({ system: '7', generation: 4, primary: 'b', standby: 'a' }),
    /b was the last primary/,
  ],
] as const)
  test(`the first run is refused ${title}`, () =>
    expectRefusal(new MariaDbHosts({ a: COPY }, { text }), SET_UP, reason));

test('the configuration has the paths that differ from the defaults', async () => {
  const facts = { dataFolder: '/var/lib/mariadb', log: '/srv/error.log' };
  const hosts = new MariaDbHosts({ a: { facts }, b: { facts }, c: { facts } });
  const { output } = await hosts.crm(`${SET_UP} --plan`);
  assert.match(output, /MariaDB params datadir=\/var\/lib\/mariadb log=\/srv\/error\.log \\/);
  assert.deepEqual(hosts.changes, []);
});

test('a hindered copy fails the command with its cause', async () => {
  const hosts = new MariaDbHosts({ c: { state: 'hindered: the copy from a has failed: no route' } });
  const { status, errors } = await hosts.crm(SET_UP);
  assert.match(errors, /c: hindered: the copy from a has failed: no route/);
  assert.equal(status, 2);
});

test('the repetition of the first command gives up neither a copy nor the primary', async () => {
  const hosts = new MariaDbHosts({ a: COPY, b: COPY, c: COPY }, { text: DATABASE });
  const { status, errors } = await hosts.crm('script run mariadb primary=b replace=a,c');
  assert.equal(status, 0, errors);
  assert.deepEqual(hosts.changes, ['a: admit', 'b: admit', 'c: admit']);
});

test('without a primary, only replace= alone gives up a backup', async () => {
  const hosts = new MariaDbHosts({ a: COPY, b: BACKUP, c: COPY }, { text: DATABASE });
  await expectRefusal(hosts, 'script run mariadb primary=a replace=b,c', /has no primary now/);
  await expectRefusal(hosts, 'script run mariadb replace=b,c', /has no primary now/);
  await expectRefusal(
    hosts,
    'script run mariadb replace=a,b',
    /no other online node is known to have all commits/,
  );

  assert.equal((await hosts.crm('script run mariadb replace=b')).status, 0);
  assert.equal(hosts.primary, 'a');
});

test('a takeover is refused beside a primary', () =>
  expectRefusal(
    new MariaDbHosts({ a: COPY, b: COPY, c: COPY }, { text: DATABASE }),
    TAKEOVER,
    /a runs as the primary/,
  ));

test('a backup needs replace= for all other copies', () =>
  expectRefusal(
    new MariaDbHosts({ a: COPY, b: BACKUP, c: COPY }, { text: DATABASE }),
    `${TAKEOVER} replace=a`,
    /add replace=a,c/,
  ));

test('a takeover deletes the mark that the data of its target lack', async () => {
  const b = { ...createCopy('order', 'newer'), rows: ['order'] };
  const hosts = new MariaDbHosts({ a: COPY, b, c: COPY }, { text: DATABASE });
  const { status, errors } = await hosts.crm(TAKEOVER);
  assert.equal(status, 0, errors);
  assert.deepEqual(hosts.changes, ['record', 'b: drop-mark']);
  assert.equal(hosts.primary, 'b');
});
