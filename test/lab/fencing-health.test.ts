/** `crm cluster health` with a hypervisor whose machines have other names than the nodes. Its agent uses Debian's library. */
import assert from 'node:assert/strict';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const LIBRARY = '/usr/share/fence';

/** vm-1 and vm-2 are the hosts, vm-old is off, and a query for vm-slow hangs. */
const AGENT = `#!/usr/bin/python3
import subprocess, sys, time
sys.path.append("${LIBRARY}")
from fencing import check_input, fail_usage, fence_action, process_input, show_docs

def switch(action, options):
    request = "action=%s\\nplug=node%s\\n" % (action, options["--plug"][3:])
    return subprocess.run(["fence_lab"], input=request, text=True).returncode

def get_power(_, options):
    plug = options["--plug"]
    if plug == "vm-slow":
        open("/run/slow", "w").close()
        time.sleep(1000)
    if plug not in ["vm-1", "vm-2", "vm-old"]: fail_usage("no such machine: " + plug)
    return "on" if plug != "vm-old" and switch("status", options) == 0 else "off"

names = ["no_login", "no_password", "port"]
options = check_input(names, process_input(names))
show_docs(options, {"shortdesc": "", "longdesc": "", "vendorurl": ""})
sys.exit(fence_action(None, options, lambda _, options: switch(options["--action"], options), get_power, lambda *_: {}))
`;

testOnHosts(
  'the health finds a wrong host map, and does not hold up a fencing',
  2,
  async hosts => {
    const run = (command: string): Promise<string> => hosts.execute('node1', `{ ${command}\n} 2>&1`);
    await hosts.allowSsh();
    await hosts.writeFile('/usr/sbin/fence_machines', AGENT);
    await hosts.executeOnAll('chmod +x /usr/sbin/fence_machines');
    const configuration = formatCorosyncConfiguration(hosts.names, { tokenMs: 5000 });
    await new Cluster(hosts).start(buildPresentPackage(hosts), { configuration });
    await run(`crm -F configure property load-threshold=10000%
      crm -F configure primitive dump stonith:fence_kdump params pcmk_host_list=node2 pcmk_monitor_action=metadata
      crm -F configure primitive power stonith:fence_machines params pcmk_host_list=node1
      crm -F configure fencing_topology node2: dump power`);
    const setMap = (map: string) =>
      run(`crm_resource -r power -p pcmk_host_map -v '${map}' && crm_resource --wait`);
    const check = (machine: string) =>
      setMap(`node1:vm-1;node2:${machine}`).then(() => run('crm cluster health; echo "status $?"'));

    const right = await check('vm-2');
    assert.match(right, /node1: power \(from node2\)\n/);
    assert.match(
      right,
      /node2: dump \(from node1\) \[target not tested: .*"status"\], power \(from node1\)\n/,
    );
    assert.match(right, /status 0/);
    assert.match(
      await check('vm2'),
      /ERROR: node2: the fence device power cannot query .*no such machine: vm2.*status 1/s,
    );
    assert.match(
      await check('vm-old'),
      /ERROR: node2: the fence device power reports this running node as off.*status 1/s,
    );
    assert.deepEqual(hosts.readFencedHosts(), []);

    await run(
      'crm_resource -r power -p pcmk_status_timeout -v 200s && cibadmin --delete-all --force --xpath //fencing-topology',
    );
    await run('crm -F configure delete dump');
    await setMap('node1:vm-slow;node2:vm-2');
    const query = run('stonith_admin --power-status node1 --device power; true');
    await waitUntil('the query hangs', () => hosts.succeeds('node1', 'test -e /run/slow'));
    // The fencing would fail after this time if it had to wait for the query.
    await run('stonith_admin --fence node2 --timeout 40');
    assert.equal(await query, 'untested: a fencing is pending\n');
  },
  [`${LIBRARY}/fencing.py`, '/usr/sbin/fence_kdump'],
);
