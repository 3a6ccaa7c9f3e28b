/** Unlike a lab host, a guest loses its unsynced writes in a power cut. So only this test sees a missing `fsync` of MariaDB or its agent. */
import assert from 'node:assert/strict';
import { waitUntil } from '../lab/hosts.ts';
import {
  CREATE_SHOP,
  DATA,
  formatHeldApplier,
  formatServerOptions,
  formatSetUp,
  SMALL_SERVER,
  waitForRecord,
} from '../lab/mariadb.ts';
import { Judge, type Roles } from '../lab/mariadb-judge/judge.ts';
import { formatLossyDisk, initTwoNodes, SLOW_CLOCK, testInGuests, waitForAnswer } from './guest-test.ts';
import type { Guests } from './guests.ts';

const SLOWNESS = 10;
const PATIENCE_MS = 600_000;
const ROWS_BEFORE_CUT = 10;

/** A write that nobody flushes. It must be lost, or the test proves nothing. */
const CANARY = `${DATA}/canary`;

interface Cut {
  readonly victims: readonly ('primary' | 'standby')[];
  /** The standby has confirmed rows that only its relay log has. */
  readonly hasBacklog?: boolean;
  /** The primary returns only when the standby has replaced it, so the rows must be on the disk of the standby. */
  readonly isPrimaryLast?: boolean;
}

/** `CUTS` selects some, with commas between them. */
const CUTS: Readonly<Record<string, Cut>> = {
  'backlog-both': { victims: ['primary', 'standby'], hasBacklog: true, isPrimaryLast: true },
  primary: { victims: ['primary'] },
  standby: { victims: ['standby'], hasBacklog: true },
  both: { victims: ['primary', 'standby'] },
};

async function cutPower(guests: Guests, judge: Judge, roles: Roles, cut: Cut): Promise<void> {
  const victims = cut.victims.map(role => roles[role]);
  await waitForRecord(guests, roles, PATIENCE_MS);
  if (cut.hasBacklog) await guests.execute(roles.standby, formatHeldApplier(600));

  const count = judge.confirmed.length + ROWS_BEFORE_CUT;
  await waitUntil('rows are confirmed', async () => judge.confirmed.length >= count, PATIENCE_MS);
  if (cut.hasBacklog) {
    const rows = await judge.query(
      roles.standby,
      `SELECT id FROM shop.orders WHERE id = ${judge.confirmed[count - 1].id}`,
    );
    assert.deepEqual(rows, [], 'the standby has not applied a confirmed row');
  }

  // The earlier it is written, the likelier the guest writes it back for a reason of its own.
  await guests.executeOnAll(`echo unsynced >${CANARY}`, victims);
  await Promise.all(victims.map(node => guests.cutPower(node)));

  // The fencing switches a single victim on.
  if (victims.length === 1) return;
  await guests.restorePower(roles.standby);
  if (!cut.isPrimaryLast) return guests.restorePower(roles.primary);

  // Without the other node, Corosync would never give quorum. The node then fences the primary, and takes over during its boot.
  await waitForAnswer(`${roles.standby} has quorum`, () =>
    guests.execute(roles.standby, 'corosync-cmapctl -s quorum.cancel_wait_for_all u8 1'),
  );
}

testInGuests(
  'MariaDB loses no confirmed row on disks that lose unsynced writes',
  2,
  async (_context, guests) => {
    await guests.executeOnAll(`${formatLossyDisk(DATA)}
      chown mysql: ${DATA}; rmdir ${DATA}/lost+found
      ${formatServerOptions(SMALL_SERVER)}`);
    await Promise.all([
      guests.execute('node1', `systemctl start mariadb && ${CREATE_SHOP}`),
      initTwoNodes(guests),
    ]);
    console.log(await guests.execute('node1', formatSetUp(guests.names)));

    using judge = new Judge(guests.names, guests.locateNetwork(), SLOWNESS);
    judge.startClients();
    let roles = await judge.waitUntilWhole();

    for (const name of process.env.CUTS?.split(',') ?? Object.keys(CUTS)) {
      const cut = CUTS[name] ?? assert.fail(`CUTS has the unknown cut "${name}"`);
      const before = roles;
      const begin = Date.now();
      await cutPower(guests, judge, before, cut);

      roles = await judge.waitUntilWhole();
      await judge.expectNoLoss(roles.primary);
      await judge.expectEqualCopies();
      if (cut.isPrimaryLast) assert.equal(roles.primary, before.standby);

      const victims = cut.victims.map(role => before[role]);
      for (const text of await guests.executeOnAll(
        `cat ${CANARY} 2>/dev/null; rm -f ${CANARY}; sync ${DATA}`,
        victims,
      ))
        assert.doesNotMatch(text, /unsynced/, 'the power cut has dropped the unsynced writes');
      console.log(
        `${name}: ${before.primary} was the primary, now ${roles.primary}, whole after ${Math.round((Date.now() - begin) / 1000)} s with all ${judge.confirmed.length} rows`,
      );
    }
  },
  [],
  SLOW_CLOCK,
);
