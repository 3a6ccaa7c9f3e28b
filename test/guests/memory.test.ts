/** A negative OOM score needs a capability that the machine of the lab may lack. */
import assert from 'node:assert/strict';
import { formatCorosyncConfiguration } from './configuration.ts';
import { loadConfiguration, testInGuests, waitForAnswer } from './guest-test.ts';

const AGENT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Sleep"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start) mkdir -p /run/agent; cat /proc/$$/status >/run/agent/status; cat /proc/$$/oom_score_adj >/run/agent/oom_score_adj
    setsid sleep 3600 </dev/null >/dev/null 2>&1 & echo $! >/run/sleep.pid ;;
  stop) rm -f /run/sleep.pid ;;
  monitor) [ -e /run/sleep.pid ] || exit 7 ;;
esac
`;
const CONFIGURATION = `
property stonith-enabled=false load-threshold=1000%
op_defaults timeout=300s
primitive sleep ocf:heartbeat:Sleep
`;
const AGENT_PATH = '/usr/lib/ocf/resource.d/heartbeat/Sleep';

testInGuests(
  'the daemons are locked and spared by the OOM killer, and agents and services are neither',
  1,
  async (_, guests) => {
    const run = (command: string) => guests.execute('node1', command);
    await guests.writeFile('/etc/corosync/corosync.conf', formatCorosyncConfiguration([1]));
    await guests.writeFile(AGENT_PATH, AGENT);
    await run(`chmod +x ${AGENT_PATH} && systemctl start pacemaker`);
    await loadConfiguration(guests, CONFIGURATION);
    await waitForAnswer('the service runs', () => run('test -s /run/sleep.pid'));
    const describe = async (folder: string) =>
      (
        await run(
          `cd ${folder} && echo $(cat oom_score_adj) $(grep -q 'VmLck:.* 0 kB' status || echo locked)`,
        )
      ).trim();
    const describeDaemon = (unit: string) => describe(`/proc/$(systemctl show -P MainPID ${unit})`);
    assert.equal(await describeDaemon('pacemaker'), '-999 locked');
    assert.equal(await describeDaemon('pacemaker-execd'), '-999 locked');
    assert.equal(await describe('/run/agent'), '0');
    assert.equal(await describe('/proc/$(cat /run/sleep.pid)'), '0');
    await run('systemctl reload pacemaker');
    assert.equal(await describeDaemon('pacemaker'), '-999 locked');
    assert.equal(
      (await run('cat /sys/fs/cgroup/system.slice/pacemaker.service/memory.swap.max')).trim(),
      '0',
    );
    assert.doesNotMatch(await run('journalctl -u pacemaker -u pacemaker-execd'), /cannot lo(?:ck|wer)/);
  },
);
