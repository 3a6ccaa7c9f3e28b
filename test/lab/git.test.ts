/** The manual's Ansible task on a cluster with Redis. The fourth host runs Ansible and the client. */

import assert from 'node:assert/strict';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readPage, readParts } from './manual.ts';
import { CLIENT, createCluster, NODES, REDIS, SLOW_MS } from './shop.ts';

const PAGE = 'operating/changes.md#the-configuration-from-git';
const [, TASK] = /^```yaml\n(.*?)^```/ms.exec(readPage(PAGE));
const PLAYBOOK = `- hosts: all\n  gather_facts: false\n  tasks:\n${TASK.replace(/^/gm, '  ')}`;
const ANSIBLE = `LC_ALL=C.UTF-8 ANSIBLE_HOST_KEY_CHECKING=false ansible-playbook -i ${NODES} site.yml`;

/** The stop of this service, and with it the drain, lasts while a file exists. */
const GATE_UNIT = `[Service]\nExecStart=sleep infinity\nExecStop=sh -c 'while [ -e /run/gate ]; do sleep 0.2; done'\nTimeoutStopSec=300\n`;
const GATE =
  'primitive gate systemd:gate op stop timeout=300s\ncolocation gate-with-redis inf: gate redis:Promoted\n';

testOnHosts(
  'Ansible applies a file before and after a switchover and during a drain, and Redis loses no key',
  4,
  async (hosts, context) => {
    const run = (host: string, script: string) => hosts.execute(host, `set -e; cd /root\n${script}`);
    const runPart = part => Promise.all(part.hosts.map(host => run(host, part.commands.join('\n'))));
    const [installation, ...configuration] = readParts('operating/recipes.md#redis', NODES);
    const [exporting, pipeline] = readParts(PAGE, NODES);
    await hosts.allowSsh();
    await hosts.writeFile('/etc/systemd/system/gate.service', GATE_UNIT);
    await hosts.writeFile('/root/site.yml', PLAYBOOK);
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await runPart(installation);
    await createCluster(hosts);
    for (const part of configuration) await runPart(part);

    let keys = 0;
    const addKeys = async (replicas: number) => {
      const isReady = `[ $(timeout 2 ${REDIS} info replication | grep -c state=online) = ${replicas} ]`;
      await waitUntil('the primary has its replicas', () => hosts.succeeds(CLIENT, isReady), SLOW_MS);
      await run(CLIENT, `seq -f 'SET key%g 1' ${keys + 1} ${keys + 100} | ${REDIS}`);
      keys += 100;
      assert.equal(Number(await run(CLIENT, `${REDIS} dbsize`)), keys);
    };
    const countChanges = async (options = '') =>
      Number(
        /changed=(\d+)/.exec(
          await run(CLIENT, `${ANSIBLE} ${options} </dev/null >log 2>&1 || { cat log >&2; false; }; cat log`),
        )[1],
      );
    const show = () => run('node1', 'crm configure show');
    const findPrimary = async () => / primary=(node\d)/.exec(await show())[1];

    await addKeys(2);
    await runPart(exporting);
    assert.match(await run('node1', 'crm apply --check cluster.crm'), /matches the file/);
    await hosts.writeFile('/root/cluster.crm', (await run('node1', 'cat cluster.crm')) + GATE);
    await runPart(pipeline);
    assert.equal(await countChanges('--check'), 1);
    assert.doesNotMatch(await show(), /gate/);
    assert.equal(await countChanges(), 1);
    assert.equal(await countChanges(), 0);

    const first = await findPrimary();
    await run('node1', 'crm resource switchover redis');
    await addKeys(2);
    assert.equal(await countChanges(), 0);
    const second = await findPrimary();
    assert.notEqual(second, first);

    await run(second, 'touch /run/gate');
    const drain = run('node1', `crm node drain ${second}`);
    await Promise.race([
      drain,
      waitUntil('the drain has begun', async () => /cli-drain-/.test(await show())),
    ]);
    assert.equal(await countChanges(), 0);
    assert.match(await show(), /cli-drain-/);
    await run(second, 'rm /run/gate');
    await drain;
    await addKeys(1);
    assert.equal(await countChanges(), 0);
    assert.match(await show(), /standby=on/);
    context.diagnostic(await run('node1', 'crm apply cluster.crm'));

    await run('node1', `crm node online ${second}`);
    await addKeys(2);
    await run('node1', 'grep -v gate cluster.crm | crm apply --allow interruption -');
    assert.doesNotMatch(await show(), /gate/);
    await hosts.executeOnAll('! systemctl is-active gate');
    await addKeys(2);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/bin/ansible-playbook', '/usr/bin/redis-server'],
);
