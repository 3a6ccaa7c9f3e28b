import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  explainSubject,
  runScenario,
  type Scenario,
} from '../../../../test/support/clusters/scheduler-scenario.ts';
import { RemedySearch } from '../../rehearsal/find-remedy.ts';
import { explain } from '../../scheduler/explain/explain.ts';
import { answerLines, describeAnswer } from './answer.ts';

const dummy = (id: string, rest = '') => `primitive ${id} ocf:pacemaker:Dummy ${rest}`;
const A = `${dummy('a', 'op monitor interval=10')}; location home a 100: n1`;
const B = dummy('b');
const LOOP = 'order o1 Mandatory: b c; order o2 Mandatory: c b';
const DEVICE = 'primitive power stonith:fence_x params pcmk_host_list="n1 n2"';
const FAILED_STOP = { operations: ['a_stop_0@n1=1'] };
const PROMOTABLE = `primitive db ocf:pacemaker:Stateful; clone m db meta promotable=true; ${dummy('ip')}; colocation c inf: ip m:Promoted`;
const SCORED = `${PROMOTABLE}; node 1: n1 attributes master-db=10; node 2: n2 attributes master-db=5`;
const LETTERS = [...'abcdefghijkl'];
const MANY = LETTERS.map(id => dummy(id)).join(';');

/** Replaces the start of `a` by an operation that began 58 s ago. */
const makePending = (operation: string) => (xml: string) =>
  xml.replace(/<lrm_rsc_op id="a_last_0"[^>]*operation="start"[^>]*>/, record =>
    record
      .replaceAll('start', operation)
      .replace('op-status="0"', 'op-status="-1"')
      .replace(/call-id="\d+"/, 'call-id="-1"')
      .replace(/last-rc-change="(\d+)"/, (_, time) => `last-rc-change="${time - 58}"`),
  );

const addThirdNode = (state: string) => (xml: string) =>
  xml
    .replace('</nodes>', '<node id="3" uname="n3"/></nodes>')
    .replace('</status>', `<node_state id="3" uname="n3" ${state}/></status>`);
const COROSYNC_ONLY = addThirdNode('in_ccm="1767225000" crmd="offline" join="down"');

const INCIDENTS: Readonly<Record<string, Scenario & { readonly answers: Readonly<Record<string, RegExp>> }>> =
  {
    'a failed stop blocks the resource and the stops that wait for it': {
      running: `${dummy('a', 'op stop interval=0 on-fail=block')}; location home a 100: n1; ${B}; order o Mandatory: b a`,
      change: dummy('b', 'meta target-role=Stopped'),
      event: FAILED_STOP,
      answers: {
        a: /^a is blocked and may still be running on n1.*stop of a on n1 returned 'error'/,
        'a@n2': /^a is blocked/,
        b: /^b is running on n2 and must stop there, but cannot.*constraint o\).*stop of a on n1 returned/,
      },
    },
    'a failed stop without fencing': {
      running: `${A}; property stonith-enabled=false`,
      event: FAILED_STOP,
      answers: { a: /^a is blocked.*returned 'error'.*fencing is disabled/ },
    },
    'a failed monitor': {
      running: A,
      event: { operations: ['a_monitor_10000@n1=1'] },
      answers: { a: /^a has failed on n1 and will be restarted.*monitor of a on n1 returned/ },
    },
    'a changed parameter': {
      running: A,
      change: dummy('a', 'params fake=1'),
      answers: { a: /^a is running on n1 and will be restarted.*configuration of a changed/ },
    },
    'a pending stop': {
      running: `${dummy('a')}; location home a 100: n1`,
      change: `${B}; order o Mandatory: a b`,
      edit: makePending('stop'),
      answers: {
        a: /^a is being stopped on n1.*stop of a on n1 has not finished after 58 s/,
        b: /waits for the start of a on n1, because \* stop of a on n1 has not finished/,
      },
    },
    'a pending start': {
      running: `${dummy('a')}; location home a 100: n1`,
      edit: makePending('start'),
      answers: { a: /^a is being started on n1 \* start of a on n1 has not finished after 58 s/ },
    },
    'starts in an order loop': {
      running: A,
      change: `${B}; ${dummy('c')}; ${dummy('d')}; ${LOOP}; order o3 Mandatory: c d`,
      answers: {
        b: /^b is not running and will not be started.*loop \(order constraint o2; order constraint o1\)/,
        d: /^d is not running and will not be started.*constraint o3\), because.*in a loop/,
        b_start_0: /is planned, but cannot begin.*in a loop/,
      },
    },
    'stops in an order loop': {
      running: `${B}; ${dummy('c')}`,
      change: `${LOOP}; ${dummy('b', 'meta target-role=Stopped')}`,
      answers: { b: /^b is running on n1 and must stop there, but cannot.*in a loop/ },
    },
    'a lost node without a fence device': {
      running: A,
      change: B,
      event: { nodesFailed: ['n1'] },
      answers: {
        a: /^a may still be running on n1, and cannot start on n2 until n1 is fenced/,
        'a@n2': /^a may still be running on n1, and cannot start/,
        b: /^b is not running yet and cannot be started on n2 until n1 is fenced.*no fence device/,
      },
    },
    'a lost node whose fencing has not ended': {
      running: `${A}; ${DEVICE}`,
      event: { nodesFailed: ['n1'] },
      answers: { a: /will start on n2 after n1 was fenced.*has not succeeded yet.*--history n1/ },
    },
    'a lost node whose fencing level lacks a device': {
      running: `${A}; ${DEVICE}; primitive pdu stonith:fence_x params pcmk_host_list=n2; fencing_topology n1: power,pdu`,
      event: { nodesFailed: ['n1'] },
      answers: {
        a: /cannot start on n2 until n1 is fenced.*each of its fencing levels has a device .* \(pdu\)/,
      },
    },
    'a start that holds back the recovery of a colocated resource': {
      running: `${A}; ${dummy('b', 'op monitor interval=10')}; ${dummy('c', 'op monitor interval=10')}; colocation with inf: b a; location there c inf: n1`,
      event: { operations: ['b_monitor_10000@n1=7', 'c_monitor_10000@n1=7'] },
      edit: makePending('start'),
      answers: {
        b: /^b has failed on n1 and will be restarted.*b waits for the start of a on n1, .* after 58 s/,
        c: /^c has failed on n1 and will be restarted(?!.*waits)/,
      },
    },
    'a migration between its two steps': {
      running: `${dummy('a', 'meta allow-migrate=true')}; location home a 100: n1`,
      change: 'location away a -inf: n1',
      edit: xml =>
        xml.replace(/<lrm_rsc_op id="a_last_0"[^>]*operation="start"[^>]*>/, record =>
          record
            .replaceAll('start', 'migrate_to')
            .replace(' call-id', ' migrate_source="n1" migrate_target="n2" call-id'),
        ),
      answers: { a: /^a is being migrated on n1 and will run only on n2/ },
    },
    'a probe that has not ended': {
      running: dummy('a', 'meta target-role=Stopped'),
      edit: xml => xml.replace(/(<lrm_rsc_op id="a_last_0"[^>]*)op-status="0"/, '$1op-status="-1"'),
      answers: { a: /^a is being probed on n\d/ },
    },
    'a stopped resource in a minority': {
      running: `${B}; location nowhere b rule -inf: defined #uname`,
      event: { nodesFailed: ['n1'], quorum: false },
      answers: {
        b: /^b is not running in this partition and will not be started here/,
        'b@n2': /^b will not run on n2 or any other node of this partition/,
      },
    },
    'a recovery in a frozen minority': {
      running: `${A}; property no-quorum-policy=freeze`,
      event: { nodesFailed: ['n2'], quorum: false, operations: ['a_monitor_10000@n1=7'] },
      answers: {
        a: /^a has failed on n1 and will be restarted, unless it may be active outside this partition/,
      },
    },
    'an ignored failure': {
      running: `${dummy('a', 'op monitor interval=10 on-fail=ignore')}; location home a 100: n1`,
      event: { operations: ['a_monitor_10000@n1=7'] },
      answers: { a: /^a counts as running on n1 despite a failure \(on-fail=ignore\)/ },
    },
    'a member without Pacemaker delays a move and prevents a start': {
      running: A,
      change: `location away a -inf: n1; ${B}`,
      edit: COROSYNC_ONLY,
      answers: {
        a: /^a is running on n1 and cannot move to n2 until n3 has joined \* n3 has not finished joining/,
        b: /^b is not running and cannot start now.*n3 has not finished joining/,
      },
    },
    'a joining node delays a stop': {
      running: A,
      change: dummy('a', 'meta target-role=Stopped'),
      edit: addThirdNode('in_ccm="true" crmd="online" join="pending" expected="member"'),
      answers: { a: /will be stopped .* n3 has not finished joining/ },
    },
    'a stop without quorum': {
      running: A,
      event: { quorum: false },
      answers: { a_stop_0: /^stop of a on n1 is planned \* the partition has no quorum$/ },
    },
    'a clone without promotion scores': {
      running: PROMOTABLE,
      answers: {
        ip: /m will not be promoted, because.*on n1: its agent has set no promotion score.*on n2: its agent/,
      },
    },
    'a clone with a primary': {
      running: SCORED,
      answers: { m: /^db:0 is running on n1 \(Promoted\).*db:1 is not promoted on n2: m has promoted-max=1/ },
    },
    'a ban of the primary': {
      running: SCORED,
      change: 'location l m role=Promoted -inf: n1',
      answers: {
        m: /\(Promoted\) and will be demoted.*l bans m in role Promoted from n1.*on n2 and will be promoted/,
        'db:0_demote_0': /l bans m in role Promoted from n1/,
      },
    },
    'a clone that must stay unpromoted': {
      running: SCORED,
      change: 'clone m db meta promotable=true target-role=Unpromoted',
      answers: { ip: /target-role of m is Unpromoted/ },
    },
    'a rule that bans': {
      running: A,
      change: 'location conn a rule -inf: not_defined pingd or pingd lte 0; node 1: n1 attributes pingd=0',
      answers: { a: /from n1, where pingd is 0.*from n2, where pingd is not set/ },
    },
    'a rule that does not allow': {
      running: `${B}; property symmetric-cluster=false; location conn b rule 10: pingd gt 0; node 1: n1 attributes pingd=0`,
      answers: { b: /conn is not satisfied on n1, where pingd is 0/ },
    },
    'too little capacity': {
      running: `property placement-strategy=utilization; node 1: n1 utilization cpu=4; ${dummy('a', 'utilization cpu=3')}`,
      change: dummy('b', 'utilization cpu=3'),
      answers: { b: /n1 has too little free capacity for b \(utilization; cpu: 3 needed, 1 of 4 free\)/ },
    },
    'a long chain of orders': {
      running: `${MANY}; order o Mandatory: ${LETTERS.join(' ')}`,
      change: dummy('a', 'meta target-role=Stopped'),
      answers: { l: /target-role of a is Stopped/ },
    },
    'a long group': {
      running: `${MANY}; group all ${LETTERS.join(' ')}`,
      change: dummy('a', 'meta target-role=Stopped'),
      answers: { l: /target-role of a is Stopped/ },
    },
  };

for (const [title, { answers, ...scenario }] of Object.entries(INCIDENTS)) {
  test(`the answers for ${title}`, () => {
    const result = runScenario(scenario);
    for (const [subject, answer] of Object.entries(answers))
      assert.match(explainSubject(result, subject), answer);
  });
}

function formatRemedy(scenario: Scenario, resource: string): string {
  const result = runScenario(scenario);
  const question = resource.includes('_')
    ? { about: 'action', key: resource }
    : { about: 'resource', resource };
  const [explanation] = explain(result, question);
  const remedy = new RemedySearch({ cib: result.status.cib, now: result.status.now }).advise(explanation);
  const text = answerLines(describeAnswer(explanation, remedy), { scores: false }).join('\n');
  return text.slice(text.search(/To change this|Warning/));
}

const FILESYSTEM = `${B}; primitive fs ocf:heartbeat:Filesystem`;
const NOWHERE = 'rule -inf: defined #uname';

test('a remedy prefers a change that keeps the constraint with the storage', () => {
  const running = `${FILESYSTEM}; colocation with-fs inf: b fs; location off fs ${NOWHERE}`;
  assert.match(formatRemedy({ running }, 'b'), /^To change this: delete constraint off\n *Result: [^\n]*$/);
});

for (const [protection, running, resource, warning] of [
  [
    'a connectivity rule',
    `${B}; location conn b rule -inf: not_defined pingd`,
    'b',
    /conn tests the connectivity/,
  ],
  ['a colocation with a primary', PROMOTABLE, 'ip', /c ties a service to m/],
  [
    'an order with storage',
    `${FILESYSTEM}; order first Mandatory: [ fs ] b; order loop Mandatory: b fs`,
    'b',
    /ties a service to the storage fs/,
  ],
  [
    'a constraint of DRBD',
    `${B}; location drbd-fence-by-handler-r0 b ${NOWHERE}`,
    'b',
    /outdated DRBD replica/,
  ],
] as const) {
  test(`the deletion of ${protection} is no remedy, and gets a warning`, () => {
    const text = formatRemedy({ running }, resource);
    assert.match(text, /^Warning: /);
    assert.match(text, warning);
  });
}

test('the end of the maintenance mode is no remedy while a service may still run on a stopped node', () => {
  const stopNode = (xml: string) =>
    xml.replace(
      /<node_state id="1"[^>]*>/,
      '<node_state id="1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="down">',
    );
  const listRemedies = (edit: (xml: string) => string) => {
    const present = runScenario({
      running: A,
      change: 'property maintenance-mode=true stonith-enabled=false',
      edit,
    });
    const [explanation] = explain(present, { about: 'resource', resource: 'a', node: 'n2' });
    const { cib, now } = present.status;
    const { remedies } = new RemedySearch({ cib, now }).advise(explanation);
    return remedies.map(({ changes }) => changes.map(({ kind }) => kind).join());
  };
  const withoutRecords = (xml: string) => xml.replace(/<lrm id="1".*?<\/lrm>/s, '');
  assert.deepEqual(
    listRemedies(xml => withoutRecords(stopNode(xml))),
    ['set-option'],
  );
  assert.deepEqual(listRemedies(stopNode), []);
});

test('a remedy starts the service last, so that it does not settle on another node first', () => {
  const running = 'primitive c ocf:pacemaker:Dummy meta target-role=Stopped';
  const present = runScenario({
    running: `${running}; location home c 50: n2`,
    event: { nodesDown: ['n2'] },
  });
  const [explanation] = explain(present, { about: 'resource', resource: 'c', node: 'n2' });
  const { cib, now } = present.status;
  const [{ changes }] = new RemedySearch({ cib, now }).advise(explanation).remedies;
  assert.equal(changes.at(-1).name, 'target-role');
  assert.equal(changes[0].kind, 'node-online');
});

test('the grant of a ticket is a remedy with a warning', () => {
  const text = formatRemedy({ running: `${B}; rsc_ticket needs site: b` }, 'b');
  assert.match(text, /^To change this: grant ticket site\n.*\n *Warning: if another site holds ticket site/);
});

for (const [exitStatus, remedy] of [
  [
    1,
    /^To change this: correct the cause of the failed start on n1, then clear the failures of a on n1\n *Result: a can run on n1, if that cause is gone/,
  ],
  [5, /^To change this: install or repair what the agent of a needs on n1, then clear its failures there\n/],
  [6, /^To change this: correct the parameters of a, which its agent rejects\n *Result: a can run on n1/],
] as const) {
  test(`the remedy after a start with the exit status ${exitStatus}`, () => {
    const running = `${dummy('a')}; location off a -inf: n2`;
    const event = { operations: [`a_start_0@n1=${exitStatus}`] };
    assert.match(formatRemedy({ running, event }, 'a'), remedy);
  });
}

test('a rule on the attribute of a ping resource is kept, whatever the name of the attribute', () => {
  const running = `${B}; primitive p ocf:pacemaker:ping params name=uplink; clone ps p; location conn b rule -inf: not_defined uplink or uplink lt 1`;
  const edit = text => text.replaceAll('name="uplink" value="1"', 'name="uplink" value="0"');
  assert.match(
    formatRemedy({ running, edit }, 'b'),
    /^To change this: repair the network of n\d or its switch or gateway, so that uplink returns to 1\n[^\n]*$/,
  );
});

test('the remedies for a blocked resource and for an order loop', () => {
  const blocked = { running: `${A}; property stonith-enabled=false`, event: FAILED_STOP };
  assert.match(formatRemedy(blocked, 'a'), /clear the failures of a on n1/);
  assert.match(
    formatRemedy({ running: `${B}; ${dummy('c')}; ${LOOP}` }, 'b'),
    /delete constraint (o[12]).*if the service needs \1, delete another/s,
  );
});

const CLONES = `${dummy('a', 'op monitor interval=10')}; clone base a; ${B}; order o Mandatory: base top`;

for (const top of ['clone top b', `${dummy('c')}; group g b c; clone top g`]) {
  test(`the remedy for a restart at the return of a node is interleave: ${top}`, () => {
    const scenario = {
      running: `${CLONES}; ${top}; node 2: n2 attributes standby=on`,
      change: 'node 2: n2 attributes standby=off',
    };
    assert.match(
      explainSubject(runScenario(scenario), 'b:0'),
      /will be restarted.*top lacks interleave=true/,
    );
    assert.match(
      formatRemedy(scenario, 'b:0'),
      /^To change this: set interleave=true for top\n *Result: b:0 will not be restarted$/,
    );
    assert.match(formatRemedy(scenario, 'b:0_stop_0'), /^To change this: set interleave=true for top\n/);
  });
}

test('interleave is no reason on the node on which the other clone restarts', () => {
  const plan = runScenario({
    running: `${CLONES}; clone top b`,
    event: { operations: ['a_monitor_10000@n1=1'] },
  });
  assert.match(explainSubject(plan, 'b:0'), /^b:0 is running on n1 and will be restarted(?!.*interleave)/);
  assert.match(explainSubject(plan, 'b:1'), /^b:1 is running on n2 and will be restarted.*interleave/);
});
