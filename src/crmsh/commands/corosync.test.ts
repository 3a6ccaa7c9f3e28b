import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedHosts } from '../../testing/simulated-hosts.ts';
import { createTestSession } from '../../testing/test-session.ts';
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
  const { crm, read, takeErrors } = createBench((_host, { script }) =>
    script.includes('corosync -t') ? { status: 8, output: `${refusal}\n`, errors: '' } : undefined,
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

test('push copies the file to the other nodes, and reports those that fail', async () => {
  const { crm, hosts, read, takeErrors } = createBench((host, { script }) => {
    if (!script.startsWith('file=$(realpath')) return undefined;
    return host === 'node2' ? `644 ${PATH}\n${Buffer.from(TEXT).toString('base64')}` : undefined;
  });
  assert.ok(await crm('push'), takeErrors());
  assert.equal(read('10.0.0.1'), TEXT, 'the name node1 cannot be resolved here, so its address is used');
  assert.ok(await crm('reload'));
  assert.equal(hosts.commands.at(-1), 'node2: corosync-cfgtool -R');
  assert.ok(!(await crm('push', 'node9')));
  assert.match(takeErrors(), /no node "node9"/);
});
