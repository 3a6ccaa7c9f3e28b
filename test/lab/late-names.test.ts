/** corosync.conf has names, and the name service answers only some time after a boot. The hosts have sbd. */
import assert from 'node:assert/strict';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** The file of hosts stands for the name service. */
const NO_NAMES = `[Unit]
Before=network.target
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'cp /etc/hosts /run/hosts; echo 127.0.0.1 localhost >/etc/hosts'
[Install]
WantedBy=multi-user.target
`;

for (const format of ['deb', 'rpm'] as const)
  testOnHosts(
    `with the ${format}, Corosync and sbd wait for the names at a boot, unless the cluster is stopped`,
    2,
    async hosts => {
      const run = (command: string): Promise<string> => hosts.execute('node2', command);
      const readStates = (): Promise<string> =>
        run('echo $(systemctl is-active pacemaker-boot-wait corosync sbd pacemaker)');
      const restoreNames = (): Promise<string> => run('cat /run/hosts >/etc/hosts');
      async function rebootWithoutNames(): Promise<void> {
        await run('rm -f /run/hosts; systemctl --no-block reboot').catch(() => undefined);
        const isWaiting =
          'test -e /run/hosts && journalctl -b -u pacemaker-boot-wait | grep "Corosync waits"';
        await waitUntil('node2 waits', () =>
          hosts.succeeds(
            'node2',
            `${isWaiting} && systemctl is-active pacemaker-boot-wait | grep activating`,
          ),
        );
        assert.equal(await readStates(), 'activating inactive inactive inactive\n');
      }

      const install =
        format === 'deb'
          ? 'dpkg -i'
          : 'dpkg --purge --force-depends pacemaker pacemaker-cli-utils pacemaker-resource-agents; rpm --install --nodeps';
      await hosts.executeOnAll(`${install} ${buildPresentPackage(hosts, format)}`);
      await hosts.writeFile('/etc/systemd/system/no-names.service', NO_NAMES);
      await hosts.writeFile('/etc/default/sbd', 'SBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_TIMEOUT=30\n');
      await hosts.executeOnAll('sed -i "s/^hosts:.*/hosts: files/" /etc/nsswitch.conf; systemctl enable sbd');
      const cluster = new Cluster(hosts);
      const configuration = formatCorosyncConfiguration(hosts.names, { tokenMs: 5000 }).replaceAll(
        '10.77.0.',
        'node',
      );
      await cluster.start(undefined, { configuration });
      await run('systemctl enable no-names');

      await rebootWithoutNames();
      await restoreNames();
      await waitUntil(
        'the units run',
        async () => (await readStates()) === 'inactive active active active\n',
      );
      await cluster.waitUntilOnline();

      await rebootWithoutNames();
      await run('timeout 20 systemctl stop pacemaker');
      await waitUntil('the start of Corosync has failed', async () =>
        /^inactive failed \w+ inactive/.test(await readStates()),
      );
      // After the boot, a start reports its error at once.
      await run('systemctl is-system-running --wait || true');
      assert.equal(await run('timeout 100 systemctl start pacemaker 2>/dev/null; echo $?'), '1\n');
    },
    ['/usr/sbin/sbd', ...(format === 'rpm' ? ['/usr/bin/rpmbuild'] : [])],
  );
