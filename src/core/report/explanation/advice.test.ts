/** `--why` and the health name a cause, and advise a step that removes it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { runScenario } from '../../../../test/support/clusters/scheduler-scenario.ts';
import { Planner } from '../../../planning/planner.ts';
import { instant } from '../../base/time.ts';
import { judgeFailovers } from '../../healing/node-losses.ts';
import { createOverview } from '../../health/overview.ts';
import { formatMissingSecret } from '../../model/secrets.ts';
import { RemedySearch } from '../../rehearsal/find-remedy.ts';
import { explain } from '../../scheduler/explain/explain.ts';
import { type Schedule, schedule } from '../../scheduler/schedule.ts';
import { answerLines, describeAnswer } from './answer.ts';

const now = instant(Date.UTC(2026, 0, 1));
const WEB = 'primitive web Dummy op monitor interval=10s';

function askWhy(plan: Schedule): string {
  const [explanation] = explain(plan, { about: 'resource', resource: 'web' });
  const advice = new RemedySearch({ cib: plan.status.cib, now }).advise(explanation);
  return answerLines(describeAnswer(explanation, advice), { scores: false }).join('\n');
}

const readHealth = ({ status }: Schedule): string =>
  createOverview(status)
    .problems.map(({ details }) => details)
    .join('\n');

function startNodes(count: number, text = '', attributes = 'site=a') {
  const nodes = Array.from({ length: count }, (_, i) => `node ${i + 1}: n${i + 1} attributes ${attributes}`);
  return startOnPaper([...nodes, 'primitive power stonith:fence_x', text].join('\n'), now);
}

for (const [title, count, nodesFailed, isWaiting, attributes] of [
  ['the survivor of two', 2, ['n2'], true],
  ['a majority without quorum', 3, ['n2'], true],
  ['a minority', 3, ['n2', 'n3'], false],
  ['one of two with a quorum device', 2, ['n2'], false, '"#quorum"="votes=1:1,2:1 expected=3 device=1"'],
] as const)
  test(`${title} ${isWaiting ? 'gets' : 'does not get'} the way out of wait_for_all`, () => {
    const cib = load(inject(startNodes(count, '', attributes).cib, { quorum: false, nodesFailed }, now), WEB);
    const plan = schedule({ cib, now });
    const wayOut = /seen n2 \(wait_for_all\).*n2 is certainly off.*--confirm n2", then "corosync-cmapctl -s/s;
    for (const text of [askWhy(plan), readHealth(plan)]) {
      if (isWaiting) assert.match(text, wayOut);
      else assert.doesNotMatch(text, /wait_for_all/);
    }
    if (isWaiting)
      assert.match(askWhy(plan), /Or: if n2 .*\n.*web will run on n[13]\n.*Warning: if n2 still runs/);
  });

const DISK = `node 1: n1 attributes master-disk=5; primitive disk ocf:pacemaker:Stateful; ${WEB}`;
const ORDER = 'order o Mandatory: disks:promote web:start';

for (const [text, cause] of [
  [
    `clone disks disk; ${ORDER}`,
    /disks lacks promotable=true.*To change this: set promotable=true for disks\n.*web will run/s,
  ],
  [
    'clone disks disk; primitive ip Dummy; order o Mandatory: disks:promote ip:start web:start',
    /disks lacks promotable=true/,
  ],
  [`group disks disk; ${ORDER}`, /disks is not in a clone with promotable=true/],
  [`clone disks disk meta promotable=true promoted-max=0; ${ORDER}`, /promoted-max/],
  [
    `node 1: n1 attributes master-disk=-1; clone disks disk meta promotable=true; ${ORDER}`,
    /promotion score/,
  ],
] as const)
  test(`the order after an impossible promotion stays: ${text}`, () => {
    const running = text.startsWith('node') ? DISK.replace(/^[^;]*;/, '') : DISK;
    const answer = askWhy(runScenario({ running: `${running}; ${text}` }));
    assert.match(answer, cause);
    assert.doesNotMatch(answer, /delete constraint/);
  });

test('a change warns of a colocation with the primary of a plain clone', () => {
  const planner = new Planner({ cib: runScenario({ running: DISK }).status.cib, now });
  const warn = (meta: string) =>
    JSON.stringify(
      planner.plan({ update: `clone disks disk ${meta}\ncolocation c inf: web disks:Promoted` }).warnings,
    );
  assert.match(warn(''), /lacks promotable=true/);
  assert.doesNotMatch(warn('meta promotable=true'), /lacks promotable/);
});

const ONLY_N1 = `${WEB}; location off web -inf: n2`;

test('the remedy for a missing secret is cibsecret', () => {
  const reason = `exit-reason="${formatMissingSecret('passwd', 'no file')}"`;
  const plan = runScenario({
    running: ONLY_N1,
    event: { operations: ['web_start_0@n1=2'] },
    edit: xml => xml.replace(/exit-reason="[^"]*"/g, '').replaceAll('rc-code="2"', `rc-code="2" ${reason}`),
  });
  for (const text of [askWhy(plan), readHealth(plan)])
    assert.match(
      text,
      /"cibsecret sync" on a node that has all secrets, or else "cibsecret set web passwd VALUE"/,
    );
  assert.doesNotMatch(askWhy(plan), /correct the parameters/);
});

test('the page puts the repair before the cleanup of a failed start', () => {
  const { status } = runScenario({ running: ONLY_N1, event: { operations: ['web_start_0@n1=1'] } });
  const { repairs, steps } = new Planner({ cib: status.cib, now }).remedy({ resource: 'web', node: 'n1' });
  assert.deepEqual(repairs, ['correct the cause of the failed start on n1']);
  assert.deepEqual(steps, [{ verb: 'cleanup', subject: 'web', node: 'n1' }]);
});

for (const [count, end] of [
  [5, /from n4\.$/],
  [9, /and 3 more reasons\.$/],
] as const)
  test(`a forgotten ban comes before ${count - 2} configured ones`, () => {
    const bans = Array.from({ length: count - 2 }, (_, i) => `location never${i} web -inf: n${i + 2}`);
    const forgotten = `location cli-ban-web-on-n${count} web -inf: n${count}`;
    const [{ details }] = judgeFailovers(startNodes(count, [WEB, ...bans, forgotten].join('\n')));
    assert.match(details, /^Cause: location constraint cli-ban-web/);
    assert.match(details, end);
  });

test('a preference by connectivity names the node that has lost its connection', () => {
  const running = `${WEB}; primitive ping ocf:pacemaker:ping params host_list=g; clone pings ping; location up web rule 100: pingd gt 0`;
  const edit = (xml: string) => xml.replace('name="pingd" value="1"', 'name="pingd" value="0"');
  assert.match(askWhy(runScenario({ running, edit })), /has not reported a full connection on n1/);
  assert.doesNotMatch(askWhy(runScenario({ running })), /full connection/);
});

test('the state in maintenance is only the last known one', () => {
  const ask = (meta: string) =>
    askWhy(runScenario({ running: `${WEB}; group site web`, change: `group site web meta ${meta}` }));
  assert.match(ask('maintenance=true'), /last known state/);
  assert.doesNotMatch(ask('is-managed=false'), /last known state/);
});

test('the remedy for a member ends the maintenance of its group', () =>
  assert.match(
    askWhy(runScenario({ running: `${WEB}; group site web meta maintenance=true` })),
    /To change this: set maintenance=false for site/,
  ));

const PAIR = `${WEB}; primitive ip Dummy`;
const NOWHERE = 'rule -inf: defined #uname';

test('a healthy resource gets no advice', () => {
  const running = `${PAIR}; colocation with-ip inf: web ip; location home web 5: n2`;
  assert.doesNotMatch(askWhy(runScenario({ running })), /To change this/);
});

for (const tie of ['colocation tie inf: web ip', 'order tie Mandatory: ip web'])
  test(`a remedy keeps the ${tie}`, () => {
    const running = `${PAIR}; ${tie}; location off ip ${NOWHERE}`;
    assert.match(askWhy(runScenario({ running })), /To change this: delete constraint off\n/);
  });

test('a remedy keeps the ban of a restore', () => {
  const running = `${WEB}; location cli-restore-web-on-n1 web ${NOWHERE}`;
  assert.doesNotMatch(askWhy(runScenario({ running })), /To change this/);
});

test('a remedy names the service that it stops', () => {
  const running = `${WEB} meta target-role=Stopped; primitive ip Dummy; colocation apart -inf: ip web; node 2: n2 attributes standby=on`;
  assert.match(askWhy(runScenario({ running })), /Warning: this stops ip$/);
});

test('the cleanup of a failed stop has a warning', () => {
  const plan = runScenario({
    running: `${WEB}; property stonith-enabled=false`,
    event: { operations: ['web_stop_0@n1=1'] },
  });
  assert.match(askWhy(plan), /Warning: first check that the failed stop has left no process/);
});

test('a remedy clears the failures of a clone once for a node', () => {
  const plan = runScenario({
    running: `${PAIR}; clone ips ip; colocation c inf: web ips`,
    change: `${WEB} meta target-role=Stopped`,
    event: { operations: ['ip_start_0@n1=1', 'ip_start_0@n2=1'] },
  });
  assert.deepEqual(askWhy(plan).match(/failures of \S+ on n1/g), ['failures of ip on n1']);
});

for (const [dates, end] of [
  ['spec hours=0-5', /ends at 2026-01-01 06:00:00.*cluster-recheck-interval\n/],
  ['spec minutes=0-9', /ends at 2026-01-01 00:10:00/],
  ['lt 2026-03-01', /ends at 2026-03-01 00:00:00[^,]*?\n/],
  ['gt 2025-01-01', /bans web from n1\n/],
] as const)
  test(`the end of a ban by "date ${dates}"`, () => {
    const answer = askWhy(runScenario({ running: `${WEB}; location night web rule -inf: date ${dates}` }));
    assert.match(answer, /^web is not running and cannot start now/);
    assert.match(answer, end);
  });

const IN_MAINTENANCE = { running: WEB, change: 'node 1: n1 attributes maintenance=on' };
const stopNode = (xml: string) =>
  xml.replace(
    /<node_state id="1"[^>]*>/,
    '<node_state id="1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="down">',
  );

test('the end of a maintenance announces the fencing of a node that has left in it', () => {
  const listRisks = ({ status: { cib } }: Schedule) =>
    new Planner({ cib, now })
      .plan({ update: 'node 1: n1 attributes maintenance=off' })
      .risks.flatMap(({ kind, message }) => (kind === 'protection' ? message : []));
  assert.deepEqual(listRisks(runScenario({ ...IN_MAINTENANCE, edit: stopNode })), [
    'with this, the cluster fences n1',
  ]);
  assert.doesNotMatch(listRisks(runScenario(IN_MAINTENANCE)).join(), /fences/);
  assert.doesNotMatch(
    listRisks(runScenario({ running: WEB, event: { nodesFailed: ['n1'] } })).join(),
    /fences/,
  );
});

test('a service on a node that has left in maintenance only may be running', () =>
  assert.match(askWhy(runScenario({ ...IN_MAINTENANCE, edit: stopNode })), /^web may be running on n1/));
