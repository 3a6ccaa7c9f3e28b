/** Real Corosync with a nodelist whose entries lack names and ids, and which changes while the cluster runs. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { formatTuning } from '../../src/core/corosync/tuning.ts';
import { Cluster } from './cluster.ts';
import { findObstacle, Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';

const FILE = '/etc/corosync/corosync.conf';

/** `third`: the settings of the third node, besides its address. */
const formatConfiguration = (third: string) => `totem {
  version: 2
  transport: udpu
  crypto_cipher: none
  crypto_hash: none
  token: 3000
  consensus: 3600
${formatTuning(3)}
}
nodelist {
${['', '', third].map((settings, index) => `  node {\n    ring0_addr: 10.77.0.${index + 1}\n${settings}\n  }\n`).join('')}}
quorum {
  provider: corosync_votequorum
}
logging {
  to_syslog: yes
}
`;

test('the node list', { skip: findObstacle() ?? false, timeout: 600_000 }, async context => {
  const hosts = await Hosts.start(3);
  try {
    await testNodeList(context, hosts);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});

async function testNodeList(context: TestContext, hosts: Hosts): Promise<void> {
  const run = (command: string) => hosts.execute('node1', command);
  const waitForStatus = (text: string) =>
    waitUntil(`crm_mon shows ${text}`, () => hosts.succeeds('node1', `crm_mon -1 | grep -F '${text}'`));
  const listEntries = async () =>
    [...(await run('cibadmin -Q -o nodes')).matchAll(/<node id="(\d+)" uname="(.+?)"/g)]
      .map(([, id, name]) => `${id}=${name}`)
      .sort();
  const servers = ['172818433=Server-1', '172818434=Server-2'];
  const replaceThirdNode = async (settings: string) => {
    await hosts.execute('node3', 'systemctl stop pacemaker corosync');
    await hosts.writeFile(FILE, formatConfiguration(settings));
    await run('corosync-cfgtool -R');
    await hosts.execute('node3', 'systemctl start pacemaker');
  };

  await hosts.executeOnAll(
    `dpkg -i ${buildPresentPackage(hosts)}; systemctl disable --now pacemaker corosync`,
  );
  await hosts.allowSsh();
  await hosts.writeFile(FILE, formatConfiguration('name: node3\nnodeid: 3'));
  await Promise.all(
    [1, 2].map(n => hosts.execute(`node${n}`, `hostname Server-${n} && systemctl start pacemaker`)),
  );

  await context.test(
    'nodes without a name have that of their host, and one that was never seen is fenced',
    async () => {
      await waitForStatus('Online: [ Server-1 Server-2 ]');
      assert.deepEqual(await listEntries(), [...servers, '3=node3']);
      await new Cluster(hosts).enableFencing();
      await waitForStatus('OFFLINE: [ node3 ]');
      assert.deepEqual(hosts.readFencedHosts(), ['node3']);
      await waitUntil('node3 starts', () => hosts.succeeds('node3', 'systemctl start pacemaker'));
      await waitForStatus('Online: [ node3 Server-1 Server-2 ]');
    },
  );

  await context.test(
    'a node without pacemakerd keeps its name on a peer whose pacemakerd restarts',
    async () => {
      const pid = await hosts.executeOnAll('pidof pacemakerd');
      await hosts.executeOnAll('systemctl reload pacemaker');
      await waitUntil('pacemakerd has restarted', async () =>
        (await hosts.executeOnAll('pidof pacemakerd || :')).every(
          (text, index) => text !== '' && text !== pid[index],
        ),
      );
      await waitForStatus('Online: [ node3 Server-1 Server-2 ]');
      await waitUntil('the cluster is idle', () =>
        hosts.succeeds('node1', 'crmadmin -S server-2 | grep -E "S_IDLE|S_NOT_DC"'),
      );
      assert.deepEqual(await listEntries(), [...servers, '3=node3']);
    },
  );

  await context.test('a node returns with a new id, then with a new name', async () => {
    await replaceThirdNode('name: node3\nnodeid: 7');
    await waitForStatus('Online: [ node3 Server-1 Server-2 ]');
    assert.deepEqual(await listEntries(), [...servers, '7=node3']);
    await replaceThirdNode('name: spare\nnodeid: 7');
    await waitForStatus('Online: [ Server-1 Server-2 spare ]');
    assert.deepEqual(await listEntries(), [...servers, '7=spare']);
  });

  await context.test('a file that Corosync refuses is not distributed', async () => {
    await run(`cp ${FILE} /root/conf && sed -i 's/token: 3000/token: fast/' ${FILE}`);
    await assert.rejects(run('crm corosync push'), /Corosync on Server-2 refuses/);
    await run(`cp /root/conf ${FILE}`);
    assert.match(await hosts.execute('node2', `cat ${FILE}`), /token: 3000/);
  });

  await context.test('a running node is removed at once, and the others notice the reload', async () => {
    await run('crm cluster remove -y SPARE');
    assert.deepEqual(await listEntries(), servers);
    assert.deepEqual((await hosts.execute('node2', `cat ${FILE}`)).match(/10\.77\.0\.\d/g), [
      '10.77.0.1',
      '10.77.0.2',
    ]);
    const log = await hosts.execute(
      'node2',
      'grep "node list has changed" /var/log/pacemaker/pacemaker.log | tail -n 1',
    );
    assert.doesNotMatch(log || 'spare', /spare/);
    assert.deepEqual(hosts.readFencedHosts(), ['node3'], 'no node was fenced since the start');
  });
}
