/** Decisions and their order in everyday situations. Pacemaker's `crm_simulate` plans the same changes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertSequence,
  explainSubject,
  listChanges,
  runScenario,
} from '../../../test/support/clusters/scheduler-scenario.ts';

const A = 'primitive a Dummy op monitor interval=10; location on-n1 a 10: n1';
const AB = `${A}; primitive b Dummy; location b-on-n1 b 10: n1`;
const ABC = `${AB}; primitive c Dummy; location c-on-n1 c 10: n1`;
const stop = (id: string) => `location off-${id} ${id} rule -inf: defined #uname`;
const STANDBY = 'node 1: n1 attributes standby=on';
const FAILED_A = { operations: ['a_monitor_10000@n1=1'] };
const onFail = (reaction: string) => A.replace('interval=10', `interval=10 on-fail=${reaction}`);
const promotable = (meta = '') =>
  `primitive db Dummy op monitor interval=10 role=Promoted on-fail=demote op monitor interval=11; clone m db meta promotable=true ${meta};
  node 1: n1 attributes master-db=10; node 2: n2 attributes master-db=5`;
const SERVICE = 'primitive ip Dummy; colocation with-m inf: ip m:Promoted; order after-m m:promote ip:start';
const BLOCKED_GROUP = `${A}; ${stop('a')}; primitive b Dummy; primitive c Dummy; group g b c; location g-on-n1 g 10: n1; order o a g`;
const SWITCHOVER = 'node 2: n2 attributes master-db=5000';
const REMOTE = `primitive far ocf:pacemaker:remote params reconnect_interval=0 op monitor interval=10; location far-n1 far 10: n1;
  primitive a Dummy; location on-far a 10: far`;
const GUEST = `primitive vm Dummy meta remote-node=guest op monitor interval=10; location vm-n1 vm 10: n1;
  primitive a Dummy; location in-guest a 10: guest`;
const bundle = (options: string) =>
  `primitive app Dummy; bundle box docker image=x ${options} network control-port=3121 primitive app`;
const CLONES = 'primitive p Dummy op monitor interval=10; primitive q Dummy; clone cp p; order o cp cq';

const SCENARIOS = {
  'a failed resource is recovered on its node': {
    running: A,
    event: FAILED_A,
    changes: 'Recover a n1',
    sequences: ['a_stop@n1 < a_start@n1 < a_monitor_10000@n1'],
  },
  'a resource leaves its node at the migration threshold': {
    running: `${A}; rsc_defaults migration-threshold=1`,
    event: FAILED_A,
    changes: 'Recover a n1 n2',
  },
  'on-fail=block leaves a failed resource alone': { running: onFail('block'), event: FAILED_A, changes: '' },
  'on-fail=stop keeps a failed resource stopped': {
    running: onFail('stop'),
    event: FAILED_A,
    changes: 'Stop a n1',
  },
  'on-fail=standby moves all resources away': {
    running: `${onFail('standby')}; primitive b Dummy; location l b 10: n1`,
    event: FAILED_A,
    changes: 'Move b n1 n2; Recover a n1 n2',
  },
  'on-fail=fence fences the node before the start elsewhere': {
    running: onFail('fence'),
    event: FAILED_A,
    changes: 'Fence n1; Recover a n1 n2',
    sequences: ['stonith@n1 < a_start@n2'],
  },
  'a failed stop fences the node': {
    running: A,
    event: { operations: ['a_stop_0@n1=1'] },
    changes: 'Fence n1; Recover a n1 n2',
    sequences: ['stonith@n1 < a_start@n2'],
  },
  'without fencing, a failed stop blocks the start elsewhere': {
    running: `${A}; property stonith-enabled=false`,
    event: { operations: ['a_stop_0@n1=1'] },
    changes: '',
  },
  'without quorum, resources stop': { running: A, event: { quorum: false }, changes: 'Stop a n1' },
  'a node in maintenance keeps its resources': {
    running: A,
    change: `node 1: n1 attributes maintenance=true; ${stop('a')}`,
    changes: '',
  },
  'resources leave an unhealthy node': {
    running: `${A}; property node-health-strategy=migrate-on-red`,
    change: 'node 1: n1 attributes #health-disk=red',
    changes: 'Move a n1 n2',
  },
  'a revoked ticket stops its resource': {
    running: `${A}; rsc_ticket k site: a loss-policy=stop`,
    tickets: ['site'],
    event: { ticketsRevoked: ['site'] },
    changes: 'Stop a n1',
  },
  'a revoked ticket with loss-policy=fence fences the node of its resource': {
    running: `${A}; rsc_ticket k site: a loss-policy=fence`,
    tickets: ['site'],
    event: { ticketsRevoked: ['site'] },
    changes: 'Fence n1; Stop a n1',
  },
  'a revoked ticket with loss-policy=freeze leaves its resource running': {
    running: `${A}; rsc_ticket k site: a loss-policy=freeze`,
    tickets: ['site'],
    event: { ticketsRevoked: ['site'] },
    changes: '',
  },
  'a ticket in standby stops all resources of its set': {
    running: `${AB}; rsc_ticket k site: a b loss-policy=fence`,
    tickets: ['site'],
    event: { ticketsStandby: ['site'] },
    changes: 'Stop a n1; Stop b n1',
  },
  'an ordered set restarts the members after the failed one, in order': {
    running: `${ABC}; order o a b c`,
    event: FAILED_A,
    changes: 'Recover a n1; Restart b n1; Restart c n1',
    sequences: ['c_stop@n1 < b_stop@n1 < a_stop@n1 < a_start@n1 < b_start@n1 < c_start@n1'],
  },
  'a resource after a set needs all its members': {
    running: `${ABC}; order o ( a b ) c`,
    change: stop('a'),
    changes: 'Stop a n1; Stop c n1',
  },
  'with require-all=false, one member of the set is enough': {
    running: `${ABC}; order o [ a b ] c`,
    change: stop('a'),
    changes: 'Stop a n1',
  },
  'an asymmetrical ordering does not stop the later resource': {
    running: `${AB}; order o a b symmetrical=false`,
    change: stop('a'),
    changes: 'Stop a n1',
  },
  'serialized resources do not start at the same time': {
    running: `${AB}; order o Serialize: a b`,
    change: STANDBY,
    changes: 'Move a n1 n2; Move b n1 n2',
    sequences: ['a_start@n2 < b_start@n2'],
  },
  'in a colocated set, the later members need the earlier ones': {
    running: `${ABC}; colocation k inf: a b c`,
    change: stop('b'),
    changes: 'Stop b n1; Stop c n1',
  },
  'a colocated set follows the next set': {
    running: `${ABC}; colocation k inf: ( a b ) c`,
    change: 'location ban c -inf: n1',
    changes: 'Move a n1 n2; Move b n1 n2; Move c n1 n2',
  },
  'a constraint on a tag applies to each of its resources': {
    running: `${ABC}; tag t a b`,
    change: 'order o c t; location ban t -inf: n1',
    changes: 'Move a n1 n2; Move b n1 n2',
  },
  'a constraint on a template applies to each of its primitives': {
    running: `${A}; rsc_template t Dummy; primitive b @t; primitive c @t; colocation k inf: t a; order o a t`,
    change: stop('a'),
    changes: 'Stop a n1; Stop b n1; Stop c n1',
    sequences: ['b_stop@n1 < a_stop@n1', 'c_stop@n1 < a_stop@n1'],
  },
  'a pattern selects resources by their ids': {
    running: ABC,
    change: 'location ban /^[ac]$/ -inf: n1',
    changes: 'Move a n1 n2; Move c n1 n2',
  },
  'a group stops backwards and starts forwards': {
    running: `${AB}; group g a b`,
    change: STANDBY,
    changes: 'Move a n1 n2; Move b n1 n2',
    sequences: ['b_stop@n1 < a_stop@n1 < a_start@n2 < b_start@n2'],
  },
  'a switchover demotes before it promotes, and moves the service': {
    running: `${promotable()}; ${SERVICE}`,
    change: SWITCHOVER,
    changes: 'Demote db:0 n1; Move ip n1 n2; Promote db:1 n2',
    sequences: ['ip_stop@n1 < db_demote@n1 < db_promote@n2 < ip_start@n2'],
  },
  'the node of a lost primary is fenced before the promotion': {
    running: `${promotable()}; ${SERVICE}`,
    event: { nodesFailed: ['n1'] },
    changes: 'Fence n1; Move ip n1 n2; Promote db:1 n2; Stop db:0 n1',
    sequences: ['stonith@n1 < db_promote@n2 < ip_start@n2'],
  },
  'notifications surround a demotion and a promotion': {
    running: promotable('notify=true'),
    change: SWITCHOVER,
    changes: 'Demote db:0 n1; Promote db:1 n2',
    sequences: [
      'db_pre_notify_demote@n2 < db_demote@n1 < db_post_notify_demote@n2 < db_pre_notify_promote@n1 < db_promote@n2 < db_post_notify_promote@n1',
    ],
  },
  'the remaining instance is notified after the fencing of the primary': {
    running: promotable('notify=true'),
    event: { nodesFailed: ['n1'] },
    changes: 'Fence n1; Promote db:1 n2; Stop db:0 n1',
    sequences: ['stonith@n1 < db_post_notify_stop@n2 < db_promote@n2'],
  },
  'no-quorum-policy=demote demotes and keeps the instances': {
    running: `${promotable()}; property no-quorum-policy=demote`,
    event: { quorum: false },
    changes: 'Demote db:0 n1',
  },
  'a revoked ticket with loss-policy=demote demotes the primary': {
    running: `${promotable()}; rsc_ticket k site: m:Promoted loss-policy=demote`,
    tickets: ['site'],
    event: { ticketsRevoked: ['site'] },
    changes: 'Demote db:0 n1',
  },
  'a database that is colocated with a blocked group is neither started nor promoted': {
    running: '',
    change: `${BLOCKED_GROUP}; ${promotable('clone-max=1')}; colocation with-g inf: m g`,
    changes: 'Promote db:0 n1 blocked; Start b n1 blocked; Start c n1 blocked',
  },
  'a resource is blocked after one that is colocated with a blocked group': {
    running: '',
    change: `${BLOCKED_GROUP}; primitive d Dummy; primitive e Dummy; location e-on-n1 e 10: n1; colocation with-g inf: d g; order p d e`,
    changes: 'Start b n1 blocked; Start c n1 blocked; Start d n1 blocked; Start e n1 blocked',
  },
  'a ban of the promoted role causes a switchover': {
    running: promotable(),
    change: 'location ban m role=Promoted -inf: n1',
    changes: 'Demote db:0 n1; Promote db:1 n2',
  },
  'an interleaved clone restarts only the instance on the same node': {
    running: `${CLONES}; clone cq q meta interleave=true`,
    event: { operations: ['p_monitor_10000@n1=1'] },
    changes: 'Recover p:0 n1; Restart q:0 n1',
    sequences: ['q_stop@n1 < p_stop@n1 < p_start@n1 < q_start@n1'],
  },
  'a clone without interleave restarts all its instances': {
    running: `${CLONES}; clone cq q`,
    event: { operations: ['p_monitor_10000@n1=1'] },
    changes: 'Recover p:0 n1; Restart q:0 n1; Restart q:1 n2',
  },
  'a resource stops below the clone-min of its clone': {
    running: `${A}; primitive p Dummy; clone cp p meta clone-min=2; order o cp a`,
    change: 'location ban cp -inf: n2',
    changes: 'Stop a n1; Stop p:1 n2',
  },
  'a remote connection moves, and its resources stay': {
    running: REMOTE,
    change: 'location ban far -inf: n1',
    changes: 'Migrate far n1 n2',
  },
  'resources leave a remote node before its connection stops': {
    running: REMOTE,
    change: stop('far'),
    changes: 'Move a far n1; Stop far n1',
    sequences: ['a_stop@far < far_stop@n1'],
  },
  'a remote node with a failed connection is fenced': {
    running: REMOTE,
    event: { operations: ['far_monitor_10000@n1=1'] },
    changes: 'Fence far; Move a far n2; Recover far n1',
    sequences: ['stonith@far < a_start@n2'],
  },
  'the resources of a guest node restart with its failed machine': {
    running: GUEST,
    event: { operations: ['vm_monitor_10000@n1=1'] },
    changes: 'Fence guest; Recover a guest; Recover vm n1; Restart guest n1',
    sequences: ['vm_stop@n1 < vm_start@n1 < guest_start@n1 < a_start@guest'],
  },
  'a bundle starts its container, its connection and then its primitive': {
    running: '',
    change: bundle('replicas=1'),
    changes: 'Start app:0 box-0; Start box-0 n1; Start box-docker-0 n1',
    sequences: ['box-docker-0_start@n1 < box-0_start@n1 < app:0_start@box-0'],
  },
  'a bundle stops from the inside, after the resources that follow it': {
    running: `${bundle('replicas=1')}; ${A}; order o box a; colocation k inf: a box`,
    change: stop('box'),
    changes: 'Stop a n1; Stop app:0 box-0; Stop box-0 n1; Stop box-docker-0 n1',
    sequences: ['a_stop@n1 < app_stop@box-0 < box-0_stop@n1 < box-docker-0_stop@n1'],
  },
  'a clone that is interleaved with a bundle stops where the bundle does': {
    running: `${bundle('replicas=2')}; primitive q Dummy; clone cq q meta interleave=true; order o box cq; colocation k inf: cq box`,
    change: 'location ban box -inf: n2',
    changes: 'Stop app:1 box-1; Stop box-1 n2; Stop box-docker-1 n2; Stop q:1 n2',
  },
};

for (const [title, { changes, sequences = [], ...scenario }] of Object.entries(SCENARIOS)) {
  test(title, () => {
    const result = runScenario(scenario);
    assert.equal(listChanges(result), changes);
    for (const sequence of sequences) assertSequence(result, sequence);
  });
}

/** For some of the scenarios: parts of the answers of `--why`, by resource or action. */
const REASONS = {
  'a failed resource is recovered on its node': {
    a_stop_0: /failed and must be recovered.*monitor of a on n1 returned 'error'/,
    a_monitor_10000: /operation a-monitor-10 requires.*start of a on n1/,
  },
  'a resource leaves its node at the migration threshold': { a: /fail count 1, migration-threshold 1/ },
  'on-fail=block leaves a failed resource alone': { a: /is blocked.*monitor of a on n1 returned/ },
  'on-fail=standby moves all resources away': { b: /n1 is in standby after a failure/ },
  'a failed stop fences the node': { a: /n1 is unclean.*stop of a on n1 returned.*n1 cannot be fenced/ },
  'without quorum, resources stop': { a: /no quorum/ },
  'resources leave an unhealthy node': { a: /#health-disk=red/, a_start_0: /moves from n1 to n2.*health/ },
  'a revoked ticket stops its resource': { a: /ticket site, which is not granted/ },
  'a ticket in standby stops all resources of its set': { b: /ticket site, which is in standby/ },
  'an ordered set restarts the members after the failed one, in order': {
    b_stop_0: /start of a on n1 requires it \(order constraint o/,
    a_stop_0: /after: stop of b on n1/,
  },
  'a resource after a set needs all its members': {
    c: /start of a is not possible \(order constraint o\).*off-a/,
  },
  'a colocated set follows the next set': { a: /must run with c.*constraint ban bans c from n1/ },
  'a switchover demotes before it promotes, and moves the service': {
    'db:1': /promotion score of 5000 on n2/,
    ip: /must run with m in role Promoted/,
    'db:1_promote_0': /promot.* on n2 is planned/,
  },
  'a resource stops below the clone-min of its clone': { a: /enough resources.*bans cp from n2/ },
  'a remote connection moves, and its resources stay': {
    far_migrate_to_0: /live migration.*bans far from n1/,
  },
  'a remote node with a failed connection is fenced': { a_start_0: /remote connection to far is not active/ },
  'the resources of a guest node restart with its failed machine': {
    guest_start_0: /start of vm on n1 requires it/,
  },
  'a bundle starts its container, its connection and then its primitive': {
    'box-docker-0_monitor_0': /state of box-docker-0 on n1 is unknown/,
    'app:0_start_0': /from Stopped to Started/,
  },
};

test('the explanations name the causes', () => {
  for (const [title, reasons] of Object.entries(REASONS)) {
    const result = runScenario(SCENARIOS[title]);
    for (const [subject, reason] of Object.entries(reasons))
      assert.match(explainSubject(result, subject), reason, title);
  }
});

test('the drawing shows actions that run in green, and blocked ones dashed in red', () => {
  const { drawing } = runScenario({ running: `${A}; property stonith-enabled=false`, change: STANDBY });
  assert.deepEqual(
    drawing.actions.find(({ name }) => name === 'a_start_0 n2'),
    { name: 'a_start_0 n2', style: 'bold', color: 'green', font: 'black' },
  );
  assert.ok(
    drawing.edges.some(
      ({ from, to, style }) => `${from}, ${to}, ${style}` === 'a_stop_0 n1, a_start_0 n2, bold',
    ),
  );
  const blocked = runScenario({ running: A, event: { nodesFailed: ['n1'], quorum: false } }).drawing;
  const stop = blocked.actions.find(({ name }) => name === 'a_stop_0 n1');
  assert.deepEqual([stop?.style, stop?.color], ['dashed', 'red']);
});
