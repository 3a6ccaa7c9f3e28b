/** Examples that need kernel modules: an IPVS load balancer, and a watchdog that resets a hanging node. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { BALANCED_ADDRESS, CONFIGURATION, FILES, PREPARE_WEB_SERVER } from './configuration.ts';
import { findNode, loadConfiguration, testInGuests, waitForAnswer } from './guest-test.ts';
import type { Guests } from './guests.ts';

testInGuests('examples with kernel modules', 3, testExamples);

async function testExamples(context: TestContext, guests: Guests): Promise<void> {
  async function expectSeveralServers(): Promise<void> {
    const request = `for i in 1 2 3 4 5 6; do curl -sf --max-time 20 http://${BALANCED_ADDRESS}/ || exit 1; done`;
    const servers = new Set((await guests.execute('router', request)).trim().split('\n'));
    assert.ok(servers.size >= 2, [...servers].join());
  }

  await context.test('three guests with IPVS and sbd form a cluster', async () => {
    for (const [path, text] of Object.entries(FILES)) await guests.writeFile(path, text);
    await guests.executeOnAll(PREPARE_WEB_SERVER);
    await guests.executeOnAll('modprobe softdog; systemctl enable sbd corosync pacemaker; sync');
    await guests.executeOnAll('systemctl start corosync pacemaker');
    await loadConfiguration(guests, CONFIGURATION);
  });

  await context.test('requests to the balanced address reach several web servers', async () => {
    await waitForAnswer('several web servers answer', expectSeveralServers);
    const balancer = await findNode(guests, 'balancer');
    await guests.execute(balancer, `crm node standby ${balancer}`);
    await waitForAnswer('another balancer has taken over', async () => {
      assert.notEqual(await findNode(guests, 'balancer'), balancer);
      await expectSeveralServers();
    });
    await guests.execute(balancer, `crm node online ${balancer}`);
  });

  await context.test('the watchdog resets a node whose programs hang, and its service moves', async () => {
    const balancer = await findNode(guests, 'balancer');
    const readBoot = (): Promise<string> => guests.execute(balancer, 'cat /proc/sys/kernel/random/boot_id');
    const boot = await readBoot();
    // After its boot, the node stays out of the cluster, so that only its fencing frees the service.
    await guests.execute(balancer, 'systemctl disable corosync pacemaker && sync && kill -STOP $(pidof sbd)');
    await waitForAnswer('the node has restarted', async () => assert.notEqual(await readBoot(), boot));
    await waitForAnswer('another balancer has taken over', expectSeveralServers);
  });
}
