import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

const folder = mkdtempSync(join(tmpdir(), 'alerts-'));
after(() => rmSync(folder, { recursive: true }));

const FAILURE = {
  ...{ kind: 'resource', node: 'node1', rsc: 'db', task: 'monitor', interval: '10000', desc: 'not running' },
  ...{
    rc: '7',
    target_rc: '0',
    status: '0',
    timestamp: '03:00:01',
    timestamp_epoch: '1',
    timestamp_usec: '090000',
  },
};

function runAgent(name: string, event: object, settings: object = {}): string {
  const variables = Object.entries(event).map(([key, value]) => [`CRM_alert_${key}`, value]);
  const env = {
    PATH: '/usr/bin:/bin',
    TZ: 'UTC',
    SNMP_PERSISTENT_DIR: folder,
    ...Object.fromEntries(variables),
    ...settings,
  };
  return execFileSync('sh', [join(import.meta.dirname, `alerts/alert_${name}.sh.sample`)], {
    env,
    encoding: 'utf8',
    stdio: 'pipe',
  });
}

test('the file gets a line for each event, but none for a cancelled monitor', () => {
  const recipient = join(folder, 'events');
  for (const event of [
    FAILURE,
    { ...FAILURE, desc: 'Cancelled' },
    { kind: 'node', node: 'node2', desc: 'lost' },
  ])
    runAgent('file', { ...event, recipient });
  assert.equal(
    readFileSync(recipient, 'utf8'),
    "03:00:01: Resource operation 'monitor (10000)' for 'db' on 'node1': not running\nNode 'node2' is now 'lost'\n",
  );
});

test('a mail has the event in one subject line, and all variables in its body', () => {
  const client = join(folder, 'sendmail');
  writeFileSync(client, '#!/bin/sh\necho "$@"; cat\n', { mode: 0o755 });
  const event = { ...FAILURE, desc: 'two\nlines', recipient: 'admin@example.org' };
  const mail = runAgent('smtp', event, { email_client: client, email_sender: 'ha@example.org' });
  assert.match(mail, /^-t -r ha@example.org\nFrom: ha@example.org\nTo: admin@example.org\n/);
  assert.match(mail, /^Subject: 03:00:01 .*: monitor of db on node1: two lines\n\n.*^CRM_alert_rc=7$/ms);
});

test('a trap is sent only for the selected events', () => {
  const isSent = (event: object, settings = {}) =>
    runAgent('snmp', { ...event, recipient: '127.0.0.1' }, { trap_binary: 'echo', ...settings }) !== '';
  assert.ok(isSent(FAILURE));
  assert.ok(isSent(FAILURE, { trap_resource_tasks: 'start,Monitor' }));
  assert.ok(!isSent(FAILURE, { trap_resource_tasks: 'start,stop' }));
  assert.ok(!isSent({ ...FAILURE, rc: '0' }));
  assert.ok(isSent({ ...FAILURE, rc: '0' }, { trap_monitor_success: 'true' }));
});

const skip = existsSync('/usr/bin/snmptrap') ? false : 'snmptrap is not installed';

test('snmptrap sends the trap without a MIB file', { skip }, async context => {
  const receiver = createSocket('udp4').bind(0, '127.0.0.1');
  context.after(() => receiver.close());
  await once(receiver, 'listening');
  runAgent('snmp', { ...FAILURE, recipient: `127.0.0.1:${receiver.address().port}` });
  const [packet] = await once(receiver, 'message');
  assert.match(packet.toString('latin1'), /public.*node1.*db.*monitor.*not running/s);
  // 1970-01-01 00:00:01.0
  assert.ok(packet.includes(Buffer.from('07b2010100000100', 'hex')));
});
