import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { promisify } from 'node:util';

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

function runAgent(name: string, event: object, settings: object = {}, run = execFileSync) {
  const variables = Object.entries(event).map(([key, value]) => [`CRM_alert_${key}`, value]);
  const env = {
    PATH: '/usr/bin:/bin',
    TZ: 'UTC',
    SNMP_PERSISTENT_DIR: folder,
    ...Object.fromEntries(variables),
    ...settings,
  };
  return run('sh', [join(import.meta.dirname, `alerts/alert_${name}.sh.sample`)], {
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
    { kind: 'incident', incident: 'k3x', incident_state: 'reminder', desc: 'node2 is still in standby' },
  ])
    runAgent('file', { ...event, recipient });
  assert.equal(
    readFileSync(recipient, 'utf8'),
    "03:00:01: Resource operation 'monitor (10000)' for 'db' on 'node1': not running\nNode 'node2' is now 'lost'\nReminder: node2 is still in standby\n",
  );
});

test('a mail has the event in one subject line, and all variables in its body', () => {
  const client = join(folder, 'sendmail');
  writeFileSync(client, '#!/bin/sh\necho "$@"; cat\n', { mode: 0o755 });
  const event = { ...FAILURE, desc: 'two\nlines', recipient: 'admin@example.org' };
  const mail = runAgent('smtp', event, { email_client: client, email_sender: 'ha@example.org' });
  assert.match(mail, /^-t -r ha@example.org\nFrom: ha@example.org\nTo: admin@example.org\n/);
  assert.match(
    mail,
    /^Subject: 03:00:01 .*: monitor of db on node1: two lines\nContent-Type: .*\n\n.*^CRM_alert_rc=7$/ms,
  );
});

const INCIDENT = {
  ...{ kind: 'incident', node: 'node1', incident: 'k3x', incident_state: 'open', desc: 'node2 was lost' },
  story: 'Thu Dec 17 03:00:01\n  what     "db" in C:\\new, 100 % @größe\n',
};

test('a mail for an incident has its state in the subject, and its story in the body', () => {
  const client = join(folder, 'sendmail');
  writeFileSync(client, '#!/bin/sh\ncat\n', { mode: 0o755 });
  const mail = runAgent('smtp', INCIDENT, { email_client: client });
  assert.match(mail, /^Subject: \S+: open: node2 was lost$/m);
  assert.ok(mail.endsWith(`\n\n${INCIDENT.story}\n`));
});

for (const [title, story] of [
  ['a line with only a dot', 'größe\n.\nrest'],
  ['a long line', '€x'.repeat(2000)],
]) {
  test(`a mail with ${title} has only lines that every mail server accepts`, () => {
    const client = join(folder, 'sendmail');
    writeFileSync(client, '#!/bin/sh\ncat\n', { mode: 0o755 });
    const mail = runAgent('smtp', { ...INCIDENT, desc: story, story }, { email_client: client });
    for (const line of mail.split('\n')) assert.match(line, /^(?!\.$)[ -~]{0,76}$/);
    const [header, body] = mail.split('\n\n');
    assert.equal(Buffer.from(body, 'base64').toString(), `${story}\n`);
    const words = [...header.matchAll(/=\?utf-8\?Q\?(.*)\?=/g)].map(([, word]) =>
      decodeURIComponent(word.replaceAll('=', '%')),
    );
    assert.ok(words.join('').includes(`open: ${story.replaceAll('\n', ' ').slice(0, 100)}`));
  });
}

test('a webhook gets an incident as JSON, and a refusal or a redirect is a failure of the agent', {
  skip: existsSync('/usr/bin/curl') ? false : 'curl is not installed',
}, async context => {
  const requests: object[] = [];
  const server = createServer(async (request, response) => {
    requests.push({ key: request.headers['x-key'], ...JSON.parse(await text(request)) });
    response.writeHead(Number(request.url.slice(1)) || 200, { location: '/hook' }).end();
  }).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  const post = (path: string, story = INCIDENT.story) => {
    const recipient = `http://127.0.0.1:${server.address().port}${path}`;
    return runAgent(
      'webhook',
      { ...INCIDENT, story, recipient },
      { webhook_header: 'X-Key: a "b"' },
      promisify(execFile),
    );
  };
  await post('/hook');
  const [{ text: summary, cluster: _, ...fields }] = requests;
  assert.match(summary, /: open: node2 was lost$/);
  assert.deepEqual(fields, {
    key: 'a "b"',
    kind: 'incident',
    incident: 'k3x',
    state: 'open',
    story: INCIDENT.story,
  });
  for (const status of [301, 302, 308, 404])
    await assert.rejects(post(`/${status}`), new RegExp(`(error:|status) ${status}`));
  const long = '"\\$(ä)\n'.repeat(12_000);
  await post('/hook?tags[]={a,b}', long);
  assert.deepEqual(
    requests.slice(5).map(({ story }) => story),
    [long],
  );
});

test('a trap is sent only for the selected events', () => {
  const isSent = (event: object, settings = {}) =>
    runAgent('snmp', { ...event, recipient: '127.0.0.1' }, { trap_binary: 'echo', ...settings }) !== '';
  assert.ok(isSent(FAILURE));
  assert.ok(isSent(INCIDENT));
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
