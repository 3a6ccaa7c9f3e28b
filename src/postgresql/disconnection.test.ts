import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  type FakeDatabase,
  probe,
  setPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';

const PLAIN = 'standby: not connected to b';

const readState = (db: FakeDatabase) => db.attributes.get('db-state');

async function startRefusedStandby(context: TestContext): Promise<FakeDatabase> {
  const db = await startStandby(context);
  setPrimary(db);
  db.setProgram(
    'psql',
    'case $* in *"pacemaker check"*) echo trial >>events; echo no entry >&2; exit 2 ;; esac; cat facts',
  );
  await ACTIONS.monitor(db.context);
  return db;
}

function endGrace({ context: { run } }: FakeDatabase): void {
  run.update({ disconnection: { host: '127.0.0.1', next: 0 } });
}

test('a standby that stays disconnected shows the address and the error, until it streams', async context => {
  const db = await startRefusedStandby(context);
  assert.equal(readState(db), PLAIN);

  endGrace(db);
  await ACTIONS.monitor(db.context);
  assert.equal(readState(db), `${PLAIN} at 127.0.0.1: no entry`);

  for (const isStreaming of [true, false]) {
    db.setFacts({ isStreaming });
    await ACTIONS.monitor(db.context);
  }
  assert.equal(readState(db), PLAIN);
});

test('only a recurring monitor tries the connection, and the next one does not', async context => {
  const db = await startRefusedStandby(context);
  const countTrials = () => db.events.filter(event => event === 'trial').length;
  endGrace(db);
  await probe(db);
  assert.equal(countTrials(), 0);

  await ACTIONS.monitor(db.context);
  await ACTIONS.monitor(db.context);
  assert.equal(countTrials(), 1);
});
