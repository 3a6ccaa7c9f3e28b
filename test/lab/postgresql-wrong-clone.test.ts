/** A person gives the clone of a running database a setting that its agent does not allow, while a client writes. */
import assert from 'node:assert/strict';
import { waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';

const WARNING = /postgresql-server starts only in a clone with/;

/** Waits until the start on the other node is refused, and the primary has confirmed a write after that. */
async function expectAlone(site: DatabaseSite, primary: string, other: string): Promise<void> {
  const refusal = `sleep 1; crm_mon -1 | grep 'start on ${other} .*must be in a clone'`;
  await waitUntil(`the start on ${other} is refused`, () => site.hosts.succeeds(primary, refusal), SLOW_MS);
  const begin = Date.now();
  await site.waitForStates(() => (site.client.readWrites().at(-1)?.time ?? 0) > begin);
  assert.equal(await site.query(primary, 'SELECT pg_is_in_recovery()'), 'f');
  assert.match(await site.run(primary, 'crm_mon -s; true'), WARNING);
}

testOnHosts(
  'a wrong setting of the clone leaves one primary, and the other copy returns after the undo',
  3,
  async hosts => {
    const site = await createSite(hosts);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    const [first, second] = await site.expectWhole();

    assert.match(await site.run('node1', 'crm resource meta postgresql set promoted-max 2'), WARNING);
    await expectAlone(site, first, second);
    await site.run(second, `ls ${DATA}/standby.signal`);
    await site.run('node1', 'crm configure undo');
    assert.deepEqual(await site.expectWhole(), [first, second]);

    assert.match(await site.run('node1', 'crm resource meta postgresql set notify false'), WARNING);
    await site.run(first, `kill -KILL $(head -n 1 ${DATA}/postmaster.pid)`);
    await expectAlone(site, second, first);
    await site.run('node1', 'crm configure undo');
    assert.deepEqual(await site.expectWhole(), [second, first]);
  },
  [DATA],
);
