/** The guide for MariaDB on DRBD. The machine is the gateway and the client. */

import assert from 'node:assert/strict';
import { readParts } from '../lab/manual.ts';
import { findNode, initTwoNodes, SLOW_CLOCK, testInGuests, waitForAnswer } from './guest-test.ts';
import type { Guests } from './guests.ts';

const adapt = (script: string): string => script.replace('protocol C;', '$& ping-timeout 100; ping-int 20;');

const [createMirror, copyData, configure, createTable, writeRows, countMissingRows] = readParts(
  'operating/drbd.md',
  [],
).map(({ commands }) => adapt(['set -e', ...commands].join('\n')));

const HAS_CONSTRAINT = 'grep -q drbd-fence-by-handler-r0-mirror /var/lib/pacemaker/cib/cib.xml';
const ROWS_PER_PHASE = 20;

const waitForAddress = (guests: Guests, node: string): Promise<void> =>
  waitForAnswer(`${node} has the address`, () => guests.execute(node, 'ip address | grep 10.77.0.140/'));

const waitForMirror = (guests: Guests): Promise<void> =>
  waitForAnswer('both disks are current, and both nodes may be promoted', () =>
    guests.executeOnAll(`drbdadm dstate r0 | grep UpToDate/UpToDate && ! ${HAS_CONSTRAINT}`),
  );

const countAcknowledgedRows = async (guests: Guests): Promise<number> =>
  Number(await guests.execute('router', 'wc -l <acknowledged'));

async function waitForNewRows(guests: Guests): Promise<void> {
  const goal = (await countAcknowledgedRows(guests)) + ROWS_PER_PHASE;
  await waitForAnswer('the client writes', async () =>
    assert.ok((await countAcknowledgedRows(guests)) >= goal),
  );
}

/** Returns the primary. */
async function setUpDatabase(guests: Guests): Promise<string> {
  await guests.executeOnAll(createMirror);
  await guests.execute('node1', copyData);
  await initTwoNodes(guests);
  await guests.execute('node1', configure);
  await guests.execute('node1', 'crm script run gateway host_list=10.77.0.254 resource=orders');
  await waitForAnswer('the address answers', () => guests.execute('router', 'ping -c 1 10.77.0.140'));
  const primary = await findNode(guests, 'orders-server');
  await guests.execute(primary, createTable);
  return primary;
}

testInGuests(
  'MariaDB on DRBD keeps all acknowledged rows',
  2,
  async (context, guests) => {
    const first = await setUpDatabase(guests);
    const second = first === 'node1' ? 'node2' : 'node1';
    await guests.execute('router', 'touch writing acknowledged');
    const client = guests.execute(
      'router',
      `exec 2>/dev/null\n${writeRows.replace('while', '$& [ -e writing ] &&')}`,
    );
    await waitForNewRows(guests);

    context.diagnostic(`the mirror breaks, and ${first} continues alone`);
    await guests.execute(second, 'drbdadm disconnect --force r0');
    await waitForNewRows(guests);
    await guests.executeOnAll(HAS_CONSTRAINT);
    await guests.execute(second, 'drbdadm connect r0');
    await waitForMirror(guests);

    context.diagnostic(`${first} loses the gateway`);
    await guests.execute(first, 'ip rule add ipproto icmp prohibit');
    await waitForAddress(guests, second);
    await guests.execute(first, 'ip rule delete ipproto icmp prohibit');
    await waitForNewRows(guests);

    context.diagnostic(`${second} loses its power after ${await countAcknowledgedRows(guests)} rows`);
    await guests.cutPower(second);
    await waitForAddress(guests, first);
    await waitForNewRows(guests);
    await guests.execute('router', 'rm writing');
    await client;
    assert.equal(await guests.execute('router', countMissingRows), '0\n');
    context.diagnostic(`${first} has all ${await countAcknowledgedRows(guests)} rows`);

    await waitForMirror(guests);
    const status = await guests.execute(first, 'crm_mon -1 --fence-history=3');
    assert.match(status, new RegExp(`reboot of ${second} successful`));
    assert.doesNotMatch(status, /Failed Resource Actions/);
  },
  ['mariadb', 'ping'],
  SLOW_CLOCK,
);

testInGuests(
  'the recipe drbd promotes one node, and the other after a standby',
  2,
  async (_, guests) => {
    await guests.executeOnAll(createMirror);
    await guests.execute('node1', copyData);
    await guests.executeOnAll('drbdadm down r0');
    await initTwoNodes(guests);
    await guests.execute('node1', 'crm script run drbd drbd_resource=r0');
    await waitForAnswer('a node is promoted', () =>
      guests.execute('node1', 'drbdadm role r0 | grep Primary | grep Secondary'),
    );
    await waitForMirror(guests);
    const roles = await guests.execute('node1', 'drbdadm role r0');
    const [first, second] = roles.startsWith('Primary') ? ['node1', 'node2'] : ['node2', 'node1'];
    await guests.execute(first, `crm node standby ${first}`);
    await waitForAnswer('the other is promoted', () =>
      guests.execute(second, 'drbdadm role r0 | grep ^Primary'),
    );
    assert.doesNotMatch(await guests.execute(second, 'crm_mon -1'), /Failed Resource Actions/);
  },
  [],
  SLOW_CLOCK,
);
