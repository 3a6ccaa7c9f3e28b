import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { withHealingNotes } from '../cib/healing-notes.ts';
import { sectionOf } from '../cib/sections.ts';
import { element } from '../xml/element.ts';
import { listActions } from './continuation.ts';
import { createPendingAction, findHeldActions } from './held-actions.ts';

const dummies = (...ids: string[]) =>
  ids.map(id => `primitive ${id} Dummy op monitor interval=10s`).join(';');
const BASE = `${dummies('slow', 'web', 'other')}; location web-home web 100: n1; rsc_defaults resource-stickiness=1000`;
const CRASH = { operations: ['web_monitor_10000@n1=7'] };

const getConfiguration = ({ status }) => sectionOf(status.cib, 'configuration');

/** `start slow n2`, or `off n2`, `on n2`, `do_shutdown n2`. */
function parseAction(text: string) {
  const [operation, resource, node, routerNode] = text.split(' ');
  if (node !== undefined) return { ...createPendingAction({ operation, resource, node }), routerNode };
  return {
    kind: 'crm_event',
    id: 0,
    operation: operation === 'do_shutdown' ? operation : 'stonith',
    node: { name: resource },
    attributes: [['CRM_meta_stonith_action', operation]],
  };
}

/** The subjects of the actions that proceed, and of those that are held. */
function split(scenario, action = 'start slow n2', situation = {}) {
  const result = runScenario(scenario);
  const { synapses } = result.graph;
  const inFlight = [typeof action === 'string' ? parseAction(action) : action];
  const held = findHeldActions(synapses, { inFlight, configuration: getConfiguration(result), ...situation });
  const list = (isHeld: boolean) => {
    const actions = listActions(synapses).filter(
      ({ id, kind }) => kind !== 'pseudo_event' && held.has(id) === isHeld,
    );
    return [...new Set(actions.map(({ resource, operation }) => resource?.id ?? operation))].sort().join(' ');
  };
  return { proceeds: list(false), held: list(true) };
}

const PROCEEDS = { proceeds: 'web', held: '' };
const HELD = { proceeds: '', held: 'web' };

test('an unconnected resource proceeds, on any node', () => {
  for (const node of ['n1', 'n2'])
    assert.deepEqual(split({ running: BASE, event: CRASH }, `start slow ${node}`), PROCEEDS);
});

for (const [name, link] of Object.entries({
  'an ordering': 'order o Mandatory: slow web',
  'an optional ordering in the other direction': 'order o Optional: web slow',
  'a serialization': 'order o Serialize: web slow',
  'a colocation of any score': 'colocation c -5: slow web',
  'a chain through a third resource': 'order o Optional: slow other; colocation c 5: other web',
  'a set': 'order o Optional: ( slow other ) web',
  'a tag': 'tag storage slow other; order o Optional: storage web',
  'a group': 'group g slow web',
  'an ordering with its group': 'group g slow other; order o Optional: g web',
  'an ordering with its clone': 'clone copies slow; order o Optional: copies web',
}))
  test(`${name} holds a resource`, () =>
    assert.deepEqual(split({ running: `${BASE}; ${link}`, event: CRASH }), HELD));

test('a template connects only through a constraint', () => {
  const running = `${BASE}; rsc_template t Dummy; primitive one @t; primitive two @t`;
  assert.deepEqual(split({ running, event: CRASH }, 'start one n2'), PROCEEDS);
  assert.deepEqual(
    split({ running: `${running}; order o Optional: t web`, event: CRASH }, 'start one n2'),
    HELD,
  );
});

test('a common tag, location or ticket connects nothing', () => {
  const running = `${BASE}; tag all slow web; location l all 5: n1; rsc_ticket t site: slow web`;
  assert.deepEqual(split({ running, tickets: ['site'], event: CRASH }), PROCEEDS);
});

test('a deleted constraint holds until the action that was planned with it has ended', () => {
  const earlierConfigurations = [
    getConfiguration(runScenario({ running: `${BASE}; order o Mandatory: web slow` })),
  ];
  assert.deepEqual(split({ running: BASE, event: CRASH }, 'stop slow n1', { earlierConfigurations }), HELD);
});

test('an action of a deleted resource holds all probes, but no recovery', () => {
  const scenario = { running: BASE, change: `${dummies('renamed')}; primitive mail Stateful`, event: CRASH };
  assert.deepEqual(split(scenario, 'start deleted n2'), { proceeds: 'web', held: 'mail renamed' });
});

test('instances of a clone and parts of a bundle hold each other', () => {
  const clone = { running: `${BASE}; clone copies web`, event: CRASH };
  assert.deepEqual(split(clone, 'start web:1 n2'), HELD);
  const running = `${BASE}; bundle box podman image=x replicas=2 network ip-range-start=192.0.2.1; order o Optional: box web`;
  for (const part of ['box-podman-1', 'box-ip-192.0.2.2', 'box-1'])
    assert.deepEqual(split({ running, event: CRASH }, `start ${part} n2`), HELD);
});

test('an action on a remote or guest node and its connection hold each other', () => {
  const remote = `${BASE}; primitive far ocf:pacemaker:remote; location away slow inf: far`;
  const stopped = { running: remote, change: 'primitive far ocf:pacemaker:remote meta target-role=Stopped' };
  assert.equal(split(stopped, 'start other far n1').proceeds, '');
  const changed = { running: remote, change: 'primitive slow Dummy params fake=1 op monitor interval=10s' };
  assert.deepEqual(split(changed, 'start far n1'), { proceeds: '', held: 'slow' });
  assert.deepEqual(split(changed, 'start other far n1'), { proceeds: 'slow', held: '' });
  const guest = `${BASE}; primitive vm Dummy meta remote-node=far; location away slow inf: far`;
  assert.deepEqual(split({ ...changed, running: guest }, 'stop vm n1'), { proceeds: '', held: 'slow' });
});

test('capacity is not taken while an action in flight frees it or takes it unplanned', () => {
  const running = `${dummies('other')}; location web-home web 100: n1; property placement-strategy=utilization
    primitive slow Dummy meta target-role=Stopped utilization cpu=0; primitive web Dummy op monitor interval=10s utilization cpu=0`;
  for (const operation of ['start', 'stop']) {
    assert.deepEqual(split({ running, event: CRASH }, `${operation} slow n1`), HELD);
    assert.deepEqual(split({ running, event: CRASH }, `${operation} slow n2`), PROCEEDS);
    assert.deepEqual(split({ running, event: CRASH }, `${operation} other n1`), PROCEEDS);
  }
});

test('a resource waits for an agent that may set an attribute of its rule', () => {
  const agents = 'primitive net ocf:pacemaker:ping; primitive nic ethmonitor params interface=eth0';
  const check = (attribute: string, resource: string) =>
    split(
      { running: `${BASE}; ${agents}; location r web rule 5: defined ${attribute}`, event: CRASH },
      `start ${resource} n2`,
    );
  assert.deepEqual(check('pingd', 'net'), HELD);
  assert.deepEqual(check('ethmonitor-eth0', 'nic'), HELD);
  assert.deepEqual(check('slow-status', 'slow'), HELD);
  assert.deepEqual(check('pingd', 'slow'), PROCEEDS);
  assert.deepEqual(check('slowness', 'slow'), PROCEEDS);
});

const PLACED = `${BASE}; location a slow 100: n1; location b other 100: n2`;

test('fencing proceeds during any action of a resource, and so does the failover of the others', () => {
  const scenario = { running: PLACED, event: { nodesFailed: ['n2'] } };
  assert.deepEqual(split(scenario, 'start slow n1'), { proceeds: 'other stonith', held: '' });
  assert.deepEqual(split(scenario, 'start other n2'), { proceeds: 'stonith', held: 'other' });
});

test('a fencing in flight is not repeated, and holds the starts that follow it', () => {
  const scenario = { running: PLACED, event: { nodesFailed: ['n2'] } };
  assert.deepEqual(split(scenario, 'off n2'), { proceeds: '', held: 'other stonith' });
});

const edit = (xml: string) =>
  xml.replace(
    /<node_state[^>]*uname="n2"[^>]*>/,
    '$&<transient_attributes id="2"><instance_attributes id="s"><nvpair id="s2" name="shutdown" value="1"/></instance_attributes></transient_attributes>',
  );

test('a node is evacuated during a long action, and shuts down after its own', () => {
  const scenario = { running: PLACED, edit };
  const waits = { proceeds: 'other', held: 'do_shutdown' };
  assert.deepEqual(split(scenario, 'start slow n1'), { proceeds: 'do_shutdown other', held: '' });
  assert.deepEqual(split(scenario, 'start slow n2'), waits);
  const attributes = [['CRM_meta_migrate_target', 'n2']];
  assert.deepEqual(split(scenario, { ...parseAction('migrate_to slow n1'), attributes }), waits);
});

test('an unfencing or a shutdown in flight holds the actions on its node only', () => {
  for (const operation of ['on', 'do_shutdown']) {
    assert.deepEqual(split({ running: BASE, event: CRASH }, `${operation} n1`), HELD);
    assert.deepEqual(split({ running: BASE, event: CRASH }, `${operation} n2`), PROCEEDS);
  }
});

test('a node is not unfenced during one of its actions', () => {
  const scenario = { running: BASE, change: 'primitive disk stonith:fence_scsi meta provides=unfencing' };
  const count = (action: string) => split(scenario, action).held.includes('stonith');
  assert.equal(count('start slow n1'), true);
  assert.equal(count('start absent n3'), false);
});

test('a held unfencing holds the new actions on its node', () => {
  const running = BASE.replace('stickiness=1000', '$& requires=fencing');
  const scenario = {
    running,
    change: 'primitive disk stonith:fence_scsi meta provides=unfencing',
    event: CRASH,
  };
  assert.match(split(scenario, 'start slow n1').held, /web/);
  assert.match(split(scenario, 'start slow n2').proceeds, /web/);
});

test('a held shutdown holds an agent that would hold the stops on its node again', () => {
  const agents = 'primitive net ocf:pacemaker:ping; location n net 100: n1';
  const scenario = {
    running: `${PLACED.replace('web Dummy', 'web ocf:pacemaker:ping')}; ${agents}; location r other rule 5: defined pingd`,
    event: CRASH,
  };
  assert.deepEqual(split(scenario, 'start net n1'), PROCEEDS);
  assert.deepEqual(split({ ...scenario, edit }, 'start net n1'), {
    proceeds: '',
    held: 'do_shutdown other web',
  });
});

/** For a graph without orderings, returns each held action with the operation that it waits for. */
function listHeld(running: string, planned, inFlight, earlier?: string) {
  const parse = action => (typeof action === 'string' ? parseAction(action) : action);
  const actions = planned.map((action, i) => ({ ...parse(action), id: i + 1 }));
  const synapses = actions.map(action => ({ id: action.id, actions: [action], inputs: action.inputs ?? [] }));
  const [configuration, ...earlierConfigurations] = [running, earlier ?? []]
    .flat()
    .map(running => getConfiguration(runScenario({ running })));
  const held = findHeldActions(synapses, {
    inFlight: inFlight.map(parse),
    configuration,
    earlierConfigurations,
  });
  return [...held]
    .sort()
    .map(([id, { operation }]) => `${planned[id - 1].operation ?? planned[id - 1]} < ${operation}`);
}

test('an action that two actions in flight hold waits for the first', () =>
  assert.deepEqual(listHeld(BASE, ['start web n1'], ['stop web n2', 'on n1']), ['start web n1 < stop']));

test('an action that is held for an unfencing holds its family on other nodes', () =>
  assert.deepEqual(
    listHeld(BASE, ['on n1', 'stop web n1', 'start web n2', 'start other n2'], ['start slow n1']),
    ['on n1 < start', 'stop web n1 < start', 'start web n2 < start'],
  ));

test('only a held action of a node holds the agents that would hold it again', () => {
  const running = `${BASE}; primitive a ocf:pacemaker:ping; primitive b ocf:pacemaker:ping; location r web rule 5: defined pingd`;
  const deletion = { ...parseAction('lrm_delete web n1'), kind: 'crm_event' };
  const pseudo = { kind: 'pseudo_event', operation: 'running', attributes: [], inputs: [{ id: 1 }] };
  assert.deepEqual(listHeld(running, [deletion, pseudo, 'start b n2'], ['start a n1']), [
    'lrm_delete < start',
    'running < start',
  ]);
});

test('a pseudo action on a node neither holds nor is held', () => {
  const pseudo = { kind: 'pseudo_event', operation: 'stop', node: { name: 'n1' }, attributes: [] };
  assert.deepEqual(listHeld(BASE, ['start web n1'], [pseudo]), []);
  assert.deepEqual(listHeld(BASE, [pseudo], ['on n1']), []);
});

test('a resource counts as deleted although the configuration of its action has it', () =>
  assert.deepEqual(listHeld(BASE, ['monitor web n1'], ['start old n2'], `${BASE}; ${dummies('old')}`), [
    'monitor web n1 < start',
  ]));

const SIZED = `${dummies('other')}; property placement-strategy=utilization
  primitive slow Dummy utilization cpu=0; primitive web Dummy utilization cpu=0`;

test('only the arrival of a resource with a utilization waits for capacity', () => {
  const waits = (action: string) => listHeld(SIZED, [action], ['stop slow n1']).length > 0;
  for (const action of ['start web n1', 'migrate_to web n1', 'migrate_from web n1'])
    assert.ok(waits(action), action);
  for (const action of ['stop web n1', 'promote web n1', 'start other n1']) assert.ok(!waits(action), action);
});

test('capacity is certain during a promotion, and during a start that the graph counts', () => {
  const waits = (action: string) => listHeld(SIZED, ['start web n1', action], [action]).length > 1;
  assert.equal(waits('promote slow n1'), false);
  assert.equal(waits('start slow n1'), false);
  assert.equal(waits('stop slow n1'), true);
});

test('an action on a remote node holds the stop of its connection, but not its start or monitor', () => {
  const running = `${BASE}; primitive far ocf:pacemaker:remote`;
  const waits = (operation: string) =>
    listHeld(running, [`${operation} far n1`], ['start web far n1']).length > 0;
  assert.equal(waits('stop'), true);
  assert.equal(waits('start'), false);
  assert.equal(waits('monitor'), false);
});

test('a group that waits for the stop of an attempt holds the stop of a relative, but not its start', () => {
  const running = `${BASE}; group both other slow; location both-home both 10: n2; order o Optional: web both`;
  const cib = withHealingNotes(element('cib', {}, [element('status')]), {
    confined: [{ resource: 'slow', node: 'n2', stop: { phase: 'repeating', attempted: [] } }],
  });
  const splitAfter = (change: string, operations: string[]) =>
    split(
      { running, change: `location away both -inf: n2; ${change}`, event: { operations } },
      'stop slow n2',
      { cib },
    );
  assert.deepEqual(splitAfter('', ['web_stop_0@n1=0']), { proceeds: 'web', held: 'other slow' });
  assert.deepEqual(splitAfter('location out web -inf: n1', []), { proceeds: '', held: 'other slow web' });
});

test('a group that waits for the stop of an attempt holds only the recovery that is ordered after that stop', () => {
  const listProceeding = (ties: string) => {
    const scenario = {
      running: `${BASE}; ${dummies('app')}; group both other slow; location both-home both 10: n2; ${ties}`,
      change: 'location away both -inf: n2',
      event: CRASH,
    };
    const cib = withHealingNotes(runScenario(scenario).status.cib, {
      confined: [{ resource: 'slow', node: 'n2', stop: { phase: 'repeating', attempted: [] } }],
    });
    return split(scenario, 'stop slow n2', { cib }).proceeds;
  };
  const near = 'colocation near 1: both web';
  assert.equal(listProceeding(near), 'web');
  assert.equal(listProceeding(`${near}; order o Mandatory: web app`), 'app web');
  assert.equal(listProceeding('order o Mandatory: web app; order p Mandatory: web both'), '');
});

for (const notify of [false, true])
  test(`the stop of an attempt in a clone with notify=${notify} does not hold a crashed relative`, () => {
    const scenario = {
      running: `${BASE}; clone slows slow meta notify=${notify}; colocation near 1: slows web`,
      event: { operations: [...CRASH.operations, 'slow_start_0@n2=1'] },
    };
    const stop = { phase: 'repeating', attempted: [] };
    const cib = withHealingNotes(element('cib', {}, [element('status')]), {
      confined: [{ resource: 'slow', node: 'n2', stop }],
    });
    assert.deepEqual(split(scenario, 'stop slow n2'), { proceeds: '', held: 'slow web' });
    assert.deepEqual(split(scenario, 'stop slow n2', { cib }), { proceeds: 'web', held: 'slow' });
  });
