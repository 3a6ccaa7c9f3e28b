/** Runs the commands of `docs/start/three-servers.md`, and then those of `docs/operating/nodes.md`. */
import assert from 'node:assert/strict';
import { readFile } from '../manual/pages.ts';
import { runFirstGuide, runPageOnNodes } from './guide-pages.ts';
import { assertQuietMaintenance } from './health.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const MAX_FIRST_PAGE_MS = 60_000;

interface TypedCommand {
  readonly command: string;
  readonly durationMs: number;
}

/** The time from the set-up of the cluster until its site answers. The site does not need the check of the health. */
function measureFirstPage(commands: readonly TypedCommand[]): number {
  const findFirst = (start: string) => commands.findIndex(({ command }) => command.startsWith(start));
  const steps = commands.slice(findFirst('crm cluster init'), findFirst('curl') + 1);
  assert.notDeepEqual(steps, []);
  return steps
    .filter(({ command }) => !command.startsWith('crm cluster health'))
    .reduce((sum, { durationMs }) => sum + durationMs, 0);
}

testOnHosts(
  'the guide for three servers, and a fourth host as a node and as a quorum device',
  4,
  async (hosts, context) => {
    const commands: TypedCommand[] = [];
    async function type(host: string, command: string): Promise<string> {
      const start = Date.now();
      const output = await hosts.execute(host, `exec 2>&1\n${command}`);
      commands.push({ command, durationMs: Date.now() - start });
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
    const firstPageMs = measureFirstPage(commands);
    assert.ok(firstPageMs < MAX_FIRST_PAGE_MS, `${firstPageMs} ms until the first page`);

    await assertQuietMaintenance(hosts.selectFirst(3));
    await runPageOnNodes(hosts, type);
  },
  ['/usr/sbin/nginx', '/usr/bin/corosync-qnetd'],
);
