import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerProbes, NEW_HOST } from '../../../test/support/hosts/probe-outputs.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { Shell } from '../shell/shell.ts';

const PATH = '/etc/corosync/corosync.conf';
const TEXT = `totem {
  version: 2
  # Two switches
  interface {
    linknumber: 0
  }
  interface {
    linknumber: 1
  }
}
nodelist {
  node {
    name: node1
    nodeid: 1
    ring0_addr: 10.0.0.1
    ring1_addr: 10.0.1.1
  }
  node {
    name: node2.example
    nodeid: 2
    ring0_addr: 10.0.0.2
    ring1_addr: 10.0.1.2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
`;

function createBench(answer?: ConstructorParameters<typeof SimulatedHosts>[1]) {
  const hosts = new SimulatedHosts('node2', answer);
  hosts.files.set(`node2:${PATH}`, TEXT);
  const { session, takeOutput, takeErrors } = createTestSession(hosts.runCommand);
  const crm = (...words: readonly string[]) => new Shell(session).executeWords(['corosync', ...words]);
  return { hosts, crm, takeOutput, takeErrors, read: (host: string) => hosts.files.get(`${host}:${PATH}`) };
}

test('get prints all values of a path', async () => {
  const { crm, takeOutput, takeErrors } = createBench();
  assert.ok(await crm('get', 'nodelist.node.ring1_addr'));
  assert.equal(takeOutput(), '10.0.1.1\n10.0.1.2\n');
  assert.ok(!(await crm('get', 'totem.token')));
  assert.match(takeErrors(), /totem\.token is not set/);
});

test('set changes one value, adds missing sections, and refuses an ambiguous path', async () => {
  const { crm, read, takeErrors } = createBench();
  assert.ok(await crm('set', 'totem.version', '3'));
  assert.ok(await crm('set', 'logging.debug', 'on'));
  assert.ok(await crm('set', 'totem.interface.knet_link_priority', '7', '1'));
  assert.ok(!(await crm('set', 'totem.interface.linknumber', '3')));
  assert.match(
    takeErrors(),
    /2 sections totem\.interface; select one: set totem\.interface\.linknumber 3 0…1/,
  );
  assert.ok(!(await crm('set', 'totme.token', '5000')));
  assert.match(takeErrors(), /no section totme/);
  assert.equal(
    read('node2'),
    `${TEXT.replace('version: 2', 'version: 3').replace(
      'linknumber: 1\n',
      'linknumber: 1\n    knet_link_priority: 7\n',
    )}logging {\n  debug: on\n}\n`,
  );
});

test('a value that Corosync refuses changes nothing', async () => {
  const refusal = 'parser error: Value of key "totem.token" is expected to be integer';
  const { crm, read, takeErrors } = createBench((_host, { operation }) =>
    operation.kind === 'check-corosync' ? { status: 8, output: `${refusal}\n`, errors: '' } : undefined,
  );
  assert.ok(!(await crm('set', 'totem.token', 'fast')));
  assert.match(takeErrors(), /was not changed.*expected to be integer/);
  assert.equal(read('node2'), TEXT);
});

test('add-node needs an address for each link; del-node accepts a name or an address', async () => {
  const { crm, read, takeErrors } = createBench();
  assert.ok(!(await crm('add-node', '10.0.0.3', 'node3')));
  assert.match(takeErrors(), /2 links/);
  assert.ok(!(await crm('add-node', '10.0.0.3', '10.0.1.2', 'node3')));
  assert.match(takeErrors(), /already has a node 10\.0\.1\.2/);
  assert.ok(await crm('add-node', '10.0.0.3', '10.0.1.3', 'node3'));
  assert.match(read('node2') ?? '', /name: node3\n {4}nodeid: 3\n {4}ring0_addr: 10.0.0.3\n/);
  assert.doesNotMatch(read('node2') ?? '', /two_node/);
  assert.ok(await crm('del-node', '10.0.1.3'));
  assert.equal(read('node2'), TEXT);
});

test('add-node deletes a consensus that is too short for three nodes', async () => {
  const { crm, read } = createBench();
  assert.ok(await crm('set', 'totem.consensus', '600'));
  assert.ok(await crm('add-node', '10.0.0.3', '10.0.1.3', 'node3'));
  assert.doesNotMatch(read('node2') ?? '', /consensus/);
});

test('push copies the file to the other nodes, and reports those that fail', async () => {
  const { crm, read, takeErrors } = createBench();
  assert.ok(await crm('push'), takeErrors());
  assert.equal(read('10.0.0.1'), TEXT, 'the name node1 cannot be resolved here, so its address is used');
  assert.ok(!(await crm('push', 'node9')));
  assert.match(takeErrors(), /no node "node9"/);
});

/** Each host has an address in three networks. `down`: the links that connect nothing. */
function createLinkBench({ down = [], isRunning = true, unreachable = '' } = {}) {
  const bench = createBench((host, { operation }) => {
    if (host === unreachable) return { status: 255, output: '', errors: 'No route to host' };
    if (operation.kind === 'observe') {
      const text = bench.read(host) ?? TEXT;
      const loadedAddresses = text.match(/(?<=_addr: ).*/g).join('\n');
      const running = { units: 'active corosync', votes: 'Total votes: 1\nQuorum: 1', loadedAddresses };
      return answerProbes(operation.probes, { ...NEW_HOST, configuration: text, ...(isRunning && running) });
    }
    if (operation.kind === 'reload-corosync') return '';
    if (operation.kind !== 'read-links') return undefined;
    const id = host === 'node2' ? 2 : 1;
    const addresses = [0, 1, 2].map(link => `2: eth${link}    inet 10.0.${link}.${id}/24 scope global\n`);
    const links = [0, 1].map(
      link =>
        `LINK ID ${link} udp\n\tstatus:\n\t\tnodeid:  ${id}:\tlocalhost\n\t\tnodeid:  ${3 - id}:\t${down.includes(link) ? 'dis' : ''}connected\n`,
    );
    return [...addresses, `3: eth3    inet6 fd00::${id}/64 scope global\n`, ...(isRunning ? links : [])].join(
      '',
    );
  });
  return {
    ...bench,
    link: line => bench.crm('link', ...line.split(' ')),
    countReloads: () => bench.hosts.commands.filter(command => command.endsWith('cfgtool -R')).length,
  };
}

test('a link is added on all nodes, shown, and removed again', async () => {
  const { link, read, countReloads, takeOutput, takeErrors } = createLinkBench();
  assert.ok(
    await link('add node1=10.0.2.1 node2.example=10.0.2.2 options knet_link_priority=9'),
    takeErrors(),
  );
  assert.match(
    read('10.0.0.1'),
    /interface \{\n {4}linknumber: 2\n {4}knet_link_priority: 9\n {2}\}.*ring2_addr: 10.0.2.1/s,
  );
  assert.ok(await link('show'));
  assert.match(
    takeOutput(),
    /Link 2:\n {2}Node addresses:\n {4}Node 1: node1\t10.0.2.1\n.*10.0.2.2\n\n {2}Options:\n {4}knet_link_priority:\t9\n/,
  );
  assert.ok(await link('remove 2'), takeErrors());
  assert.deepEqual([read('10.0.0.1'), read('node2'), countReloads()], [TEXT, TEXT, 2]);
});

test('an option of a link changes at once, and an address only with a restart', async () => {
  const { link, read, countReloads, takeErrors } = createLinkBench();
  assert.ok(await link('update 1 options knet_pong_count=4'));
  assert.match(read('10.0.0.1'), /linknumber: 1\n {4}knet_pong_count: 4/);
  assert.ok(await link('update 1 options knet_pong_count='));
  assert.deepEqual([read('10.0.0.1'), countReloads(), takeErrors()], [TEXT, 2, '']);
  assert.ok(await link('update 1 node1=fd00:0::1 node2.example=fd00::2'));
  assert.match(read('10.0.0.1'), /ring1_addr: fd00::2/);
  assert.match(takeErrors(), /needs "crm cluster restart --all"/);
  assert.equal(countReloads(), 2);
});

test('a link of a stopped cluster changes without a reload, and the last one stays', async () => {
  const { link, read, countReloads, takeErrors } = createLinkBench({ isRunning: false });
  assert.ok(await link('remove 0'), takeErrors());
  assert.doesNotMatch(read('10.0.0.1'), /ring0|linknumber: 0/);
  assert.ok(!(await link('remove 1')));
  assert.match(takeErrors(), /link 1 is the last one/);
  assert.equal(countReloads(), 0);
});

test('a wrong or dangerous change of a link changes no file', async () => {
  for (const [line, message, options] of [
    ['remove 1', /only link 1 connects node1 with node2.example/, { down: [0] }],
    ['remove 1', /node1: cannot lock corosync.conf: No route to host/, { unreachable: '10.0.0.1' }],
    ['remove 5', /there is no link "5", only: 0, 1/],
    ['remove 1 0', /usage/],
    ['add node1=10.0.2.1', /also of: node2.example/],
    ['add node1=10.0.2.2 node2.example=10.0.2.1', /node1 has no interface with the address 10.0.2.2/],
    ['add node1=10.0.1.1 node2.example=10.0.2.2', /link 1 already uses/],
    ['add node1=fd00::1 node2.example=10.0.2.2', /both IPv4 and IPv6/],
    ['add node9=10.0.2.1', /no node node9/],
    ['add node1=eth2', /"eth2" is not an IP address/],
    ['add node1', /"node1" is not NODE=ADDRESS/],
    ['update 1', /needs NODE=ADDRESS/],
    ['update 1 options', /needs NAME=VALUE/],
    ['update 1 options speed=1', /no option speed/],
    ['update 1 options knet_link_priority=256', /from 0 to 255/],
    ['update 1 options knet_ping_interval=100', /together/],
  ]) {
    const { link, hosts, takeErrors } = createLinkBench(options);
    assert.ok(!(await link(line)), line);
    assert.match(takeErrors(), message);
    assert.deepEqual([...hosts.files.values()], [TEXT], line);
  }
});

test('link 0 stays while it identifies a node', async () => {
  const { link, hosts, takeErrors } = createLinkBench();
  hosts.files.set(`node2:${PATH}`, TEXT.replace('    nodeid: 1\n', ''));
  assert.ok(!(await link('remove 0')));
  assert.match(takeErrors(), /first give each node a name and a nodeid/);
});

test('status qnetd asks the quorum device about this cluster', async () => {
  let answer = 'Cluster "shop":\n';
  const { crm, hosts, takeOutput, takeErrors } = createBench((_, { operation }) =>
    operation.kind === 'list-device-clients' ? answer : undefined,
  );
  assert.ok(!(await crm('status', 'qnetd')));
  assert.match(takeErrors(), /no quorum device/);
  const device = 'device {\nmodel: net\nnet {\nhost: witness\n}\n}';
  hosts.files.set(
    `node2:${PATH}`,
    TEXT.replace('version: 2', 'cluster_name: shop').replace('two_node: 1', device),
  );
  assert.ok(await crm('status', 'qnetd'));
  assert.equal(hosts.commands.at(-1), "witness: corosync-qnetd-tool -lv -c 'shop'");
  assert.equal(takeOutput(), answer);
  answer = '';
  assert.ok(!(await crm('status', 'qnetd')));
  assert.match(takeErrors(), /no node of the cluster shop is connected to witness/);
});
