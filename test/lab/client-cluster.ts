/** A cluster that the distribution's crmsh and pcs manage. */
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { type ClientCommand, OUTPUT_FILE } from './client-commands.ts';
import { Cluster } from './cluster.ts';
import { buildPackage, Hosts, waitUntil } from './hosts.ts';
import { locateInRoot } from './hosts-root.ts';

export const CRMSH = '/usr/sbin/crm';
const USES_REFERENCE = process.env.PACEMAKER_REFERENCE === '1';
export const EFFECT_TIMEOUT_MS = 60_000;

export async function withCluster(size: number, use: (cluster: Cluster) => Promise<void>): Promise<void> {
  const hosts = await Hosts.start(size);
  try {
    const cluster = new Cluster(hosts);
    await cluster.start(USES_REFERENCE ? undefined : buildPackage(hosts.sharedFolder, '0.0.1'));
    // No command of Debian's Pacemaker remains that a client could use.
    if (!USES_REFERENCE)
      await hosts.executeOnAll('! grep -ls libcrmcommon /usr/sbin/c* /usr/lib/pacemaker/* | grep .');
    await use(cluster);
  } catch (error) {
    process.stderr.write(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
}

async function performCommand(hosts: Hosts, { command, effect }: ClientCommand): Promise<void> {
  await hosts.execute(
    'node1',
    `${command} </dev/null >${OUTPUT_FILE} 2>&1 || { cat ${OUTPUT_FILE} >&2; false; }`,
  );
  await hosts.execute('node1', 'crm_resource --wait --timeout=120s');
  const hasEffect = () => hosts.succeeds('node1', `${effect} || { sleep 1; false; }`);
  const output = await hosts.execute('node1', `cat ${OUTPUT_FILE}`);
  await waitUntil(`${effect}\nThe command printed:\n${output}`, hasEffect, EFFECT_TIMEOUT_MS);
}

export async function performCommands(
  context: TestContext,
  hosts: Hosts,
  commands: readonly ClientCommand[],
): Promise<void> {
  // Hosts start without crmsh, so that `crm` is a link to this project's launcher. As dpkg does, the test replaces the link.
  await hosts.executeOnAll(`rm -f ${CRMSH}`);
  await hosts.writeFile(CRMSH, readFileSync(locateInRoot(CRMSH), 'utf8'));
  await hosts.executeOnAll(`chmod +x ${CRMSH} && grep 'from crmsh import' ${CRMSH}`);
  await hosts.allowSsh();
  await hosts.writeFile('/root/.ssh/config', 'StrictHostKeyChecking no\n');
  for (const command of commands) await context.test(command.command, () => performCommand(hosts, command));
}
