import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { TEST_HOST } from '../../../test/support/machines/host-properties.ts';
import { instant, milliseconds } from '../base/time.ts';
import type { ExecutorResult } from '../messages/executor.ts';
import { nodeId, nodeName } from '../model/names.ts';
import type { XmlElement } from '../xml/element.ts';
import { parseXml } from '../xml/parse.ts';
import { type AlertEvent, createAlerts } from './alerts.ts';

function parseAlerts(alerts: string): XmlElement {
  const document = parseXml(`<cib><configuration><alerts>${alerts}</alerts></configuration></cib>`);
  assert.ok(document.ok);
  return document.root;
}

const callsFor = (alerts: string, event: AlertEvent) =>
  createAlerts(parseAlerts(alerts), event, {
    now: instant(1000),
    host: { ...TEST_HOST, zoneOffset: 120 },
  }).map(({ request }) => request.alert);

const NODE = { node: nodeName('n2'), nodeId: nodeId('2') };
const LOST: AlertEvent = { kind: 'node', ...NODE, state: 'lost' };
const ATTRIBUTE: AlertEvent = { kind: 'attribute', ...NODE, name: 'ping', value: '5' };

const createResult = (operation: string, result: Partial<ExecutorResult> = {}): AlertEvent => ({
  kind: 'resource',
  node: nodeName('n2'),
  result: {
    result: 1,
    action: {
      asker: 'controller',
      call: 1,
      resource: 'web:0',
      agent: { standard: 'ocf', provider: 'heartbeat', type: 'Dummy' },
      operation,
      interval: milliseconds(0),
      timeout: milliseconds(9000),
      parameters: {},
      userData: '1:2:7:dc',
    },
    status: 0,
    exitStatus: 0,
    queuedAt: instant(0),
    startedAt: instant(10),
    endedAt: instant(110),
    ...result,
  },
});

/** The environment of the agent without the variables that all alerts have. */
function describe(event: AlertEvent): Record<string, string> {
  const [call] = callsFor(
    '<alert id="a" path="/a"><select><select_attributes/><select_nodes/><select_fencing/><select_resources/></select></alert>',
    event,
  );
  assert.ok(call !== undefined);
  const {
    CRM_alert_kind: kind,
    CRM_alert_version: _,
    CRM_alert_recipient: recipient,
    ...variables
  } = call.environment;
  assert.deepEqual([kind, recipient], [event.kind, '']);
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name.replace('CRM_alert_', ''), value]),
  );
}

test('the agent gets the same variables as from Pacemaker', () => {
  assert.deepEqual(describe(LOST), { node: 'n2', nodeid: '2', desc: 'lost' });
  assert.deepEqual(describe(ATTRIBUTE), {
    ...{ node: 'n2', nodeid: '2', attribute_name: 'ping', attribute_value: '5' },
  });
  assert.deepEqual(describe(createResult('start')), {
    ...{ node: 'n2', rsc: 'web:0', task: 'start', interval: '0' },
    ...{ target_rc: '7', status: '0', rc: '0', exec_time: '100', desc: 'ok' },
  });
  const timeout = describe(createResult('start', { status: 2, exitStatus: 1 }));
  assert.deepEqual([timeout.desc, timeout.exec_time], ['Timed Out', '9000']);
});

test('the description of a fencing names its action, requester, result and reference', () => {
  const fencing = {
    kind: 'fencing-ended',
    id: 'f1',
    target: nodeName('n3'),
    action: 'reboot',
    origin: nodeName('n1'),
    client: 'pacemaker-controld',
    isManual: false,
    completedAt: instant(0),
  } as const;
  const succeeded = { ...fencing, ok: true, delegate: nodeName('n2') };
  assert.deepEqual(describe({ kind: 'fencing', fencing: succeeded }), {
    ...{ node: 'n3', task: 'st_notify_fence', rc: '0' },
    desc: 'Operation reboot of n3 by n2 for pacemaker-controld@n1: OK (ref=f1)',
  });
  const failed = { ...fencing, ok: false, failure: { refusal: 'no-device', reason: 'none' } } as const;
  assert.deepEqual(describe({ kind: 'fencing', fencing: failed }), {
    ...{ node: 'n3', task: 'st_notify_fence', rc: '-19' },
    desc: 'Operation reboot of n3 by the cluster for pacemaker-controld@n1: No fence device (none) (ref=f1)',
  });
});

test('a probe with the expected result causes no alert', () => {
  const alerts = '<alert id="a" path="/a"/>';
  assert.equal(callsFor(alerts, createResult('monitor', { exitStatus: 7 })).length, 0);
  assert.equal(callsFor(alerts, createResult('monitor')).length, 1);
});

test('each recipient gets a call, with its own settings before those of the alert', () => {
  const alerts = `<alert id="a" path="/a">
    <meta_attributes id="m"><nvpair id="m1" name="timeout" value="5s"/></meta_attributes>
    <instance_attributes id="i"><nvpair id="i1" name="debug" value="no"/></instance_attributes>
    <recipient id="r1" value="ann"/>
    <recipient id="r2" value="bob">
      <meta_attributes id="r2m"><nvpair id="r2m1" name="timestamp-format" value="%H"/></meta_attributes>
      <instance_attributes id="r2i"><nvpair id="r2i1" name="debug" value="yes"/></instance_attributes>
    </recipient>
    <recipient id="r3" value="eve">
      <meta_attributes id="r3m"><nvpair id="r3m1" name="enabled" value="false"/></meta_attributes>
    </recipient>
  </alert><alert id="b" path="/b"/>`;
  const calls = callsFor(alerts, LOST).map(({ path, timeout, timestampFormat, environment }) =>
    [path, timeout, timestampFormat, environment.CRM_alert_recipient, environment.debug].join(' '),
  );
  assert.deepEqual(calls, ['/a 5000 %H:%M:%S.%06N ann no', '/a 5000 %H bob yes', '/b 30000 %H:%M:%S.%06N  ']);
});

test('an alert is called for the selected events only; by default for all except attributes', () => {
  const events = { node: LOST, attribute: ATTRIBUTE, resource: createResult('start') };
  const countCalls = (select: string) =>
    tabulate(
      Object.keys(events),
      kind => callsFor(`<alert id="a" path="/a">${select}</alert>`, events[kind]).length,
    );
  assert.deepEqual(countCalls(''), { node: 1, attribute: 0, resource: 1 });
  assert.deepEqual(countCalls('<select><select_nodes/></select>'), { node: 1, attribute: 0, resource: 0 });
  assert.deepEqual(countCalls('<select><select_attributes/></select>'), {
    node: 0,
    attribute: 1,
    resource: 0,
  });
  const selectName = (name: string) =>
    `<select><select_attributes><attribute id="x" name="${name}"/></select_attributes></select>`;
  assert.deepEqual(countCalls(selectName('ping')), { node: 0, attribute: 1, resource: 0 });
  assert.deepEqual(countCalls(selectName('other')), { node: 0, attribute: 0, resource: 0 });
});

test('rules of an alert compare the local time', () => {
  // It is 02:00 on the host, and 00:00 UTC.
  const alert = (hours: string) => `<alert id="a" path="/a"><meta_attributes id="m"><rule id="r">
    <date_expression id="e" operation="date_spec"><date_spec id="s" hours="${hours}"/></date_expression></rule>
    <nvpair id="n" name="enabled" value="false"/></meta_attributes></alert>`;
  assert.equal(callsFor(alert('2'), LOST).length, 0);
  assert.equal(callsFor(alert('0'), LOST).length, 1);
});

test('the id of a remote node is 0', () => {
  const [call] = callsFor('<alert id="a" path="/a"/>', {
    ...LOST,
    node: nodeName('far'),
    nodeId: nodeId('far'),
  });
  assert.equal(call?.environment.CRM_alert_nodeid, '0');
});
