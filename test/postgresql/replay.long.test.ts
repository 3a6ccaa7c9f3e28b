/** The replay of the archive after a lost primary, with the steps that a takeover advises. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { findPostmaster } from '../../src/postgresql/server.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { waitUntil } from '../../src/system/wait-until.ts';
import { addArchive, awaitArchived, fillSegment, locateArchive, restoreBackup } from './archive.ts';
import { createSite, type Host, type Hosts, insert, REQUIRES_POSTGRESQL, readRows } from './site.ts';

async function recover(host: Host, settings = '') {
  const { parameters, instance } = host;
  host.shell('test -e saved || cp -aL data saved');
  restoreBackup(host, settings);
  host.shell('cp -a saved/pg_wal/. data/pg_wal/');
  await performSetup({ ...parameters, restoreStep: 'recover' });
  await host.decide(() => waitUntil(() => findPostmaster(instance)?.isReady !== false, 180_000));
  const { recoveryEnd, recoveryError } = await performSetup({ ...parameters, restoreStep: 'stop' });
  return recoveryEnd ?? assert.fail(recoveryError);
}

/** Leaves the host as the primary. */
async function replayArchive(host: Host, settings = ''): Promise<void> {
  const { site, parameters } = host;
  assert.partialDeepStrictEqual(await recover(host, settings), {
    isAtTarget: false,
    strayTimeline: undefined,
  });
  site.recordPrimary(host);
  await performSetup({ ...parameters, seeksFreeTimeline: true, givesUp: 'mark', accepts: true });
  await host.perform('start');
  await site.promote(host);
}

test('the saved WAL of a standby bridges a hole in the archive', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], addArchive);
  const [a, b] = site.hosts as Hosts;
  b.shell(`pg_basebackup ${a.address} -N -c fast -X none -D backup`);
  const hole = fillSegment(a, 1);
  insert(a, 2);
  await b.perform('stop');
  await site.monitorUntil(() => site.recorded === 'a');
  await awaitArchived(site, fillSegment(a, 3));
  await a.losePower();
  rmSync(locateArchive(site, hole));
  await replayArchive(b);
  assert.equal(readRows(b), '1 2 3');
  await awaitArchived(site, fillSegment(b, 4));
});

/** Both are off. a has an unconfirmed row, and b has archived only the history of its timeline unless `fillsSegment`. */
async function loseSuccessor(
  context: TestContext,
  { fillsSegment }: { readonly fillsSegment: boolean },
): Promise<Host> {
  const site = await createSite(context, ['a', 'b'], addArchive);
  const [a, b] = site.hosts as Hosts;
  a.shell(`pg_basebackup ${a.address} -N -c fast -X none -D backup`);
  insert(a, 1);
  await b.losePower();
  a.sql('SET synchronous_commit = local; INSERT INTO t VALUES (99)');
  await a.losePower();
  await b.perform('start');
  await site.promote(b);
  await awaitArchived(site, fillsSegment ? fillSegment(b, 2) : '00000003.history');
  await b.losePower();
  return a;
}

test('a former primary replays the WAL of its successor', REQUIRES_POSTGRESQL, async context => {
  const a = await loseSuccessor(context, { fillsSegment: true });
  await replayArchive(a);
  assert.equal(readRows(a), '1 2');
  await awaitArchived(a.site, fillSegment(a, 3));
});

test('without that WAL, a former primary needs its own timeline', REQUIRES_POSTGRESQL, async context => {
  const a = await loseSuccessor(context, { fillsSegment: false });
  assert.equal((await recover(a)).strayTimeline, 2);
  await replayArchive(a, 'recovery_target_timeline = 2');
  assert.equal(readRows(a), '1 99');
  await awaitArchived(a.site, fillSegment(a, 3));
});
