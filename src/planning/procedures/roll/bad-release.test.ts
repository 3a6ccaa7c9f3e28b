import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../../core/base/time.ts';
import { createDataBans, listServicesWithData } from './bad-release.ts';

const start = (text: string) =>
  startOnPaper(
    `node 1: a;node 2: b;property stonith-enabled=false;primitive app systemd:app;${text}`.replaceAll(
      ';',
      '\n',
    ),
    instant(Date.UTC(2026, 0, 1)),
  );
const DISK = 'primitive disk ocf:heartbeat:Filesystem';
const DATABASE = 'primitive store ocf:pacemaker:Stateful;clone db store meta promotable=true';

for (const [title, text, expected] of [
  ['a group with a file system', `${DISK};group shop disk app`, 'shop'],
  ['a database, but no unrelated application', DATABASE, 'db'],
  ['an application after its database', `${DATABASE};order o Mandatory: db:promote app:start`, 'app,db'],
  ['an application on the agent of a vendor', 'primitive san ocf:acme:San;group shop san app', 'shop'],
  [
    'no own agent with only an address',
    'primitive own ocf:acme:Shop;primitive ip ocf:heartbeat:IPaddr2;group shop own ip',
    '',
  ],
])
  test(`a release can migrate the data of ${title}`, () =>
    assert.equal(
      listServicesWithData(start(text))
        .map(({ id }) => id)
        .join(),
      expected,
    ));

test('a service with data is banned from the old node only if it has left it, and a host is changed', () => {
  const status = start(`${DISK};location home disk inf: a`);
  const countBans = (oldNode, changedNodes) => createDataBans({ status, oldNode, changedNodes }).length;
  assert.equal(countBans('b', ['a']), 1);
  assert.equal(countBans('a', ['b']), 0);
  assert.equal(countBans('b', []), 0);
});
