/** Runs the commands of `docs/start/three-servers.md`, and then those of `docs/operating/nodes.md`. */
import { readFile } from '../manual/pages.ts';
import { runFirstGuide, runPageOnNodes } from './guide-pages.ts';
import { assertQuietMaintenance } from './health.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

testOnHosts(
  'the guide for three servers, and a fourth host as a node and as a quorum device',
  4,
  async (hosts, context) => {
    async function type(host: string, command: string): Promise<string> {
      const output = await hosts.execute(host, `exec 2>&1\n${command}`);
      context.diagnostic(`${host}: ${command}\n${output}`);
      return output;
    }

    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await hosts.execute('node4', 'systemctl disable --now nginx');

    // Debian's own samples lack the incidents that this page configures.
    const samples = readFile('docs/operating/monitoring.md').match(/\/usr\/\S+\.sample/g);
    await hosts.execute(
      'node1',
      `dpkg --search ${samples.join(' ')} | { ! grep -v ^pacemaker-ts:; } && ls ${samples.join(' ')}`,
    );

    await runFirstGuide(hosts, type);
    await assertQuietMaintenance(hosts.selectFirst(3));
    await runPageOnNodes(hosts, type);
  },
  ['/usr/sbin/nginx', '/usr/bin/corosync-qnetd'],
);
