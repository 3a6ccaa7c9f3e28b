/** Runs the commands of `docs/start/three-servers.md`, and then those of `docs/operating/nodes.md`. */
import assert from 'node:assert/strict';
import { readFile } from '../manual/pages.ts';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';

const NODES = ['node1', 'node2', 'node3'];

/** The power switch of the hosts is not IPMI. */
const adapt = (command: string): string =>
  command
    .replace('witness', 'node4')
    .replace(/stonith:fence_ipmilan params .* (pcmk_host_list=.*)$/, 'stonith:fence_lab params $1');

testOnHosts(
  'the guide for three servers, and a fourth host as a node and as a quorum device',
  4,
  async (hosts, context) => {
    const cluster = new Cluster(hosts, NODES.length);
    const outputs: { command: string; output: string }[] = [];
    const findOutputs = (start: string) =>
      outputs.filter(({ command }) => command.startsWith(start)).map(({ output }) => output);

    async function run(host: string, command: string): Promise<void> {
      if (command.startsWith('systemctl poweroff')) {
        await hosts.succeeds(host, command);
        await waitUntil(
          'the site has moved',
          async () => ![host, undefined].includes(await cluster.findNodeOf('web')),
        );
        return;
      }
      const output = await hosts.execute(host, `${adapt(command)} 2>&1`);
      context.diagnostic(`${host}: ${command}\n${output}`);
      outputs.push({ command, output });
      if (!command.startsWith('crm cluster join')) return;
      assert.match(output, /Online: node1, node2, node3, node4\n/);
      await new Cluster(hosts).waitUntilOnline();
    }

    async function runPage(page: string): Promise<void> {
      for (const part of readParts(page, NODES)) {
        for (const command of part.commands) await Promise.all(part.hosts.map(host => run(host, command)));
      }
      await cluster.waitUntilOnline();
    }

    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await hosts.execute('node4', 'systemctl disable --now nginx');

    // Debian's own samples lack the incidents that this page configures.
    const samples = readFile('docs/operating/alerts.md').match(/\/usr\/\S+\.sample/g);
    await hosts.execute(
      'node1',
      `dpkg --search ${samples.join(' ')} | { ! grep -v ^pacemaker-ts:; } && ls ${samples.join(' ')}`,
    );

    await runPage('start/three-servers.md');
    assert.match(findOutputs('crm_mon')[0], /Online: \[ node1 node2 node3 \]/);
    assert.match(findOutputs('curl').join(''), /^node\d\nnode3\nnode[12]\n$/);
    assert.match(
      findOutputs('crm history story')[0],
      /node3 was lost.*node3 was fenced.*web started on node[12]/s,
    );

    await runPage('operating/nodes.md');
    assert.match(findOutputs('corosync-quorumtool')[0], /Qdevice/);
    const status = await cluster.readStatus();
    assert.match(status, /<resource id="web"[^>]* role="Started"/);
    assert.doesNotMatch(status, /<failure |node4/);
    assert.deepEqual(hosts.readFencedHosts(), ['node3']);
  },
  ['/usr/sbin/nginx', '/usr/bin/corosync-qnetd'],
);
