import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCopy, type FakeDatabase, startPrimary } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { findOwnAddress } from './own-address.ts';

/** As after a reload that has removed a node: the position is outdated. */
const COROSYNC = `nodelist.local_node_pos (u32) = 0
nodelist.node.0.name (str) = b
nodelist.node.0.nodeid (u32) = 3
nodelist.node.0.ring0_addr (str) = 192.0.2.3
nodelist.node.1.name (str) = a
nodelist.node.1.nodeid (u32) = 2
nodelist.node.1.ring0_addr (str) = 192.0.2.2
runtime.votequorum.this_node_id (u32) = 2`;

const WITHOUT_IDS = 'nodelist.local_node_pos (u32) = 4\nnodelist.node.4.ring0_addr (str) = a.example';

function expireAddress({ context: { run } }: FakeDatabase): void {
  run.update({ address: { host: run.state?.address?.host ?? '', until: 0 } });
}

for (const [title, corosync, saved, expected] of [
  ['that of Corosync, not the saved one of a cloned disk', COROSYNC, '192.0.2.3', '192.0.2.2'],
  ['that of its position in a list without ids', WITHOUT_IDS, '127.0.0.1', 'a.example'],
  ['its name if it has no link 0', COROSYNC.replaceAll('ring0', 'ring1'), '127.0.0.1', 'a'],
  ['the saved one if it has that, and no Corosync', '', '127.0.0.1', '127.0.0.1'],
  ['its name if it lacks the saved one, and has no Corosync', '', '192.0.2.3', 'a'],
  ['not that of another cluster', COROSYNC.replace('= a', '= x'), '127.0.0.1', '127.0.0.1'],
])
  test(`the address of a host is ${title}`, context => {
    const db = createCopy(context);
    db.write('corosync', corosync);
    db.write('side/address', `${saved}\n`);
    assert.equal(findOwnAddress(db.context), expected);
  });

test('a running primary announces a new address, and keeps it while Corosync is silent', async context => {
  const db = await startPrimary(context);
  for (const corosync of [COROSYNC, '']) {
    db.write('corosync', corosync);
    expireAddress(db);
    await ACTIONS.monitor(db.context);
    assert.equal(JSON.parse(db.attributes.get('db-report') ?? '').address.host, '192.0.2.2');
  }
});
