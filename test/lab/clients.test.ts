/**
 * Debian's crmsh and pcs, unmodified, and the resource agents of Debian manage services on this project's cluster.
 * Every command has to succeed and to have its effect on the cluster. With `PACEMAKER_REFERENCE=1`, the hosts run Debian's
 * Pacemaker instead, which shows that the expected effects are Pacemaker's.
 *
 * crmsh 5 and pcs 0.12 run the same commands with the schemas of Pacemaker 3.0.2. Variables name their folders, which must
 * not be below /tmp: `PACEMAKER_NEW_CRMSH` has the program `crm`, `PACEMAKER_NEW_PCS` has `pcs`, and
 * `PACEMAKER_NEW_SCHEMAS` has the schemas that Pacemaker installs in /usr/share/pacemaker.
 */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type ClientCommand, CRMSH_COMMANDS, OUTPUT_FILE, PCS_COMMANDS } from './client-commands.ts';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';

const CRMSH = '/usr/sbin/crm';
const CLIENTS = [CRMSH, '/usr/sbin/pcs'];
const SERVICES = [
  'nginx',
  'apache2',
  'haproxy',
  'mariadbd',
  'redis-server',
  'rsync',
  'socat',
  'ifconfig',
  '/usr/lib/galera/libgalera_smm.so',
  '/usr/lib/postgresql/15/bin/pg_ctl',
];
const USES_REFERENCE = process.env.PACEMAKER_REFERENCE === '1';
const EFFECT_TIMEOUT_MS = 60_000;

const findMissing = (programs: readonly string[]): string | undefined =>
  programs.find(program => !['/usr/sbin', '/usr/bin'].some(folder => existsSync(resolve(folder, program))));

const skipWithout = (programs: readonly string[]): string | false => {
  const missing = findMissing(programs);
  return findObstacle() ?? (missing === undefined ? false : `${missing} is not installed`);
};

async function withCluster(size: number, use: (cluster: Cluster) => Promise<void>): Promise<void> {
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

async function performCommands(
  context: TestContext,
  hosts: Hosts,
  commands: readonly ClientCommand[],
): Promise<void> {
  await hosts.allowSsh();
  await hosts.writeFile('/root/.ssh/config', 'StrictHostKeyChecking no\n');
  for (const command of commands) await context.test(command.command, () => performCommand(hosts, command));
}

for (const [client, commands] of Object.entries({ crmsh: CRMSH_COMMANDS, pcs: PCS_COMMANDS })) {
  test(`everyday commands of ${client}`, { skip: skipWithout(CLIENTS), timeout: 3_600_000 }, context =>
    withCluster(3, async ({ hosts }) => {
      // Hosts start without crmsh, so that `crm` is a link to this project's launcher. As dpkg does, the test replaces the link.
      await hosts.executeOnAll(`rm -f ${CRMSH}`);
      await hosts.writeFile(CRMSH, readFileSync(CRMSH, 'utf8'));
      await hosts.executeOnAll(`chmod +x ${CRMSH} && grep 'from crmsh import' ${CRMSH}`);
      await performCommands(context, hosts, commands);
    }),
  );
}

const NEWER_CLIENTS = [
  { title: 'crmsh 5', program: 'crm', variable: 'PACEMAKER_NEW_CRMSH', commands: CRMSH_COMMANDS },
  { title: 'pcs 0.12', program: 'pcs', variable: 'PACEMAKER_NEW_PCS', commands: PCS_COMMANDS },
];

for (const { title, program, variable, commands } of NEWER_CLIENTS) {
  const unset = [variable, 'PACEMAKER_NEW_SCHEMAS'].find(name => !process.env[name]);
  const skip = findObstacle() ?? (unset === undefined ? false : `${unset} names no folder`);
  test(`everyday commands of ${title}`, { skip, timeout: 3_600_000 }, context =>
    withCluster(3, async ({ hosts }) => {
      await hosts.executeOnAll(`rm -rf /usr/share/pacemaker && cp -r ${process.env.PACEMAKER_NEW_SCHEMAS} /usr/share/pacemaker &&
        ln -sf ${process.env[variable]}/${program} /usr/sbin/${program} && mkdir -p /var/log/crmsh`);
      await performCommands(
        context,
        hosts,
        commands.map(({ command, newer = command, effect }) => ({ command: newer, effect })),
      );
    }),
  );
}

const AGENTS = readFileSync(join(import.meta.dirname, 'agents.crm'), 'utf8');

test(
  'agents of Debian start, monitor, promote and stop',
  { skip: skipWithout(SERVICES), timeout: 1_200_000 },
  context =>
    withCluster(1, async ({ hosts }) => {
      for (const name of ['agents.sh', 'agents.crm'])
        copyFileSync(join(import.meta.dirname, name), join(hosts.sharedFolder, name));
      const execute = (command: string) => hosts.execute('node1', command);
      const readStatus = async () => {
        const status = await execute('crm_resource --wait --timeout=600s && crm_mon -1 -r');
        assert.doesNotMatch(status, /FAILED|Failed Resource Actions/, status);
        return status;
      };
      await execute(`sh ${hosts.sharedFolder}/agents.sh`);
      await execute(`/usr/bin/crm configure load update ${hosts.sharedFolder}/agents.crm`);
      // Some agents set their promotion score only in a later monitor.
      const isPromoted = async () =>
        (await readStatus()).match(/Promoted: \[ node1 \]/g)?.length ===
        AGENTS.match(/promotable=true/g)?.length;
      await waitUntil('all clones are promoted', isPromoted, 5 * EFFECT_TIMEOUT_MS);
      const active = await readStatus();
      context.diagnostic(active);
      assert.doesNotMatch(active, /Stopped/);
      const history = await execute('cibadmin --query --scope status');
      for (const [, id] of AGENTS.matchAll(/^primitive (\S+)/gm))
        assert.ok(
          new RegExp(`id="${id}_monitor_[1-9][^>]* rc-code="[08]"`).test(history),
          `${id} is monitored`,
        );
      await execute('crm_attribute -n stop-all-resources -v true');
      assert.doesNotMatch(await readStatus(), /Started|Promoted:|Unpromoted:/);
    }),
);
