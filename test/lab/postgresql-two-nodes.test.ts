/** Runs the commands of `pgsqlms-two-nodes.txt`, the life of a database under pgsqlms, while a client writes. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import {
  AGENT,
  CREATE_RUN_FOLDER,
  DATA,
  DatabaseClient,
  findPrimary,
  readPgsqlmsParts,
  SLOW_MS,
  setUpPgsqlms,
} from './postgresql.ts';

const NODES = ['node1', 'node2'];
const formatQuery = (sql: string): string => `su - postgres -c "psql -qAt -c \\"${sql}\\""`;

async function setUp(hosts: Hosts, cluster: Cluster): Promise<void> {
  await hosts.allowSsh();
  await hosts.writeFile(
    '/etc/systemd/system/pacemaker.service.d/lab.conf',
    `[Service]\nExecStartPre=+sh -c '${CREATE_RUN_FOLDER}'\n`,
  );
  // The hosts have no package archive.
  await hosts.executeOnAll(
    `${CREATE_RUN_FOLDER}; ln -s /bin/true /usr/local/bin/apt-get; dpkg -i ${buildPresentPackage(hosts)}`,
  );
  await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2');
  await cluster.enableFencing();
  // The load average is that of all hosts together.
  await hosts.execute(
    'node1',
    'crm_attribute -n load-threshold -v 1000%; crm_resource -r power -p pcmk_delay_base -v node2:5s',
  );
  await setUpPgsqlms(hosts, NODES);
}

testOnHosts(
  'the life of PostgreSQL on two nodes',
  3,
  async (hosts, context) => {
    const cluster = new Cluster(hosts, 2);
    const client = new DatabaseClient(hosts, 'node3');
    const guide = readPgsqlmsParts('pgsqlms-two-nodes.txt', NODES).flatMap(part =>
      part.commands.map(command => ({ names: part.hosts, command })),
    );
    const run = async (host: string, command: string, status = 0): Promise<string> => {
      const { stdout, code = 0 } = await hosts.execute(host, `exec 2>&1; ${command}`).then(
        stdout => ({ stdout }),
        error => error,
      );
      console.log(`${new Date().toISOString()} ${host}# ${command}\n${stdout}`);
      assert.equal(code, status, `${command}\n${stdout}`);
      return stdout;
    };
    /** Types the next commands of the guide, up to the one with these words. Returns the output of that one. */
    const follow = async (words: string, status = 0): Promise<string> => {
      const { names, command } = guide.shift();
      const isLast = command.includes(words);
      const [output] = await Promise.all(names.map(name => run(name, command, isLast ? status : 0)));
      return isLast ? output : follow(words, status);
    };
    const poll = (host: string, command: string) =>
      waitUntil(command, async () => (await hosts.succeeds(host, command)) || wait(1000, false), SLOW_MS);
    const awaitWrite = (begin = Date.now()) =>
      waitUntil('the client writes', async () => client.readWrites().at(-1)?.time > begin, SLOW_MS);
    let lostByDrill = [];
    const expectPrimary = async (node: string): Promise<void> => {
      await awaitWrite();
      await poll(node, `${formatQuery('SELECT state FROM pg_stat_replication')} | grep streaming`);
      await poll(node, `cibadmin -Q -o nodes | grep 'value="1000"' && crm_resource --wait`);
      assert.equal(await findPrimary(cluster), node);
      assert.deepEqual(await client.listLostWrites(), lostByDrill);
      assert.doesNotMatch(await cluster.readStatus(), /<failure /);
      assert.match(await hosts.execute(node, 'crm_mon -s'), /^CLUSTER OK/);
    };

    await setUp(hosts.selectFirst(2), cluster);
    await client.start();
    await expectPrimary('node1');

    // The drain of the only synchronous standby blocks the commits, until the commands of the guide release them.
    const drain = await run('node1', 'crm node drain node2');
    assert.match(drain, /has no replica/);
    assert.doesNotMatch(drain, /No service was interrupted/);
    await poll('node1', `${formatQuery('SELECT wait_event FROM pg_stat_activity')} | grep SyncRep`);
    await follow('reload');
    await awaitWrite();
    await run('node1', 'crm node online node2');
    await expectPrimary('node1');
    await follow('cluster health');

    await run('node1', formatQuery('ALTER ROLE replicator NOLOGIN'));
    await run('node1', formatQuery('SELECT pg_terminate_backend(pid) FROM pg_stat_replication'));
    await poll('node1', "crm_mon -s | grep 'WARN: database on node2 is not ready to take over'");
    await run('node1', 'crm cluster health', 1);
    await run('node1', 'crm resource switchover database node2', 1);
    await run('node1', formatQuery('ALTER ROLE replicator LOGIN'));
    await expectPrimary('node1');

    await follow('switchover');
    await expectPrimary('node2');
    await follow('resource restart');
    await expectPrimary('node2');
    await follow('roll --reboot', 3);
    await follow('roll --wait');
    await expectPrimary('node1');
    assert.deepEqual(hosts.readFencedHosts(), []);

    assert.match(await follow('drill', 2), /The drill has passed/);
    await awaitWrite();
    lostByDrill = await client.listLostWrites();
    await poll('node1', 'systemctl is-active ssh');
    await follow('cluster start');
    await expectPrimary('node2');

    await follow('start --all');
    await expectPrimary('node2');

    await follow('cluster backup');
    await run('node1', 'crm cluster stop --all');
    for (const node of NODES) await run(node, 'rm -r /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf');
    assert.ok(
      (await follow('cluster restore', 2)).includes(guide[0].command),
      'the restore prints the next command',
    );
    await follow('master-postgres');
    await expectPrimary('node2');

    assert.deepEqual(guide, []);
    assert.deepEqual(hosts.readFencedHosts(), ['node1']);
    context.diagnostic(
      `${client.readWrites().length} confirmed writes; the drill has lost ${lostByDrill.length}`,
    );
  },
  [AGENT, DATA],
);
