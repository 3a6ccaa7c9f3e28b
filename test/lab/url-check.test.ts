/** `check-url` and `check-restart` with a unit on a cluster node and on a remote node. */
import assert from 'node:assert/strict';
import { testWithRemotes } from './remote-cluster.ts';

const HOSTS = ['node2', 'node3'];
const PROGRAM = `#!/usr/bin/python3
import http.server, os
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(503 if os.path.exists('/run/shop-errs') else 200)
        self.end_headers()
http.server.HTTPServer(('127.0.0.1', 8080), Handler).serve_forever()
`;

const formatService = (host: string): string =>
  `primitive shop-${host} systemd:shop op monitor interval=2s meta check-url=http://shop.example:8080/ check-restart=15s
location shop-${host}-location shop-${host} resource-discovery=exclusive inf: ${host}`;

testWithRemotes('the URL check', { kind: 'ours', members: 2, remotes: 1 }, async (cluster, context) => {
  const { hosts } = cluster;
  await hosts.writeFile('/usr/local/bin/shop', PROGRAM);
  await hosts.writeFile('/etc/systemd/system/shop.service', '[Service]\nExecStart=/usr/local/bin/shop\n');
  await hosts.executeOnAll('chmod +x /usr/local/bin/shop; systemctl daemon-reload');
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
  const readPids = () => onAll('systemctl show -P MainPID shop');
  await waitForState('serves');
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
    await onAll('rm /run/shop-errs');
    await waitForState('serves');
    assert.deepEqual(await readPids(), firstPids);
    assert.deepEqual(await cluster.readFailures(), []);
  });

  await cluster.check(context, 'a frozen program is restarted', async () => {
    await onAll('systemctl kill --signal=STOP shop');
    await cluster.waitFor('new processes', async () =>
      (await readPids()).every((pid, i) => Number(pid) > 0 && pid !== firstPids[i]),
    );
    await waitForState('serves');
    assert.match(
      await cluster.run('crm_mon -1'),
      /silent for 15 s \(check-restart\): 127.0.0.1:8080 does not answer within 10 s/,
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
  });
});
