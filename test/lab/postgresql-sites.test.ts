/** Two rooms with two nodes each. The host of the client also has the quorum device. */
import assert from 'node:assert/strict';
import { testOnHosts } from './lab-test.ts';
import { DATA } from './postgresql.ts';
import { createSite } from './postgresql-site.ts';

const ROOMS = { node1: 'east', node2: 'east', node3: 'west', node4: 'west' };
const WARNING = /postgresql has no synchronous standby at another site/;

testOnHosts(
  'the loss of the site of the primary leaves a standby that is promoted',
  5,
  async hosts => {
    const site = await createSite(hosts);
    const key = await site.run('node1', 'cat /root/.ssh/authorized_keys');
    await site.run(
      'node5',
      `mkdir -p /root/.ssh; echo '${key}' >/root/.ssh/authorized_keys; systemctl start ssh`,
    );
    await site.run('node1', 'crm cluster init qdevice -y --qnetd-hostname node5');
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await site.expectWhole();

    // The standby beside the primary becomes the synchronous one, and stays it without the parameter.
    await site.run('node1', 'crm configure location near postgresql rule role=Promoted -inf: room eq west');
    for (const [node, room] of Object.entries(ROOMS))
      await site.run('node1', `crm node attribute ${node} set room ${room}`);
    await site.waitForStates(states => states.node2 === 'synchronous standby');
    await site.run('node1', 'crm -w configure delete near && sleep 25');
    assert.deepEqual(await site.expectWhole(), ['node1', 'node2']);
    assert.doesNotMatch(await site.run('node1', 'crm sweep'), /site/);

    const readPids = () => hosts.selectFirst(4).executeOnAll(`head -n 1 ${DATA}/postmaster.pid`);
    const pids = await readPids();
    await site.run('node1', 'crm resource param postgresql-server set site_attribute room');
    await site.waitForStates(states => states.node2 === 'standby');
    const [, successor] = await site.expectWhole();
    assert.equal(ROOMS[successor], 'west');
    assert.deepEqual(await readPids(), pids, 'no server has restarted');
    assert.match(
      await site.run('node1', 'crm sweep'),
      /without the site room=east \(node1, node2\): all run/,
    );
    assert.doesNotMatch(await site.run('node1', 'crm cluster health; true'), WARNING);

    await hosts.control('hold', 'node1', 'node2');
    const lostAt = Date.now();
    const other = successor === 'node3' ? 'node4' : 'node3';
    await site.waitForStates(
      states =>
        states[successor] === 'primary' &&
        states[other] === 'synchronous standby' &&
        (site.client.readWrites().at(-1)?.time ?? 0) > lostAt,
      successor,
    );
    assert.deepEqual(await site.client.listLostWrites(), []);
    assert.match(await site.run(successor, 'crm cluster health; true'), WARNING);
  },
  [DATA, '/usr/bin/corosync-qnetd', '/usr/sbin/corosync-qdevice'],
);
