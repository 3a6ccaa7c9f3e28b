import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';

const run = (cluster, line, options) => createModelShell(cluster, options).crm(line);

async function succeed(cluster, line, options) {
  const { status, output, errors } = await run(cluster, line, options);
  assert.equal(status, 0, errors);
  return output + errors;
}

async function fail(cluster, line, options) {
  const { status, errors } = await run(cluster, line, options);
  assert.equal(status, 1, errors);
  return errors;
}

const readEntries = (cluster, host) => readNodes(parseDocument(cluster.readConfiguration(host)).document);
const listNodes = (cluster, host) => readEntries(cluster, host).map(({ id, name }) => `${id} ${name}`);
const listAddresses = cluster =>
  readEntries(cluster, 'node1').map(({ addresses }) => [...addresses.values()].join());

/** The commands whose text of `formatCall` matches do not run, and have this result. */
const answer = (pattern, result = { status: 1 }) => ({
  wrap: next => async command =>
    pattern.test(formatCall(command)) ? { status: 0, output: '', errors: '', ...result } : next(command),
});

const editOutput = (before, after) => ({
  wrap: next => async command => {
    const result = await next(command);
    return { ...result, output: result.output.replace(before, after) };
  },
});

const set = (name, values) => cluster => Object.assign(cluster.host(name), values);
const stopNode = name => cluster => cluster.stop(cluster.host(name), 'corosync');
const stopAll = cluster => cluster.members.map(host => cluster.stop(host, 'corosync'));
const powerOff = cluster => cluster.powerOff('node3');
const maintain = ({ cib }) => cib.properties.set('maintenance-mode', 'true');

const JOIN = 'cluster join -y -c node1';
const DEVICE = 'cluster init qdevice --qnetd-hostname witness';
const NEW = { on: 'node4' };
const BAD_TEXT = answer(/^node3: check-corosync/, { status: 3, output: 'parse error' });

/** The cluster has three nodes unless `count` is given, and `shop` runs on the last. `state` prepares it. */
const REFUSALS = [
  ['cluster init sbd -S --erase', /takes no --erase/],
  ['cluster init --erase -N node2', /node2 is already part of a cluster/, { ...NEW, state: [stopAll] }],
  [
    'cluster init -N node2,node3',
    /cannot connect to node3 over ssh: No route/,
    { count: 0, state: [powerOff] },
  ],
  [
    'cluster init -N node2,node3',
    /Corosync on node3 refuses the new text: parse error/,
    { count: 0, ...BAD_TEXT },
  ],
  [
    'cluster init -N node2',
    /two hosts have the name node1/,
    { count: 0, state: [set('node2', { outputs: { name: 'node1' } })] },
  ],
  [
    'cluster init',
    /not installed: corosync/,
    { count: 0, ...editOutput('systemctl\ncorosync', 'systemctl') },
  ],
  [
    'cluster init -N bob@node2',
    /append this line to ~bob\/.ssh/,
    answer(/^bob@/, { status: 255, errors: 'Permission denied' }),
  ],
  [
    'cluster init',
    /^INFO.*\nERROR: node1: cannot start the cluster.*\nERROR: correct the problem/,
    { count: 0, ...answer(/install-node/) },
  ],
  [DEVICE, /node3 does not answer: No route to host; nothing was changed/, { state: [powerOff] }],
  ['cluster adopt ./missing.deb', /cannot read .\/missing.deb/],
  ['cluster init -U', /multicast.*use knet/],
  ['cluster init csync2', /no stage "csync2"/],
  ['cluster init --name=', /--name= has an empty value/],
  ['cluster init -i eth0 -i 10.0.0.1', /10.0.0.1 twice/, { count: 0 }],
  [`cluster init${' -i eth0'.repeat(9)}`, /at most 8 links/, { count: 0 }],
  ['cluster init -A shop', /"shop" is not an IP address/, { count: 0 }],
  ['cluster init -A 10.0.0.2', /already in use/, { count: 0, ...answer(/: ping /, {}) }],
  ['cluster init sbd -S -N node2', /takes no -N/],
  ['cluster init --qdevice-algo lms', /needs --qnetd-hostname/],
  [`${DEVICE} --qdevice-algo best`, /one of: ffsplit, lms/],
  [`${DEVICE} --qdevice-port 70000`, /from 1 to 65535/],
  [`${DEVICE} --qdevice-tie-breaker 4`, /one of: lowest, highest, 1, 2, 3/],
  ['cluster init qdevice --qnetd-hostname bob@node2', /node2 is a node of the cluster/],
  [DEVICE, /the cluster does not run/, { state: [stopAll] }],
  [DEVICE, /node2: cannot use a quorum device/, answer(/^node2: check-device-client/)],
  [DEVICE, /1 votes and need 2/, { count: 1 }],
  [DEVICE, /already serves a cluster/, answer(/start-device-server/, { output: 'Cluster "hacluster":' })],
  [DEVICE, /add --qdevice-port 5555/, answer(/start-device-server/, { output: 'QNetd address:\t*:5555' })],
  [JOIN, /node1 is this host/],
  [JOIN, /cannot read the settings of sbd/, { ...NEW, ...answer(/^node4: observe sbd/) }],
  ['cluster remove -y node3', /cannot lock corosync.conf/, answer(/lock take/)],
  [JOIN, /no cluster runs on node1/, { ...NEW, state: [stopAll] }],
  [JOIN, /2 votes and need 3/, { ...NEW, state: [stopNode('node2')] }],
  [
    JOIN,
    /only --erase deletes it/,
    { ...NEW, ...editOutput(/inactive (pacemaker.*hasResources --\n)/s, 'active $1yes') },
  ],
  [
    JOIN,
    /another host is a member with the name node3/,
    { ...NEW, state: [set('node4', { outputs: { name: 'node3' } })] },
  ],
  [
    JOIN,
    /needs the package corosync-qdevice/,
    { ...NEW, hasDevice: true, ...editOutput('\ncorosync-qdevice', '') },
  ],
  [JOIN, /cannot copy \S+secrets/, { ...NEW, ...answer(/secrets/) }],
  [`${JOIN} -i eth0 -i eth1 -i eth2`, /-i names 3 links, and the cluster has 2/, NEW],
  [`${JOIN} -i eth0 -i eth0`, /two links would have the address/, NEW],
  ['cluster remove node2', /not confirmed; nothing was changed/],
  ['cluster remove -y node1', /node1 is this host/],
  ['cluster remove -y node4', /no node node4/],
  ['cluster remove -y --qdevice node2', /either nodes or --qdevice/],
  ['cluster remove -y --qdevice', /has no quorum device/],
  ['cluster remove --qdevice', /no half of the nodes.*not confirmed/s, { count: 2, hasDevice: true }],
  ['cluster remove -y NODE2', /refuses the new text/, BAD_TEXT],
  ['cluster remove -y -F node3', /shop would continue on node3/, { state: [maintain] }],
  ['cluster remove -y node3', /shop would continue on node3/, { state: [maintain, stopNode('node3')] }],
  [
    'cluster remove -y -F node3',
    /running member that this host cannot stop/,
    { state: [set('node3', { hasSsh: false })] },
  ],
  ['cluster remove -y node3', /crm node clearstate node3/, { state: [powerOff] }],
  ['cluster remove -y node2', /node3 does not answer/, { state: [powerOff] }],
  ['cluster remove -y node3', /1 votes and need 2/, { state: [stopNode('node2')] }],
  ['cluster remove -y node3', /must run on a node that stays/, { state: [stopAll] }],
  ['cluster stop node1 node2', /1 votes and need 2.*not confirmed/s],
  ['cluster stop --all', /It is a running member/, { state: [set('node3', { hasSsh: false })] }],
  [
    '--force cluster stop',
    /DLM would continue on node1/,
    { state: [maintain, set('node1', { hasDlm: true })] },
  ],
  ['cluster restart --all', /until node3 has joined or is fenced/, { state: [stopNode('node3'), powerOff] }],
  ['cluster start node4', /no node "node4"/],
  ['cluster init sbd -y -S', /all nodes must be online, but not: node2/, { state: [stopNode('node2')] }],
  [
    'corosync link remove 1',
    /lacks the running node with the id 3/,
    editOutput(/node \{\s+name: node3.*?\}/s, ''),
  ],
];

for (const [line, message, { count = 3, state = [], ...options } = {}] of REFUSALS) {
  test(`"${line}" changes nothing: ${message.source}`, async () => {
    const cluster = new ModelCluster(count, options);
    for (const prepare of state) prepare(cluster);
    cluster.settle();
    const before = takeFingerprint(cluster);
    assert.match(await fail(cluster, line, options), message);
    assert.equal(takeFingerprint(cluster), before);
  });
}

test('init sets a stickiness, early-monitor and self-heal', async () => {
  const defaults = [];
  const wrap = next => command => {
    defaults.push(...(command.script.match(/(?<=rsc-options --name )\S+ --update \w+/g) ?? []));
    return next(command);
  };
  await succeed(new ModelCluster(0), 'cluster init -N node2', { wrap });
  assert.deepEqual(defaults, [
    'resource-stickiness --update 1',
    'early-monitor --update true',
    'self-heal --update true',
  ]);
});

test('init gives all hosts the same configuration and says what is missing', async () => {
  const cluster = new ModelCluster(0);
  // The administrator may also name this host, and use the options of crmsh 4.
  const output = await succeed(cluster, 'cluster init -u --no-overwrite-sshkey -n shop -N node1,node2');
  assert.deepEqual(listNodes(cluster, 'node1'), ['1 node1', '2 node2']);
  assert.match(cluster.readConfiguration('node2'), /cluster_name: shop.*transport: knet.*two_node: 1/s);
  assert.equal(cluster.readConfiguration('node1'), cluster.readConfiguration('node2'));
  assert.deepEqual(listAddresses(cluster), ['10.0.0.1,10.0.1.1', '10.0.0.2,10.0.1.2']);
  assert.match(
    output,
    /Online: node1, node2\n.*crm configure primitive fence-node2 stonith:fence_ipmilan.*A third vote/s,
  );
  assert.ok(cluster.cib.hasDefaults);
});

test('init -y replaces an empty cluster only if it has another name or other links', async () => {
  const cluster = new ModelCluster(2, { hasShop: false });
  assert.match(await succeed(cluster, 'cluster init -y -i eth0'), /exists already/);
  await succeed(cluster, 'cluster init -y -N node2 -i eth1');
  assert.deepEqual(listAddresses(cluster), ['10.0.1.1', '10.0.1.2']);
  const output = await succeed(cluster, 'cluster init -y -N node2 -n new --qnetd-hostname witness -S');
  assert.doesNotMatch(output, /A third vote/);
  assert.match(cluster.readConfiguration('node2'), /cluster_name: new.*witness/s);
  assert.ok(cluster.host('node2').active.has('sbd'));
});

test('with USER@HOST, the keys are those of the accounts, and all nodes record them', async () => {
  const inputs = [];
  const wrap = next => async command => {
    if (command.operation.kind === 'record-users') inputs.push(command.input);
    const result = await next(command);
    return command.operation.kind === 'read-login' && command.host === 'bob@node2'
      ? { ...result, output: 'bob\n' }
      : result;
  };
  for (const option of ['-y', '--use-ssh-agent']) {
    const { crm, session, commands } = createModelShell(new ModelCluster(0), { wrap });
    session.environment.SUDO_USER = 'alice';
    await crm(`cluster init ${option} -i eth0 -N alice@node1,bob@node2`);
    assert.deepEqual(
      inputs.splice(0),
      Array(2).fill('alice@node1\nalice@10.0.0.1\nbob@node2\nbob@10.0.0.2\n'),
    );
    const owners = commands.flatMap(command => /'(alice|bob)'.*ssh-keygen/s.exec(command)?.[1] ?? []);
    assert.deepEqual(owners, option === '-y' ? ['alice', 'bob'] : []);
  }
});

test('join adds this host on all members before it starts here, and leaves the defaults alone', async () => {
  const cluster = new ModelCluster(2);
  cluster.cib.hasDefaults = false;
  const { crm, commands } = createModelShell(cluster, { on: 'node3' });
  assert.match((await crm('cluster join -c node2')).output, /Online: node1, node2, node3\n/);
  for (const host of ['node1', 'node2', 'node3']) {
    assert.deepEqual(listNodes(cluster, host), ['1 node1', '2 node2', '3 node3']);
    assert.doesNotMatch(cluster.readConfiguration(host), /two_node/);
  }
  assert.match(commands.join(), /corosync-cfgtool -R.*node3: read -r configuration/s);
  assert.ok(!cluster.cib.hasDefaults);
});

test('join -i takes the IPv6 address of an interface, and any spelling of one', async () => {
  const cluster = new ModelCluster(0);
  await succeed(cluster, 'cluster init -I');
  await succeed(cluster, `${JOIN} -i eth0`, { on: 'node2' });
  await succeed(cluster, `${JOIN} -i FD00:0::3`, { on: 'node3' });
  assert.deepEqual(listAddresses(cluster), ['fd00::1', 'fd00::2', 'fd00::3']);
});

test('join waits for the cluster on the member', async () => {
  const cluster = new ModelCluster(0);
  await succeed(cluster, JOIN, { on: 'node2', onWait: () => succeed(cluster, 'cluster init') });
});

test('a host that was installed again gets its node id back, and a stopped node keeps its choice for the boot', async () => {
  const cluster = new ModelCluster(3);
  cluster.erase(cluster.host('node1'));
  await succeed(cluster, 'cluster join -c node2');
  assert.deepEqual(listNodes(cluster, 'node3'), ['1 node1', '2 node2', '3 node3']);
  for (const verb of ['disable', 'stop', 'join -y --erase -c node2'])
    await succeed(cluster, `cluster ${verb}`);
  assert.equal(cluster.host('node1').enabled.size, 0);
});

test('a host or a quorum device behind a firewall is taken out again', async () => {
  for (const [line, blocked, on, message] of [
    [JOIN, 'node3', 'node3', /a firewall may block/],
    [DEVICE, 'witness', 'node1', /does not vote for node1, node2/],
  ]) {
    const cluster = new ModelCluster(2);
    const files = new Map(cluster.files);
    cluster.host(blocked).isBlocked = true;
    assert.match(await fail(cluster, line, { on }), message);
    assert.deepEqual(cluster.files, files);
    assert.equal(cluster.countVotes(cluster.host('node2')).quorum, 1);
  }
});

test('a reload or a stop that succeeds without an effect is a failure', async () => {
  assert.match(
    await fail(new ModelCluster(3), 'corosync link remove 1', answer(/reload-corosync/, {})),
    /has not loaded/,
  );
  assert.match(await fail(new ModelCluster(3), 'cluster stop', answer(/unit stop/, {})), /no lasting effect/);
});

test('remove deletes a running node, a fenced one, this host, and the last node', async () => {
  const cluster = new ModelCluster(4);
  powerOff(cluster);
  cluster.passTime();
  assert.match(
    await succeed(cluster, 'cluster remove -y node3 node2'),
    /node2 is no longer part.*node3 cannot be reached/s,
  );
  assert.deepEqual(listNodes(cluster, 'node4'), ['1 node1', '4 node4']);
  assert.match(cluster.readConfiguration('node1'), /two_node: 1/);
  await succeed(cluster, 'cluster remove -y -F node1');
  assert.deepEqual([...cluster.cib.nodes.keys()], ['node4']);
  await succeed(cluster, 'cluster remove -y --erase node4', NEW);
  assert.deepEqual([...cluster.files.keys()], [`node3:${COROSYNC_CONF}`]);
});

test('remove does not touch a host that has become a node of another cluster', async () => {
  const cluster = new ModelCluster(3);
  stopNode('node3')(cluster);
  const other = cluster.readConfiguration('node3').replaceAll('10.0.', '10.9.');
  cluster.files.set(`node3:${COROSYNC_CONF}`, other);
  await succeed(cluster, 'cluster remove -y node3');
  assert.equal(cluster.readConfiguration('node3'), other);
});

test('with a host off, stop --all succeeds, and start --all starts the others', async () => {
  const cluster = new ModelCluster(3);
  powerOff(cluster);
  cluster.passTime();
  assert.match(
    await succeed(cluster, 'cluster stop --all'),
    /node2: the cluster stopped.*has left the cluster before/s,
  );
  assert.match(await succeed(cluster, 'cluster start'), /no quorum yet/);
  assert.match(await fail(cluster, 'cluster start --all'), /When it is back: crm cluster start node3/);
  assert.ok(cluster.isQuorate);
});

test('stop --all fails if a host without an answer may still run', async () => {
  const unfenced = new ModelCluster(3);
  powerOff(unfenced);
  const lastOne = new ModelCluster(3);
  for (const name of ['node1', 'node2']) stopNode(name)(lastOne);
  lastOne.host('node3').hasSsh = false;
  for (const cluster of [unfenced, lastOne])
    assert.match(await fail(cluster, 'cluster stop --all'), /When it is back: crm cluster stop node3/);
});

for (const verb of ['start', 'stop', 'restart', 'enable', 'disable']) {
  test(`the mark of a local ${verb} names the node`, async () => {
    const { crm, commands } = createModelShell(new ModelCluster(3));
    await crm(`cluster ${verb}`);
    assert.match(commands.join(), new RegExp(`--modify .*command="crm cluster ${verb} node1"`));
  });

  test(`a local ${verb} needs no ssh, and leaves no mark`, async () => {
    const cluster = new ModelCluster(3);
    if (verb === 'start') stopNode('node1')(cluster);
    for (const name of ['node2', 'node3']) cluster.host(name).hasSsh = false;
    await succeed(cluster, `cluster ${verb}`);
    assert.equal(cluster.status.mark, '');
  });
}

test('a local stop that loses its peers prints the command that deletes its mark', async () => {
  const text = await succeed(new ModelCluster(3), 'cluster stop', answer(/mark delete/, { status: 255 }));
  assert.match(text, /WARNING: .* cibadmin --delete --xpath .*crm_cluster_stop_node1/);
  assert.doesNotMatch(await succeed(new ModelCluster(3), 'cluster stop'), /WARNING/);
});

/** The command at this position among those that match gets no answer. */
function loseAnswer(pattern, position = 0) {
  let count = 0;
  return answer({ test: text => pattern.test(text) && count++ === position }, { status: 255 });
}

test('remove does not leave the cluster enabled on a host that has missed one answer', async () => {
  const cluster = new ModelCluster(3);
  stopNode('node3')(cluster);
  await succeed(cluster, 'cluster remove -y node3', loseAnswer(/^node3: observe/));
  assert.deepEqual([...cluster.host('node3').enabled], []);
});

test('with a fenced host, stop --all succeeds although one query is lost', async () => {
  for (const position of [0, 1]) {
    const cluster = new ModelCluster(3);
    powerOff(cluster);
    cluster.passTime();
    const text = await succeed(cluster, 'cluster stop --all', loseAnswer(/read-cib/, position));
    assert.match(text, /It has left the cluster before/);
  }
});

test('join refuses a used host before its first step, and init erases a cluster with --erase', async () => {
  const cluster = new ModelCluster(3);
  const used = { ...NEW, ...editOutput(/inactive (pacemaker.*hasResources --\n)/s, 'active $1yes') };
  const { crm, commands } = createModelShell(cluster, used);
  assert.equal((await crm(JOIN)).status, 1);
  assert.doesNotMatch(commands.join(), /<procedure/);
  await succeed(cluster, 'cluster init -y --erase -N node2,node3');
  assert.ok(!cluster.cib.hasShop);
});

test('a stop in maintenance warns that the service continues', async () => {
  const cluster = new ModelCluster(3);
  maintain(cluster);
  assert.match(await succeed(cluster, 'cluster stop node3'), /does not stop shop. Start node3 again/);
});

test('enable includes the quorum device, and a start warns if it does not vote', async () => {
  const cluster = new ModelCluster(2, { hasDevice: true });
  for (const verb of ['disable', 'enable']) await succeed(cluster, `cluster ${verb}`);
  assert.deepEqual([...cluster.host('node1').enabled], ['corosync', 'pacemaker', 'corosync-qdevice']);
  cluster.host('witness').isBlocked = true;
  assert.match(await succeed(cluster, 'cluster restart --all'), /WARNING: the quorum device does not vote/);
});

/** The locks are real files. */
const lockIn = (folder, on) => ({
  on,
  onWait: setImmediate,
  wrap: next => async command => {
    if (command.operation.kind !== 'lock') return next(command);
    const { status, stdout, stderr } = spawnSync('sh', [
      '-c',
      command.script.replace('/run/', `${folder}/${command.host}-`),
    ]);
    return { status, output: String(stdout), errors: String(stderr) };
  },
});

test(
  'hosts that join at the same time, through different members, each get an entry with its own id',
  { skip: needsLinux },
  () =>
    withTemporaryFolder(async folder => {
      const cluster = new ModelCluster(2);
      const outputs = await Promise.all(
        [1, 2].map(i => succeed(cluster, `cluster join -c node${i}`, lockIn(folder, `node${i + 2}`))),
      );
      for (const host of ['node1', 'node2', 'node3', 'node4'])
        assert.deepEqual(listNodes(cluster, host), ['1 node1', '2 node2', '3 node3', '4 node4']);
      assert.match(outputs.join(), /waiting for a command on /);
    }),
);

test(
  'of two removals at the same time, one is refused, and corosync.conf lacks only the other node',
  { skip: needsLinux },
  () =>
    withTemporaryFolder(async folder => {
      const cluster = new ModelCluster(3);
      const [, errors] = await Promise.all([
        succeed(cluster, 'cluster remove -y node2', lockIn(folder)),
        fail(cluster, 'cluster remove -y node3', lockIn(folder)),
      ]);
      assert.match(errors, /another command has just changed corosync.conf; nothing was changed/);
      for (const host of ['node1', 'node3'])
        assert.deepEqual(listNodes(cluster, host), ['1 node1', '3 node3']);
    }),
);

test('the lock of a killed join expires, and a failed join releases its lock', { skip: needsLinux }, () =>
  withTemporaryFolder(async folder => {
    const path = `${folder}/node1-crm-corosync.lock`;
    writeFileSync(path, 'node9 1\n');
    utimesSync(path, 0, Date.now() / 1000 - 61);
    const errors = await fail(new ModelCluster(1), `${JOIN} -i eth7`, lockIn(folder, 'node2'));
    assert.match(errors, /^ERROR: node2 has no interface or address eth7/);
    assert.equal(readFileSync(path, 'utf8'), '');
  }),
);

test('a restart fails if the node does not find its cluster again', async () => {
  const cluster = new ModelCluster(3);
  const wrap = next => command => {
    cluster.host('node1').isBlocked ||= command.operation.kind === 'start-cluster';
    return next(command);
  };
  assert.match(await fail(cluster, 'cluster restart', { wrap }), /not online after 180 s: node1/);
});

test('after a failed restart, the nodes run again, and the last lines wait for them', async () => {
  const cluster = new ModelCluster(3);
  const wrap = next => command => {
    if (!formatCall(command).endsWith('unit stop corosync')) return next(command);
    cluster.host(command.host).isBlocked = true;
    return { status: 1, output: '', errors: 'busy' };
  };
  const onWait = () => cluster.hosts.map(host => Object.assign(host, { isBlocked: false }));
  // The nodes answer before they have found each other.
  const lone = { status: 0, output: '<cib><configuration/><status/></cib>', errors: '' };
  const answerAlone = next =>
    wrap(command =>
      command.operation.kind === 'read-cib' && cluster.members.length === 0 ? lone : next(command),
    );
  assert.doesNotMatch(await fail(cluster, 'cluster restart --all', { wrap: answerAlone, onWait }), /shop/);
  assert.deepEqual(cluster.shopHosts, ['node3']);
});
