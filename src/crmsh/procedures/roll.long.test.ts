import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  createProcedureBench,
  interruptAt,
  killAt,
  SERVICES,
} from '../../../test/support/clusters/procedure-fixture.ts';
import { createFakeHosts } from '../../../test/support/hosts/fake-hosts.ts';

const COROSYNC = `nodelist {\n${[...'abc'].map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: 192.0.2.${i + 1}\n}\n`).join('')}}\n`;

/** The hosts answer the operations of the roll, and reboot in the simulator. */
function createHosts(context: TestContext, statements = SERVICES) {
  const hosts = { log: [] as string[], failing: '', process: 1 };
  const rebootRequests = new Set();
  const fake = createFakeHosts([...'abc'], COROSYNC);
  const runCommand = async command => {
    const { host = bench.node, operation } = command;
    const answer = (output = '', status = 0) => ({ status, output, errors: '' });
    const node = bench.cluster.node(host);
    if (!node.isPowered) return answer('', 255);
    if (operation.kind === 'read-votes') return answer();
    if (operation.kind === 'read-start')
      return answer(operation.pid === 1 ? `boot${node.boots}` : `run${hosts.process}`);
    if (operation.kind === 'command') {
      const services = ['store', 'web', 'address'].filter(id => bench.cluster.locate(id).includes(host));
      hosts.log.push(`command ${host}${services.join()}`);
      return answer('patched\n', hosts.failing === host ? 7 : 0);
    }
    if (operation.kind === 'hand-over') return answer('', 1);
    if (operation.kind === 'reboot') {
      // systemd refuses a second request during the shutdown.
      if (rebootRequests.has(`${host} ${node.boots}`)) return answer('', 1);
      rebootRequests.add(`${host} ${node.boots}`);
      hosts.log.push(`reboot ${host}`);
      node.supervisor?.handle({ kind: 'shut-down' });
      node.schedule(3000, () => node.reset(10_000));
      return answer();
    }
    return fake.execute(command, bench.node);
  };
  const bench = createProcedureBench(context, statements, { runCommand });
  return Object.assign(bench, { hosts });
}

test('a roll begins with the emptiest node, interrupts each service once, and leaves nothing behind', async context => {
  const { crm, cluster, hosts, readConfiguration } = createHosts(context);
  const before = readConfiguration();
  const plan = await crm('cluster roll patch --plan');
  assert.match(
    plan.output,
    /^b:\n.*\nc:\n.*\na:\n {2}move the primary of db, address to b.*Interrupted:.*web: [^;]*; at most \d+ min\n/s,
  );
  assert.deepEqual([hosts.log, readConfiguration()], [[], before]);
  const { status, output, errors } = await crm('cluster roll patch');
  assert.equal(status, 0, errors);
  assert.match(output, /\| patched.*The roll has ended: b, c, a\nDowntime:/s);
  assert.deepEqual(hosts.log, ['command b', 'command c', 'command a']);
  cluster.run(30_000);
  assert.equal(cluster.listRuns('web').length, 2);
  assert.equal(cluster.listRuns('store').filter(run => run.startsWith('promote')).length, 1);
  assert.equal(readConfiguration(), before);
});

test('without stickiness, services wait for the end of the roll, and go to finished nodes', async context => {
  const ids = [...'123456'].map(number => `s${number}`);
  const statements = `${ids.map(id => `primitive ${id} ocf:pacemaker:Dummy`).join(';')}; rsc_defaults resource-stickiness=0`;
  const bench = createHosts(context, statements);
  let moves: number[] = [];
  bench.onLine = line => {
    if (line.startsWith('end the standby')) moves = ids.map(id => bench.cluster.listRuns(id).length / 2);
  };
  assert.equal((await bench.crm('cluster roll patch')).status, 0);
  assert.deepEqual(moves.toSorted(), [1, 1, 1, 1, 2, 2]);
});

test('a failed command stops the roll, and the repetition begins again with that node', async context => {
  const { crm, hosts, readConfiguration } = createHosts(context);
  hosts.failing = 'c';
  const { status, errors } = await crm('cluster roll patch');
  assert.match(
    errors,
    /failed on c with exit status 7\n.*c stays in standby.*\n.*may have changed that host.*\n.*stopped at the command of c/,
  );
  assert.equal(status, 2);
  assert.doesNotMatch(readConfiguration(), /cli-drain|patch/);
  assert.equal((await crm('cluster roll --wait')).status, 2);
  assert.match((await crm('cluster roll patch -N a')).errors, /a roll of b, c, a is unfinished/);
  hosts.failing = '';
  assert.equal((await crm('cluster roll patch')).status, 0);
  assert.deepEqual(hosts.log, ['command b', 'command c', 'command c', 'command b', 'command a']);
  assert.equal((await crm('cluster roll --wait')).status, 0);
});

test('the next node waits for the replica of the last one, and a failure stops the roll', async context => {
  const bench = createHosts(context);
  const { crm, cluster, hosts } = bench;
  bench.onLine = line =>
    line === 'run: patch' && cluster.configure('node 2: b attributes master-store=-1 standby=on');
  assert.match(
    (await crm('cluster roll patch --timeout 20s')).errors,
    /wait for db \(2 of 3 instances that can be promoted\)/,
  );
  bench.onLine = line => line.includes('waiting for db') && cluster.failing.add('web');
  assert.match((await crm('cluster roll patch --continue')).errors, /the monitor of web has failed on a/);
  assert.deepEqual(hosts.log, ['command b']);
  assert.equal((await crm('cluster roll --abort')).status, 0);
  assert.doesNotMatch(bench.readConfiguration(), /cli-/);
});

test('after an interruption, a kill and the reboot of its own host, each host has had one command and one reboot', async context => {
  const bench = createHosts(context);
  const { crm, cluster, hosts } = bench;
  const before = bench.readConfiguration();
  const line = 'cluster roll --reboot patch --continue';
  bench.onLine = interruptAt(/the boot of b/);
  assert.equal((await crm(line)).status, 130);
  bench.onLine = killAt(/the boot of c/);
  await assert.rejects(crm(line), /killed/);
  bench.onLine = () => undefined;
  assert.match((await crm(line)).errors, /on a carries out a roll/);
  hosts.process += 1;
  const left = await crm(line);
  assert.match(left.output + left.errors, /No other host can continue the roll/);
  assert.equal(left.status, 3);
  cluster.run(40_000);
  hosts.process += 1;
  const { status, errors } = await crm(line);
  assert.equal(status, 0, errors);
  assert.deepEqual(
    hosts.log,
    [...'bca'].flatMap(host => [`command ${host}`, `reboot ${host}`]),
  );
  assert.deepEqual(cluster.fenced, []);
  assert.equal(bench.readConfiguration(), before);
});

test('a roll does not begin if a later node has the last copy of a service, and keeps an earlier standby', async context => {
  const statements = `${SERVICES.replace('master-store=10', 'master-store=10 standby=on')}
    primitive local ocf:pacemaker:Dummy; location only-a local rule -inf: #uname ne a`;
  const { crm, cluster, hosts, readConfiguration } = createHosts(context, statements);
  const before = readConfiguration();
  const { status, errors } = await crm('cluster roll patch');
  assert.match(errors, /without a, local cannot run anywhere/);
  assert.equal(status, 1);
  assert.deepEqual(hosts.log, []);
  assert.deepEqual(cluster.runs, []);
  assert.equal((await crm('cluster roll patch --may-stop local')).status, 0);
  assert.equal(readConfiguration(), before);
  for (const words of ['', 'apt upgrade', 'patch -N z', '--wait patch'])
    assert.equal((await crm(`cluster roll ${words}`)).status, 1, words);
});

test('a repeated roll without a drained node begins with the changed ones, and takes all hosts without -N', async context => {
  const bench = createHosts(context);
  bench.onLine = interruptAt(/^a \(2 of 2\)/);
  assert.equal((await bench.crm('cluster roll patch -N a,c')).status, 130);
  bench.onLine = () => undefined;
  assert.equal((await bench.crm('cluster roll patch')).status, 0);
  assert.deepEqual(bench.hosts.log, ['command c', 'command c', 'command a', 'command b']);
});

test('a continued roll drains no further node while a replica is not ready', async context => {
  const bench = createHosts(context);
  bench.onLine = interruptAt(/^c \(2 of 3\)/);
  assert.equal((await bench.crm('cluster roll patch')).status, 130);
  bench.onLine = () => undefined;
  bench.cluster.configure('node 2: b attributes master-store=-1');
  assert.match(
    (await bench.crm('cluster roll patch --continue --timeout 5s')).errors,
    /wait for db \(2 of 3/,
  );
  assert.deepEqual(bench.hosts.log, ['command b']);
});
