import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument } from '../../core/corosync/document.ts';
import type { HostCommand, HostResult } from '../../system/ssh/host-command.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { SimulatedHosts } from '../../testing/simulated-hosts.ts';
import { createTestSession } from '../../testing/test-session.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { Shell } from '../shell/shell.ts';

const refuse = (errors: string): HostResult => ({ status: 255, output: '', errors });

/** Three hosts with two networks. All commands of the set-up succeed, and nodes with a corosync.conf are online. */
function createBench(
  localHost: string,
  {
    unreachable = [] as readonly string[],
    refusing = [] as string[],
    files = new Map(),
    lockFolder = '',
  } = {},
) {
  const answer = (host: string, { script, input = '' }: HostCommand): string | HostResult | undefined => {
    const path = `${host}:${COROSYNC_CONF}`;
    const number = host.slice('node'.length);
    if (unreachable.includes(host)) return refuse('No route to host');
    if (script.startsWith('# lock') && lockFolder !== '') {
      const { status, stdout, stderr } = spawnSync('sh', [
        '-c',
        script.replace('/run/', `${lockFolder}/${host}-`),
      ]);
      return { status, output: String(stdout), errors: String(stderr) };
    }
    if (script.includes('corosync -t') && refusing.includes(host))
      return { status: 3, output: 'parse error', errors: '' };
    if (script.startsWith('echo "name')) {
      const programs = ['systemctl', 'corosync', 'pacemakerd'].map(program => `program ${program}`);
      const addresses = ['0', '1'].map(link => `address eth${link} 10.0.${link}.${number}/24`);
      const lines = [`name ${host}`, `time ${Date.now() / 1000}`, ...programs, ...addresses, 'platform none'];
      return `${lines.join('\n')}\nconfiguration\n${hosts.files.get(path) ?? ''}`;
    }
    if (script.startsWith('read -r configuration')) {
      hosts.files.set(path, Buffer.from(input.toString().split('\n')[0] ?? '', 'base64').toString());
    }
    if (script.startsWith('{ base64')) return `a2V5\n${hosts.files.get(path) ?? ''}`;
    if (script.startsWith('systemctl stop')) hosts.files.delete(path);
    if (script.startsWith('crm_mon')) {
      const nodes = ['node1', 'node2', 'node3', 'node4'].filter(name =>
        hosts.files.has(`${name}:${COROSYNC_CONF}`),
      );
      const elements = nodes.map(name => `<node name="${name}" online="true" pending="false"/>`);
      return `<r><current_dc present="true" with_quorum="true"/><nodes>${elements.join('')}</nodes></r>`;
    }
    return undefined;
  };
  const hosts = new SimulatedHosts(localHost, answer, { canResolveNames: true });
  hosts.files = files;
  const { session, takeOutput, takeErrors } = createTestSession(hosts.runCommand);
  return {
    hosts,
    takeOutput,
    takeErrors,
    crm: (...words: readonly string[]) => new Shell(session).executeWords(['cluster', ...words]),
    readNodesOn: (host: string) => readNodes(read(hosts, host)).map(({ id, name }) => `${id} ${name}`),
    isTwoNodeOn: (host: string) => findValue(read(hosts, host), 'quorum.two_node') === '1',
  };
}

const read = (hosts: SimulatedHosts, host: string) =>
  parseDocument(hosts.files.get(`${host}:${COROSYNC_CONF}`) ?? '').document;

test('init gives all hosts the same configuration and says what is missing', async () => {
  const { crm, hosts, isTwoNodeOn, readNodesOn, takeOutput, takeErrors } = createBench('node1');
  // The administrator may also name this host.
  assert.ok(await crm('init', '-n', 'shop', '-N', 'node1,node2'), takeErrors());
  assert.deepEqual(readNodesOn('node1'), ['1 node1', '2 node2']);
  assert.ok(isTwoNodeOn('node2'));
  assert.deepEqual(read(hosts, 'node1'), read(hosts, 'node2'));
  assert.deepEqual(
    readNodes(read(hosts, 'node1')).map(({ addresses }) => [...addresses.values()]),
    [
      ['10.0.0.1', '10.0.1.1'],
      ['10.0.0.2', '10.0.1.2'],
    ],
  );
  assert.match(takeOutput(), /crm configure primitive fence-node2 stonith:fence_ipmilan/);
});

test('init sets the defaults of resources, and join leaves them alone', async () => {
  const { crm, hosts } = createBench('node1');
  const listDefaults = () =>
    hosts.commands.flatMap(command => /--type rsc_defaults .* --name (.*)$/.exec(command)?.[1] ?? []);
  const expected = ['resource-stickiness --update 1'];
  assert.ok(await crm('init', '-N', 'node2'));
  assert.deepEqual(listDefaults(), expected);
  hosts.files.delete(`node1:${COROSYNC_CONF}`);
  assert.ok(await crm('join', '-c', 'node2'));
  assert.deepEqual(listDefaults(), expected);
});

test('init does not touch a host of another cluster without a confirmation', async () => {
  const { crm, hosts, takeErrors } = createBench('node1');
  const text = 'nodelist {\n  node {\n    name: old\n    nodeid: 1\n    ring0_addr: 10.9.0.1\n  }\n}\n';
  hosts.files.set(`node2:${COROSYNC_CONF}`, text);
  assert.ok(!(await crm('init', '-N', 'node2')));
  assert.match(takeErrors(), /node2 is already part of a cluster \(old\)/);
  assert.equal(hosts.files.get(`node2:${COROSYNC_CONF}`), text);
  assert.ok(await crm('init', '-N', 'node2', '-y'));
});

test('init changes nothing if one host cannot be reached', async () => {
  const { crm, hosts, takeErrors } = createBench('node1', { unreachable: ['node3'] });
  assert.ok(!(await crm('init', '-N', 'node2', '-N', 'node3')));
  assert.match(takeErrors(), /cannot connect to node3 over ssh: No route to host/);
  assert.equal(hosts.files.size, 0);
});

test('join adds this host on all members before it starts here', async () => {
  const first = createBench('node1');
  assert.ok(await first.crm('init', '-N', 'node2'));
  const { crm, hosts, isTwoNodeOn, readNodesOn, takeErrors } = createBench('node3');
  for (const [name, text] of first.hosts.files) hosts.files.set(name, text);
  assert.ok(await crm('join', '-c', 'node2'), takeErrors());
  for (const host of ['node1', 'node2', 'node3']) {
    assert.deepEqual(readNodesOn(host), ['1 node1', '2 node2', '3 node3']);
    assert.ok(!isTwoNodeOn(host));
  }
  const reload = hosts.commands.findIndex(command => command.endsWith('corosync-cfgtool -R'));
  const start = hosts.commands.findIndex(command => command.startsWith('node3: read -r configuration'));
  assert.ok(reload >= 0 && reload < start);
});

test('a host that was installed again gets its node id back', async () => {
  const { crm, hosts, readNodesOn, takeErrors } = createBench('node1');
  assert.ok(await crm('init', '-N', 'node2', '-N', 'node3'));
  hosts.files.delete(`node1:${COROSYNC_CONF}`);
  assert.ok(await crm('join', '-c', 'node2'), takeErrors());
  assert.deepEqual(readNodesOn('node3').toSorted(), ['1 node1', '2 node2', '3 node3']);
});

test('remove stops a node, and deletes it from corosync.conf and the CIB', async () => {
  const { crm, hosts, isTwoNodeOn, readNodesOn, takeErrors } = createBench('node1');
  assert.ok(await crm('init', '-N', 'node2', '-N', 'node3'));
  assert.ok(!(await crm('remove', 'node2')));
  assert.match(takeErrors(), /not confirmed; nothing was changed/);
  assert.ok(await crm('remove', '-y', 'node2'), takeErrors());
  assert.deepEqual(readNodesOn('node3'), ['1 node1', '3 node3']);
  assert.ok(isTwoNodeOn('node1'));
  assert.ok(!hosts.files.has(`node2:${COROSYNC_CONF}`));
  assert.ok(hosts.commands.includes("node1: crm_node --force --remove 'node2'"));
  assert.ok(!(await crm('remove', '-y', 'node1')));
  assert.match(takeErrors(), /node1 is this host/);
});

test('no host gets a corosync.conf that Corosync refuses on one of them', async () => {
  const refusing = ['node3'];
  const { crm, hosts, readNodesOn, takeErrors } = createBench('node1', { refusing });
  assert.ok(!(await crm('init', '-N', 'node2', '-N', 'node3')));
  assert.match(takeErrors(), /Corosync on node3 refuses the new text: parse error/);
  assert.deepEqual(readNodesOn('node1'), []);
  refusing.pop();
  assert.ok(await crm('init', '-N', 'node2', '-N', 'node3'));
  refusing.push('node3');
  const files = new Map(hosts.files);
  assert.ok(!(await crm('remove', '-y', 'NODE2')));
  assert.match(takeErrors(), /refuses the new text/);
  assert.deepEqual(hosts.files, files);
});

test('hosts that join at the same time, through different members, each get an entry with its own id', () =>
  withTemporaryFolder(async lockFolder => {
    const files = new Map();
    const [first, third, fourth] = ['node1', 'node3', 'node4'].map(host =>
      createBench(host, { files, lockFolder }),
    );
    assert.ok(await first.crm('init', '-N', 'node2'));
    const results = await Promise.all([third.crm('join', '-c', 'node1'), fourth.crm('join', '-c', 'node2')]);
    assert.deepEqual(results, [true, true]);
    for (const host of ['node1', 'node2', 'node3', 'node4'])
      assert.deepEqual(first.readNodesOn(host), ['1 node1', '2 node2', '3 node3', '4 node4']);
    assert.match(fourth.takeErrors() + fourth.takeOutput(), /waiting for a command on /);
  }));

test('of two removals at the same time, one is refused, and corosync.conf lacks only the other node', () =>
  withTemporaryFolder(async lockFolder => {
    const files = new Map();
    const [first, second] = [1, 2].map(() => createBench('node1', { files, lockFolder }));
    assert.ok(await first.crm('init', '-N', 'node2', '-N', 'node3'));
    const results = await Promise.all([
      first.crm('remove', '-y', 'node2'),
      second.crm('remove', '-y', 'node3'),
    ]);
    assert.deepEqual(results, [true, false]);
    assert.match(second.takeErrors(), /another command has just changed corosync.conf; nothing was changed/);
    for (const host of ['node1', 'node3']) assert.deepEqual(first.readNodesOn(host), ['1 node1', '3 node3']);
  }));

test('the lock of a killed join expires, and a failed join releases its lock', () =>
  withTemporaryFolder(async lockFolder => {
    const files = new Map();
    assert.ok(await createBench('node1', { files }).crm('init'));
    const path = `${lockFolder}/node1-crm-corosync.lock`;
    writeFileSync(path, 'node9 1\n');
    utimesSync(path, 0, Date.now() / 1000 - 61);
    const { crm, takeErrors } = createBench('node2', { files, lockFolder });
    assert.ok(!(await crm('join', '-c', 'node1', '-i', 'eth7')));
    assert.match(takeErrors(), /^ERROR: node2 has no interface or address eth7/);
    assert.equal(readFileSync(path, 'utf8'), '');
  }));

test('init accepts the options of crmsh 4 for unicast and ssh keys, and refuses multicast', async () => {
  const { crm, hosts, takeErrors } = createBench('node1');
  assert.ok(!(await crm('init', '-U')));
  assert.match(takeErrors(), /multicast.*use knet/);
  assert.ok(await crm('init', '-y', '-u', '--no-overwrite-sshkey'), takeErrors());
  assert.equal(findValue(read(hosts, 'node1'), 'totem.transport'), 'knet');
});
