import assert from 'node:assert/strict';
import fs, { chmodSync, existsSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { createCopy, repair } from '../../test/support/hosts/fake-postgresql.ts';
import { listFolder } from '../agents/files.ts';
import { hasUsableData } from './data-folder.ts';
import { continueExchange, exchangeData } from './exchange.ts';
import { giveUpData, noticeNewData } from './manual-work.ts';

for (const canRename of [true, false])
  test(`an exchange of data that ${canRename ? 'can' : 'cannot'} be renamed continues after a cut at each step`, context => {
    const db = createCopy(context);
    const { instance } = db.context;
    const stage = canRename ? 'side/new-data' : 'data/pacemaker-new';
    const layout = { canRename, parts: [{ link: 'pg_wal', folder: db.locate('wal'), prefix: '' }] };
    const { renameSync } = fs;
    let stepsLeft = 0;
    const rename = context.mock.method(fs, 'renameSync', (from: string, to: string) => {
      renameSync(from, to);
      stepsLeft -= 1;
      if (stepsLeft === 0) throw new Error('power cut');
    });
    syncBuiltinESMExports();
    try {
      for (let cut = 1; cut <= (canRename ? 6 : 12); cut += 1) {
        for (const folder of ['data', 'side', 'wal'])
          rmSync(db.locate(folder), { recursive: true, force: true });
        for (const [data, wal, text] of [
          ['data', 'wal', 'old'],
          [stage, 'wal/pacemaker-new', 'new'],
        ]) {
          for (const name of ['backup_label', 'global/pg_control', 'rows']) db.write(`${data}/${name}`, text);
          db.write(`${wal}/segment`, text);
          symlinkSync(db.locate(wal), db.locate(`${data}/pg_wal`));
        }
        stepsLeft = cut;
        assert.throws(() => exchangeData(instance, layout), /power cut/);
        noticeNewData(instance);
        assert.ok(!hasUsableData(instance));
        assert.ok(continueExchange(instance));
        for (const name of ['rows', 'pg_wal/segment']) {
          assert.equal(db.read(`data/${name}`), 'new');
          assert.equal(db.read(`side/kept-00001-data/${name}`), 'old');
        }
        assert.ok(hasUsableData(instance));
      }
    } finally {
      rename.mock.restore();
      syncBuiltinESMExports();
    }
  });

for (const keepsOld of [true, false])
  test(`a failed copy ${keepsOld ? 'leaves' : 'with keep=false has deleted'} the data that were given up, and the next has their key`, async context => {
    const db = createCopy(context);
    const working = db.read('bin/pg_basebackup') ?? '';
    db.write('data/server.key', 'own');
    chmodSync(db.locate('data/server.key'), 0o440);
    giveUpData(db.context.instance, { keepsOld });
    db.setProgram('pg_basebackup', 'exit 1');
    await repair(db, 'copy');
    assert.equal(existsSync(db.locate('data/rows')), keepsOld);
    db.write('bin/pg_basebackup', working);
    await repair(db, 'copy');
    assert.deepEqual(listFolder(db.locate('side')), keepsOld ? ['kept-00001-replaced'] : []);
    assert.equal(statSync(db.locate('data/server.key')).mode & 0o777, 0o440);
  });
