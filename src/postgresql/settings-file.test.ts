import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { readSettingsFile } from './settings-file.ts';

for (const [title, text, expected] of [
  ['quotes and comments', "a = 'it''s \\'#1\\'' # b = 2\n#c = 3", ["a=it's '#1'"]],
  ['no equals sign, and no quotes', "\ta 'x y'\nb=2#c", ['a=x y', 'b=2']],
  ['the line ends of Windows', "a = 1\r\nb = ''\r\n", ['a=1', 'b=']],
  ['damaged lines', "a = 'open\nb =\n\0\nc = 3", ['c=3']],
  ['a folder of includes', "a = 0\ninclude_dir 'conf.d'\na = 3", ['a=0', 'a=1', 'a=2', 'a=3']],
  ['an include of itself', "INCLUDE 'main'\na = 1", ['a=1']],
  ['includes that are no files', "include 'missing'\ninclude 'conf.d'\ninclude_dir 'main'", []],
] as const)
  test(`a file of settings with ${title}`, context => {
    const db = new FakeDatabase(context);
    for (const name of ['2.conf', '1.conf', '.hidden.conf', '9.conf~'])
      db.write(`conf.d/${name}`, `a = ${name[0]}`);
    db.write('main', text);
    assert.deepEqual(
      readSettingsFile(db.locate('main')).map(pair => pair.join('=')),
      expected,
    );
  });
