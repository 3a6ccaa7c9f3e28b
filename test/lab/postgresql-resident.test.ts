/** The resident of the agent under the real executor, which watches and verifies the processes of the database. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite } from './postgresql-site.ts';

const SESSION = '/run/resource-agents/PostgreSQL-postgresql-server/resident/session';
const LIST_SESSIONS =
  "ps -eo sid=,args= | awk '/postgresql-(resident|agent.* resident)/ && !/awk/ { print $1 }' | uniq";

testOnHosts(
  'the resident of the agent for PostgreSQL is no part of the database',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    const readSessions = async (node: string) => (await hosts.execute(node, LIST_SESSIONS)).trim();
    const waitForResident = async (node: string, former = ''): Promise<string> => {
      const isNew = async () => ![former, ''].includes(await readSessions(node)) || wait(1000, false);
      await waitUntil(`${node} has a new resident`, isNew, SLOW_MS);
      return readSessions(node);
    };
    await site.run('node1', 'crm configure rsc_defaults verify-stop=true early-monitor=true');
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await site.expectWhole();

    for (const signal of ['KILL', 'STOP'])
      await context.test(`after SIG${signal}, another one takes its place without a failure`, async () => {
        for (const node of site.nodes) {
          const former = await waitForResident(node);
          await site.run(node, `kill -${signal} -$(cat ${SESSION})`);
          assert.match(await waitForResident(node, former), /^\d+$/);
        }
        await site.expectNoFailure();
      });
    await context.test('it ends in maintenance, and returns after it', async () => {
      await site.run('node1', 'crm_attribute -n maintenance-mode -v true');
      const hasEnded = async () => (await readSessions('node1')) === '' || wait(1000, false);
      await waitUntil('the resident has ended', hasEnded, SLOW_MS);
      await site.run('node1', 'crm_attribute -n maintenance-mode -D');
      await waitForResident('node1');
    });
    await context.test('a verified stop leaves none', async () => {
      await waitForResident('node2');
      await site.run('node1', 'crm node standby node2 && crm_resource --wait');
      assert.equal(await readSessions('node2'), '');
      await site.run('node1', 'crm node online node2');
      await site.expectWhole();
      await site.expectNoFailure();
    });
    await context.test('it reports a crash, with the reason', async () => {
      await waitForResident('node1');
      await wait(10_000);
      await site.run(
        'node1',
        `pid=$(head -n 1 ${DATA}/postmaster.pid); kill -9 $pid $(ps -o pid= --ppid $pid)`,
      );
      await site.waitForStates(states => states.node2?.startsWith('primary'));
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
      await site.run('node1', 'grep -a "PostgreSQL has ended" /var/log/pacemaker/pacemaker.log');
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [DATA],
);
