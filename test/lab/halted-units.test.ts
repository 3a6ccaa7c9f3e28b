/** `self-heal` restarts a unit as systemd would: without end, but not after `systemctl stop`. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const HALTED = ['failed', 'unloaded', 'starting'];
const UNITS = [...HALTED, 'rotated'];
const UNIT = `[Service]
Restart=always
RestartSec=5
ExecStartPre=sh -c 'touch /run/%N.tried; if rm /run/%N.hangs; then sleep 999; fi; test -e /run/repaired'
ExecStart=sleep infinity
ExecReload=true
`;

testOnHosts('a stop by hand ends the attempts for a unit, until it has started again', 2, async hosts => {
  const run = command => hosts.execute('node1', command);
  const until = command =>
    waitUntil(command, async () => (await hosts.succeeds('node1', command)) || wait(1000, false), 120_000);
  const untilRunning = name => until(`crm_mon -1 | grep 'systemd:${name}).*Started'`);
  const untilHalted = name =>
    until(`crm_mon -1 | grep 'outside of the cluster has stopped ${name} on node1.*retry ${name}'`);
  const packageFile = buildPresentPackage(hosts);
  await new Cluster(hosts).start(packageFile);
  for (const name of UNITS) await hosts.writeFile(`/etc/systemd/system/${name}.service`, UNIT);
  await hosts.writeFile(
    '/etc/systemd/system/moved.service',
    UNIT.replace('/run/repaired', '/run/moved.works'),
  );
  await hosts.execute('node2', 'touch /run/moved.works');
  const statements = [...UNITS, 'moved'].map(
    name =>
      `primitive ${name} systemd:${name} op start timeout=100s op monitor interval=2s timeout=100s\nlocation ${name}-home ${name} 100: node1`,
  );
  await run(
    `touch /run/starting.hangs; /usr/bin/crm -F configure load update - <<END\nproperty stonith-enabled=false load-threshold=10000%\nrsc_defaults self-heal=true resource-stickiness=1\n${statements.join('\n')}\nEND`,
  );
  await until('test ! -e /run/starting.hangs');
  await run('systemctl stop starting');
  await until('[ $(crm_mon -1 | grep -cE "(failed|unloaded|rotated) is tried again at") = 3 ]');
  await run('systemctl reset-failed unloaded; systemctl stop failed unloaded');
  await run('for verb in try-restart reload restart; do systemctl $verb rotated || true; done');
  for (const name of HALTED) await untilHalted(name);
  await until('crm_mon -1 | grep "systemd:moved).*Started node2"');
  await run('systemctl stop moved && rm /run/moved.tried && touch /run/moved.works');
  const minuteAfterStop = wait(65_000);
  await hosts.executeOnAll('touch /run/repaired');
  await untilRunning('rotated');
  for (const host of ['node1', 'node2'])
    assert.equal(await hosts.succeeds(host, `systemctl is-active ${HALTED.join(' ')}`), false);

  const member = (await run('crmadmin -qD 2>&1')).trim() === 'node1' ? 'node2' : 'node1';
  const retry = '/usr/bin/crm -w resource retry failed && crm_resource -W -r failed';
  assert.match(await hosts.execute(member, retry), /is running on/);
  await untilRunning('failed');
  await hosts.executeOnAll('rm /run/repaired');
  for (const [verb, name] of [
    ['cleanup', 'unloaded'],
    ['retry', 'starting'],
  ]) {
    await hosts.executeOnAll(`rm -f /run/${name}.tried`);
    await run(`/usr/bin/crm resource ${verb} ${name}`);
    await waitUntil(
      `the ${verb} reaches node2`,
      () => hosts.succeeds('node2', `test -e /run/${name}.tried`),
      120_000,
    );
    await run('crm_resource --wait --timeout 100s');
    await untilHalted(name);
  }
  await hosts.executeOnAll('touch /run/repaired');
  await wait(25_000);
  for (const name of ['unloaded', 'starting']) {
    await untilHalted(name);
    await run(`/usr/bin/crm resource retry ${name}`);
    await until(`systemctl is-active ${name}`);
  }

  await minuteAfterStop;
  await hosts.execute('node2', 'rm /run/moved.works; systemctl kill -s KILL moved || true');

  // The stop of `failed` belongs to its earlier outage.
  await hosts.executeOnAll('rm /run/repaired; systemctl kill -s KILL failed || true; systemctl stop rotated');
  await until('crm_mon -1 | grep "outside of the cluster has stopped rotated"');
  await until('crm_mon -1 | grep "failed is tried again at"');
  await hosts.executeOnAll('touch /run/repaired');
  await untilRunning('failed');

  // The stop of `moved` is older than its outage, so it protects only node1.
  await until(`cibadmin -Q | grep 'id="moved_last_0".*halted-at'`);
  await hosts.execute('node2', 'touch /run/moved.works');
  await untilRunning('moved');
  await run('test ! -e /run/moved.tried');

  // In maintenance, no probe of an attempt can begin a new watch.
  await hosts.executeOnAll('rm /run/repaired; systemctl kill -s KILL unloaded || true');
  await until('crm_mon -1 | grep "unloaded is tried again at"');
  await run(`/usr/bin/crm resource maintenance unloaded on && dpkg -i ${packageFile}`);
  await until('journalctl -u pacemaker-execd | grep "took over"');
  await run('sleep 5; systemctl stop unloaded; /usr/bin/crm resource maintenance unloaded off');
  await untilHalted('unloaded');
  await run('timeout 60 systemctl stop pacemaker');
});
