/** GFS2 on a shared disk. DLM releases the locks of a lost node only after `dlm_stonith` has found its fencing. */
import assert from 'node:assert/strict';
import { formatCorosyncConfiguration, operations } from './configuration.ts';
import { testInGuests, waitForAnswer } from './guest-test.ts';
import { FENCE_AGENT } from './guests.ts';

/** The monitor of DLM also runs while the locks wait for the fencing. */
const CONFIGURATION = `
property stonith-enabled=true load-threshold=1000%
primitive power stonith:fence_guest params pcmk_host_list="node1 node2" pcmk_delay_base=20s pcmk_monitor_timeout=120s \\
  op start timeout=300s
primitive dlm ocf:pacemaker:controld ${operations('interval=15s timeout=120s on-fail=fence')}
primitive files ocf:heartbeat:Filesystem params device=/dev/vdc directory=/srv/shared fstype=gfs2 ${operations()}
group storage dlm files
clone storages storage meta interleave=true
`;

testInGuests('GFS2 continues after a node is reset', 2, async (context, guests) => {
  await guests.writeFile('/etc/corosync/corosync.conf', formatCorosyncConfiguration([1, 2]));
  await guests.writeFile('/usr/sbin/fence_guest', FENCE_AGENT);
  await guests.writeFile('/root/gfs2.crm', CONFIGURATION);
  await guests.execute('node1', 'mkfs.gfs2 -O -p lock_dlm -t guests:shared -j 2 -J 8 /dev/vdc');
  await guests.executeOnAll(
    'chmod +x /usr/sbin/fence_guest; mkdir /srv/shared; systemctl start corosync pacemaker',
  );
  await waitForAnswer('the cluster has its configuration', () =>
    guests.execute(
      'node1',
      'test "$(crm_node -p | wc -w)" = 2 && crm --force configure load update /root/gfs2.crm',
    ),
  );
  await waitForAnswer('both nodes have mounted the disk', () =>
    guests.executeOnAll('sleep 5; mountpoint /srv/shared'),
  );

  // node2 keeps the exclusive lock of the file.
  await guests.execute('node1', 'echo first >/srv/shared/file');
  await guests.execute('node2', 'echo second >>/srv/shared/file && sync /srv/shared/file');
  await guests.reset('node2');
  const start = Date.now();
  const content = await guests.execute(
    'node1',
    'timeout 600 sh -c "echo third >>/srv/shared/file" && cat /srv/shared/file',
  );
  context.diagnostic(`the file was locked for ${Math.round((Date.now() - start) / 1000)} s`);
  assert.equal(content, 'first\nsecond\nthird\n');
  assert.match(await guests.execute('node1', 'dlm_tool dump'), /fence result 2 .*result 0/);
  const status = await guests.execute('node1', 'crm_mon -1 --fence-history=3');
  assert.match(status, /reboot of node2 successful/);
  assert.doesNotMatch(status, /Failed Resource Actions/);
});
