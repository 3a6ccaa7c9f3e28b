import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { milliseconds } from '../core/base/time.ts';
import { nodeName } from '../core/model/names.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { AttributeStore } from './attribute-store.ts';

test('saved attributes are read by the next process, unless they were cleared or the file is damaged', () =>
  withTemporaryFolder(async folder => {
    const path = join(folder, 'saved');
    const messages: string[] = [];
    const open = () =>
      new AttributeStore({
        path,
        reportProblem: problem => assert.equal(problem, undefined),
        reportUnreadable: message => messages.push(message),
      });
    const attribute = {
      ...{ name: 'pingd', private: false, utilization: false, dampening: milliseconds(5) },
      values: [[nodeName('a'), '100']],
      failures: [],
    } as const;
    assert.deepEqual(open().read(), []);
    open().save([attribute]);
    assert.deepEqual(open().read(), [attribute]);
    writeFileSync(join(path, 'attributes.json'), '[{"name":1}]');
    assert.deepEqual(open().read(), []);
    open().save([attribute]);
    open().clear();
    assert.deepEqual(open().read(), []);
    assert.equal(messages.length, 1);
    assert.match(messages[0] ?? '', /attributes.json: attributes\[0\].name is not a text; moved it to /);
  }));
