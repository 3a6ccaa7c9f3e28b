import assert from 'node:assert/strict';
import { test } from 'node:test';
import koffi from 'koffi';
import { SbdLink } from './sbd-link.ts';

test('a node without a running sbd joins at once, and logs why sbd is missing', async ({ mock }) => {
  // The services have one name on the whole host, so the test must not open them.
  mock.method(koffi, 'load', () => assert.fail('no library'));
  mock.timers.enable({ apis: ['setInterval'] });
  const lines: string[] = [];
  await new SbdLink({
    status: { settings: {}, isRunning: () => false, explainAbsence: () => 'sbd has failed' },
    log: { write: (level, text) => lines.push(`${level}: ${text}`) },
    connect: () => ({ request: async () => ({ ok: true }) }),
    ended: () => assert.fail('the node shuts down'),
    overdue: () => assert.fail('the node waits'),
  }).start();
  mock.timers.tick(60_000);
  assert.equal(lines.at(-1), 'crit: sbd has failed');
});
