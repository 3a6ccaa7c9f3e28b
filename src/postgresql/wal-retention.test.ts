import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { startPrimary } from '../../test/support/hosts/fake-postgresql.ts';
import { MEGABYTE } from '../agents/files.ts';
import { instant } from '../core/base/time.ts';
import { ACTIONS } from './actions.ts';

/** A primary on a disk of 4,000 MB, so its usual value is 200 MB. Its standby b is stopped. */
async function startAlone(context: TestContext, { freeMegabytes = 1000, statements = '' } = {}) {
  const db = await startPrimary(context);
  const text = `node 1: a\nnode 2: b attributes standby=on\nproperty stonith-enabled=false
primitive db ocf:pacemaker:PostgreSQL\nclone shop db meta promotable=true\n${statements}\n`;
  const readCib = context.mock.method(
    db.context.cluster,
    'readCib',
    async () => startOnPaper(text, instant(0)).cib,
  );
  db.diskBytes = 4000 * MEGABYTE;
  db.peers = [{ node: 'b', state: 'stopped' }];
  const monitor = async (free = freeMegabytes): Promise<string | undefined> => {
    db.freeBytes = free * MEGABYTE;
    await ACTIONS.monitor(db.context);
    return /^wal_keep_size = '(.*)'\n(?:.*\n)*include /m.exec(db.read('run/postgresql.conf') ?? '')?.[1];
  };
  const setSender = (state: string): void =>
    db.setFacts({ senders: [{ name: 'b', state, flushed: 256, isSynchronous: false }] });
  return { db, monitor, setSender, readCib };
}

test('a primary keeps more WAL until its standby has caught up', async context => {
  const { db, monitor, setSender, readCib } = await startAlone(context);
  assert.equal(await monitor(1000), '700MB');
  assert.equal(await monitor(600), '700MB', 'one raise for an absence');
  assert.equal(readCib.mock.callCount(), 1);
  setSender('catchup');
  assert.equal(await monitor(), '700MB');
  setSender('streaming');
  assert.equal(await monitor(), '200MB');
  assert.deepEqual(db.events, []);
});

test('the kept WAL takes at most a quarter of the disk', async context => {
  const { monitor } = await startAlone(context);
  assert.equal(await monitor(3900), '1000MB');
});

test('a disk that runs low ends the raise for this absence', async context => {
  const { db, monitor, setSender } = await startAlone(context);
  assert.equal(await monitor(1000), '700MB');
  assert.equal(await monitor(240), '200MB');
  assert.deepEqual(db.events, ['CHECKPOINT;']);
  assert.equal(await monitor(1000), '200MB');
  setSender('streaming');
  await monitor();
  db.setFacts({});
  assert.equal(await monitor(1000), '700MB', 'the next absence');
});

for (const [title, options, isRaised] of [
  ['a node that only votes', { statements: 'location votes shop -inf: b' }, false],
  ['a node for reports', { statements: 'location reports shop role=Promoted -inf: b' }, true],
  ['a node that a command has banned', { statements: 'location cli-ban-shop-on-b shop -inf: b' }, true],
  ['a standby, on a disk that is nearly full', { freeMegabytes: 60 }, false],
] as const)
  test(`a primary keeps ${isRaised ? 'more' : 'no more'} WAL for ${title}`, async context => {
    const { db, monitor } = await startAlone(context, options);
    await monitor();
    assert.equal(db.context.run.state?.walRaiseBytes !== undefined, isRaised);
  });
