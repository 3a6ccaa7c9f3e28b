import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planGaleraJoin } from './join-galera.ts';

const MEMBER = { data: { uuid: 'ours' }, access: { login: 'hacluster', option: ['192.0.2.1'] } };
const BY_HAND = { ...MEMBER, access: { login: 'root', option: [] } };
const TABLES = { databases: ['shop'] };

for (const [title, data, { replaces = false, member = MEMBER }, expected] of [
  ['tables without a position are refused', TABLES, {}, 'refused'],
  ['the data of another Galera are refused', { uuid: 'other' }, {}, 'refused'],
  ['replace= moves own tables aside', TABLES, { replaces: true }, 'stop,replace'],
  ['replace= spares a copy of this Galera', { ...TABLES, uuid: 'ours' }, { replaces: true }, 'stop,follow'],
  ['a new installation gets the settings', {}, {}, 'stop,configure'],
  ['a Galera without the account gives no login', {}, { member: BY_HAND }, ''],
] as const)
  test(`at a join, ${title}`, () => {
    const own = { data: { databases: [], ...data }, access: { isInstalled: true } };
    const plan = planGaleraJoin(own, [member], { replaces });
    assert.equal(plan === 'refused' ? plan : plan.steps.join(), expected);
  });
