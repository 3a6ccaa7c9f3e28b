import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCorosync, type Host, NODES, nodesNamed } from '../../../test/support/machines/fake-corosync.ts';
import { nodeId, nodeName } from '../model/names.ts';
import { createPlaceholder, deriveNodeId, findConfiguredName } from './node-identity.ts';

const NAMED = NODES.map(node => ({ ...node, votes: 1 }));
const NAMELESS = NAMED.map(node => ({ ...node, name: createPlaceholder(node.id) }));

function createCluster(list = NAMED, nodes = NODES) {
  const cluster = new FakeCorosync(nodes);
  const [a, b, c] = cluster.hosts;
  assert.ok(a !== undefined && b !== undefined && c !== undefined);
  for (const host of cluster.hosts) host.configuredNodes = list;
  const start = (...hosts: Host[]) => {
    for (const host of hosts) cluster.start(host);
    cluster.settle();
  };
  return { cluster, a, b, c, start };
}

const listMembers = (host: Host) => host.membership?.members.map(({ id, name }) => `${id}=${name}`).join(' ');
const listConfigured = (host: Host) =>
  host.membership?.configuredNodes.map(({ id = '', name }) => `${id}=${name}`).join(' ');

test('an entry without nodeid has its IPv4 address as its id', () => {
  assert.equal(deriveNodeId('192.168.1.2', { clearsHighBit: false }), 3_232_235_778);
  assert.equal(deriveNodeId('192.168.1.2', { clearsHighBit: true }), 1_084_752_130);
  assert.equal(deriveNodeId('db1', { clearsHighBit: false }), undefined);
});

test('an address names a node only if it is no IP address', () => {
  const [hostName, ipv4, ipv6, absent] = ['db1.example', '10.0.0.1', 'fd00::1', undefined].map(address =>
    findConfiguredName({ name: undefined, address }),
  );
  assert.deepEqual(
    { hostName, ipv4, ipv6, absent },
    { hostName: 'db1.example', ipv4: undefined, ipv6: undefined, absent: undefined },
  );
  assert.equal(findConfiguredName({ name: 'DB1', address: 'db1.example' }), 'DB1');
});

test('without names in the node list, nodes have the names of their greetings, also while pacemakerd restarts', () => {
  const { cluster, a, b, c, start } = createCluster(NAMELESS);
  start(a, b, c);
  assert.equal(listConfigured(a), '1=a 2=b 3=c');
  cluster.stop(c);
  cluster.stop(b);
  cluster.settle();
  start(b);
  assert.equal(listMembers(b), '1=a 2=b 3=c');
  assert.deepEqual(a.membership, b.membership);
});

test('a member with an unknown name is not reported, and its peers need a majority without it', () => {
  const { a, b, start } = createCluster(NAMELESS);
  start(a);
  assert.deepEqual([listMembers(a), a.membership?.quorate], ['1=a', false]);
  start(b);
  assert.deepEqual([listMembers(a), a.membership?.quorate], ['1=a 2=b', true]);
});

test('a second node with the name of a member is refused, although it has the lower id', () => {
  const { a, b, c, start } = createCluster(NAMELESS, nodesNamed('DB', 'db', 'c'));
  start(b, c);
  start(a);
  assert.deepEqual([listMembers(c), c.membership?.peers], ['3=c 2=db', ['c', 'db']]);
  assert.deepEqual([a.membership?.peers, a.membership?.quorate], [['DB'], false]);
  assert.match(c.logs.join(), /DB cannot join the cluster: the nodes with the ids 1 and 2 have this name/);
});

test('a new host with the id of a former one has its own name, even on a node with the old list', () => {
  const { a, b, c, start } = createCluster();
  a.configuredNodes = NAMED.map(node => (node.id === '3' ? { ...node, name: nodeName('old') } : node));
  start(a, b, c);
  assert.equal(listMembers(a), '1=a 2=b 3=c');
  assert.deepEqual(a.membership, c.membership);
});

test('a reload changes the node list without a departure, and only nodes in all lists have an id', () => {
  const { cluster, a, b, c, start } = createCluster();
  start(a, b, c);
  a.memberships.length = 0;
  const reload = (list: typeof NAMED, ...hosts: Host[]) => {
    for (const host of hosts) {
      host.configuredNodes = list;
      host.handle({ kind: 'reconfigured' });
    }
    cluster.settle();
    return listConfigured(a);
  };
  const longer = [...NAMED, { id: nodeId('4'), name: nodeName('d'), votes: 1 }];
  assert.equal(reload(longer, b), '1=a 2=b 3=c =d');
  assert.equal(reload(longer, a, c), '1=a 2=b 3=c 4=d');
  assert.equal(reload(NAMED, a, b, c), '1=a 2=b 3=c');
  assert.ok(a.memberships.every(({ peers, quorate }) => peers.length === 3 && quorate));
});

test('a node that has left in order is no member as soon as its Corosync has stopped', () => {
  const { cluster, a, b, c, start } = createCluster();
  start(a, b, c);
  cluster.transmit(a, { kind: 'farewell' });
  cluster.stop(a);
  cluster.partition([1, 0, 0]);
  cluster.settle();
  assert.equal(listMembers(b), '2=b 3=c');
});

test('an absent node that returns with a new id is reported as left, then as joined', () => {
  const { cluster, a, b, c, start } = createCluster(NAMELESS, nodesNamed('a', 'b', 'a'));
  cluster.partition([0, 0, 1]);
  start(a, b);
  cluster.stop(a);
  cluster.partition([2, 0, 1]);
  cluster.settle();
  assert.equal(listMembers(b), '1=a 2=b');
  b.memberships.length = 0;
  start(c);
  cluster.partition([2, 0, 0]);
  cluster.settle();
  assert.deepEqual(
    b.memberships.map(({ members }) => members.map(({ id }) => id).join()),
    ['2', '3,2'],
  );
});
