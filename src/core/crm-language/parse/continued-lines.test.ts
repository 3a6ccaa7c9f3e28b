import assert from 'node:assert/strict';
import { test } from 'node:test';
import { splitStatements } from './statement.ts';

const read = (text: string): string =>
  splitStatements(text)
    .statements.map(({ source }) => source.trim())
    .join('\n');

for (const [text, expected] of Object.entries({
  'property a=1 # maintenance-mode=true': 'property a=1',
  'property a=1\t#maintenance-mode=true b=2': 'property a=1',
  'property a=1 #healthy again, b=2': 'property a=1',
  'property options: #a=1 b=2': 'property options:',
  "property a=1 # Ann's\nproperty b=2": 'property a=1\nproperty b=2',
  'property a=1 # b=2 \\\n c=3': 'property a=1 c=3',
  'property a=1 \\ # b=2\n c=3': 'property a=1 c=3',
  'property a="1 # 2" # "3': 'property a="1 # 2"',
  'property a="1 \\\n 2 # 3" # 4': 'property a="1 2 # 3"',
  'primitive a Dummy op monitor #role=Promoted timeout=1': 'primitive a Dummy op monitor',
  'location l a rule 1: #uname eq n #uname eq m': 'location l a rule 1: #uname eq n',
  'location l a rule \\\n 1: #uname eq n # or #uname eq m': 'location l a rule 1: #uname eq n',
  'resource stop web # database': 'resource stop web',
  'configure delete web #database shop': 'configure delete web',
}))
  test(`the comment of ${JSON.stringify(text)} is dropped`, () => assert.equal(read(text), expected));

for (const text of [
  'property a=#1 b=c#d e=\'f #g\' h=i\\ #j "#k"=1',
  'location l a rule $id=r $role=Promoted -inf: #uname ne n and #kind string:eq #x and not_defined #health-disk',
  'location l a rule #health-disk: defined #uname',
  'node n attributes a=1 #health-disk=red',
  'alert a /bin/a select attributes { #health-cpu #health-disk } to b',
  'node status-attr n set #health-disk red',
  'node attribute n delete #health-disk',
  'resource param a set password #secret',
  'xml <group id="a"> <!-- # note --> </group>',
])
  test(`${text} has no comment`, () => assert.equal(read(text), text));
