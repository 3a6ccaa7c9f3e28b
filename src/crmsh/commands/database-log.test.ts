import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DatabaseHosts } from '../../../test/support/hosts/database-hosts.ts';
import { encodeTaskAnswer } from '../../core/messages/node-tasks.ts';
import { showResourceLog } from './resource-log.ts';

test('the log of a database is that of its server', async context => {
  const hosts = new DatabaseHosts();
  hosts.copies.b.log = { path: '/server.log', lines: ['pacemaker: state: standby'] };
  const { session, takeOutput } = hosts.createSession();
  const request = session.request.bind(session);
  const output = encodeTaskAnswer({ kind: 'log', lines: [], isCut: false });
  context.mock.method(session, 'request', async call =>
    call.kind === 'log' ? { ok: true, output } : request(call),
  );

  assert.equal(await showResourceLog(session, 'postgresql', 'b'), true);
  assert.equal(takeOutput(), 'The end of /server.log on b:\npacemaker: state: standby\n');
});
