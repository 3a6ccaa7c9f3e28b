import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { attribute, element } from '../core/xml/element.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { StatusStore } from './status-store.ts';

test('a part of more than a mebibyte is read again', () =>
  withTemporaryFolder(async path => {
    const store = new StatusStore({ path, reportProblem: assert.fail, reportUnreadable: assert.fail });
    const histories = Array.from({ length: 3000 }, () => element('lrm_resource', { id: 'x'.repeat(500) }));
    store.save('cluster', element('cluster', {}, histories));
    assert.equal(store.read()[0]?.children.length, 3000);
  }));

for (const [space, expected] of [
  ['only the blocks of the old record', ['false']],
  ['no space', []],
] as const)
  test(`with ${space}, a revoked ticket does not return; it is saved when there is space`, context =>
    withTemporaryFolder(async path => {
      context.mock.timers.enable({ apis: ['setTimeout'] });
      context.after(() => {
        context.mock.timers.reset();
        syncBuiltinESMExports();
      });
      const store = new StatusStore({ path, reportProblem: () => undefined, reportUnreadable: assert.fail });
      const read = () => store.read().map(ticket => attribute(ticket, 'granted'));
      store.save('cluster', element('ticket_state', { granted: true, owner: 'a longer record' }));
      const { writeFileSync } = fs;
      const write = context.mock.method(fs, 'writeFileSync', (file, text, options) => {
        if (space === 'no space' || options.flag !== 'r+') throw new Error('ENOSPC');
        writeFileSync(file, text, options);
      });
      syncBuiltinESMExports();
      store.save('cluster', element('ticket_state', { granted: false }));
      write.mock.restore();
      syncBuiltinESMExports();
      assert.deepEqual(read(), expected);
      context.mock.timers.tick(5000);
      assert.deepEqual(read(), ['false']);
    }));
