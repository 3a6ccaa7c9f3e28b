/** The two functions of Pacemaker's library that `dlm_stonith` calls, against the service `stonith-ng`. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** Prints the result of `kick` (0, or a negative errno) or `time` (of the last fencing) for a node id. */
const CLIENT = `import ctypes, glob, sys
library = ctypes.CDLL(min(glob.glob('/usr/lib/*/libstonithd.so.*')))
library.stonith_api_time.restype = ctypes.c_long
node = int(sys.argv[2])
print(library.stonith_api_kick(node, None, 120, False) if sys.argv[1] == 'kick' else library.stonith_api_time(node, None, False))
`;

testOnHosts("DLM's library fences a node by its id, with the permissions of its account", 2, async hosts => {
  const cluster = new Cluster(hosts);
  await cluster.start(buildPresentPackage(hosts));
  await cluster.enableFencing();
  await hosts.writeFile('/opt/client.py', CLIENT);
  const call = async (user: string, words: string) =>
    Number(await hosts.execute('node1', `runuser -u ${user} -- python3 /opt/client.py ${words}`));
  await hosts.execute(
    'node1',
    `useradd --groups haclient reader && useradd stranger && crm configure role observer read xpath:/cib &&
     crm configure acl_target reader observer && crm configure property enable-acl=true && crm_resource --wait`,
  );

  assert.notEqual(await call('stranger', 'kick 2'), 0);
  assert.equal(await call('reader', 'kick 2'), -13);
  assert.equal(await call('root', 'kick 9'), -19);
  assert.equal(await call('root', 'time 2'), 0);
  assert.deepEqual(hosts.readFencedHosts(), []);

  const before = Math.floor(Date.now() / 1000);
  assert.equal(await call('root', 'kick 2'), 0);
  assert.deepEqual(hosts.readFencedHosts(), ['node2']);
  assert.ok((await call('reader', 'time 2')) >= before);
  assert.equal(await call('root', 'time 1'), 0);
});
