import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../../test/support/hosts/model-shell.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';

const JOIN = 'cluster join -y -c node1';
const INSTALLATION = /read -r configuration/;

/** From the first command that matches `begin` until its stop, a cluster with resources seems to run on the host. */
function pretendUse(name: string, begin = /^/) {
  let phase = 'unused';
  return next => async command => {
    if (phase === 'unused' && begin.test(formatCall(command))) phase = 'used';
    if (formatCall(command) === `${name}: unit stop pacemaker`) phase = 'stopped';
    const result = await next(command);
    return phase === 'used' && command.host === name
      ? {
          ...result,
          output: result.output.replace(/inactive (pacemaker.*hasResources --\n)/s, 'active $1yes'),
        }
      : result;
  };
}

test('join --erase stops the cluster of a used host, and then erases it', async () => {
  const { crm, commands } = createModelShell(new ModelCluster(3), { on: 'node4', wrap: pretendUse('node4') });
  const { status, output, errors } = await crm(`${JOIN} --erase`);
  assert.equal(status, 0, errors);
  assert.match(output, /Online: node1, node2, node3, node4/);
  assert.match(commands.join(), /node4: systemctl stop pacemaker.*node4: read -r configuration/s);
});

for (const [line, count, on, begin] of [
  [JOIN, 3, 'node4', /: lock/],
  ['cluster init -y -N node2', 0, 'node1', /check-corosync/],
] as const)
  test(`"${line}" does not erase a host that has got resources since the first check`, async () => {
    const { crm, commands } = createModelShell(new ModelCluster(count), { on, wrap: pretendUse(on, begin) });
    assert.match((await crm(line)).errors, /only --erase deletes it/);
    assert.doesNotMatch(commands.join(), INSTALLATION);
  });

test('join does not erase the stopped cluster of a host without consent', async () => {
  const cluster = new ModelCluster(3);
  const other = cluster.readConfiguration('node1').replaceAll('10.0.', '10.9.');
  cluster.files.set(`node4:${COROSYNC_CONF}`, other);
  const { errors } = await createModelShell(cluster, { on: 'node4' }).crm('cluster join -c node1');
  assert.match(errors, /node4 stays in its cluster; nothing was changed/);
  assert.equal(cluster.readConfiguration('node4'), other);
});

/** The installation of node4 is reported as failed. */
async function failJoin(isMember: boolean) {
  const cluster = new ModelCluster(3);
  const wrap = next => async command => {
    if (command.operation.kind !== 'install-node') return next(command);
    if (isMember) await next(command);
    return { status: 1, output: '', errors: 'busy' };
  };
  const { status } = await createModelShell(cluster, { on: 'node4', wrap }).crm(JOIN);
  assert.notEqual(status, 0);
  return cluster;
}

test('a failed join deletes the entry of a host that has not become a member', async () => {
  assert.doesNotMatch((await failJoin(false)).readConfiguration('node1'), /node4/);
});

test('a failed join does not erase a host that has become a member', async () => {
  const cluster = await failJoin(true);
  for (const name of ['node1', 'node4']) assert.match(cluster.readConfiguration(name), /node4/, name);
  assert.ok(cluster.members.includes(cluster.host('node4')));
});

test('a failed join does not erase a host that has left with a service', async () => {
  const cluster = new ModelCluster(3);
  const wrap = next => async command => {
    if (command.operation.kind !== 'install-node') return next(command);
    await next(command);
    const host = cluster.host('node4');
    cluster.host('node3').runsShop = false;
    host.runsShop = true;
    cluster.cib.closed.set('node4', 'maintenance');
    cluster.stop(host, 'corosync');
    return { status: 1, output: '', errors: 'busy' };
  };
  await createModelShell(cluster, { on: 'node4', wrap }).crm(JOIN);
  assert.match(cluster.readConfiguration('node1'), /node4/);
  assert.deepEqual(cluster.shopHosts, ['node4']);
});

for (const [line, answer, expected] of [
  ['cluster join', ' node1 ', /Online: node1, node2, node3, node4/],
  ['cluster join', '', /usage: join -c HOST/],
  ['cluster join -y', 'node1', /usage: join -c HOST/],
  ['cluster join', undefined, /usage: join -c HOST/],
] as const)
  test(`"${line}" ${answer === undefined ? 'without a terminal' : `with the answer "${answer}"`}`, async () => {
    const { crm, session } = createModelShell(new ModelCluster(3), { on: 'node4' });
    if (answer !== undefined) session.promptUser = async () => answer;
    const { output, errors } = await crm(line);
    assert.match(output + errors, expected);
  });

test('a host joins a cluster with services only if a device can fence it, or with --force', async () => {
  const join = (line: string, hostList: string, hasShop = true) => {
    const cluster = new ModelCluster(3);
    const list = `<instance_attributes id="p"><nvpair id="l" name="pcmk_host_list" value="${hostList}"/></instance_attributes>`;
    const wrap = next => async command => {
      const result = await next(command);
      const output = result.output.replace('type="fence_apc"/>', `type="fence_apc">${list}</primitive>`);
      return {
        ...result,
        output: hasShop ? output : output.replace(/<primitive id="shop".*?>|<lrm .*?<\/lrm>/g, ''),
      };
    };
    return createModelShell(cluster, { on: 'node4', wrap }).crm(line);
  };

  assert.match(
    (await join(JOIN, 'node1,node2,node3')).errors,
    /nothing could fence node4.*nothing was changed/,
  );
  assert.equal((await join(JOIN, 'node1,node2,node3,node4')).status, 0);
  assert.equal((await join(`${JOIN} --force`, 'node1,node2,node3')).status, 0);
  assert.equal((await join(JOIN, 'node1,node2,node3', false)).status, 0);
});
