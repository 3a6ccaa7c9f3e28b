/** Debian's fence agents get the same options from this project as from Debian's Pacemaker. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';

/** The parameters of a device of each agent. TARGET is a machine outside the cluster, which only this device can fence. */
const DEVICES: Readonly<Record<string, string>> = {
  fence_apc: 'ip=pdu username=apc password=secret pcmk_host_map=TARGET:4',
  fence_ipmilan: 'ip=bmc lanplus=1 pcmk_host_list=TARGET pcmk_reboot_action=off',
  fence_vmware_soap: 'ip=vcenter ssl=1 pcmk_host_list=TARGET pcmk_host_argument=uuid',
  fence_virsh: 'ip=hypervisor pcmk_host_map=TARGET:vm-1',
  fence_aws: 'region=eu port=i-0815 pcmk_host_list=TARGET',
  fence_sbd: 'devices=/dev/sda1 stonith-timeout=30 pcmk_host_list=TARGET',
  fence_scsi: 'devices=/dev/sdb pcmk_host_list=TARGET',
  fence_mpath: 'key=1 pcmk_host_list=TARGET',
  fence_kdump: 'timeout=60 pcmk_host_list=TARGET',
  fence_redfish: 'ip=bmc port=7 action=off pcmk_host_list=TARGET pcmk_monitor_action=status',
};
const AGENTS = Object.keys(DEVICES);

const missing = ['pacemakerd', ...AGENTS].find(program => !existsSync(`/usr/sbin/${program}`));
const skip = findObstacle() ?? (missing === undefined ? false : `Debian's ${missing} is not installed`);

/** Takes the place of an agent, and records its options. The metadata is that of the real agent. */
const formatRecorder = (recordFile: string): string => `#!/bin/sh
options=$(sort | paste -s -d ' ')
case $options in *action=metadata*) exec "/usr/local/sbin/\${0##*/}" -o metadata ;; esac
echo "\${0##*/} $options" >>${recordFile}
`;

const targetOf = (agent: string): string => agent.replace('fence_', 'target-');

function formatDevice(agent: string): string {
  const parameters = (DEVICES[agent] as string).replace('TARGET', targetOf(agent)).split(' ');
  const pairs = parameters.map((parameter, index) => {
    const [name, value] = parameter.split('=');
    return `<nvpair id="${agent}-${index}" name="${name}" value="${value}"/>`;
  });
  const set = `<instance_attributes id="${agent}-parameters">${pairs.join('')}</instance_attributes>`;
  return `<primitive id="${agent}" class="stonith" type="${agent}">${set}</primitive>`;
}

/** Starts each device, and requests each fencing action. Returns the distinct calls of the agents. */
async function recordCalls(cluster: Cluster): Promise<readonly string[]> {
  const { hosts } = cluster;
  const recordFile = join(hosts.sharedFolder, 'calls');
  await hosts.writeFile('/usr/local/sbin/recorder', formatRecorder(recordFile));
  await hosts.executeOnAll(`for agent in ${AGENTS.join(' ')}; do
    cp /usr/sbin/$agent /usr/local/sbin/ && install /usr/local/sbin/recorder /usr/sbin/$agent
  done`);
  await hosts.execute(
    'node1',
    `crm_attribute -n stonith-enabled -v false &&
     cibadmin -o resources -M -c -X '<resources>${AGENTS.map(formatDevice).join('')}</resources>'`,
  );
  for (const agent of AGENTS) {
    await waitUntil(`${agent} is started`, async () => (await cluster.findNodeOf(agent)) !== undefined);
    const target = targetOf(agent);
    await hosts.execute('node1', `stonith_admin --reboot ${target} && stonith_admin --fence ${target}`);
    // Only the target itself can restore its access to a disk.
    await hosts.execute('node1', `stonith_admin --unfence ${target} --timeout 5 || true`);
  }
  return [...new Set(readFileSync(recordFile, 'utf8').trim().split('\n'))].toSorted();
}

async function recordCallsOf(implementation: 'pacemaker' | 'pacemaker-ts'): Promise<readonly string[]> {
  const hosts = await Hosts.start(2);
  try {
    const cluster = new Cluster(hosts);
    await cluster.start(
      implementation === 'pacemaker' ? undefined : buildPackage(hosts.sharedFolder, '0.0.1'),
    );
    return await recordCalls(cluster);
  } finally {
    await hosts.stop();
  }
}

test('ten fence agents get the options that Pacemaker gives them', {
  skip,
  timeout: 600_000,
}, async context => {
  const expected = await recordCallsOf('pacemaker');
  for (const agent of AGENTS)
    assert.ok(
      expected.some(call => call.startsWith(`${agent} action=off `)),
      agent,
    );

  // A reboot that runs as `off` and `on` has the calls of these two actions.
  const isSplit = (call: string) => /^fence_(?:apc|aws|virsh|vmware_soap) action=reboot /.test(call);
  assert.deepEqual(
    await recordCallsOf('pacemaker-ts'),
    expected.filter(call => !isSplit(call)),
  );
  context.diagnostic(`${expected.length} distinct calls`);
});
