/**
 * Examples that need kernel modules: a database on a disk that DRBD mirrors, an IPVS load balancer, and a watchdog that
 * resets a hanging node. They run in emulated guests, which takes about 20 minutes.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import {
  BALANCED_ADDRESS,
  CONFIGURATION,
  DATABASE_ADDRESS,
  FILES,
  PREPARE_DISK,
  PREPARE_WEB_SERVER,
} from './configuration.ts';
import { testInGuests, waitForAnswer } from './guest-test.ts';
import type { Guests } from './guests.ts';

testInGuests('examples with kernel modules', 3, testExamples);

async function testExamples(context: TestContext, guests: Guests): Promise<void> {
  const query = (sql: string): Promise<string> =>
    guests.execute('node3', `mariadb -h ${DATABASE_ADDRESS} -u client -N -e '${sql}'`);

  await context.test('three guests with DRBD, IPVS and sbd form a cluster', async () => {
    for (const [path, text] of Object.entries(FILES)) await guests.writeFile(path, text);
    await guests.executeOnAll(PREPARE_WEB_SERVER);
    await Promise.all(['node1', 'node2'].map(name => guests.execute(name, PREPARE_DISK.onBoth)));
    await guests.execute('node1', PREPARE_DISK.onFirst);
    await guests.executeOnAll('drbdadm down data || true');
    await guests.executeOnAll('modprobe softdog; systemctl enable sbd corosync pacemaker');
    await guests.executeOnAll('systemctl start corosync pacemaker');
    await waitForAnswer('all nodes are online', () =>
      guests.execute('node1', 'test "$(crm_node -p | wc -w)" = 3 && cibadmin -Q | grep -q have-quorum=.1'),
    );
    await guests.writeFile('/root/examples.crm', CONFIGURATION);
    await guests.execute('node1', 'crm configure load update /root/examples.crm');
  });

  await context.test('the database keeps its data if its host is reset', async () => {
    await waitForAnswer('the database answers', () => query('select 1'));
    await query(
      'create database shop; create table shop.orders (id int); insert into shop.orders values (42)',
    );
    const node = await findNode(guests, 'server');
    await guests.reset(node);
    const start = Date.now();
    await waitForAnswer('the other host has the data', async () =>
      assert.equal(await query('select id from shop.orders'), '42\n'),
    );
    context.diagnostic(`the database was away for ${Math.round((Date.now() - start) / 1000)} s`);
    assert.notEqual(await findNode(guests, 'server'), node);
    await guests.waitUntilStarted(node);
  });

  await context.test('requests to the balanced address reach several web servers', async () => {
    const request = `for i in 1 2 3 4 5 6; do curl -sf --max-time 20 http://${BALANCED_ADDRESS}/ || exit 1; done`;
    const answer = async (): Promise<void> => {
      const servers = new Set((await guests.execute('router', request)).trim().split('\n'));
      assert.ok(servers.size >= 2, [...servers].join());
    };
    await waitForAnswer('several web servers answer', answer);
    const balancer = await findNode(guests, 'balancer');
    await guests.execute(balancer, `crm node standby ${balancer}`);
    await waitForAnswer('another balancer has taken over', async () => {
      assert.notEqual(await findNode(guests, 'balancer'), balancer);
      await answer();
    });
    await guests.execute(balancer, `crm node online ${balancer}`);
  });

  await context.test('the watchdog resets a node whose programs hang', async () => {
    const readBoot = (): Promise<string> => guests.execute('node3', 'cat /proc/sys/kernel/random/boot_id');
    const boot = await readBoot();
    await guests.execute('node3', 'kill -STOP $(pidof sbd)');
    await waitForAnswer('node3 has restarted', async () => assert.notEqual(await readBoot(), boot));
  });
}

async function findNode(guests: Guests, resource: string): Promise<string> {
  const output = await guests.execute('node3', `crm_resource --locate --resource ${resource}`);
  const node = / is running on: (\S+)/.exec(output)?.[1];
  assert.ok(node, output);
  return node;
}
