import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../core/xml/element.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { StatusStore } from './status-store.ts';

test('a part of more than a mebibyte is read again', () =>
  withTemporaryFolder(async path => {
    const store = new StatusStore({ path, reportProblem: assert.fail, reportUnreadable: assert.fail });
    const histories = Array.from({ length: 3000 }, () => element('lrm_resource', { id: 'x'.repeat(500) }));
    store.save('cluster', element('cluster', {}, histories));
    assert.equal(store.read()[0]?.children.length, 3000);
  }));
