/** GFS2 on a shared disk. DLM releases the locks of a lost node only after `dlm_stonith` has found its fencing. */
import assert from 'node:assert/strict';
import { operations } from './configuration.ts';
import { loadConfiguration, startTwoNodes, testInGuests, waitForAnswer } from './guest-test.ts';

/** The monitor of DLM also runs while the locks wait for the fencing. */
const CONFIGURATION = `
primitive dlm ocf:pacemaker:controld ${operations('interval=15s timeout=120s on-fail=fence')}
primitive files ocf:heartbeat:Filesystem params device=/dev/vdc directory=/srv/shared fstype=gfs2 ${operations()}
group storage dlm files
clone storages storage meta interleave=true
`;

testInGuests('GFS2 continues after a node has lost its power', 2, async (context, guests) => {
  await guests.execute('node1', 'mkfs.gfs2 -O -p lock_dlm -t guests:shared -j 2 -J 8 /dev/vdc');
  await guests.executeOnAll('mkdir /srv/shared');
  await startTwoNodes(guests);
  await loadConfiguration(guests, CONFIGURATION);
  await waitForAnswer('both nodes have mounted the disk', () =>
    guests.executeOnAll('mountpoint /srv/shared'),
  );

  // node2 keeps the exclusive lock of the file.
  await guests.execute('node1', 'echo first >/srv/shared/file');
  await guests.execute('node2', 'echo second >>/srv/shared/file && sync /srv/shared/file');
  await guests.cutPower('node2');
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
