import assert from 'node:assert/strict';
import { test } from 'node:test';
import { performCall } from '../cib/perform-call.ts';
import { sectionOf } from '../cib/sections.ts';
import { element } from '../xml/element.ts';
import { createRecordWrite, readRecord } from './record.ts';

for (const sets of [[], [element('cluster_property_set', { id: 'db-record' })]])
  test(`of two writes after the same reading, the second fails (${sets.length} empty sets)`, () => {
    let cib = element('cib', { epoch: 1 }, [element('configuration', {}, [element('crm_config', {}, sets)])]);
    const read = () => sectionOf(cib, 'crm_config') ?? assert.fail();
    for (const generation of [1, 2]) {
      const records = ['a', 'b'].map(primary => ({ system: '7', generation, primary, standby: 'c' }));
      for (const call of records.map(record => createRecordWrite(read(), 'db', record))) {
        const outcome = performCall(cib, call, { validate: () => [] });
        if (outcome.ok) cib = outcome.cib;
      }
      assert.deepEqual(readRecord(read(), 'db'), records[0]);
    }
  });
