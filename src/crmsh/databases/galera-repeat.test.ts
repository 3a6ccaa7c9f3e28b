import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { formatXml } from '../../core/xml/format.ts';
import { OK } from '../../planning/procedures/decision.ts';
import { listAddresses } from './galera-choice.ts';
import { addNodes, decideRepeat } from './galera-repeat.ts';

const CLUSTER = `node 1: a attributes master-galera-server=1\nnode 2: b attributes master-galera-server=1\nnode 3: c
property stonith-enabled=false
primitive galera-server galera wsrep_cluster_address="gcomm://a,b"
clone galera galera-server meta promotable=true clone-max=2 promoted-max=2
location galera-not-on-c galera -inf: c\n`;
const WITHOUT_B = 'location away galera -inf: b';
const STOPPED = 'property stop-all-resources=true';

const SERVER = {
  hasData: true,
  hasDatabase: true,
  hasOwnTables: true,
  hasProvider: true,
  dataFolder: '/var/lib/mysql',
  options: { wsrep_on: 'ON', wsrep_cluster_address: 'gcomm://a,b' },
  nodeAddresses: { a: ['192.0.2.1'], b: ['192.0.2.2'], c: ['192.0.2.3'] },
  sourceAddresses: [],
  starters: [],
  dataBytes: 100,
  freeBytes: 1000,
};
const IDLE = { isRunning: false, memberCount: undefined };
const MEMBER = { isRunning: true, memberCount: 1, state: { uuid: 'ours' } };
const FOREIGN = { ...IDLE, state: { uuid: 'other' } };
const EMPTY = { ...IDLE, state: undefined, hasData: false, hasDatabase: false };

const createRequest = (text = '', replaced: readonly string[] = []) => ({
  id: 'galera',
  server: 'galera-server',
  parameters: { wsrep_cluster_address: 'gcomm://a,b' },
  status: startOnPaper(`${CLUSTER}${text}`, instant(Date.UTC(2026, 0, 1))),
  replaced,
});

/** Returns the steps, and the lines of a refusal. */
function repeat({ text = '', replaced = [], silences = [], ...hosts }): string {
  const request = createRequest(text, replaced);
  let servers = Object.entries({ a: {}, b: {}, ...hosts }).map(([name, facts]) => ({
    name,
    ...SERVER,
    ...MEMBER,
    ...facts,
  }));
  const address = `gcomm://${servers.map(({ name }) => name)}`;

  const attempts = [];
  for (;;) {
    const decision = decideRepeat(address, { request, servers, silences }, { attempts, waitedMs: new Map() });
    const steps = attempts.map(({ action }) => `${action.step} ${action.nodes}`);
    if (decision.kind !== 'act') return [...steps, ...decision.lines].join('; ');

    const { action } = decision;
    attempts.push({ action, result: OK });
    if (action.step === 'replace')
      servers = servers.map(server =>
        action.nodes.includes(server.name) ? { ...server, ...EMPTY } : server,
      );
  }
}

for (const [title, situation, expected] of [
  ['all servers have the account before an agent uses it', {}, /^admit a,b; configure a,b$/],
  [
    'the first command moves no data of a member',
    { text: WITHOUT_B, b: IDLE, replaced: ['b'] },
    /^admit a,b; configure a,b$/,
  ],
  [
    'a running server without a position is a member',
    { b: { state: undefined }, replaced: ['b'] },
    /^admit a,b; configure a,b$/,
  ],
  [
    'no old host is replaced while no server runs',
    { text: STOPPED, a: IDLE, b: { ...IDLE, state: undefined }, replaced: ['b'] },
    /^admit a,b; configure a,b$/,
  ],
  [
    'a host that was installed again needs replace=',
    { text: WITHOUT_B, b: FOREIGN },
    /^b has databases of its own .* replace=b"/,
  ],
  ['a new host needs replace=', { c: FOREIGN }, /^c has databases of its own .*gcomm:\/\/a,b,c replace=c"/],
  [
    'so does a new host while no server runs',
    { text: STOPPED, a: IDLE, b: IDLE, c: FOREIGN },
    /^c has databases of its own/,
  ],
  [
    'the servers admit a new host before its data are moved',
    { c: FOREIGN, replaced: ['c'] },
    /^stop c; admit a,b; replace c; configure a,b$/,
  ],
  [
    'a mere installation needs no replace=',
    { c: { ...FOREIGN, hasOwnTables: false } },
    /replace c; configure a,b$/,
  ],
  ['a former member keeps its data', { c: IDLE }, /^stop c; admit a,b,c; configure a,b,c$/],
  ['a new host needs room', { c: { ...FOREIGN, freeBytes: 1 }, replaced: ['c'] }, /^c: .* has no room/],
  [
    'a new host needs the name of each node',
    { c: { ...EMPTY, nodeAddresses: {} } },
    /^c: the name a does not resolve/,
  ],
  [
    'each host needs mariadb-backup',
    { b: { missingPackage: 'mariadb-backup' } },
    /^b: .*apt-get install mariadb-backup/,
  ],
  ['a running server needs a login', { b: { memberCount: undefined } }, /^b: root cannot log in/],
  ['no second server starts beside the agent', { b: IDLE }, /^b: galera has not started MariaDB yet/],
  ['an arbitrator is not locked out', { a: { memberCount: 3 } }, /^galera has 3 members, but only 2/],
  ['each host must answer', { silences: [{ name: 'b', message: 'b: no answer' }] }, /^b: no answer$/],
] as const)
  test(title, () => assert.match(repeat(situation), expected));

test('the allowlist has the addresses of the servers and of their routes, and none of another node', () => {
  const servers = [
    { ...SERVER, name: 'a', nodeAddresses: { ...SERVER.nodeAddresses, a: ['127.0.1.1'] } },
    { ...SERVER, name: 'b', sourceAddresses: ['198.51.100.2'] },
  ];
  assert.deepEqual(listAddresses(servers), ['192.0.2.1', '192.0.2.2', '198.51.100.2']);
});

test('a new node gets an instance, and loses its ban', () => {
  const request = createRequest();
  const xml = formatXml(addNodes(request.status.cib, request, 'gcomm://a,b,c'));
  for (const pair of [
    'wsrep_cluster_address" value="gcomm://a,b,c',
    'clone-max" value="3',
    'promoted-max" value="3',
  ])
    assert.ok(xml.includes(pair), pair);
  assert.doesNotMatch(xml, /galera-not-on-c/);
});
