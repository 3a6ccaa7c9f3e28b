import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isReplicationRecord } from '../model/agent-notes.ts';
import { element } from '../xml/element.ts';
import { createRecordWrite, nameRecord, readRecord } from './record.ts';

const createProperties = value =>
  element('crm_config', {}, [
    element('cluster_property_set', { id: 's' }, [
      element('nvpair', { id: 'p', name: nameRecord('db'), value }),
    ]),
  ]);

const STORED = 'store=4f generation=3 primary=a run=9c mark=4f.2.12 replicas=b,c frozen=true revision=9';

test('a stored record is read whole, and its next write has the next revision', () => {
  const record = readRecord(createProperties(`${STORED} later=field`), 'db');
  const { xpath, input } = createRecordWrite(createProperties(STORED), 'db', record);

  assert.ok(xpath.endsWith(`[@value="${STORED}"]`));
  assert.deepEqual(
    input,
    createProperties(STORED.replace('revision=9', 'revision=10')).children[0].children[0],
  );
});

test('a damaged mark does not turn the record into the choice of a person', () => {
  assert.equal(readRecord(createProperties(STORED.replace('4f.2.12', '4f.2')), 'db'), undefined);
});

test('an undo and a restore spare the record', () => assert.ok(isReplicationRecord(nameRecord('db'))));
