/** A Redis of 0.9.0's recipe on three hosts: its change-over, a queue through a switchover, a host with other keys, and a person's choices. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { installHalts, killAtPoint } from './database-set-up.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { runCommand } from './shop.ts';

const FILE = '/etc/redis/redis.conf';
const CLI = 'REDISCLI_AUTH=secret timeout 10 redis-cli';
const CLIENT = `${CLI} -h 10.77.0.101`;
const OPEN = `printf '%s\\n' 'bind *' 'requirepass secret' 'repl-diskless-sync-delay 0' >> ${FILE}`;

/** Adds jobs to a queue of RQ until a file exists, and prints the confirmed ones, and the longest gap between them. */
const PRODUCER = `import os, time, redis, rq
queue = rq.Queue(connection=redis.Redis('10.77.0.101', password='secret', socket_timeout=5, socket_connect_timeout=0.1))
confirmed, gap, last = [], 0, time.time()
while not os.path.exists('/run/enough'):
    try:
        confirmed.append(queue.enqueue('math.sqrt', 4, result_ttl=3600).id)
        gap, last = max(gap, time.time() - last), time.time()
    except redis.RedisError:
        pass
    time.sleep(0.05)
rq.SimpleWorker([queue], connection=queue.connection).work(burst=True, logging_level='ERROR')
print(len(confirmed), sum(queue.fetch_job(id) is not None and queue.fetch_job(id).is_finished for id in confirmed), gap)
`;

const listPids = (hosts: Hosts) => hosts.executeOnAll('cat /run/redis/redis-server.pid');
const countKeys = async (hosts: Hosts, node: string) =>
  Number(await hosts.execute(node, `${CLI} --scan --pattern 'order-*' | wc -l`));
const addKeys = (hosts: Hosts, name: string, count: number) =>
  hosts.execute(
    'node1',
    `(seq -f 'set order-${name}-%.0f paid' ${count}; echo wait 2 2000) | ${CLIENT} >/dev/null`,
  );

async function expectKeys(hosts: Hosts, count: number): Promise<void> {
  const hasReplicas = () =>
    hosts.succeeds(
      'node1',
      `[ $(crm_mon -1 -A | grep -c 'redis-server-state.*: replica') = 2 ] && ${CLIENT} ping`,
    );
  await waitUntil('both replicas are listed', hasReplicas, 180_000);
  for (const node of hosts.names) assert.equal(await countKeys(hosts, node), count, node);
}

async function run(hosts: Hosts, command: string, expected = 0): Promise<string> {
  const { status, output, transcript } = await runCommand(hosts, 'node1', command);
  console.log(transcript);
  assert.equal(status, expected, transcript);
  return output;
}

testOnHosts(
  'a Redis of the release before gets its new agent, and keeps its keys',
  3,
  async (hosts, context) => {
    const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
    const newPackage = buildPresentPackage(hosts);
    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg --force-unsafe-io -i ${oldPackage}; ${OPEN}`);
    await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2 -N node3');
    await new Cluster(hosts).enableFencing();
    await hosts.execute(
      'node1',
      'crm_attribute -n load-threshold -v 10000%; crm script run redis ip=10.77.0.101 primary=node1',
    );
    await addKeys(hosts, 'first', 100);
    const pids = await listPids(hosts);

    await context.test('it runs on after the upgrade, and only then can change its agent', async () => {
      const upgrade = (node: string) =>
        hosts.execute(node, `dpkg --force-unsafe-io -i ${newPackage} && crm_resource --wait`);
      await upgrade('node1');
      assert.match(
        await run(hosts, 'crm script run redis', 1),
        /the release on node2, node3 lacks the new agent/,
      );
      await upgrade('node2');
      await upgrade('node3');

      assert.match(
        (await runCommand(hosts, 'node1', 'crm cluster health')).output,
        /"crm script run redis" changes the agent/,
      );
      assert.deepEqual(await listPids(hosts), pids);
    });

    await context.test('the change-over restarts no server, also after a kill', async () => {
      await installHalts(hosts, {});
      // The first kill leaves one host without the user, and the second one the maintenance without a mark.
      assert.ok(await killAtPoint(hosts, 'crm script run redis', 3));
      assert.ok(await killAtPoint(hosts, 'crm script run redis', 2));
      await run(hosts, 'crm script run redis');

      await expectKeys(hosts, 100);
      assert.deepEqual(await listPids(hosts), pids);
      assert.doesNotMatch(
        await run(hosts, 'crm configure show'),
        /heartbeat:redis|maintenance|redis_replication|params \\/,
      );
      assert.doesNotMatch(await new Cluster(hosts).readStatus(), /<failure /);
      assert.equal(await hosts.succeeds('node3', `dpkg -i ${oldPackage}`), false);
    });

    await context.test('a queue loses no job in a switchover, which leaves no constraint', async () => {
      await hosts.writeFile('/root/producer.py', PRODUCER);
      const producing = hosts.execute('node3', '/usr/bin/python3 /root/producer.py');
      await waitUntil('the queue has jobs', () =>
        hosts.succeeds('node1', `[ $(${CLIENT} llen rq:queue:default) -gt 5 ]`),
      );
      await run(hosts, 'crm resource switchover redis node2');
      await hosts.execute('node3', 'sleep 1; touch /run/enough');

      const [confirmed, finished, gap] = (await producing).split(' ').map(Number);
      context.diagnostic(`${confirmed} jobs; the longest gap was ${gap.toFixed(1)} s`);
      assert.equal(finished, confirmed);
      assert.doesNotMatch(await run(hosts, 'crm configure show'), /^location/m);
    });

    await context.test(
      'a host that was installed again keeps its own keys, until replace= names it',
      async () => {
        await run(hosts, 'crm -w node standby node3');
        await hosts.execute(
          'node3',
          `sed -i '/^user pacemaker/d; /^appendonly yes/d' ${FILE}; rm -r ${FILE}.pacemaker /var/lib/redis/*; systemctl -q enable --now redis-server
        seq -f 'set order-own-%.0f paid' 7 | ${CLI} >/dev/null`,
        );
        await run(hosts, 'crm --force -w node online node3');

        assert.match(
          await run(hosts, 'crm script run redis', 1),
          /node3 has keys that are no copy.*replace=node3/,
        );
        assert.equal(await countKeys(hosts, 'node3'), 7);
        await run(hosts, 'crm script run redis replace=node1,node3');
        await expectKeys(hosts, 100);
        assert.match(
          await hosts.execute('node3', 'redis-check-rdb /var/lib/redis.replaced-1/dump.rdb'),
          / 7 keys read/,
        );
        assert.equal(await hosts.succeeds('node1', 'ls -d /var/lib/redis.*'), false);
      },
    );

    await context.test(
      'the health names a primary without appendonly, and its command needs no restart',
      async () => {
        await hosts.executeOnAll(
          `${CLI} config set appendonly no && sed -i '/^appendonly yes/d; /^user pacemaker/d' ${FILE}`,
        );
        assert.match(
          (await runCommand(hosts, 'node1', 'crm cluster health')).output,
          /without appendonly.*"crm script run redis"/,
        );

        const before = await listPids(hosts);
        await run(hosts, 'crm script run redis');
        assert.deepEqual(await listPids(hosts), before);
        await hosts.executeOnAll(
          `grep -x 'appendonly yes' ${FILE} && grep '^user pacemaker' ${FILE} && ${CLI} info | grep aof_enabled:1`,
        );
      },
    );

    await context.test('the commands of the guide put an older dump back', async () => {
      await hosts.execute('node1', `${CLIENT} --rdb /root/backup.rdb 2>/dev/null`);
      await addKeys(hosts, 'later', 50);
      const takeover = 'crm -y script run redis-takeover primary=node1 replace=node2,node3';
      assert.match(await run(hosts, takeover, 1), /node2 is the primary/);

      await run(hosts, 'crm -w resource stop redis');
      await hosts.execute(
        'node1',
        'mv /var/lib/redis/appendonlydir /root/; install -o redis -g redis -m 660 /root/backup.rdb /var/lib/redis/dump.rdb',
      );
      await run(hosts, takeover);
      await run(hosts, 'crm resource start redis');
      await expectKeys(hosts, 100);
    });

    await context.test(
      'a stale replica serves only after a takeover, and the returned primary keeps its keys',
      async () => {
        await run(hosts, 'crm -w node standby node2; crm -w node standby node3');
        await waitUntil('the replicas are unlisted', () =>
          hosts.succeeds('node1', '! crm configure show | grep replicas='),
        );
        await addKeys(hosts, 'last', 10);
        await run(
          hosts,
          'crm --force -w node standby node1; crm -w node online node2; crm -w node online node3',
        );
        assert.match(
          (await runCommand(hosts, 'node1', 'crm cluster health')).output,
          /the latest keys are on node1.*redis-takeover/s,
        );

        assert.match(
          await run(hosts, 'crm script run redis-takeover primary=node2 replace=node3', 1),
          /The latest keys were on node1/,
        );
        await run(hosts, 'crm -y script run redis-takeover primary=node2 replace=node3');
        await run(hosts, 'crm -w node online node1');
        assert.equal(await countKeys(hosts, 'node1'), 110);
        await run(hosts, 'crm script run redis replace=node1');
        await expectKeys(hosts, 100);
      },
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/bin/redis-server', '/usr/lib/python3/dist-packages/rq'],
);
