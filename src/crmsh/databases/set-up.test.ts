/** The decisions of the set-ups of Redis and Galera, on hosts that only report facts. `test/lab` has the real servers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { instant } from '../../core/base/time.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { formatXml } from '../../core/xml/format.ts';
import type { HostCommand, HostResult } from '../../system/ssh/host-command.ts';
import { Shell } from '../shell/shell.ts';

/** The cluster starts nothing, so a set-up ends with its commit. */
const CLUSTER = 'node 1: a\nnode 2: b\nprimitive power stonith:fence_xvm\nproperty stop-all-resources=true\n';
const COROSYNC = `nodelist {\nnode {\nname: a\nnodeid: 1\nring0_addr: 192.0.2.1\n}\nnode {\nname: b\nnodeid: 2\nring0_addr: 192.0.2.2\n}\n}\n`;

const COMMON = { isRunning: false, keptFolder: '/kept', starters: [] };
const FACTS = {
  redis: {
    ...COMMON,
    hasData: false,
    dataFolder: '/var/lib/redis',
    addresses: ['*'],
    port: '6379',
    file: '/redis.conf',
  },
  galera: {
    ...COMMON,
    hasData: true,
    hasDatabase: true,
    dataFolder: '/var/lib/mysql',
    options: { wsrep_on: 'ON', wsrep_cluster_address: 'gcomm://a,b' },
    hasProvider: true,
    socket: '/run/mysqld/mysqld.sock',
    otherFolders: [],
    nodeAddresses: { a: ['192.0.2.1'], b: ['192.0.2.2'] },
    sourceAddresses: [],
    unreplicatedTables: [],
    dataBytes: 100,
    freeBytes: 1000,
  },
};

interface Situation {
  readonly text?: string;
  readonly a?: object;
  readonly b?: object;
  /** The facts of b after its stop. */
  readonly laterB?: object;
  /** Such as `a lead`. */
  readonly failingStep?: string;
}

/** `changes` has each step that changes a host, and each write to the CIB. */
async function runScript(line: string, { text = '', a, b, laterB, failingStep }: Situation) {
  let { cib } = startOnPaper(`${CLUSTER}${text}`, instant(Date.UTC(2026, 0, 1)));
  const changes: string[] = [];

  const request = async (call: ClientRequest): Promise<ClientReply> => {
    if (call.kind !== 'cib') return { ok: true };
    const outcome = performCall(cib, call, { validate: () => [] });
    if (outcome.ok) cib = outcome.cib;
    if (call.operation !== 'query' && call.section !== 'status')
      changes.push(call.operation === 'patch' ? 'commit' : 'record');
    return outcome;
  };

  const runCommand = async ({ host = 'a', script, input, operation }: HostCommand): Promise<HostResult> => {
    const answer = (output: string): HostResult => ({ status: 0, output, errors: '' });
    if (operation?.kind === 'resolve-names') return answer('a\na\nb\n');
    if (!script.includes('database-setup')) return answer(script.includes('corosync.conf') ? COROSYNC : '');

    const { program, step } = JSON.parse(String(input));
    if (`${host} ${step}` === failingStep) return { status: 255, output: '', errors: 'no answer' };
    if (step !== 'inspect') changes.push(`${host} ${step}`);
    const own = host === 'a' ? a : { ...b, ...(changes.includes('b stop') && laterB) };
    const effects = {
      ...(changes.includes(`${host} stop`) && { isRunning: false }),
      ...(changes.includes(`${host} replace`) && { hasData: false }),
    };
    return answer(JSON.stringify({ ...FACTS[program], ...own, ...effects }));
  };

  const { session, takeOutput, takeErrors } = createTestSession(runCommand, {
    connect: async () => ({ request }),
  });
  // No choice between the data of two hosts may depend on this option.
  session.options = { ...session.options, force: true };
  await new Shell(session).executeLine(`script ${line}`);
  return { output: takeOutput(), errors: takeErrors(), changes, xml: formatXml(cib) };
}

const REDIS = 'run redis ip=192.0.2.9';
const GALERA = 'run galera wsrep_cluster_address=gcomm://a,b';
const KEYS = { hasData: true };
const ENROLLED = { ...KEYS, isEnrolled: true, keepsLog: true, secret: 'same' };
const RUNNING = { ...KEYS, isRunning: true };
const lastPrimary = (node: string): string => `property redis_replication: redis-server_REPL_INFO=${node}`;
const inGalera = (uuid: string, isLast = false) => ({ state: { uuid, isLast } });
const WANTED = { starters: [{ name: 'redis-server.service', dependents: ['shop.service'] }] };

const REFUSALS: readonly (readonly [string, string, Situation, RegExp])[] = [
  ['keys without primary=', REDIS, { b: KEYS }, /has keys on b.*"primary=b"/],
  ['keys on two hosts', REDIS, { a: KEYS, b: KEYS }, /has keys on a and b.*primary=NODE/],
  [
    'keys on two hosts, with no advice from an old record',
    REDIS,
    { text: lastPrimary('b'), a: RUNNING, b: KEYS },
    /has keys on a and b.*primary=NODE/,
  ],
  ['an empty primary beside keys', `${REDIS} primary=a`, { b: KEYS }, /b has keys.*"primary=a replace=b"/],
  ['a primary that is replaced', `${REDIS} primary=a replace=a`, {}, /a is the primary/],
  [
    'another primary than the last one',
    `${REDIS} primary=a replace=b`,
    { text: lastPrimary('b'), a: KEYS, b: KEYS },
    /b was the last primary/,
  ],
  [
    'a dump that the start would ignore',
    `${REDIS} primary=b`,
    { b: { ...KEYS, ignoredDump: '/d' } },
    /b: .*no append-only file/,
  ],
  [
    'a half-moved primary',
    `${REDIS} primary=b`,
    { b: { ...KEYS, unfinishedFolder: '/half' } },
    /b: an interrupted set-up/,
  ],
  ['a server on loopback', REDIS, { b: { addresses: ['127.0.0.1'] } }, /b: Redis does not admit.*bind \*/],
  [
    'a protected server',
    REDIS,
    { b: { isProtected: true } },
    /b: Redis does not admit.*'requirepass [\w-]{24}'/,
  ],
  ['two passwords', REDIS, { b: { passwordDigest: 'x' } }, /different passwords/],
  ['a service that starts the unit', REDIS, { b: WANTED }, /b: shop.service starts redis-server.service/],
  [
    'a host without an answer',
    `${REDIS} primary=a replace=b`,
    { failingStep: 'b inspect' },
    /b: cannot set up Redis/,
  ],
  ['an answer without facts', REDIS, { b: { hasData: undefined } }, /b has not reported its data/],
  [
    'a unit that is a resource',
    REDIS,
    { text: 'primitive old systemd:redis-server' },
    /old manages Redis already/,
  ],
  [
    'a table of MyISAM',
    `${GALERA} primary=a replace=b`,
    { a: { unreplicatedTables: ['shop.log'] } },
    /a: Galera would not replicate .*ALTER TABLE shop.log ENGINE=InnoDB/,
  ],
  ['separate servers without primary=', GALERA, {}, /not one Galera yet/],
  ['two different Galeras', GALERA, { a: inGalera('1'), b: inGalera('2') }, /not one Galera yet/],
  [
    'a Galera that has split',
    GALERA,
    { a: inGalera('1', true), b: inGalera('1', true) },
    /not one Galera yet/,
  ],
  [
    'other databases without replace=',
    `${GALERA} primary=b`,
    {},
    /a has other databases.*"primary=b replace=a"/,
  ],
  [
    'the replacement of a member',
    `${GALERA} primary=a replace=b`,
    { a: inGalera('1'), b: inGalera('1', true) },
    /b is in one Galera with a/,
  ],
  [
    'a primary without a database',
    `${GALERA} primary=a replace=b`,
    { a: { hasDatabase: false } },
    /a has no database/,
  ],
  ['a disk without room', `${GALERA} primary=a replace=b`, { b: { freeBytes: 1 } }, /b: .* has no room/],
  [
    'two data folders',
    `${GALERA} primary=a replace=b`,
    { b: { dataFolder: '/srv' } },
    /differ in the setting datadir/,
  ],
  [
    'a name that is no node',
    `${GALERA},c primary=a`,
    {},
    /"c" is none; give wsrep_cluster_address=gcomm:\/\/a,b/,
  ],
  ['too few servers', `${GALERA} primary=a replace=b count=1`, {}, /count=1 is too small/],
];

for (const [title, line, situation, reason] of REFUSALS)
  test(`also with --force, the set-up refuses ${title}`, async () => {
    const { errors, changes } = await runScript(line, situation);
    assert.match(errors, reason);
    assert.deepEqual(changes, []);
  });

const RUNS: readonly (readonly [string, string, Situation, string])[] = [
  ['empty servers of Redis need no choice', REDIS, {}, 'b stop, a stop, a lead, b follow, record, commit'],
  [
    'the primary of Redis writes its append-only file before any server stops',
    `${REDIS} primary=b replace=a`,
    { a: RUNNING, b: RUNNING },
    'b persist, a stop, record, b stop, b lead, a replace, record, commit',
  ],
  ['keys that arrive before the stop end the set-up', REDIS, { laterB: KEYS }, 'b stop'],
  [
    'a Galera begins before any data are moved',
    `${GALERA} primary=a replace=b`,
    {},
    'b stop, a stop, a lead, b replace, commit',
  ],
  [
    'no data are moved if the Galera cannot begin',
    `${GALERA} primary=a replace=b`,
    { failingStep: 'a lead' },
    'b stop, a stop',
  ],
  [
    'no resource is created if a host still has its data',
    `${GALERA} primary=a replace=b`,
    { failingStep: 'b replace' },
    'b stop, a stop, a lead',
  ],
  [
    'the agent chooses among the servers of one Galera',
    GALERA,
    { a: inGalera('1'), b: inGalera('1', true) },
    'a stop, b stop, a follow, b follow, commit',
  ],
  ['a plan changes nothing', `${REDIS} primary=b replace=a --plan`, { a: RUNNING, b: RUNNING }, ''],
  ['verify changes nothing', `${GALERA.replace('run', 'verify')} primary=a replace=b`, {}, ''],
];

for (const [title, line, situation, expected] of RUNS)
  test(title, async () => {
    const { output, errors, changes } = await runScript(line, situation);
    assert.match(output, /starts first, with this configuration/, errors);
    assert.equal(changes.join(', '), expected);
  });

test('the record of an earlier store is replaced by the choice of the first primary', async () => {
  const text =
    'property old: redis-server_COPIES_REPL_INFO="store=old generation=4 primary=gone mark=old.4.1"';
  const { xml } = await runScript(REDIS, { text });
  assert.match(xml, /_COPIES_REPL_INFO" value="store=[0-9a-f]{12} generation=4 primary=a revision=1"/);
});

test('the agents get a port and a data folder that differ from their defaults', async () => {
  const [port, folder] = [{ port: '6380' }, { dataFolder: '/srv/db' }];
  assert.match((await runScript(REDIS, { a: port, b: port })).output, / port=6380 /);
  const { output } = await runScript(`${GALERA} primary=a replace=b`, { a: folder, b: folder });
  assert.match(output, / datadir=\/srv\/db meta verify-stop=true .*clone-max=2 /s);
});

test('a node outside the list of Galera gets no server', async () => {
  const { output, changes } = await runScript('run galera wsrep_cluster_address=gcomm://a primary=a', {});
  assert.match(output, /^location galera-not-on-b galera .*-inf: b$/m);
  assert.deepEqual(changes, ['a stop', 'a lead', 'commit']);
});

test('a run on an existing service replaces no data, and takes no other address', async () => {
  const text = `primitive redis-server ocf:pacemaker:Redis\nclone redis redis-server meta promotable=true\nprimitive redis-ip IPaddr2 ip=192.0.2.9`;
  const repeated = await runScript(`${REDIS} primary=a replace=b`, { text, a: ENROLLED, b: ENROLLED });
  assert.match(repeated.output, /redis exists already/);
  assert.deepEqual(repeated.changes, []);

  assert.match((await runScript('run redis ip=192.0.2.8', { text })).errors, /another value of ip/);
});
