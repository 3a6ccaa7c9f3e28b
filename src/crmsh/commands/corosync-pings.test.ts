import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { createConfiguration } from '../../core/corosync/configuration.ts';
import { formatDocument } from '../../core/corosync/document.ts';
import { addPings } from '../../core/corosync/pings.ts';
import { Shell } from '../shell/shell.ts';

const FILE = 'node1:/etc/corosync/corosync.conf';
const nodes = [1, 2].map(id => ({ id, name: `node${id}`, addresses: new Map([[0, `10.0.0.${id}`]]) }));
const TEXT = formatDocument(addPings(createConfiguration({ name: 'shop', nodes })));

/** Returns the timeout of the pings after each command. The editor sets the token timeout to 8 s. */
async function listTimeouts(...lines: readonly string[]): Promise<readonly (string | undefined)[]> {
  const hosts = new SimulatedHosts('node1');
  hosts.files.set(FILE, TEXT);
  const { session, takeErrors } = createTestSession(async command => {
    if (command.usesTerminal) hosts.files.set(FILE, TEXT.replace('token: 3000', 'token: 8000'));
    const isEditorOrItsCheck = command.usesTerminal || command.script.startsWith('corosync -t -c');
    return isEditorOrItsCheck ? { status: 0, output: '', errors: '' } : hosts.runCommand(command);
  });

  const timeouts = [];
  for (const line of lines) {
    assert.ok(await new Shell(session).executeWords(['corosync', ...line.split(' ')]), takeErrors());
    timeouts.push(/knet_ping_timeout: (\d+)/.exec(hosts.files.get(FILE))?.[1]);
  }
  return timeouts;
}

test('the pings follow each command that changes the token timeout', async () => {
  assert.deepEqual(await listTimeouts('set totem.token 5000'), ['2500']);
  assert.deepEqual(await listTimeouts('edit'), ['4000']);
  assert.deepEqual(await listTimeouts('add-node 10.0.0.3 node3', 'del-node node3'), ['1825', '1500']);
});

test('a timeout that an administrator has set stays', async () => {
  const lines = ['set totem.interface.knet_ping_timeout 900', 'set totem.token 5000'];
  assert.deepEqual(await listTimeouts(...lines), ['900', '900']);
});
