import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../../test/support/hosts/model-shell.ts';
import type { CommandResult } from '../../../test/support/hosts/procedure-judge.ts';
import { formatXml } from '../../core/xml/format.ts';
import type { CommandRunner } from '../../system/ssh/host-command.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';

function stopNodes(cluster: ModelCluster, ...names: readonly string[]): ModelCluster {
  for (const name of names) cluster.stop(cluster.host(name), 'corosync');
  cluster.settle();
  return cluster;
}

/** Starts node1 with a token of 20 s. It is alone for so many pauses of 9 s. */
function startWithSlowLinks(cluster: ModelCluster, lonePauses: number): Promise<CommandResult> {
  const text = cluster.readConfiguration('node1').replace(/token:.*/, '');
  cluster.files.set(`node1:${COROSYNC_CONF}`, text.replace('totem {', 'totem {\ntoken: 20000'));
  let pauses = 0;
  const wrap =
    (next: CommandRunner): CommandRunner =>
    async command => {
      const result = await next(command);
      const output = result.output.replace(/Quorate:\s*Yes/, 'Quorate: No').replace(/dc-uuid="\w+"/, '');
      return pauses < lonePauses ? { ...result, output } : result;
    };
  return createModelShell(cluster, { wrap, onWait: () => pauses++ }).crm('cluster start');
}

for (const [peers, stopped, hasSsh] of [
  ['peers with quorum', ['node1'], true],
  ['a peer that needs its vote', ['node1', 'node3'], true],
  ['peers that ssh does not reach', ['node1'], false],
] as const) {
  test(`a start waits for slow links to ${peers}`, async () => {
    const cluster = stopNodes(new ModelCluster(3), ...stopped);
    for (const name of ['node2', 'node3']) cluster.host(name).hasSsh = hasSsh;
    const { status, output, errors } = await startWithSlowLinks(cluster, 4);
    assert.equal(status, 0, errors);
    assert.match(output + errors, /waiting for/);
    assert.doesNotMatch(output + errors, /no quorum/);
  });
}

test('a start fails if the node never reaches its peers with quorum', async () => {
  const { status, errors } = await startWithSlowLinks(stopNodes(new ModelCluster(3), 'node1'), 1000);
  assert.equal(status, 1);
  assert.match(errors, /not online after 180 s: node1/);
});

test('the start of the first node does not wait', async () => {
  const { status, output, errors } = await startWithSlowLinks(
    stopNodes(new ModelCluster(3), 'node1', 'node2', 'node3'),
    0,
  );
  assert.equal(status, 0, errors);
  assert.doesNotMatch(output + errors, /waiting for/);
});

for (const [count, hasDevice, line] of [
  [2, false, 'cluster stop'],
  [2, true, 'cluster stop'],
  [3, false, 'cluster stop node1 node3'],
] as const) {
  test(`"${line}" stops the last of ${count} nodes without a question${hasDevice ? ', with a quorum device' : ''}`, async () => {
    const cluster = stopNodes(new ModelCluster(count, { hasDevice }), 'node2');
    assert.ok(cluster.isQuorate);
    const { status, errors } = await createModelShell(cluster).crm(line);
    assert.equal(status, 0, errors);
    assert.deepEqual(cluster.members, []);
  });
}

test('a restart of the last node still asks, because its services would stay down', async () => {
  const { errors } = await createModelShell(stopNodes(new ModelCluster(2), 'node2')).crm('cluster restart');
  assert.match(errors, /no service would start until node2 has joined.*not confirmed/s);
});

test('a stop does not wait for the votes of a Corosync without a quorum provider', async () => {
  const wrap =
    (next: CommandRunner): CommandRunner =>
    async command => {
      const result = await next(command);
      return { ...result, output: result.output.replace(/(?:Quorum|provider):.*/g, '') };
    };
  const { status, output, errors } = await createModelShell(new ModelCluster(1), { wrap }).crm(
    'cluster stop',
  );
  assert.equal(status, 0, errors);
  assert.doesNotMatch(output + errors, /waiting for/);
});

test('a stop in a script names the unmanaged member for which it waits, and continues', async () => {
  const resources = `<group id="site">${formatPrimitive('disk')}${formatPrimitive('web', { 'is-managed': 'false' })}</group>`;
  const { cib } = readStatedCluster({
    resources,
    nodes: { node1: 'online' },
    history: ['node1 disk start', 'node1 web start'],
  });
  const wrap = next => async command =>
    command.operation.kind === 'read-cib' ? { status: 0, output: formatXml(cib), errors: '' } : next(command);
  const { status, errors } = await createModelShell(new ModelCluster(1), { wrap }).crm('cluster stop');
  assert.match(errors, /WARNING: the stop of node1 waits for disk, because web/);
  assert.equal(status, 0);
});

/** As in the first `dc-deadtime` of a cluster, there is a DC only when all nodes run. Returns the pauses of each command. */
async function countPauses(
  cluster: ModelCluster,
  commands: readonly (readonly [on: string, line: string])[],
): Promise<readonly number[]> {
  const names = cluster.members.map(({ name }) => name);
  stopNodes(cluster, ...names);
  const wrap =
    (next: CommandRunner): CommandRunner =>
    async command => {
      const result = await next(command);
      if (cluster.online.length === names.length) return result;
      const note = command.operation.kind === 'read-quorum' ? 'no DC\n' : '';
      return { ...result, output: result.output.replace(/dc-uuid="\w+"/, '') + note };
    };
  const counts: number[] = [];
  for (const [on, line] of commands) {
    let pauses = 0;
    const { status, errors } = await createModelShell(cluster, { on, wrap, onWait: () => pauses++ }).crm(
      line,
    );
    assert.equal(status, 0, errors);
    assert.equal(/start the other nodes now/.test(errors), counts.length < commands.length - 1);
    counts.push(pauses);
  }
  return counts;
}

const FOUR_NODES = ['node1', 'node2', 'node3', 'node4'];

for (const [title, commands] of [
  ['on one host after the other', FOUR_NODES.map(name => [name, 'cluster start'] as const)],
  ['of one named node after the other', FOUR_NODES.map(name => ['node1', `cluster start ${name}`] as const)],
  [
    'of a majority, and then of the rest',
    [
      ['node1', 'cluster start node1 node2 node3'],
      ['node1', 'cluster start node4'],
    ],
  ],
] as const)
  test(`starts ${title} do not wait for the DC that would fence the last host`, async () =>
    assert.deepEqual(
      await countPauses(new ModelCluster(4), commands),
      commands.map(() => 0),
    ));

test('without ssh, the closed port of Corosync shows the hosts that must still start', async () => {
  const cluster = new ModelCluster(4);
  for (const host of cluster.hosts) host.hasSsh = false;
  assert.deepEqual(
    await countPauses(
      cluster,
      FOUR_NODES.map(name => [name, 'cluster start']),
    ),
    [0, 0, 0, 0],
  );
});

for (const isNamed of [true, false])
  test(`the first start finds nodes ${isNamed ? 'with addresses as names' : 'without names'} online`, async () => {
    const cluster = stopNodes(new ModelCluster(2), 'node1', 'node2');
    const addresses = cluster.readConfiguration('node1').match(/(?<=ring0_addr: ).*/g);
    const rename = (text: string): string =>
      isNamed
        ? text.replace(/(?<=name: |uname=")node(\d)/g, (_, id) => addresses[id - 1])
        : text.replace(/name: node\d/g, '');
    const wrap =
      (next: CommandRunner): CommandRunner =>
      async command => {
        const result = await next({ ...command, host: command.host === addresses[1] ? 'node2' : 'node1' });
        const { kind } = command.operation;
        if (kind === 'resolve-names') return { ...result, output: `node1\naddress ${addresses[0]}\n` };
        return { ...result, output: kind === 'read-last-cib' ? '' : rename(result.output) };
      };
    const { status, errors } = await createModelShell(cluster, { wrap }).crm('cluster start --all');
    assert.equal(status, 0, errors);
    assert.ok(errors.includes(`${addresses[1]}: the cluster started`), errors);
  });

test('beside hosts that are off, a start waits only the token time for a running cluster', async () => {
  const cluster = stopNodes(new ModelCluster(3), 'node1', 'node2', 'node3');
  for (const name of ['node2', 'node3']) cluster.host(name).isOn = false;
  const { status, errors } = await startWithSlowLinks(cluster, 4);
  assert.equal(status, 0, errors);
  assert.match(errors, /waiting for the other nodes.*start the other nodes now/s);
});

for (const [lonePauses, status, message] of [
  [2, 0, /start the other nodes now/],
  [1000, 1, /node1, node2 have started, but have not met/],
] as const)
  test(`a start of two nodes that are apart for ${lonePauses} pauses ends with ${status}`, async () => {
    let pauses = 0;
    const wrap =
      (next: CommandRunner): CommandRunner =>
      async command => {
        const result = await next(command);
        const alone = result.output
          .replace(/^ +\d+ +1 +A,V,NMW (\w+)\n/gm, (line, name) => (name === command.host ? line : ''))
          .replace(/Quorate:\s*Yes/, 'Quorate: No');
        return {
          ...result,
          output: (pauses < lonePauses ? alone : result.output).replace(/dc-uuid="\w+"/, ''),
        };
      };
    const cluster = stopNodes(new ModelCluster(3), 'node1', 'node2', 'node3');
    const shell = createModelShell(cluster, { wrap, onWait: () => pauses++ });
    const result = await shell.crm('cluster start node1 node2');
    assert.equal(result.status, status, result.errors);
    assert.match(result.errors, message);
    assert.ok(pauses >= 2);
  });

test('a start looks again if the votes of one host are older than the status with all nodes', async () => {
  let pauses = 0;
  const wrap =
    (next: CommandRunner): CommandRunner =>
    async command => {
      const result = await next(command);
      const isOld = pauses === 0 && command.host === 'node2';
      return isOld ? { ...result, output: result.output.replace(/^ +3 +1 .*\n/m, '') } : result;
    };
  const cluster = stopNodes(new ModelCluster(3), 'node1', 'node2', 'node3');
  const shell = createModelShell(cluster, { wrap, onWait: () => pauses++ });
  const { status, errors } = await shell.crm('cluster start --all');
  assert.equal(status, 0, errors);
  assert.equal(pauses, 1);
});

for (const verb of ['stop', 'restart'])
  test(`a ${verb} of all nodes starts no service on a node that stops later`, async () => {
    const cluster = new ModelCluster(3);
    cluster.host('node3').runsShop = false;
    cluster.host('node1').runsShop = true;
    const { status } = await createModelShell(cluster).crm(`cluster ${verb} --all`);
    assert.equal(status, 0);
    assert.deepEqual(cluster.stops, ['shutdown']);
    assert.equal(cluster.status.standby.size, 0);
  });

test('a stop of all nodes continues without its standby, and ends the standby if it fails', async () => {
  const stopAll = async (failing: RegExp) => {
    const cluster = new ModelCluster(3);
    const wrap = next => command =>
      failing.test(formatCall(command)) ? { status: 1, output: '', errors: 'busy' } : next(command);
    await createModelShell(cluster, { wrap }).crm('cluster stop --all');
    return cluster;
  };
  assert.deepEqual((await stopAll(/begin-standby/)).members, []);
  assert.deepEqual((await stopAll(/unit stop/)).shopHosts, ['node3']);
});
