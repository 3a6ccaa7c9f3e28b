/** A negative OOM score needs a capability that the machine of the lab may lack. */
import assert from 'node:assert/strict';
import { formatCorosyncConfiguration } from './configuration.ts';
import { testInGuests, waitForAnswer } from './guest-test.ts';

const AGENT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Sleep"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start) setsid sleep 3600 </dev/null >/dev/null 2>&1 & echo $! >/run/sleep.pid ;;
  stop) rm -f /run/sleep.pid ;;
  monitor) [ -e /run/sleep.pid ] || exit 7 ;;
esac
`;
const AGENT_PATH = '/usr/lib/ocf/resource.d/heartbeat/Sleep';

testInGuests(
  'the daemons are locked and spared by the OOM killer, and a service is neither',
  1,
  async (_, guests) => {
    const run = (command: string) => guests.execute('node1', command);
    await guests.writeFile('/etc/corosync/corosync.conf', formatCorosyncConfiguration([1]));
    await guests.writeFile(AGENT_PATH, AGENT);
    await run(`chmod +x ${AGENT_PATH} && systemctl start pacemaker && crm_attribute -n stonith-enabled -v false &&
    cibadmin -C -o resources -X '<primitive id="sleep" class="ocf" provider="heartbeat" type="Sleep"/>'`);
    await waitForAnswer('the service runs', () => run('test -s /run/sleep.pid'));
    const describe = async (findPid: string) =>
      (
        await run(
          `cd /proc/$(${findPid}) && echo $(cat oom_score_adj) $(grep -q 'VmLck:.* 0 kB' status || echo locked)`,
        )
      ).trim();
    assert.equal(await describe('systemctl show -P MainPID pacemaker'), '-999 locked');
    assert.equal(await describe('systemctl show -P MainPID pacemaker-execd'), '-999 locked');
    assert.equal(await describe('cat /run/sleep.pid'), '0');
    assert.equal(
      (await run('cat /sys/fs/cgroup/system.slice/pacemaker.service/memory.swap.max')).trim(),
      '0',
    );
    assert.doesNotMatch(await run('journalctl -u pacemaker -u pacemaker-execd'), /cannot lo(?:ck|wer)/);
  },
);
