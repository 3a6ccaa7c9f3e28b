/** Runs the commands of `docs/start/three-servers.md` and `docs/operating/nodes.md`, and checks their results. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { readParts } from './manual.ts';

const NODES = ['node1', 'node2', 'node3'];

/** Types a command on a host, and returns its output with its errors. */
type Type = (host: string, command: string) => Promise<string>;

/** The power switch of the hosts is not IPMI. */
const adapt = (command: string): string =>
  command
    .replace('witness', 'node4')
    .replace(/stonith:fence_ipmilan params .* (pcmk_host_list=.*)$/, 'stonith:fence_lab params $1');

/** The result finds the outputs of the commands with a certain start. */
async function runPage(hosts: Hosts, type: Type, page: string): Promise<(start: string) => string> {
  const cluster = new Cluster(hosts, NODES.length);
  const outputs: { command: string; output: string }[] = [];
  async function run(host: string, command: string): Promise<void> {
    if (!command.startsWith('systemctl poweroff'))
      return void outputs.push({ command, output: await type(host, adapt(command)) });
    await hosts.succeeds(host, command);
    await waitUntil(
      'the site has moved',
      async () => ![host, undefined].includes(await cluster.findNodeOf('site-server')),
    );
    // The status has the new node while the start still runs.
    await hosts.execute('node1', 'crm_resource --wait');
  }
  for (const part of readParts(page, NODES))
    for (const command of part.commands) await Promise.all(part.hosts.map(host => run(host, command)));
  await cluster.waitUntilOnline();
  return start =>
    outputs.flatMap(({ command, output }) => (command.startsWith(start) ? output : [])).join('');
}

export async function runFirstGuide(hosts: Hosts, type: Type): Promise<void> {
  const findOutput = await runPage(hosts, type, 'start/three-servers.md');
  assert.match(findOutput('crm_mon'), /Online: \[ node1 node2 node3 \]/);
  assert.match(findOutput('curl'), /^node\d\nnode3\nnode[12]\n$/);
  assert.match(
    findOutput('crm history story'),
    /node3 was lost.*node3 was fenced.*site-server started on node[12]/s,
  );
}

/** Follows the first guide, and needs a fourth host. */
export async function runPageOnNodes(hosts: Hosts, type: Type): Promise<void> {
  const findOutput = await runPage(hosts, type, 'operating/nodes.md');
  assert.match(findOutput('crm cluster join'), /Online: node1, node2, node3, node4\n/);
  assert.match(findOutput('corosync-quorumtool'), /Total votes: +4.*Qdevice/s);
  const status = await new Cluster(hosts).readStatus();
  assert.match(status, /<resource id="site-server"[^>]* role="Started"/);
  assert.doesNotMatch(status, /<failure |"node4"/);
  assert.deepEqual(hosts.readFencedHosts(), ['node3']);
}
