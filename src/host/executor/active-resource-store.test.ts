import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { seconds } from '../../core/base/time.ts';
import type { ExecutorAction } from '../../core/messages/executor.ts';
import { ActiveResourceStore } from './active-resource-store.ts';

const root = mkdtempSync(join(tmpdir(), 'active-resources-'));
after(() => rmSync(root, { recursive: true, force: true }));

const start = (resource: string): ExecutorAction => ({
  asker: 'controller',
  call: 1,
  resource,
  agent: { standard: 'ocf', provider: 'heartbeat', type: 'Dummy' },
  operation: 'start',
  interval: seconds(0),
  timeout: seconds(20),
  parameters: { password: 'secret' },
});

const open = (path: string, problems: (string | undefined)[] = []): ActiveResourceStore =>
  new ActiveResourceStore({
    path,
    reportProblem: problem => problems.push(problem),
    reportUnreadable: message => problems.push(message),
  });

test('the next executor reads the recorded resources, other accounts cannot', () => {
  const folder = join(root, 'active');
  const store = open(folder);
  for (const id of ['web', 'copy:0', 'db.new', 'db', 'stopped']) store.save(id, start(id));
  store.save('stopped', undefined);
  store.save('db', undefined);
  store.save('never-started', undefined);
  assert.deepEqual(open(folder).read(), [start('copy:0'), start('db.new'), start('web')]);
  assert.equal(statSync(folder).mode & 0o077, 0);
  assert.equal(statSync(join(folder, 'web')).mode & 0o077, 0);
});

for (const [kind, text, reason] of [
  ['torn', '{"asker":', /JSON/],
  ['incomplete', '{"call":1}', /asker is missing/],
  ['empty', 'null', /it is not an object/],
  ['newer', '{"version":99}', /version 99 of the format "active resource" is from a newer release/],
] as const) {
  test(`a record that is ${kind} is reported and kept, the other records are read`, () => {
    const folder = join(root, kind);
    const problems: string[] = [];
    const store = open(folder, problems);
    store.save('web', start('web'));
    writeFileSync(join(folder, 'db'), text);
    writeFileSync(join(folder, 'half+new'), '{');
    assert.deepEqual(store.read(), [start('web')]);
    store.save('db', start('db'));
    assert.deepEqual(store.read(), [start('db'), start('web')]);
    assert.equal(problems.length, 1);
    assert.match(problems[0] ?? '', reason);
    assert.ok(problems[0]?.startsWith(`cannot read ${folder}/db: `));
    assert.equal(readFileSync(join(folder, '+refused', 'db'), 'utf8'), text);
  });
}

test('records that cannot be saved are saved later', () => {
  const folder = join(root, 'full');
  writeFileSync(folder, 'a file in place of the folder');
  const problems: (string | undefined)[] = [];
  const store = open(folder, problems);
  assert.deepEqual(store.read(), []);
  assert.match(problems.pop() ?? '', /^cannot read .*full: /);
  store.save('web', start('web'));
  store.save('mail', start('mail'));
  assert.equal(problems.length, 1, 'a lasting problem is reported once');
  rmSync(folder);
  store.save('mail', undefined);
  assert.equal(problems.at(-1), undefined);
  assert.deepEqual(open(folder).read(), [start('web')]);
});
