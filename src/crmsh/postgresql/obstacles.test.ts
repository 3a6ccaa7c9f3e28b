import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Copy } from './database.ts';
import { listConflictObstacles, listSetupObstacles, listTakeoverObstacles } from './obstacles.ts';

const at = (lsn: number, system = '7') => ({ system, ancestors: [], timeline: { id: 1, begin: 0 }, lsn });
const A: Copy = {
  name: 'a',
  address: 'a',
  pgdata: '/data',
  bindir: '/bin',
  version: 15,
  hasData: true,
  role: 'stopped',
  position: at(100),
  mark: undefined,
  lastCommit: '',
  password: undefined,
  problems: [],
};
const FIRST_RUN = {
  id: 'postgresql',
  keepsOld: true,
  record: undefined,
  replaced: [],
  parameters: undefined,
};

for (const [title, other, request, expected] of [
  ['accepts a standby', {}, {}, /^$/],
  ['accepts an empty folder', { position: undefined, hasData: false }, {}, /^$/],
  ['refuses another database', { position: at(1, '8') }, {}, /another database.*replace=b/],
  ['replaces another database on request', { position: at(1, '8') }, { replaced: ['b'] }, /^$/],
  ['refuses a newer copy', { position: at(101) }, {}, /b can have commits that a lacks/],
  ['refuses a second primary', { role: 'primary' }, {}, /b can have commits/],
  ['refuses another version', { version: 17 }, { replaced: ['b'] }, /PostgreSQL 17/],
  ['refuses to replace the primary', {}, { replaced: ['a'] }, /cannot be replaced/],
  [
    'obeys the record of a deleted resource',
    {},
    { record: { system: '7', generation: 3, primary: 'b' } },
    /b was the last primary/,
  ],
] as const)
  test(`the set-up ${title}`, () =>
    assert.match(
      listSetupObstacles({ ...FIRST_RUN, ...request }, A, [A, { ...A, name: 'b', ...other }]).join(),
      expected,
    ));

for (const [title, other, replaced, expected] of [
  ['is refused beside a primary', { role: 'primary' }, ['b'], /b runs as the primary/],
  ['is refused beside newer commits', { mark: at(101) }, [], /promote b, or give them up/],
  ['gives up newer commits on request', { mark: at(101) }, ['b'], /^$/],
  [
    'without a record chooses no database in silence',
    { position: { ...at(1), system: 'new' }, mark: undefined },
    [],
    /^b has the data of another database than a: promote b, or give them up with replace=b/,
  ],
] as const)
  test(`a takeover ${title}`, () =>
    assert.match(
      listTakeoverObstacles({ ...FIRST_RUN, replaced }, A, [A, { ...A, name: 'b', ...other }]).join(),
      expected,
    ));

for (const [title, mark, expected] of [
  ['on an abandoned branch is given up', at(51), /^$/],
  ['that only lags stays', at(50), /has no primary/],
  [
    'that is ahead of the recorded node stays',
    { ...at(101), timeline: { id: 2, begin: 50 } },
    /has no primary/,
  ],
] as const)
  test(`without a primary, a copy ${title}`, () => {
    const position = { ...at(100), ancestors: [{ id: 1, begin: 0 }], timeline: { id: 2, begin: 50 } };
    const request = { ...FIRST_RUN, replaced: ['b'], record: { system: '7', generation: 3, primary: 'a' } };
    assert.match(
      listConflictObstacles(request, [
        { ...A, position },
        { ...A, name: 'b', mark },
      ]).join(),
      expected,
    );
  });
