import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { performCall } from '../perform-call.ts';
import { omitStatus, omitUnchangedObjects } from './omit-unchanged.ts';

test('objects of the valid CIB are omitted', () => {
  const parsed = parseXml(
    '<cib epoch="1"><configuration><crm_config><s id="s"/></crm_config><resources><p id="a"><x id="x"/></p><p id="b"/></resources></configuration><status><n id="1"/></status></cib>',
  );
  assert.ok(parsed.ok);
  const input = { name: 'x', attributes: ['id', 'x', 'v', '1'], children: [] };
  const outcome = performCall(parsed.root, { operation: 'modify', input }, { validate: () => [] });
  assert.ok(outcome.ok);
  assert.equal(
    formatXml(omitUnchangedObjects(omitStatus(outcome.cib), parsed.root)),
    '<cib epoch="2" num_updates="0"><configuration><crm_config/><resources><p id="a"><x id="x" v="1"/></p></resources></configuration><status/></cib>',
  );
});
