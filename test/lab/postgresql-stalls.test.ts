/** The disks of the WAL stop answering, while a client writes. Logins and reads still work. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { WAL_STALLED } from '../../src/core/replication/states.ts';
import { waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite } from './postgresql-site.ts';
import { installChosenVersion } from './postgresql-version.ts';
import { addDisk } from './stalls.ts';

testOnHosts(
  'only a lasting stall of the primary alone causes a failover',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    const data = await installChosenVersion(hosts, process.env.POSTGRESQL_BINDIR);
    const disks = await addDisk(hosts.selectFirst(2), context, `${data}/pg_wal`, '400M');
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    const [primary, standby] = await site.expectWhole();

    for (const [nodes, seconds] of [
      [[primary], 45],
      [[standby, primary], 180],
    ] as const)
      await context.test(`a stall of ${nodes.join(' and ')} for ${seconds} s only warns`, async () => {
        for (const node of nodes.toReversed()) await disks.begin(node);
        try {
          const end = wait(seconds * 1000);
          await Promise.race([
            end,
            site.waitForStates(states => states[primary] === `primary: ${WAL_STALLED}`),
          ]);
          assert.match(await site.run(standby, 'crm_mon -s; true'), /down for writes/);
          await end;
        } finally {
          for (const node of nodes) await disks.end(node);
        }
        assert.deepEqual(await site.expectWhole(), [primary, standby]);
        await site.expectNoFailure();
        assert.deepEqual(hosts.readFencedHosts(), []);
      });

    await context.test('a lasting stall of the primary loses no row', async () => {
      await disks.begin(primary);
      const begin = Date.now();
      // A lab host cannot end while its processes wait for a disk.
      await waitUntil(
        'the primary is switched off',
        async () => !(await hosts.succeeds(primary, 'true')),
        SLOW_MS,
      ).finally(() => disks.end(primary));

      const stalledAt = Date.now();
      await site.waitForStates(() => (site.client.readWrites().at(-1)?.time ?? 0) > stalledAt, standby);
      context.diagnostic(`the client has written again after ${Math.round((Date.now() - begin) / 1000)} s`);
      assert.equal(await site.query(standby, 'SELECT pg_is_in_recovery()'), 'f');
      assert.deepEqual(await site.client.listLostWrites(), []);
    });
  },
  [DATA],
);
