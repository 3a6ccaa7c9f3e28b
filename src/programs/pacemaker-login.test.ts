/** PAM and the name service are fakes. test/lab/security.ts has the real ones. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import koffi from 'koffi';
import { tool } from './pacemaker-login.ts';

const ACCOUNTS = { root: { uid: 0, gid: 1 }, ann: { uid: 1000, gid: 1 }, bob: { uid: 1001, gid: 2 } };
const GROUPS = ['root', 'haclient', 'users'];
/** PAM's flag against accounts without a password. */
const NEEDS_PASSWORD = 1;

/** The name of the function of PAM that fails. */
let failing = '';
const FUNCTIONS = {
  getpwnam: (user: string) => ACCOUNTS[user] ?? null,
  getgrgid: (id: number) => ({ name: GROUPS[id] }),
  getgrouplist: (_user: string, gid: number, ids: Uint32Array, count: number[]) => {
    [ids[0], count[0]] = [gid, 1];
    return 1;
  },
  pam_authenticate: (_: unknown, flags: number) =>
    Number(failing === 'pam_authenticate' && flags === NEEDS_PASSWORD),
  pam_strerror: () => 'refused by PAM',
};

function declare(declaration: string) {
  const [name] = /\w+(?=\(|$)/.exec(declaration) ?? [];
  const call = (...args: unknown[]) =>
    name in FUNCTIONS ? FUNCTIONS[name](...args) : Number(name === failing);
  return Object.assign(call, { async: (...args) => args.pop()(null, call(...args)) });
}

for (const [title, request, expected] of [
  ['admits a member of haclient', {}, /^{"ok":true,"groups":\["haclient"\]}$/],
  ['refuses root, also as a member', { user: 'root' }, /"ok":false.*root cannot log in/],
  ['refuses another account', { user: 'bob' }, /"ok":false.*not a member/],
  ['refuses a name that only PAM accepts', { user: 'eve' }, /"ok":false.*not a member/],
  [
    'refuses a wrong password, and reveals no group',
    { user: 'bob', fails: 'pam_authenticate' },
    /"ok":false.*by PAM/,
  ],
  ['refuses an expired account', { fails: 'pam_acct_mgmt' }, /"ok":false.*by PAM/],
  ['refuses a login whose address PAM has not got', { fails: 'pam_set_item' }, /"ok":false.*by PAM/],
  ['refuses a login if PAM does not start', { fails: 'pam_start' }, /"ok":false.*by PAM/],
  ['refuses an empty password', { password: '' }, /"ok":false.*Authentication failure/],
  ['refuses a password with a zero byte', { password: 'right\0more' }, /"ok":false.*control character/],
  ['refuses a request without a password', { password: undefined }, /"ok":false.*password/],
] as const)
  test(`pacemaker-login ${title}`, async ({ mock }) => {
    const { fails = '', ...credentials } = {
      user: 'ann',
      password: 'right',
      address: '192.0.2.1',
      ...request,
    };
    failing = fails;
    mock.method(koffi, 'load', () => ({ func: declare }));
    for (const name of ['struct', 'proto', 'pointer', 'register', 'unregister', 'decode'])
      mock.method(koffi, name, (value: unknown) => value);
    mock.getter(process, 'stdin', () => Readable.from([JSON.stringify(credentials)]));
    const lines: string[] = [];
    await tool.perform({}, { line: (text: string) => lines.push(text) });
    assert.match(lines.join(), expected);
  });
