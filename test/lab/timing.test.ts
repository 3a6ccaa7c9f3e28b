/** Runs the commands of `docs/operating/fencing.md#short-times` on two servers whose service writes all the time. node4 is the witness. */
import assert from 'node:assert/strict';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { readCommands } from './manual.ts';
import {
  addLedger,
  prepareServers,
  readLedger,
  SERVERS,
  WITNESS_PROGRAMS,
  waitUntilWhole,
} from './witness-cluster.ts';

const WITNESS = 'node4';
const ADDRESS = '10.77.0.190';

const FAST = { consensus: 600, timeout: 3000, syncTimeout: 5000, watchdog: 10, wait: 25 };
const DEFAULT = { consensus: 3600, timeout: 10_000, syncTimeout: 30_000, watchdog: 35, wait: 75 };

/** Those of the running daemons. */
async function readTimes(hosts: Hosts, host: string) {
  const output = await hosts.execute(
    host,
    `corosync-cmapctl -g runtime.config.totem.consensus; corosync-qdevice-tool -sv
    xargs -0 -n 1 </proc/$(systemctl show -P MainPID pacemaker)/environ
    echo wait $(crm_attribute -q -n stonith-watchdog-timeout)`,
  );
  const read = (pattern: RegExp) => Number(pattern.exec(output)?.[1]);
  return {
    consensus: read(/consensus \(u32\) = (\d+)/),
    timeout: read(/^HB interval:\s*(\d+)/m),
    syncTimeout: read(/^Sync HB interval:\s*(\d+)/m),
    watchdog: read(/^SBD_WATCHDOG_TIMEOUT=(\d+)/m),
    wait: read(/^wait (\d+)s/m),
  };
}

const readPrediction = (health: string): number => Number(/ledger on node\d: (\d+) s;/.exec(health)?.[1]);

testOnHosts(
  'crm cluster timing changes a running cluster',
  4,
  async (hosts, context) => {
    const servers = hosts.selectFirst(SERVERS.length);
    const run = async (command: string, host = 'node1'): Promise<string> => {
      const begin = Date.now();
      const output = await hosts.execute(host, `exec 2>&1; ${command}`);
      console.log(`${command} (${Math.round((Date.now() - begin) / 1000)} s)\n${output}`);
      return output;
    };
    const assertTimes = async (expected: typeof FAST): Promise<void> => {
      for (const host of SERVERS) assert.deepEqual(await readTimes(hosts, host), expected);
    };
    const [makeFast, checkHealth, makeDefault] = readCommands('operating/fencing.md#short-times');

    await prepareServers(hosts);
    await hosts.executeOnAll('touch /run/not-reset');
    await run(`crm cluster init -y -N node2 --qnetd-hostname ${WITNESS} -S`);
    await addLedger(hosts);
    await run(`crm --wait configure primitive address IPaddr2 ip=${ADDRESS} op monitor interval=10s`);
    await waitUntilWhole(hosts);
    await waitUntil('the address answers', () => hosts.succeeds(WITNESS, `ping -c 1 ${ADDRESS}`));
    await hosts.execute(WITNESS, `systemd-run -q -u client ping -q -i 0.1 ${ADDRESS}`);

    await context.test(
      'the default times have no warning, and their prediction has the watchdog',
      async () => {
        await assertTimes(DEFAULT);
        await assertNoWarning(servers);
        assert.ok(readPrediction(await run(checkHealth)) >= 87);
      },
    );

    await context.test('the short times reach all daemons', async () => {
      await run(makeFast);
      await assertTimes(FAST);
      await assertNoWarning(servers);

      const seconds = readPrediction(await run(checkHealth));
      assert.ok(seconds >= 29 && seconds < 40, `${seconds} s`);
      assert.match(await run(makeFast), /has the fast times already/);
    });

    await context.test('a wait that is too short is an unsafe setting', async () => {
      await run('crm_attribute -n stonith-watchdog-timeout -v 15s');
      assert.match(await run('crm_mon -s || true'), /^CLUSTER WARN.*nsafe setting.*can run for 19 s/);
      await run('crm_attribute -n stonith-watchdog-timeout -v 20s');
    });

    await context.test(
      'a wait without the margin is no alert, and is extended without a restart',
      async () => {
        await assertNoWarning(servers);
        const [, remedy] = /late watchdog; "(.*?)"/.exec(await run(checkHealth));
        const pid = await run('pidof corosync');

        await run(remedy);
        await assertTimes(FAST);
        assert.equal(await run('pidof corosync'), pid);
      },
    );

    await context.test('the default times return', async () => {
      await run(makeDefault);
      await assertTimes(DEFAULT);
    });

    await context.test(
      'the health finds times that were only reloaded, and the command repairs them',
      async () => {
        await run(`set -e; crm corosync set totem.consensus 600; crm corosync set quorum.device.timeout 3000
        crm corosync set quorum.device.sync_timeout 5000; crm corosync push`);
        assert.match(await run('! crm corosync reload'), /runs with other times/);

        await run('crm --force corosync reload');
        // Corosync now expects a poll every 3 s and gets one every 5 s, so the health can also fail for a missing vote.
        assert.match(await run(`${checkHealth} || true`), /node2: corosync-qdevice runs with other times/);

        await run(makeFast);
        await assertTimes(FAST);
      },
    );

    await context.test('a third node joins without the short consensus', async () => {
      await run('crm cluster join -y -c node1', 'node3');
      for (const host of [...SERVERS, 'node3'])
        assert.deepEqual(await readTimes(hosts, host), { ...FAST, consensus: 4380 });
    });

    await context.test('no host was reset, and no service was interrupted', async () => {
      await hosts.executeOnAll('test -e /run/not-reset');
      assert.equal(new Set(readLedger(hosts).map(({ writer }) => writer)).size, 1);

      const stopClient = 'systemctl kill -s INT client; sleep 1; journalctl -o cat -u client';
      const [, sent, received] = /(\d+) packets transmitted, (\d+) received/.exec(
        await run(stopClient, WITNESS),
      );
      assert.ok(Number(sent) > 100 && Number(sent) - Number(received) <= 1, `${received} of ${sent}`);
    });
  },
  WITNESS_PROGRAMS,
);
