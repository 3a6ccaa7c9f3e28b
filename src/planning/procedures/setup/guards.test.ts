/** Single decisions of the set-up, on facts that last only a moment on hosts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  inject,
  load,
  REMOTE_EXAMPLE,
  startOnPaper,
} from '../../../../test/support/clusters/paper-cluster.ts';
import { formatPrimitive, readStatedCluster } from '../../../../test/support/clusters/stated-cluster.ts';
import { instant } from '../../../core/base/time.ts';
import { formatDocument, parseDocument } from '../../../core/corosync/document.ts';
import { CibDraft } from '../../../core/injection/cib-draft.ts';
import { settle } from '../../../core/rehearsal/settle.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { stop, waitFor } from '../decision.ts';
import { decideDevice, listClients } from './device-steps.ts';
import { type HostState, isOnline, listRemoteResets } from './facts.ts';
import { decideInit, giveInitBack } from './init-steps.ts';
import { decideInstallation } from './install-steps.ts';
import { awaitCluster, decideJoin, giveJoinBack, hasJoined } from './join-steps.ts';
import { checkChange, deleteFromCib, listVoteWarnings, revertChange } from './reconfigure.ts';
import { addRemoteNode, findRemoteNode } from './remote-configuration.ts';
import { decideRemoteRemoval, giveRemoteBack } from './remote-steps.ts';
import { decideRemoval, giveRemovalBack } from './remove-steps.ts';
import { decideRestart, giveRestartBack } from './restart-steps.ts';
import { decideServices, findDanger, findStopObstacle } from './service-steps.ts';
import { awaitAnswers, type Situation } from './steps.ts';
import { AWAIT_ONLINE, awaitOnline, START } from './units.ts';
import { findLossByChange } from './votes.ts';

const UNITS = ['corosync', 'pacemaker'];
const STOPPED = { activeUnits: [], stoppedUnits: [...UNITS, 'corosync-qdevice'], votes: undefined };
const formatNodes = (ids: readonly number[]): string =>
  `quorum {\nprovider: corosync_votequorum\n}\nnodelist {\n${ids.map(id => `node {\nname: n${id}\nnodeid: ${id}\nring0_addr: 192.0.2.${id}\n}\n`).join('')}}\n`;

function createHost(id: number, memberIds = [1, 2, 3]): HostState {
  const members = new Map(memberIds.map(member => [member, { name: `n${member}`, votes: 1 }]));
  return {
    name: `n${id}`,
    activeUnits: UNITS,
    stoppedUnits: [],
    enabledUnits: UNITS,
    hasDlm: false,
    hasResources: true,
    votes: { ownId: id, isQuorate: true, quorum: 2, total: members.size, members, device: 0 },
    loadedAddresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'],
    configuration: formatNodes([1, 2, 3]),
  };
}

const HOSTS = [1, 2, 3].map(id => createHost(id));
const [N1, N2, N3] = HOSTS;
const WITHOUT_N3 = [createHost(1, [1, 2]), createHost(2, [1, 2]), { ...N3, ...STOPPED }];
const ONLINE = readStatedCluster({});
const LEFT = { nodes: { n1: 'online', n2: 'online', n3: 'offline' } } as const;
const recall = (...actions: object[]) => ({
  attempts: actions.map(action => ({ action, result: { kind: 'ok' } })),
  waitedMs: new Map(),
});
const observe = ({ hosts = HOSTS, ...facts }: Partial<Situation> = {}, ...actions: object[]) =>
  ({
    hosts,
    silentHosts: [],
    votes: hosts[0]?.votes,
    status: ONLINE,
    causes: [],
    ...recall(...actions),
    ...facts,
  }) as Situation;

for (const [title, facts] of [
  ['a host', { silentHosts: [{ name: 'n3', reason: 'timeout' }] }],
  ['a running pacemakerd', { status: undefined }],
  ['a running Corosync', { hosts: [N1, { ...N2, votes: undefined }] }],
] as const)
  test(`a command waits if ${title} has not answered`, () => {
    assert.equal(awaitAnswers(observe(), undefined), undefined);
    assert.equal(awaitAnswers(observe(facts), undefined)?.kind, 'wait');
  });

const FAILED_STOP = { resources: formatPrimitive('db'), history: ['n3 db stop 1'] };

test('a node that is joining, or about to be fenced, is not online', () => {
  const draft = new CibDraft(
    readStatedCluster({ ...FAILED_STOP, options: { 'stonith-enabled': 'true' } }).cib,
  );
  draft.setNodeState('n2', { join: 'pending' });
  const { status } = schedule({ cib: draft.toCib(), now: ONLINE.now });
  assert.deepEqual(
    HOSTS.filter(host => isOnline(observe({ status }), host)),
    [N1],
  );
});

test('a host of another cluster with the same id has not joined, nor has one outside the membership', () => {
  assert.equal(hasJoined(observe(), N3), true);
  assert.equal(hasJoined(observe({ hosts: [N1, { ...N3, loadedAddresses: ['198.51.100.3'] }] }), N3), false);
  assert.equal(hasJoined(observe({ hosts: [WITHOUT_N3[0], N3] }), N3), false);
});

const change = { hosts: [N1, N2], document: parseDocument(formatNodes([1, 2])).document };
const INSTALL = { kind: 'install-node' };

test('a failed join erases only a new node that it has installed itself', () => {
  const now = observe({ hosts: WITHOUT_N3, status: readStatedCluster(LEFT) });
  const goal = { node: { name: 'n3', id: 3 }, change, files: N3, isNew: true };
  assert.equal(giveJoinBack(now, recall(INSTALL), goal)?.action.kind, 'uninstall-node');
  assert.equal(giveJoinBack(now, recall(INSTALL), { ...goal, isNew: false }), undefined);
  assert.notEqual(giveJoinBack(now, recall(), goal)?.action?.kind, 'uninstall-node');
});

test("a repeated init keeps the administrator's defaults", () => {
  const { status } = schedule({
    cib: load(ONLINE.cib, 'rsc_defaults resource-stickiness=0'),
    now: ONLINE.now,
  });
  assert.equal(decideInit(observe({ status }), { files: undefined, isForced: false }), undefined);
});

const REMOVAL = { node: N3, change, isForced: false, first: observe() };
const stopUnit = (unit: string) => ({ kind: 'unit', verb: 'stop', unit });

test('a failed init or removal starts the node again that it has stopped', () => {
  const now = observe({ hosts: WITHOUT_N3, status: readStatedCluster(LEFT) });
  const start = { action: { kind: 'start-cluster', hosts: [{ name: 'n3' }] } };
  assert.partialDeepStrictEqual(giveInitBack(now, recall(), observe()), start);
  assert.partialDeepStrictEqual(giveRemovalBack(now, recall(stopUnit('pacemaker')), REMOVAL), start);
  assert.equal(giveInitBack(now, recall(INSTALL), observe()), undefined);
  assert.equal(giveRemovalBack(now, recall(), REMOVAL), undefined);
});

for (const [title, status, expected] of [
  ['has left', readStatedCluster(LEFT), { action: { kind: 'uninstall-node' } }],
  ['is still online for the others', ONLINE, waitFor('the other nodes')],
  [
    'has left a cluster without a DC',
    { ...readStatedCluster(LEFT), dc: undefined },
    waitFor('the other nodes'),
  ],
  ['has a blocked service', readStatedCluster(FAILED_STOP), { kind: 'stop' }],
] as const)
  test(`the next step of the removal of a stopped node that ${title}`, () =>
    assert.partialDeepStrictEqual(decideRemoval(observe({ hosts: WITHOUT_N3, status }), REMOVAL), expected));

test('a stop that would cost the quorum continues only if the administrator has confirmed that', () => {
  const now = observe({ hosts: WITHOUT_N3 });
  const goal = { verb: 'stop', all: HOSTS, selected: [N2], first: observe() } as const;
  const peers = { quorate: [], mayRun: true };
  assert.match(decideServices(now, goal, peers)?.lines.join(), /all services would stop/);
  assert.equal(decideServices(now, { ...goal, first: now }, peers)?.kind, 'act');
  assert.match(findDanger(now, { ...goal, verb: 'restart' }) ?? '', /all services would stop/);
  assert.match(findDanger(now, { ...goal, selected: [N1, N2] }) ?? '', /all services would stop/);
});

test('Corosync does not stop under an unmanaged DLM', () => {
  const findObstacle = (isManaged: boolean) => {
    const { cib, now } = startOnPaper(
      'node 1: n1\nprimitive dlm ocf:pacemaker:controld\nproperty fencing-enabled=false',
      ONLINE.now,
    );
    const { status } = schedule({ cib: load(cib, `rsc_defaults is-managed=${isManaged}`), now });
    const first = observe({ hosts: [{ ...N1, hasDlm: true }], status });
    return findStopObstacle(first, { verb: 'stop', all: [N1], selected: [N1], first });
  };
  assert.equal(findObstacle(true), undefined);
  assert.match(findObstacle(false) ?? '', /DLM would continue on n1/);
});

test('the client of a quorum device, which would start Corosync, is neither started nor enabled on a disabled node', () => {
  const hosts = [
    { ...N1, enabledUnits: [] },
    { ...N3, ...STOPPED, enabledUnits: [] },
  ];
  const addition = {
    change: { hosts: [], document: parseDocument(N1.configuration).document },
    clients: hosts,
  };
  const next = decideDevice(
    observe({ hosts }, { kind: 'prepare-device' }, { kind: 'reload-corosync' }),
    addition,
  );
  assert.deepEqual(next?.action, {
    kind: 'unit',
    verb: 'restart',
    unit: 'corosync-qdevice',
    hosts: [hosts[0]],
  });
});

const RESTART = {
  command: 'crm cluster adopt',
  change: { kind: 'packages', packages: [] },
  first: observe(),
};

test('a restart does not begin without quorum', () =>
  assert.partialDeepStrictEqual(
    decideRestart(observe({ status: readStatedCluster({ quorate: false }) }), RESTART),
    waitFor('all nodes'),
  ));

test('a failed restart keeps the maintenance mode of an earlier run, and after a failed step back', () => {
  const record = { active: [], attributes: [] };
  const taken = recall({ kind: 'begin-maintenance', record });
  const attempts = [{ action: { kind: 'restore-status' }, result: { kind: 'failed', lines: [] } }];
  assert.equal(giveRestartBack(observe(), taken, RESTART)?.action.kind, 'end-maintenance');
  assert.equal(giveRestartBack(observe(), taken, { ...RESTART, record }), undefined);
  assert.equal(giveRestartBack(observe({ attempts }), taken, RESTART), undefined);
});

test('a restore erases no stopped cluster that its plan has not named, and prepares sbd before the start', () => {
  const facts = { states: [{ name: 'n1', isUsed: true, isActive: false, enabledUnits: [] }] };
  const goal = { hosts: [N1], usedHosts: [], usesSbd: true };
  assert.deepEqual(
    decideInstallation(facts, goal, recall()),
    stop('since the plan, n1 has got a cluster with resources'),
  );
  assert.equal(
    decideInstallation(facts, { ...goal, usedHosts: ['n1'] }, recall({ kind: 'files' })).action.kind,
    'sbd',
  );
});

const now = instant(Date.UTC(2026, 0, 1));
const REMOTE = startOnPaper(REMOTE_EXAMPLE, now).cib;
const STANDBY = load(REMOTE, 'node far:remote attributes standby=on');
const EMPTY = settle({ cib: STANDBY, now }).status.cib;
const failStop = (text: string) => inject(load(REMOTE, text), { operations: ['web_stop_0@far=1'] }, now);

for (const [title, cib, verbs, expected] of [
  ['begins with its standby', REMOTE, [], /^standby$/],
  ['ends if a colleague ends that standby', REMOTE, ['standby'], /^somebody has ended/],
  ['waits for its services', STANDBY, ['standby'], /^the services to leave/],
  ['disconnects it when it is empty', EMPTY, ['standby'], /^disconnect$/],
  ['deletes nothing while it is connected', EMPTY, ['standby', 'disconnect'], /^the end of the connection/],
  [
    'is refused with an unmanaged service',
    load(STANDBY, 'primitive web ocf:heartbeat:nginx meta is-managed=false'),
    [],
    /^far still runs web/,
  ],
  [
    'is refused with a blocked service',
    failStop('property fencing-enabled=false'),
    [],
    /^far still runs web/,
  ],
  ['is refused before its fencing', failStop(''), [], /^the state of far is unknown/],
] as const)
  test(`the removal of a remote node ${title}`, () => {
    const past = recall(...verbs.map(verb => ({ kind: 'change-remote', verb })));
    const { action, activity, lines } = decideRemoteRemoval(schedule({ cib, now }).status, past, {
      name: 'far',
    });
    assert.match(action?.verb ?? activity ?? lines.join(), expected);
  });

test('a failed removal ends the standby of a remote node only while that has its connection', () => {
  assert.equal(giveRemoteBack(recall(), { name: 'far' }).action.verb, 'online');
  assert.equal(
    giveRemoteBack(recall({ kind: 'change-remote', verb: 'disconnect' }), { name: 'far' }).kind,
    'done',
  );
});

test('only a connected remote node with a watchdog would be reset without its connection', () => {
  const list = (cib: XmlElement) =>
    listRemoteResets(settle({ cib, now }).status).map(text => /node (\S+)/.exec(text)?.[1]);
  const watched = load(REMOTE, 'property have-watchdog=true fencing-watchdog-timeout=10s');
  assert.deepEqual(list(watched), ['far']);
  assert.deepEqual(list(REMOTE), []);
  assert.deepEqual(list(load(watched, 'primitive far ocf:pacemaker:remote meta target-role=Stopped')), []);
});

test('a start does not stop a node that runs already', () =>
  assert.equal(
    decideServices(
      observe(),
      { verb: 'start', all: HOSTS, selected: [N1], first: observe() },
      { quorate: [] },
    ),
    undefined,
  ));

test('a node is not started successfully before its cluster has quorum', () =>
  assert.equal(awaitOnline(observe({ status: readStatedCluster({ quorate: false }) }), [N1])?.kind, 'wait'));

const ALONE = { quorate: [], mayRun: false };
const withoutQuorum = (host: HostState) => ({ ...host, votes: { ...host.votes, isQuorate: false } });

/** Corosync's default times give a ring 8 s. */
for (const [title, verb, count, peers, activity, seconds, end] of [
  [
    'a minority beside hosts that may run',
    'start',
    1,
    { ...ALONE, mayRun: true },
    'the quorum',
    8,
    undefined,
  ],
  ['a majority', 'start', 2, ALONE, 'the quorum', 20, undefined],
  ['all nodes', 'start', 3, ALONE, AWAIT_ONLINE, 180, 'stop'],
  ['a node beside a quorum', 'start', 1, { ...ALONE, quorate: [N2] }, AWAIT_ONLINE, 180, 'stop'],
  ['a node that had a quorum', 'restart', 1, ALONE, AWAIT_ONLINE, 180, 'stop'],
] as const)
  test(`the ${verb} of ${title} waits ${seconds} s for the quorum, and then ${end ? 'fails' : 'succeeds'}`, () => {
    const hosts = HOSTS.slice(0, count).map(withoutQuorum);
    const now = observe({ hosts, status: readStatedCluster({ quorate: false }) }, START);
    const goal = { verb, all: HOSTS, selected: hosts, first: observe() };
    const decideAfter = (waited: number) =>
      decideServices({ ...now, waitedMs: new Map([[activity, waited * 1000]]) }, goal, peers);
    assert.partialDeepStrictEqual(decideAfter(seconds - 1), waitFor(activity));
    assert.equal(decideAfter(seconds + 1)?.kind, end);
  });

test('the start of the first node does not wait for a quorum', () => {
  const now = observe({ hosts: [withoutQuorum(N1)], status: readStatedCluster({ quorate: false }) }, START);
  assert.equal(
    decideServices(now, { verb: 'start', all: HOSTS, selected: [N1], first: now }, ALONE),
    undefined,
  );
});

test('a restart stops no cluster manager after somebody has ended the maintenance mode', () => {
  const decide = (mode: string) =>
    decideRestart(
      observe(
        { status: readStatedCluster({ options: { 'maintenance-mode': mode } }) },
        { kind: 'try-daemons' },
        { kind: 'begin-maintenance', record: { active: [], attributes: [] } },
      ),
      RESTART,
    );
  assert.equal(decide('true')?.action.kind, 'stop-manager');
  assert.match(decide('false')?.lines.join(), /maintenance-mode has no effect/);
});

test('a restore erases no cluster that has started since its plan', () => {
  const states = [{ name: 'n1', isUsed: true, isActive: true, enabledUnits: [] }];
  assert.equal(decideInstallation({ states }, { hosts: [N1], usedHosts: ['n1'] }, recall()).kind, 'stop');
});

test('a join copies nothing from a member without a configuration, and is not complete with Corosync alone', () => {
  assert.equal(awaitCluster(observe(), { name: 'n1', isConfigured: false })?.kind, 'wait');
  assert.equal(hasJoined(observe({ hosts: [N1, { ...N3, activeUnits: ['corosync'] }] }), N3), false);
});

test('a node that joins again keeps its disabled start at boot, and any other host gets it enabled', () => {
  const listEnabled = (host: Partial<HostState>) => {
    const hosts = [WITHOUT_N3[0], { ...N3, ...STOPPED, enabledUnits: [], ...host }];
    const unchanged = { hosts: [], document: parseDocument(N1.configuration).document };
    const [copy, node] = [{ kind: 'copy-to-node' }, { name: 'n3', id: 3 }];
    const now = observe({ hosts }, copy, { kind: 'reload-corosync' });
    return decideJoin(now, { node, change: unchanged, files: N1, copy })?.action.enabledUnits;
  };
  assert.deepEqual(listEnabled({}), []);
  assert.deepEqual(listEnabled({ hasResources: false }), UNITS);
  assert.deepEqual(listEnabled({ configuration: formatNodes([3]) }), UNITS);
});

const WATCHED = readStatedCluster({
  options: { 'stonith-enabled': 'true', 'have-watchdog': 'true', 'stonith-watchdog-timeout': '10s' },
});
const parse = (text: string) => parseDocument(text).document;
const asPair = (text: string) => parse(text.replace('quorum {', '$&\ntwo_node: 1'));

test('corosync.conf may cost the quorum only in a cluster without services and without a watchdog', () => {
  const grown = { hosts: [], document: parse(formatNodes([1, 2, 3, 4])) };
  const check = status => checkChange(observe({ hosts: WITHOUT_N3, status }), grown)?.lines.join();
  assert.equal(check(ONLINE), undefined);
  assert.match(check(WATCHED) ?? '', /would have 2 votes and need 3/);
});

test('a change costs no quorum that is lost already, and none with two_node', () => {
  const [{ votes }, pair] = [createHost(1, [1]), formatNodes([1, 2])];
  assert.match(findLossByChange(votes, parse(pair)) ?? '', /would have 1 votes and need 2/);
  assert.equal(findLossByChange(votes, asPair(pair)), undefined);
  assert.equal(findLossByChange({ ...votes, isQuorate: false }, parse(pair)), undefined);
});

test('a change to two nodes warns that sbd would reset the survivor', () => {
  const count = (status, document) => listVoteWarnings(observe({ status }), { document }).length;
  assert.equal(count(WATCHED, asPair(formatNodes([1, 2]))), 1);
  assert.equal(count(WATCHED, parse(formatNodes([1, 2, 3]))), 0);
  assert.equal(count(ONLINE, asPair(formatNodes([1, 2]))), 0);
});

test('a change of corosync.conf is not reverted while a member does not answer', () => {
  const configuration = formatDocument(parse(formatNodes([1, 2, 3, 4])));
  const facts = { hosts: [N1, N2].map(host => ({ ...host, configuration })), silentHosts: [{ name: 'n3' }] };
  const revert = status =>
    revertChange(observe({ ...facts, status }), { hosts: HOSTS, document: parse(configuration) });
  assert.equal(revert(ONLINE), undefined);
  assert.equal(revert(readStatedCluster(LEFT))?.action.kind, 'write-corosync');
});

test('a node is deleted from the CIB on another node that runs', () =>
  assert.deepEqual(deleteFromCib(observe({ hosts: [N3, { ...N1, ...STOPPED }, N2] }), N3)?.action.hosts, [
    N2,
  ]));

test('a node is not erased while the cluster has a service on it', () => {
  const status = readStatedCluster(LEFT);
  const activeResources = [{ id: 'db', flags: { managed: true } }];
  const nodes = status.nodes.map(node => (node.name === 'n3' ? { ...node, activeResources } : node));
  assert.partialDeepStrictEqual(
    decideRemoval(observe({ hosts: WITHOUT_N3, status: { ...status, nodes } }), REMOVAL),
    waitFor('the other nodes'),
  );
});

test('a removal does not drop a running Corosync that it cannot stop', () => {
  const now = observe({ hosts: [N1, N2], status: readStatedCluster(LEFT) });
  assert.match(decideRemoval(now, REMOVAL)?.lines.join(), /lacks the running node with the id 3/);
});

test('the client of a removed quorum device is removed where it runs, and where it would start at boot', () => {
  const enabled = { ...N2, ...STOPPED, enabledUnits: ['corosync-qdevice'] };
  assert.deepEqual(listClients(observe({ hosts: [N1, enabled, { ...N3, ...STOPPED }] })), [N1, enabled]);
});

test('a quorum device is prepared before corosync.conf counts on its vote', () => {
  const decide = (changes: object, clients: readonly HostState[]) =>
    decideDevice(observe(), { change: { hosts: [], document: parse(N1.configuration), ...changes }, clients })
      ?.action.kind;
  assert.equal(decide({}, [N1]), 'prepare-device');
  assert.equal(decide({ restartsDevice: true }, []), 'prepare-device');
});

test('a failed restart does not end a maintenance mode that it has not begun', () =>
  assert.equal(giveRestartBack(observe(), recall({ kind: 'try-daemons' }), RESTART), undefined));

test("a restart records the administrator's maintenance mode, which must outlast it", () => {
  const status = readStatedCluster({ options: { 'maintenance-mode': 'true' } });
  assert.partialDeepStrictEqual(
    decideRestart(observe({ status }, { kind: 'try-daemons' }), RESTART)?.action,
    {
      kind: 'begin-maintenance',
      record: { maintenanceMode: 'true' },
    },
  );
});

test('the maintenance mode does not end while a node with a service runs only Corosync', () => {
  const draft = new CibDraft(
    readStatedCluster({
      resources: formatPrimitive('db'),
      history: ['n3 db start'],
      options: { 'maintenance-mode': 'true', 'stonith-enabled': 'true' },
    }).cib,
  );
  draft.setNodeState('n3', { crmd: 'offline', join: 'down', expected: 'down' });
  const { status } = schedule({ cib: draft.toCib(), now: ONLINE.now });
  const taken = recall({ kind: 'begin-maintenance', record: { active: [], attributes: [] } });
  const giveBack = (hosts: readonly HostState[]) =>
    giveRestartBack(observe({ hosts, status }), taken, RESTART);
  assert.match(
    giveBack([N1, N2, { ...N3, stoppedUnits: ['pacemaker'] }])?.lines.join(),
    /n3 has left .* db active/,
  );
  assert.equal(giveBack(HOSTS)?.action.kind, 'end-maintenance');
});

test('neither a connection nor a part of a clone becomes a guest', () => {
  const cib = load(
    REMOTE,
    'primitive one Dummy; group single one; primitive many Dummy; group inner-group many; clone all inner-group',
  );
  const add = (container: string) => addRemoteNode(cib, { name: 'new', address: 'new', container }).message;
  assert.equal(add('far'), 'far is the connection of a remote node');
  assert.match(add('many'), /part of a clone/);
  assert.equal(add('one'), undefined);
});

test('a service is not removed as a remote node of its name', () =>
  assert.equal(findRemoteNode(REMOTE, 'web'), undefined));

test('the stop of Corosync can cost the others their quorum after pacemakerd has stopped', () => {
  const hosts = [WITHOUT_N3[0], { ...WITHOUT_N3[1], activeUnits: ['corosync'], stoppedUnits: ['pacemaker'] }];
  const goal = { verb: 'stop', all: HOSTS, selected: [N2], first: observe() } as const;
  assert.match(findDanger(observe({ hosts }), goal) ?? '', /all services would stop/);
});
