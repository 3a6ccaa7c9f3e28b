import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { attribute, element } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { StatusStore } from './status-store.ts';

test('a part of more than a mebibyte is read again', () =>
  withTemporaryFolder(async path => {
    const store = new StatusStore({ path, reportProblem: assert.fail, reportUnreadable: assert.fail });
    const histories = Array.from({ length: 3000 }, () => element('lrm_resource', { id: 'x'.repeat(500) }));
    store.save('cluster', element('cluster', {}, histories));
    assert.equal(store.read()[0]?.children.length, 3000);
  }));

const LARGE = element('node_check', { result: `'ä😀"\\<gap/>\n`.repeat(5000) });

test('a new rank does not encode the large children of a part again, also after a small part', () =>
  withTemporaryFolder(async path => {
    const store = new StatusStore({ path, reportProblem: assert.fail, reportUnreadable: assert.fail });
    let reads = 0;
    const history = new Proxy(LARGE, {
      get(target, key) {
        reads += 1;
        return target[key];
      },
    });
    const save = (base: number) =>
      store.save('cluster', element('cluster', { base }, [element('node_state', { id: 1 }, [history])]));
    save(1);
    store.save('history-a', element('history', {}, [element('lrm_resource')]));
    reads = 0;
    save(2);
    assert.equal(reads, 0);
    assert.equal(attribute(store.read()[0], 'base'), '2');
  }));

test('the file of a large part has the same format as that of a small one, after each kind of change', () =>
  withTemporaryFolder(async path => {
    const store = new StatusStore({ path, reportProblem: assert.fail, reportUnreadable: assert.fail });
    const ticket = (granted: boolean) => element('tickets', {}, [element('ticket_state', { granted })]);
    for (const part of [
      element('cluster', { base: 1 }, [LARGE, ticket(true)]),
      element('cluster', { base: 'ä<gap/>' }, [LARGE, ticket(true)]),
      element('cluster', {}, [LARGE, ticket(false)]),
      element('cluster', {}, [LARGE]),
      element('other', {}, [LARGE]),
      element('cluster', {}, [LARGE, element('gap')]),
      LARGE,
      element('cluster'),
    ]) {
      store.save(part.name, part);
      const file = `${path}/${part.name}`;
      assert.equal(fs.readFileSync(file, 'utf8'), JSON.stringify({ version: 1, xml: formatXml(part) }));
      assert.equal(fs.statSync(file).mode & 0o777, 0o600);
    }
  }));

for (const [space, expected, children = []] of [
  ['only the blocks of a large record', ['false'], [LARGE]],
  ['no space for a large record', [], [LARGE]],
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
      store.save('cluster', element('ticket_state', { granted: true, owner: 'a longer record' }, children));
      const { writeFileSync } = fs;
      const write = context.mock.method(fs, 'writeFileSync', (file, text, options) => {
        if (space.startsWith('no space') || options?.flag !== 'r+') throw new Error('ENOSPC');
        writeFileSync(file, text, options);
      });
      syncBuiltinESMExports();
      store.save('cluster', element('ticket_state', { granted: false }, children));
      write.mock.restore();
      syncBuiltinESMExports();
      assert.deepEqual(read(), expected);
      context.mock.timers.tick(5000);
      assert.deepEqual(read(), ['false']);
    }));
