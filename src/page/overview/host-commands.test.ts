import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HostCommand, listClusterCommands, listNodeCommands } from './host-commands.ts';

const LOST = { name: 'n1', kind: 'cluster', state: 'lost' } as const;
const ONLINE = { name: 'n2', kind: 'cluster', state: 'online' } as const;
const REMOTE = { name: 'far', kind: 'remote', state: 'offline' } as const;

const toLines = (commands: readonly HostCommand[]) => commands.map(({ command }) => command);

test('a node that is down can be started, and any other one rebooted or stopped', () => {
  assert.deepEqual(toLines(listNodeCommands(LOST)), ['crm cluster start n1']);
  assert.deepEqual(toLines(listNodeCommands(ONLINE)), [
    'crm cluster roll --reboot --node n2',
    'crm cluster stop n2',
  ]);
});

test('a remote node has the commands of its daemon, and a guest has none', () => {
  assert.deepEqual(toLines(listNodeCommands(REMOTE)), ['systemctl start pacemaker_remote']);
  assert.deepEqual(listNodeCommands({ ...REMOTE, kind: 'guest' }), []);
});

test('a new host joins by a member that is online', () =>
  assert.deepEqual(toLines(listClusterCommands([LOST, { ...REMOTE, state: 'online' }, ONLINE])), [
    'crm cluster start n1',
    'crm cluster join -c n2',
    'crm cluster roll --reboot',
  ]));
