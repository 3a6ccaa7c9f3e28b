/** The URL check with a unit on a cluster node and on a remote node, and an address that follows its attribute. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import type { Hosts } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { testWithRemotes } from './remote-cluster.ts';
import { upgradeHost } from './upgrade-host.ts';

const HOSTS = ['node2', 'node3'];

/** Files in /run make it ill. Its site on 127.0.0.2 can fail alone. */
const PROGRAM = `#!/usr/bin/python3
import http.server, os, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if os.path.exists('/run/shop-slow'): time.sleep(3)
        is_site = self.connection.getsockname()[0] == '127.0.0.2' and self.headers['Host'] == 'shop.example:8080'
        errs = os.path.exists('/run/shop-errs') or is_site and os.path.exists('/run/site-errs')
        self.send_response(503 if errs else 200)
        self.send_header('Content-Security-Policy', 'x' * 20000)
        self.end_headers()
    def log_message(self, *_): pass
http.server.ThreadingHTTPServer(('', 8080), Handler).serve_forever()
`;

async function installShop(hosts: Hosts): Promise<void> {
  await hosts.writeFile('/usr/local/bin/shop', PROGRAM);
  await hosts.writeFile('/etc/systemd/system/shop.service', '[Service]\nExecStart=/usr/local/bin/shop\n');
  await hosts.executeOnAll('chmod +x /usr/local/bin/shop; systemctl daemon-reload');
}

const formatService = (host: string): string =>
  `primitive shop-${host} systemd:shop op monitor interval=2s meta check-url=http://shop.example:8080/ check-restart=15s check-timeout=1s check-attribute=serves
location shop-${host}-location shop-${host} resource-discovery=exclusive inf: ${host}`;

/** The values of the attribute `serves` in the CIB. */
const READ_VALUES = `cibadmin --query --scope status | sed -n 's/.*name="serves" value="\\(.\\)".*/\\1/p' | tr -d '\\n'`;

testWithRemotes('the URL check', { kind: 'ours', members: 2, remotes: 1 }, async (cluster, context) => {
  const { hosts } = cluster;
  await installShop(hosts);
  await cluster.configure(`primitive node3 ocf:pacemaker:remote op monitor interval=30s
location holder node3 inf: node1
${HOSTS.map(formatService).join('\n')}`);
  await cluster.waitForNodes('node3');
  const onAll = (command: string) => Promise.all(HOSTS.map(host => hosts.execute(host, command)));
  const waitForState = (state: string) =>
    cluster.waitFor(`both checks in the state ${state}`, async () => {
      const status = await cluster.run('cibadmin --query --scope status');
      return status.split(`check="${state}"`).length - 1 === HOSTS.length;
    });
  const waitForValues = (values: string) =>
    cluster.waitFor(`the attributes are ${values}`, async () => (await cluster.run(READ_VALUES)) === values);
  const readPids = () => onAll('systemctl show -P MainPID shop');
  await waitForState('serves');
  await waitForValues('11');
  await cluster.settle();
  const firstPids = await readPids();

  await cluster.check(context, 'a wrong URL is refused', async () => {
    const output = await cluster.run('! crm resource meta shop-node2 set check-url tcp://localhost 2>&1');
    assert.match(output, /shop-node2: check-url is not valid: tcp:\/\/ needs a port/);
  });

  await cluster.check(context, 'an error is reported, and restarts nothing', async () => {
    await onAll('touch /run/shop-errs');
    await waitForState('not-serving');
    const status = await cluster.run('sleep 20; crm_mon -1');
    for (const host of HOSTS)
      assert.ok(
        status.includes(`shop-${host} is not serving on ${host}: 127.0.0.1:8080 answers with the status 503`),
        status,
      );
    await waitForValues('00');
    await onAll('rm /run/shop-errs');
    await waitForValues('11');
    await waitForState('serves');
    assert.deepEqual(await readPids(), firstPids);
    assert.deepEqual(await cluster.readFailures(), []);
  });

  await cluster.check(context, 'slow answers are reported, and restart nothing', async () => {
    await onAll('touch /run/shop-slow');
    await waitForState('not-serving');
    await onAll('sleep 20; rm /run/shop-slow');
    await waitForState('serves');
    assert.deepEqual(await readPids(), firstPids);
  });

  await cluster.check(context, 'check-address reaches the site of the clients', async () => {
    await onAll('touch /run/site-errs');
    for (const host of HOSTS) await cluster.run(`crm resource meta shop-${host} set check-address 127.0.0.2`);
    await waitForState('not-serving');
    assert.match(await cluster.run('crm_mon -1'), /node3: 127.0.0.2:8080 answers with the status 503/);
    await onAll('rm /run/site-errs');
    await waitForState('serves');
  });

  await cluster.check(context, 'a frozen program is restarted', async () => {
    await onAll('systemctl kill --signal=STOP shop');
    await cluster.waitFor('new processes', async () =>
      (await readPids()).every((pid, i) => Number(pid) > 0 && pid !== firstPids[i]),
    );
    await waitForState('serves');
    assert.match(
      await cluster.run('crm_mon -1'),
      /silent for 15 s \(check-restart\): 127.0.0.2:8080 does not answer within 1 s/,
    );
  });

  await cluster.check(context, 'a stop does not wait for a pending request', async () => {
    await onAll('systemctl kill --signal=STOP shop; sleep 3');
    await cluster.run('crm resource stop shop-node2 shop-node3');
    await cluster.settle();
    const status = await cluster.run('cibadmin --query --scope status');
    const waits = [
      ...status.matchAll(/operation_key="shop-\w+_stop_0".*exec-time="(\d+)" queue-time="(\d+)"/g),
    ];
    assert.equal(waits.length, HOSTS.length);
    for (const [, runMs, queueMs] of waits)
      assert.ok(Number(runMs) + Number(queueMs) < 4000, `${runMs} ms, ${queueMs} ms`);
    assert.doesNotMatch(status, /check="/);
    await waitForValues('00');
  });
});

const FOLLOWING_ADDRESS = `primitive shop systemd:shop op monitor interval=500ms meta check-url=http://127.0.0.1:8080/ check-timeout=1s check-attribute=serves
clone shops shop
primitive address IPaddr2 ip=10.77.0.180 meta resource-stickiness=1 op monitor interval=10s
colocation with-shop inf: address shops
order after-shop Optional: shops address
location serving address rule 100: serves eq 1`;

testWithRemotes(
  'an address follows check-attribute',
  { kind: 'ours', members: 2, remotes: 0 },
  async (cluster, context) => {
    const { hosts } = cluster;
    await installShop(hosts);
    await cluster.configure(FOLLOWING_ADDRESS);
    const waitForValues = (values: string) =>
      cluster.waitFor(
        `the attributes are ${values}`,
        async () => (await cluster.run(READ_VALUES)) === values,
      );
    await waitForValues('11');
    await cluster.settle();

    const findNodes = async (): Promise<readonly [active: string, spare: string]> =>
      (await cluster.findNodeOf('address')) === 'node1' ? ['node1', 'node2'] : ['node2', 'node1'];

    for (const [fault, begin, end] of [
      // This comes first: a timeout soon after another move counts as an overload, which keeps the address for up to a minute.
      ['is frozen', 'systemctl kill --signal=STOP shop', 'systemctl kill --signal=CONT shop'],
      ['errs', 'touch /run/shop-errs', 'rm /run/shop-errs'],
      ['is killed', 'systemctl kill --signal=KILL shop', 'true'],
    ]) {
      await cluster.check(context, `the address leaves a program that ${fault}`, async () => {
        const [active, spare] = await findNodes();
        const arrival = hosts.execute(
          spare,
          `timeout 30 sh -c 'until ip -br address | grep -q 10.77.0.180; do sleep 0.05; done'; date +%s.%N`,
        );
        const began = Number(await hosts.execute(active, `date +%s.%N; ${begin}`));
        const seconds = Number(await arrival) - began;
        context.diagnostic(`a program that ${fault}: ${seconds.toFixed(1)} s`);
        assert.ok(seconds < 15, `${seconds} s`);

        await hosts.execute(active, end);
        await waitForValues('11');
        await cluster.settle();
        assert.equal(await cluster.findNodeOf('address'), spare);
      });
    }

    const [active, spare] = await findNodes();
    const packageFile = buildPresentPackage(hosts);
    // Prints each addition and each deletion of an address.
    await hosts.execute(active, `systemd-run -p StandardOutput=file:/run/addresses ip -4 monitor address`);

    const disturbances: Readonly<Record<string, () => Promise<unknown>>> = {
      'a fault of all nodes': async () => {
        for (const seconds of [1.3, 1.8, 6])
          await hosts.executeOnAll(`touch /run/shop-errs; sleep ${seconds}; rm /run/shop-errs; sleep 5`);
        await hosts.executeOnAll(
          'systemctl kill --signal=STOP shop; sleep 6; systemctl kill --signal=CONT shop',
        );
      },
      'a cleanup and a refresh': () => cluster.run('crm resource cleanup shops; crm resource refresh'),
      'an upgrade': async () => {
        for (const host of [active, spare]) await upgradeHost(hosts, host, packageFile);
      },
      'a crash of each daemon': () =>
        hosts.execute(
          active,
          'for unit in pacemaker pacemaker-execd; do kill -9 $(systemctl show -P MainPID $unit); sleep 8; done',
        ),
      'a restart of the cluster services in maintenance': () =>
        hosts.execute(
          active,
          `crm_attribute -n maintenance-mode -v true; crm_resource --wait
         systemctl stop pacemaker pacemaker-execd corosync; systemctl start corosync pacemaker
         timeout 60 sh -c 'until crm_attribute -n maintenance-mode -v false; do sleep 0.2; done'`,
        ),
      'a node that leaves and joins': () =>
        hosts.execute(spare, 'systemctl stop pacemaker corosync; systemctl start corosync pacemaker'),
    };
    for (const [name, disturb] of Object.entries(disturbances)) {
      await cluster.check(context, `${name} does not move the address`, async () => {
        await disturb();
        await cluster.waitUntilOnline();
        await wait(5000);
        await waitForValues('11');
        await cluster.settle();
        assert.equal(await hosts.execute(active, 'cat /run/addresses'), '');
        assert.equal(await cluster.findNodeOf('address'), active);
      });
    }
  },
);
