import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { CIB_OPTIONS, translateCibMessage } from './cib.ts';

test('a query can request the paths of its matches', () => {
  const message = element('cib_command', {
    cib_op: 'cib_query',
    cib_section: '//status',
    cib_callopt: CIB_OPTIONS.xpath | CIB_OPTIONS.pathsOnly,
  });
  const { answers } = translateCibMessage(message, { id: '1' }, 'read').next.resume({
    ok: true,
    output: element('cib', {}, [element('status')]),
  });
  assert.match(formatXml(answers[0].body), /<xpath-query-path id="\/cib\/status"/);
});
