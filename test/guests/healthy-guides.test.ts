/** The health of the guides that need kernel modules. One cluster runs both, because a boot takes minutes. */
import { assertQuietMaintenance } from '../lab/health.ts';
import { readParts } from '../lab/manual.ts';
import { initTwoNodes, SLOW_CLOCK, testInGuests, waitForAnswer } from './guest-test.ts';

const SAMPLE_PAUSE_MS = 15_000;

const GUIDES = ['operating/drbd.md', 'operating/shared-storage.md#nfs-on-lvm'].map(page => {
  const [prepareHost, prepareDisk, configure] = readParts(page, []).map(({ commands }) =>
    ['set -e', ...commands].join('\n'),
  );
  return { prepareHost, prepareDisk, configure };
});

testInGuests(
  'the guides for DRBD and NFS give no warning',
  2,
  async (_, guests) => {
    for (const { prepareHost, prepareDisk } of GUIDES) {
      await guests.executeOnAll(prepareHost);
      await guests.execute('node1', prepareDisk);
    }
    await initTwoNodes(guests);
    for (const { configure } of GUIDES) await guests.execute('node1', configure);
    await waitForAnswer('both addresses answer', () =>
      guests.execute('router', 'ping -c 1 10.77.0.140 && ping -c 1 10.77.0.120'),
    );
    await assertQuietMaintenance(guests, SAMPLE_PAUSE_MS);
  },
  ['ping'],
  SLOW_CLOCK,
);
