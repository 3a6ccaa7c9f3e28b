/** crmsh 5 and pcs 0.12 run the commands of clients.test.ts, with the schemas of Pacemaker 3. `LAB_ROOT` must be Debian 13. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { performCommands, withCluster } from './client-cluster.ts';
import { CRMSH_COMMANDS, PCS_COMMANDS } from './client-commands.ts';
import { findObstacle } from './hosts.ts';

const CLIENTS = [
  { name: 'crmsh', version: '5', commands: CRMSH_COMMANDS },
  { name: 'pcs', version: '0.12', commands: PCS_COMMANDS },
];

const skip = findObstacle() ?? (!process.env.LAB_ROOT && 'LAB_ROOT names no folder');

for (const { name, version, commands } of CLIENTS) {
  test(`everyday commands of ${name} ${version}`, { skip, timeout: 3_600_000 }, context =>
    withCluster(3, async ({ hosts }) => {
      const installed = await hosts.execute('node1', `dpkg-query -W ${name}`);
      assert.ok(installed.startsWith(`${name}\t${version}.`), `LAB_ROOT has ${installed}`);
      await hosts.executeOnAll('mkdir -p /var/log/crmsh');
      await performCommands(
        context,
        hosts,
        commands.map(({ command, newer = command, effect }) => ({ command: newer, effect })),
      );
    }),
  );
}
