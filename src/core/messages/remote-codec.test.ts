import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CONFORMANCE_FOLDER, skipWithoutConformance } from '../../../test/support/data/reference-data.ts';
import { Random } from '../base/random.ts';
import { milliseconds, seconds } from '../base/time.ts';
import { element } from '../xml/element.ts';
import { encodeMessage } from './json.ts';
import type { RemoteCommand, RemoteMessage, RemoteResult } from './remote.ts';
import { decodeRemoteMessage, encodeRemoteMessage } from './remote-message-codec.ts';
import { decodeRequest, encodeRequest } from './remote-request-codec.ts';

const agent = { standard: 'ocf', provider: 'heartbeat', type: 'Dummy' };
const operation = { resource: 'web', operation: 'monitor', interval: seconds(10) };
const parameters = { text: 'a "b"\n<ä>', '1st': 'x', 'a:b': '', xmlns: 'y' };
const action = {
  ...operation,
  timeout: seconds(20),
  startDelay: seconds(1),
  userData: '1:2:0:x',
  parameters,
};
const body = element('ack', { status: 112 });

const COMMANDS: readonly RemoteCommand[] = [
  { kind: 'register', clientName: 'a', version: '1.1', providesChannels: true },
  {
    kind: 'register',
    clientName: 'a',
    version: '1.1',
    providesChannels: false,
    keepsResults: true,
    resumes: 'c',
  },
  { kind: 'acknowledge', resultId: 3 },
  { kind: 'register-resource', resource: 'web', agent, dropsRecurring: true },
  {
    kind: 'register-resource',
    resource: 'web',
    agent: { standard: 'lsb', type: 'a' },
    dropsRecurring: false,
  },
  { kind: 'unregister-resource', resource: 'web' },
  { kind: 'resource-info', resource: 'web' },
  { kind: 'execute', action, reportsChangesOnly: true },
  { kind: 'cancel', ...operation },
  { kind: 'list-recurring' },
  { kind: 'list-recurring', resource: 'web' },
  { kind: 'poke' },
  {
    kind: 'request-url',
    request: { url: 'http://shop/?a=1&b=2', address: '::1', timeoutMs: 1000, waitMs: 30_000 },
  },
  { kind: 'check' },
  { kind: 'check', watchdogTimeout: '10s' },
  { kind: 'alert', alert: 'mail', path: '/a', timeout: seconds(30), environment: { CRM_alert_kind: 'node' } },
  { kind: 'channel', message: { kind: 'response', channel: 'c', id: 1, body } },
  { kind: 'channel', message: { kind: 'event', channel: 'c', body } },
  { kind: 'channel', message: { kind: 'destroy', channel: 'c' } },
  { kind: 'shutdown-answer', isAccepted: true },
  { kind: 'shutdown-answer', isAccepted: false },
  { kind: 'unknown', name: 'lrmd_later' },
];

const RESULT: RemoteResult = {
  kind: 'result',
  call: 9,
  action,
  status: 0,
  exitStatus: 7,
  isResourceDeleted: false,
  startedAtSeconds: 1_800_000_000,
  changedAtSeconds: 0,
  runTime: milliseconds(40),
  queueTime: milliseconds(1),
};
const reply = { kind: 'reply', id: 4, code: 0, call: 2 } as const;

const MESSAGES: readonly RemoteMessage[] = [
  { ...reply, code: -19 },
  { ...reply, clientId: 'c', daemon: { version: '1.1' } },
  { ...reply, daemon: { version: '1.2', uptimeSeconds: 0, startState: 'standby', keepsResults: true } },
  { ...reply, registered: { resource: 'web', agent } },
  { ...reply, recurring: [{ ...operation, timeout: seconds(20) }] },
  { ...reply, daemon: { version: '1.1', supportsOptions: true } },
  { ...reply, answer: { kind: 'error', text: '127.0.0.1:80 answers with the status 503' } },
  RESULT,
  { ...RESULT, exitReason: 'gone', output: 'a\nb', resultId: 1, isResent: true },
  { kind: 'new-client' },
  { kind: 'shutdown-request' },
  { kind: 'unreadable-request', channel: 'c' },
  { kind: 'notification', name: 'lrmd_rsc_register', code: 0, call: 3, resource: 'web' },
  { kind: 'channel', message: { kind: 'new', channel: 'c', service: 'attrd' } },
  { kind: 'channel', message: { kind: 'request', channel: 'c', id: 1, flags: 0x300, user: 'root', body } },
  { kind: 'channel', message: { kind: 'destroy', channel: 'c' } },
];

/** Parsed elements have line numbers. */
const normalize = (value: unknown): unknown => JSON.parse(encodeMessage(value));

test('each request and each message is decoded as it was encoded', () => {
  for (const command of COMMANDS) {
    const value = { id: 5, ...command };
    assert.deepEqual(normalize(decodeRequest(encodeRequest(value))), normalize({ ok: true, value }));
  }
  for (const value of MESSAGES)
    assert.deepEqual(
      normalize(decodeRemoteMessage(encodeRemoteMessage(value))),
      normalize({ ok: true, value }),
    );
});

test('the recorded messages of Pacemaker are decoded', { skip: skipWithoutConformance }, () => {
  const kinds = new Set<string>();
  for (const name of ['start', 'move-and-stop', 'proxied-tools']) {
    const text = readFileSync(`${CONFORMANCE_FOLDER}/remote/${name}.txt`, 'utf8');
    for (const [, direction, xml = ''] of text.matchAll(/^ *[\d.]+ #\d+ ([<>]) (<.*>)$/gm)) {
      // Long messages are shortened in the recording.
      if (xml.includes('…')) continue;
      const decoded = direction === '>' ? decodeRequest(xml) : decodeRemoteMessage(xml);
      assert.ok(decoded.ok, xml);
      kinds.add(decoded.value.kind);
    }
  }
  const expected = 'channel check execute new-client notification poke register reply resource-info result';
  assert.equal(
    [...kinds].sort().join(' '),
    `${expected} shutdown-answer shutdown-request unregister-resource`,
  );
});

test('a result is read although Pacemaker 2.1 has not escaped the rest of a value after ä', () => {
  const text = encodeRemoteMessage({ ...RESULT, exitReason: '<a> REASON', output: '"b" OUTPUT' })
    .replace('REASON', 'ä" lrmd_exec_rc="0')
    .replace('OUTPUT', 'ä <c d="&amp;">\n');
  const decoded = decodeRemoteMessage(text);
  assert.ok(decoded.ok);
  assert.deepEqual(decoded.value, {
    ...RESULT,
    action: { ...action, parameters: {} },
    exitReason: '<a> ä" lrmd_exec_rc="0',
    output: '"b" ä <c d="&amp;">\n',
  });
  const parameter = decodeRemoteMessage(encodeRemoteMessage(RESULT).replace('ä&gt;', 'ä"'));
  assert.deepEqual(parameter, { ok: true, value: { ...RESULT, action: { ...action, parameters: {} } } });
});

test('such a request of a tool is reported with its channel', () => {
  const message = { kind: 'request', channel: 'c', id: 1, flags: 0, body } as const;
  const text = encodeRemoteMessage({ kind: 'channel', message }).replace('112', 'ä&');
  assert.deepEqual(decodeRemoteMessage(text), {
    ok: true,
    value: { kind: 'unreadable-request', channel: 'c' },
  });
});

test('a result without a valid exit status is refused', () => {
  for (const field of ['', 'lrmd_exec_rc=""', 'lrmd_exec_rc="0x0"', 'lrmd_exec_rc="1e99"']) {
    const decoded = decodeRemoteMessage(encodeRemoteMessage(RESULT).replace('lrmd_exec_rc="7"', field));
    assert.match(decoded.ok ? '' : decoded.message, /lrmd_exec_rc/);
  }
});

const INSERTIONS = [
  '',
  '"',
  '<',
  '&',
  '-1',
  '9'.repeat(30),
  'ä',
  '\0',
  '\ud800',
  'x'.repeat(2000),
  '<a/>',
  ' __proto__="1"',
];

function damage(text: string, random: Random): string {
  const places = [...text.matchAll(random.pick([/(?<==")[^"]*/g, / \w+="[^"]*"/g, /<[^>]*>/g, /./g]))];
  if (places.length === 0) return text;
  const { index, 0: old } = random.pick(places);
  return text.slice(0, index) + random.pick(INSERTIONS) + text.slice(index + old.length);
}

test('a damaged text is refused, or is a message that can be encoded and decoded again', () => {
  const random = new Random(1);
  const requests = COMMANDS.map(command => encodeRequest({ id: 1, ...command }));
  const messages = MESSAGES.map(encodeRemoteMessage);
  let accepted = 0;
  for (let round = 0; round < 5000; round += 1) {
    const request = decodeRequest(damage(random.pick(requests), random));
    if (request.ok) assert.ok(decodeRequest(encodeRequest(request.value)).ok);
    const text = damage(damage(random.pick(messages), random), random);
    const message = decodeRemoteMessage(text);
    if (message.ok) assert.ok(decodeRemoteMessage(encodeRemoteMessage(message.value)).ok, text);
    accepted += Number(request.ok) + Number(message.ok);
  }
  assert.ok(accepted > 500 && accepted < 9000, `${accepted}`);
});
