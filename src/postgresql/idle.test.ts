import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs, { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setPrimary, startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';

test('the script answers a monitor only while no input has changed', async context => {
  const db = await startStandby(context);
  const { env } = process;
  process.env = { ...env, PCMK_node_folder: db.locate('node') };
  context.after(() => {
    process.env = env;
  });
  // The copy of the script finds this program in the place of Node.js.
  db.setProgram('launch', 'printf %s "$MONITOR_INPUTS" >inputs; exit 99');
  for (const path of ['agents/ocf/pacemaker/PostgreSQL', 'agents/lib/agent.sh'])
    db.write(path, fs.readFileSync(join(import.meta.dirname, '../..', path)));
  symlinkSync('run', db.locate('PostgreSQL-db'));
  for (const path of ['node/cib/cib.xml', 'node/run/attributes/old', 'data/pg_wal/archive_status/1.done'])
    db.write(path, '');
  db.setProgram('psql', 'cat facts; test ! -e refuses');
  db.setFacts({ isStreaming: true });
  setPrimary(db);
  const isCheap = (interval = '2000'): boolean =>
    spawnSync(db.locate('agents/ocf/pacemaker/PostgreSQL'), ['monitor'], {
      env: {
        ...env,
        HA_RSCTMP: db.folder,
        OCF_RESOURCE_INSTANCE: 'db:1',
        OCF_RESKEY_CRM_meta_interval: interval,
      },
    }).status === 0;
  const becomesCheap = async (): Promise<boolean> => {
    for (let round = 0; round < 4; round += 1) {
      if (isCheap()) return true;
      process.env.MONITOR_INPUTS = db.read('inputs');
      await ACTIONS.monitor(db.context);
    }
    return false;
  };

  for (const [title, change] of [
    ['new WAL', () => db.write('facts', db.read('facts')?.replace('0/100', '0/101') ?? '')],
    ['the configuration', () => db.write('node/cib/cib.xml', 'new')],
    ['a report', () => db.write('node/run/attributes/new', '')],
    ['a file in the data', () => db.write('data/postgresql.auto.conf', '')],
    ['a file beside the data', () => db.write('side/address', '')],
    ['the time', () => db.write('run/idle', `${db.read('run/idle')} idle_until=1`)],
    ['a failed query', () => db.write('refuses', '')],
  ] as const) {
    assert.ok(await becomesCheap(), `before ${title}`);
    assert.ok(!isCheap('0'), 'a probe');
    change();
    assert.ok(!isCheap(), title);
  }
  rmSync(db.locate('refuses'));
  db.setFacts({ isStreaming: false });
  assert.ok(!(await becomesCheap()), 'a standby that does not stream');
});
