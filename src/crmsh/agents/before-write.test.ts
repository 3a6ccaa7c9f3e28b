import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { encodeTaskAnswer } from '../../core/messages/node-tasks.ts';
import { formatXml } from '../../core/xml/format.ts';
import { applyChange } from '../../planning/change.ts';
import { toRisks } from '../../planning/risks/finding.ts';
import { listHostFindings } from './before-write.ts';

const CLUSTER = `node 1: node1
primitive web ocf:pacemaker:Dummy params fake=good
primitive remote-files ocf:pacemaker:Dummy params fake=bad-here
primitive idle ocf:pacemaker:Dummy params fake=good meta target-role=Stopped
property stonith-enabled=false`;

const answer = (status: number, text = '') => ({
  status,
  output: `Operation validate for net (ocf:heartbeat:Route) returned ${status} (text)\n${text}`,
  errors: '',
});

/** The agent rejects a value that begins with `bad`. */
function openCluster(context, io = {}) {
  const runCommand = async ({ operation, input }) => {
    const isBad = input
      .split('<primitive ')
      .find(text => text.includes(`id="${operation.resource}"`))
      .includes('value="bad');
    return isBad ? answer(6, 'no such address') : answer(0);
  };
  const fixture = createBench(context, { runCommand, ...io });
  writeFileSync(fixture.file, formatXml(startOnPaper(CLUSTER, Date.now()).cib));
  return { ...fixture, has: text => readFileSync(fixture.file, 'utf8').includes(text) };
}

const WARNING = /WARNING: web is running, .* rejects the new parameters:\n.*\nno such address/;

test('a script gets a warning if only this host rejects the new parameters of a running service', async context => {
  const { crm, takeErrors, has } = openCluster(context);
  for (const command of [
    'resource param web set fake bad1',
    'configure set web.fake bad1',
    'resource param web set fake bad1 --plan',
  ]) {
    assert.ok(await crm(...command.split(' ')), command);
    assert.match(takeErrors(), WARNING, command);
    assert.equal(has('bad1'), !command.endsWith('--plan'));
    assert.ok(await crm('resource', 'param', 'web', 'set', 'fake', 'good'));
    assert.doesNotMatch(takeErrors(), /rejects/);
  }
});

test('a stopped service gets no warning, nor one whose present parameters are rejected on this host', async context => {
  const { crm, takeErrors } = openCluster(context);
  for (const id of ['idle', 'remote-files'])
    assert.ok(await crm('resource', 'param', id, 'set', 'fake', 'bad1'));
  assert.doesNotMatch(takeErrors(), /rejects/);
});

test('on a terminal, rejected parameters need a confirmation', async context => {
  const answers = ['n', 'y'];
  const { crm, has } = openCluster(context, { isTerminal: true, promptUser: async () => answers.shift() });
  for (const isAccepted of [false, true]) {
    assert.equal(await crm('resource', 'param', 'web', 'set', 'fake', 'bad1'), isAccepted);
    assert.equal(has('bad1'), isAccepted);
  }
});

test('a new alert gets a warning if its agent is missing or no program', async context => {
  const { crm, takeErrors, file } = createBench(context);
  for (const [id, path] of [
    ['missing', `${file}.sh`],
    ['text', file],
  ]) {
    assert.ok(await crm('configure', 'alert', id, path));
    assert.equal(
      takeErrors(),
      `WARNING: ${id}: the alert agent ${path} is not an executable file on this host\n`,
    );
  }
  assert.ok(await crm('configure', 'alert', 'present', '/bin/sh'));
  assert.equal(takeErrors(), '');
});

const NO_DEVICE = answer(5, 'no device eht0');
const NO_SSH = { status: 255, output: '', errors: 'no route' };
const AFTER_ADDRESS = 'primitive ip IPaddr2\norder o Mandatory: ip net';

/** This host is node1. Returns "refusal", "warning" or "nothing". */
async function judge(present: string, update: string, answerOn: (host: string, input: string) => unknown) {
  const nodeList = `nodelist {\n${[1, 2].map(i => `node {\nname: node${i}\nnodeid: ${i}\nring0_addr: node${i}\n}\n`).join('')}}\n`;
  const { session } = createTestSession(async ({ operation, host = 'node1', input }) => {
    if (operation.kind === 'run-agent') return answerOn(host, input);
    return { status: 0, output: operation.kind === 'resolve-names' ? 'node1' : nodeList, errors: '' };
  });
  const { cib: before, now } = startOnPaper(`${CLUSTER}\nnode 2: node2\n${present}`, Date.now());
  const { cib: after, problems } = applyChange(before, { update }, now);
  assert.deepEqual(problems, []);

  const [risk] = toRisks(await listHostFindings(session, { before, after }));
  if (risk === undefined) return 'nothing';
  assert.match(risk.message, /^net is (?:new|running).*no device eht0$/s);
  return risk.isRefused ? 'refusal' : 'warning';
}

const ROUTE_ON_NODE2 = 'primitive net ocf:heartbeat:Route params device=eht0\nlocation home net 9: node2';

for (const [title, here, onNode2, statements, expected] of [
  ['both hosts reject it', NO_DEVICE, NO_DEVICE, 'location ban net -inf: node1', 'refusal'],
  [
    'it starts on this host, which rejects it',
    NO_DEVICE,
    answer(0),
    'location ban net -inf: node2',
    'refusal',
  ],
  ['only its own node rejects it', answer(0), NO_DEVICE, '', 'refusal'],
  ['its own node accepts it', NO_DEVICE, answer(0), '', 'nothing'],
  ['only this host answers, and may run it', NO_DEVICE, NO_SSH, '', 'warning'],
  [
    'only this host answers, and may not run it',
    NO_DEVICE,
    NO_SSH,
    'location ban net -inf: node1',
    'nothing',
  ],
  ['the agent lacks the action', answer(3), answer(3), '', 'nothing'],
  ['the agent gives no answer', { status: 1, output: '', errors: 'Timed Out' }, NO_SSH, '', 'nothing'],
  ['it lacks its device behind a new address', NO_DEVICE, NO_DEVICE, AFTER_ADDRESS, 'refusal'],
  ['it lacks its gateway behind a new address', answer(5, 'no gateway'), NO_SSH, AFTER_ADDRESS, 'nothing'],
] as const)
  test(`a new route gives ${expected} if ${title}`, async () => {
    const answerOn = (host: string) => (host === 'node2' ? onNode2 : here);
    assert.equal(await judge('', `${ROUTE_ON_NODE2}\n${statements}`, answerOn), expected);
  });

for (const [title, here, onNode2, expected] of [
  ['its own node rejects them', answer(0), NO_DEVICE, 'refusal'],
  ['only this host rejects them', NO_DEVICE, answer(0), 'nothing'],
  ['this host rejects them, and its own node is silent', NO_DEVICE, NO_SSH, 'warning'],
] as const)
  test(`new parameters of a running route give ${expected} if ${title}`, async () => {
    const answerOn = (host: string, input: string) => {
      if (!input.includes('eht0')) return answer(0);
      return host === 'node2' ? onNode2 : here;
    };
    assert.equal(await judge(ROUTE_ON_NODE2.replace('eht0', 'eth0'), ROUTE_ON_NODE2, answerOn), expected);
  });

test('this host does not judge a new route in a CIB file', async context => {
  const { createShell, takeErrors } = openCluster(context, { runCommand: async () => NO_DEVICE });
  assert.ok(await createShell('primitive net Route params device=eht0').executeLine('apply -'), takeErrors());
});

test('check-frequency never runs no agent, and still refuses a harm on a host', async () => {
  const harms = [{ resource: 'shop', text: 'shop.service is enabled' }];
  const request = async () => ({ ok: true, output: encodeTaskAnswer({ kind: 'inspected', harms }) });
  const { session } = createTestSession(async () => assert.fail('a command has run'), {
    connect: async () => ({ request, onNotification() {}, onClose() {}, close() {} }),
  });
  session.options.checkFrequency = 'never';
  const { cib: before, now } = startOnPaper(`${CLUSTER} cluster-infrastructure=corosync`, Date.now());
  const update = 'primitive shop systemd:shop\nprimitive net ocf:heartbeat:Route params device=eht0';
  const { cib: after } = applyChange(before, { update }, now);

  assert.deepEqual(toRisks(await listHostFindings(session, { before, after })), [
    { kind: 'harm', object: 'shop', message: 'node1: shop.service is enabled', isRefused: true },
  ]);
});
