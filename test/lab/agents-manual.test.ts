/** Runs the commands of `docs/operating/agents.md`, and `crm ra test` with Debian's agents and with systemd. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readCommands } from './manual.ts';
import { whileFrozen } from './stalls.ts';

const EXPECTED_OUTPUTS: readonly (readonly [command: RegExp, output: RegExp])[] = [
  [/^crm ra test/, /has passed the test \(steps: \d+ ok, 0 with a warning/],
  [/^crm_mon|--why|^grep/, /\/srv\/files is not a folder/],
  [/^cat /, /^monitor of slow timed out.* S .*sleep 600\nload average/s],
  [/^ls /, /^files\.monitor\./],
];

const UNITS = {
  sound: 'ExecStart=sleep infinity',
  crash: "Type=oneshot\nExecStart=sh -c 'echo the licence has expired; sleep 1; exit 42'",
  stuck: 'ExecStart=sleep infinity\nExecStartPre=tail -q -f /dev/null',
};

testOnHosts('debugging agents', 1, async (hosts, context) => {
  const run = (command: string) => hosts.execute('node1', `{ ${command}\n} 2>&1`);
  const readStatus = () => run('crm_resource --wait; crm_mon -1');
  const device = await hosts.addSharedDisk();
  await new Cluster(hosts).start(buildPresentPackage(hosts));
  await run(`crm_attribute -n stonith-enabled -v false && mkfs.ext4 -q ${SHARED_DISK}`);
  for (const [name, lines] of Object.entries(UNITS))
    await hosts.writeFile(`/etc/systemd/system/${name}.service`, `[Service]\n${lines}\n`);

  for (const command of readCommands('operating/agents.md#your-own-agent')) {
    const output = await run(command);
    context.diagnostic(`${command}\n${output}`);
    for (const [pattern, expected] of EXPECTED_OUTPUTS)
      if (pattern.test(command)) assert.match(output, expected);
  }

  const disk = `device=${SHARED_DISK} directory=/srv/disk fstype=ext4`;
  const agents = ['Dummy', 'Stateful', 'ocf:pacemaker:Dummy', 'ocf:pacemaker:Stateful', 'systemd:sound'];
  for (const agent of [...agents, 'IPaddr2 ip=10.77.0.100', `Filesystem ${disk}`]) {
    const output = await run(`crm ra test ${agent} || true`);
    assert.match(output, /has passed the test/);
    context.diagnostic(output.replace(/^ok .*\n/gm, ''));
  }
  assert.doesNotMatch(await run('ip address; mount; cibadmin --query'), /10\.77\.0\.100|\/srv\/disk|ra-test/);

  await run(`crm configure primitive disk Filesystem ${disk} op stop timeout=5s && crm_resource --wait`);
  assert.match(
    await run(`! crm ra test Filesystem ${disk.replace('/srv/disk', '/mnt')}`),
    /ERROR: the resource disk of the cluster also uses \/var\/lib\/shared-disk/,
  );

  await run(
    'crm configure primitive crash systemd:crash; crm configure primitive stuck systemd:stuck op start timeout=15s',
  );
  const status = await readStatus();
  assert.match(status, /crash\.service has failed \(exit-code\) with exit status 42/);
  assert.match(
    status,
    /start hung in `tail … \/dev\/null` \(state S\) for \d+ s; stuck\.service is activating/,
  );
  assert.match(
    await run('cat /var/log/pacemaker/pacemaker.log'),
    /start of crash printed: the licence has expired/,
  );

  // A write to a frozen file system is blocked in the kernel, where no signal ends it.
  await whileFrozen(device, async () => {
    await run('crm configure primitive frozen Dummy state=/srv/disk/state op start timeout=5s');
    const essence = /start hung in `touch \/srv\/disk\/state` \(state D\) for \d+ s/;
    await waitUntil('the start has timed out', async () => essence.test(await run('crm_mon -1')));
    context.diagnostic(
      await run('crm_mon -1; crm_resource --why -r frozen; cat /var/log/pacemaker/timeout-*-frozen-*'),
    );
    assert.match(await run('crm_resource --why --resource frozen'), essence);
  });
});
