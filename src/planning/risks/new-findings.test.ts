import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { instant } from '../../core/base/time.ts';
import { judgeFailovers } from '../../core/healing/node-losses.ts';
import { createOverview } from '../../core/health/overview.ts';
import { formatXml } from '../../core/xml/format.ts';
import { Planner } from '../planner.ts';

const now = instant(Date.UTC(2030, 0, 1));
const [WEB, DB] = ['web', 'db'].map(id => `primitive ${id} Dummy op monitor interval=10s`);
const BASE = `node 1: n1; node 2: n2; primitive power stonith:fence_x; ${WEB}; location home web 10: n1`;
const STANDBY = 'node 2: n2 attributes standby=on';
const PING =
  'primitive ping ocf:pacemaker:ping params host_list=g op monitor interval=9s; location l web rule pingd: defined pingd';

/** Statements replace those of `BASE` with the same id. */
const toText = (text: string): string =>
  [...new Map(`${BASE}; ${text}`.split('; ').map(line => [line.split(' ', 2).join(), line])).values()].join(
    '\n',
  );

const plan = (before: string, after: string) =>
  new Planner({ cib: startOnPaper(toText(before), now).cib, now }).plan({
    text: toText(`${before}; ${after}`),
  });

const formatRisks = (before: string, after: string): string => {
  const { problems, risks } = plan(before, after);
  assert.deepEqual(problems, []);
  return risks.flatMap(({ kind, message }) => (kind === 'protection' ? message : [])).join('\n');
};

function formatWarnings(text: string): string {
  const status = startOnPaper(toText(text), now);
  const { problems } = createOverview(status, [], { failovers: judgeFailovers(status) });
  // The line of crm_mon leaves a failover out while a node is in standby.
  return problems
    .filter(({ kind, severity, warns }) => warns || (kind === 'no-failover' && severity === 'attention'))
    .map(problem => problem.text)
    .join('\n');
}

for (const [before, after, finding] of [
  ['', 'primitive power stonith:fence_x params pcmk_host_list=n1', /othing c\w+ fence n2/],
  ['', STANDBY, /web would stay down after the loss of n1/],
  [DB, 'colocation apart -inf: web db', /web would stay down/],
  [
    'node 1: n1 utilization cpu=1; node 2: n2 utilization cpu=1; property placement-strategy=balanced',
    `${WEB} utilization cpu=1; ${DB} utilization cpu=1`,
    /would stay down/,
  ],
  ['', 'primitive web Dummy', /web has no monitor/],
  ['', `${WEB} enabled=false`, /web has no monitor/],
  [DB, 'clone store db meta promotable=true', /db has no monitor for the role Promoted/],
  ['', `${WEB} op stop on-fail=ignore`, /web can run twice after a failed stop/],
  ['', 'rsc_defaults requires=quorum', /web starts before its lost node is fenced/],
  ['', 'location l web resource-discovery=never 0: n2', /l hides a second copy/],
  ['node 3: n3', 'property no-quorum-policy=ignore', /both sides/],
  ['', 'property startup-fencing=false', /without startup-fencing/],
  [
    'primitive power stonith:fence_sbd',
    'property have-watchdog=true stonith-watchdog-timeout=20',
    /disks of sbd/,
  ],
  [PING, 'rsc_defaults resource-stickiness=1', /stickiness of web outweighs l/],
])
  test(`a finding of the health is a risk of the change that adds it, and of no later one: ${after}`, () => {
    assert.equal(formatWarnings(before), '');
    assert.match(formatWarnings(`${before}; ${after}`), finding);
    assert.match(formatRisks(before, after), finding);
    assert.equal(formatRisks(`${before}; ${after}`, 'tag all web'), '');
  });

for (const [title, before, after] of [
  ['a pin', '', 'location l web resource-discovery=never -inf: n2'],
  ['a maintenance', '', 'property maintenance-mode=true'],
  ['a new service during a standby', STANDBY, DB],
  ['a new group during a standby', STANDBY, 'group site web'],
  ['a clone that needs no fencing', '', `${DB}; clone all db meta requires=quorum`],
  ['a standby with a third node', 'node 3: n3', STANDBY],
])
  test(`${title} takes no protection away`, () => assert.equal(formatRisks(before, after), ''));

test('a new resource without a monitor is a warning', () => {
  const { risks, warnings } = plan('', 'primitive db Dummy');
  assert.deepEqual(
    risks.filter(({ kind }) => kind !== 'interruption'),
    [],
  );
  assert.deepEqual(warnings, [{ object: 'db', message: 'it has no monitor, so its failure is not noticed' }]);
});

test('the health warns of a clone that is ordered after a group on a guest', () => {
  const text = `primitive vm Dummy meta remote-node=box; group g web; location l g 99: box; ${DB}; clone all db`;
  assert.match(formatWarnings(`${text}; order o Mandatory: g all`), /all can continue/);
  assert.doesNotMatch(formatWarnings(`${text}; order o Mandatory: web all`), /all can continue/);
});

test('modgroup warns that a member leaves the stop of its group', async context => {
  const { crm, file, takeErrors } = createBench(context);
  writeFileSync(
    file,
    formatXml(startOnPaper(toText(`${DB}; group g db web meta target-role=Stopped`), now).cib),
  );
  assert.ok(await crm('configure', 'modgroup', 'g', 'remove', 'web'));
  assert.match(takeErrors(), /this ends the stop of web/);
});

test('configure load has the limits of apply', async context => {
  const { createShell, takeErrors } = createBench(context);
  for (const text of [`${WEB} params fake=${'x'.repeat(5_000_000)}`, 'node n\n'.repeat(15_001)]) {
    assert.equal(await createShell(text).executeLine('configure load update -'), false);
    assert.match(takeErrors(), /the file is too large/);
  }
});

test('a risk that rests on the check of a node names its finding', () => {
  const stopped = toText(`property cluster-infrastructure=corosync; ${WEB} meta target-role=Stopped`);
  const { cib } = withObstacle(startOnPaper(stopped, now), 'web', 'n2', '/bin/web is missing');
  const { risks } = new Planner({ cib, now }).plan({ update: `${WEB} meta target-role=Started` });
  assert.match(
    risks.map(({ message }) => message).join(),
    /loss of n1: \/bin\/web is missing on n2 \(at the last check\)/,
  );
});
