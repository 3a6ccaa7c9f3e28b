import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCluster, OPTIONS, SPARE } from '../../test/support/hosts/checked-spare.ts';
import { Inquiry } from './inquiry.ts';

/** The question `room` prints its words, and hangs at one that begins with /frozen. */
function createInquiry(context) {
  const { session, hosts } = createCluster(
    context,
    '',
    `script bin/stat 'shift 4; case "$*" in */frozen*) sleep 9 ;; esac; echo "$*"'; script bin/busctl 'echo "$1"'`,
  );
  return { hosts, inquiry: new Inquiry(session, SPARE, { storage: [] }) };
}

test('all questions share one script, and similar ones share one program', OPTIONS, async context => {
  const { hosts, inquiry } = createInquiry(context);
  const answers = await Promise.all([
    inquiry.ask('bus', `it's "$0"`),
    ...['/a', '/b', '/a'].map(path => inquiry.askTogether('room', path)),
  ]);
  assert.deepEqual(answers, [`it's "$0"`, '/a /b', '/a /b', '/a /b']);
  assert.equal(hosts.commands.length, 1);
});

test('a question that hangs is named, and each other one gets its own answer', OPTIONS, async context => {
  const { inquiry } = createInquiry(context);
  const answers = await Promise.all([
    inquiry.ask('bus', 'before'),
    ...['/a', '/frozen', '/b'].map(path => inquiry.askTogether('room', path)),
    inquiry.ask('bus', 'after'),
  ]);
  assert.deepEqual(answers, ['before', '/a', '', '/b', 'after']);
  assert.deepEqual([...inquiry.failures], ['no answer about /frozen within 20 s']);
});

test('a host gets no further question after the third that has hung', OPTIONS, async context => {
  const { inquiry } = createInquiry(context);
  await Promise.all([1, 2, 3, 4].map(number => inquiry.askTogether('room', `/frozen${number}`)));
  assert.equal(inquiry.failures.size, 3);
  assert.equal(await inquiry.ask('bus', 'later'), '');
});
