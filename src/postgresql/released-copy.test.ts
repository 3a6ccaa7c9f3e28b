/** The files of a standby of each release, without its data and WAL. It was the primary until a power cut, and has been rewound since. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test } from 'node:test';
import { createCopy } from '../../test/support/hosts/fake-postgresql.ts';
import { holds, listTimelines, withoutEnd } from '../core/replication/position.ts';
import { readRecord } from '../core/replication/record.ts';
import { child } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { readControl, readMark } from './data-folder.ts';
import { listKept, nameKept } from './kept-folders.ts';
import { findManualWork } from './manual-work.ts';
import { RunFolder } from './run-state.ts';

const SAMPLES = [
  {
    version: '0.5.0',
    begin: 54665392,
    lsn: 54803848,
    stamps: ['91hsoa63', '6g60n71t'],
    isFlushed: true,
    kept: ['kept-00001-wal'],
  },
  // The control file is still on the timeline before that of the mark.
  {
    version: '0.6.0',
    isFlushed: false,
    begin: 50430248,
    lsn: 50489168,
    stamps: ['eefnjrw9', '71ls4mn6'],
    kept: [],
  },
  {
    version: '0.7.0',
    isFlushed: true,
    begin: 54665144,
    lsn: 54785240,
    stamps: ['6c44muca', '4bvh0goq'],
    kept: ['kept-00001-wal'],
  },
];

for (const { version, begin, lsn, stamps, isFlushed, kept } of SAMPLES)
  test(`${version}: the record, the mark, the stamps and the kept folders open whole`, context => {
    const db = createCopy(context);
    const { instance } = db.context;
    cpSync(`${import.meta.dirname}/../../test/releases/${version}/postgresql`, db.folder, {
      recursive: true,
    });
    const system = '7642011472967116994';
    const properties = child(child(parseXml(db.read('cib.xml')).root, 'configuration'), 'crm_config');
    assert.deepEqual(readRecord(properties, 'postgresql-server'), {
      system,
      generation: 4,
      primary: 'node2',
      standby: 'node1',
    });
    const mark = readMark(instance);
    assert.deepEqual(mark, { system, timeline: { id: 3, begin, stamp: stamps[1] }, lsn });
    const { position } = readControl(instance);
    assert.deepEqual(
      listTimelines(position).map(({ stamp }) => stamp),
      [undefined, ...stamps.slice(0, isFlushed ? 2 : 1)],
    );
    assert.equal(holds(withoutEnd(position), mark), isFlushed);
    assert.equal(findManualWork(instance), undefined);
    assert.deepEqual(
      listKept(instance),
      kept.map(name => db.locate(`side/${name}`)),
    );
    assert.equal(nameKept(instance, 'data'), db.locate(`side/kept-0000${kept.length + 1}-data`));
  });

test('the run state of a primary of 0.7.0 opens', () => {
  const { state } = new RunFolder(`${import.meta.dirname}/../../test/releases/0.7.0/postgresql/primary`);
  assert.partialDeepStrictEqual(state, {
    expectsServer: true,
    generation: 3,
    allowed: { epoch: '0.13', nodes: ['node1', 'node2'] },
  });
});
