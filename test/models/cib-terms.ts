/**
 * Explores every order of memberships, changes, stores, restarts and fencings of the real CIB managers, within bounds.
 *
 * Property: whichever majority forms next, with or without restarts, the CIB that it selects has every change that was
 * confirmed. With `tickets`, the changes are writes to the status, and only `pacemakerd` restarts. After the restore of a disk: all nodes together select a CIB with every change that another disk
 * records as confirmed.
 *
 * Assumed: a host that has missed a write confirms nothing more in that membership. For two nodes: a host that has booted
 * fences the other one only after it has stored a CIB that both have agreed on.
 * Not modelled: late disks, `admin_epoch`, and a change of the membership during a round.
 *
 * Usage: node test/models/cib-terms.ts SCENARIO [MEMBERSHIPS [CHANGES]]
 */
import { expectDefined } from '../../src/core/base/assert.ts';
import { compareMarks, lastChangeOf } from '../../src/core/cib/lineage.ts';
import { selectCandidates } from '../../src/core/daemons/cib-manager/agreement/identity.ts';
import { rankPeers } from '../../src/core/daemons/cib-manager/agreement/winner.ts';
import type { Position } from '../../src/core/messages/cib.ts';
import { element, idOf, walk, type XmlElement } from '../../src/core/xml/element.ts';
import { type Process, startProcess, stepProcess, type Unique, uniqueDisk } from './cib-terms-nodes.ts';
import {
  changeHost,
  connect,
  createMembership,
  dispatch,
  getInput,
  hostOf,
  identify,
  listMembers,
  nameOf,
  type World,
} from './cib-terms-world.ts';

interface Scenario {
  readonly size: 2 | 3;
  readonly views: number;
  readonly changes: number;
  /** Each new membership has two nodes, so that longer histories fit into the same time. */
  readonly hasOnlyPairs?: boolean;
  /** Clients write tickets. All hosts stay up, so any set of `pacemakerd` has quorum, and a restart keeps `/run`. */
  readonly hasTickets?: boolean;
  /** `foreign`: the last host starts with the CIB of another cluster. `restore`: one disk can return to its start. */
  readonly fault?: 'foreign' | 'restore';
}

const SCENARIOS: Readonly<Record<string, Omit<Scenario, 'views' | 'changes'>>> = {
  'three-nodes': { size: 3 },
  'pairs-of-three': { size: 3, hasOnlyPairs: true },
  'two-nodes': { size: 2 },
  tickets: { size: 3, hasTickets: true },
  'foreign-node': { size: 3, fault: 'foreign' },
  'restored-disk': { size: 3, fault: 'restore', hasOnlyPairs: true },
};

const createCib = (size: number): XmlElement =>
  element('cib', { admin_epoch: 0, epoch: 1, num_updates: 0 }, [
    element('configuration', {}, [
      element('nodes'),
      element('resources', {}, [element('primitive', { id: 'power', class: 'stonith' })]),
    ]),
    element('status', {}, size === 2 ? [createNodeState(0, 'member'), createNodeState(1, 'member')] : []),
  ]);

const createNodeState = (index: number, expected: 'member' | 'down'): XmlElement =>
  element('node_state', { id: nameOf(index), uname: nameOf(index), expected });

/** All nodes of the cluster have agreed on a CIB, and stored it. */
function createWorld({ size, fault, hasTickets }: Scenario): World {
  const hosts = Array.from({ length: size }, (_, index) => {
    const isForeign = fault === 'foreign' && index === size - 1;
    const mark = { term: isForeign ? 50 : 1, writes: 0 };
    const lineage = { ...mark, cluster: isForeign ? 'other' : 'own', changed: mark, confirmed: mark };
    const disk = uniqueDisk({ cib: createCib(size), lineage });
    return {
      process: startProcess(nameOf(index), disk, hasTickets ? [] : undefined),
      disk,
      connected: 0,
      hasMetPeer: false,
    };
  });
  const members = fault === 'foreign' ? 0b11 : 2 ** size - 1;
  let world = formView({ hosts, views: -1, changes: 0, confirmed: 0, restored: -1 }, members);
  for (const index of [0, 1, 2, 0, 1, 2].filter(index => members & (1 << index)))
    world = finishStore(world, index);
  for (const target of hasTickets ? [0, 1, 2] : [])
    world = recordState(world, 0, { target, expected: 'member' });
  return world;
}

function formView(world: World, set: number, hasAllHosts = false): World {
  const size = world.hosts.length;
  const members = listMembers(set);
  const quorate =
    hasAllHosts || 2 * members.length > size || members.every(index => hostOf(world, index).hasMetPeer);
  // Whatever the former peers of these hosts do in their membership, they could have done before this move.
  const former = size === 2 ? set : members.reduce((all, index) => all | hostOf(world, index).connected, set);
  const separated = endMembership(world, former);
  const membership = createMembership({ set, hasAllHosts, size, quorate, seed: world.views + 1 });
  const next = { ...dispatch(connect(separated, set), set, membership), views: world.views + 1 };
  if (size > 2 || members.length < 2) return next;
  return recordState(recordState(next, 0, { target: 0, expected: 'member' }), 0, {
    target: 1,
    expected: 'member',
  });
}

const endMembership = (world: World, set: number): World =>
  dispatch(world, set, createMembership({ set: 0, size: world.hosts.length, quorate: false, seed: 0 }));

/** The DC on a host writes a `node_state`. */
function recordState(
  world: World,
  index: number,
  { target, expected }: { readonly target: number; readonly expected: 'member' | 'down' },
): World {
  const input = getInput(`state ${target} ${expected}`, () => {
    const state = element('status', {}, [createNodeState(target, expected)]);
    const body = {
      kind: 'cib',
      operation: 'modify',
      section: 'status',
      allowCreate: true,
      input: state,
    } as const;
    return { kind: 'cib-write', from: 'controller', request: 1, body };
  });
  return dispatch(world, 1 << index, input);
}

function finishStore(world: World, index: number): World {
  const { process, connected, hasMetPeer } = hostOf(world, index);
  const { store, state } = process.value;
  if (store === undefined) return world;
  const isShared =
    world.hosts.length === 2 && connected === 0b11 && state.storing?.lineage.term === state.lineage.term;
  const stored = changeHost(world, index, {
    disk: uniqueDisk(store.disk),
    hasMetPeer: hasMetPeer || isShared,
  });
  return dispatch(
    stored,
    1 << index,
    getInput('stored', () => ({ kind: 'cib-stored', effect: 1 })),
  );
}

/** A client changes the configuration, or adds a ticket. The other hosts lose their connection before the write arrives. */
function makeChange(world: World, index: number, receivers: number, { hasTickets }: Scenario): World {
  const { changes } = world;
  const input = getInput(`change ${changes}`, () => {
    const id = `change${changes}`;
    const input = hasTickets ? element('tickets', { id }) : element('node', { id });
    const body = {
      kind: 'cib',
      operation: 'create',
      section: hasTickets ? 'status' : 'nodes',
      input,
    } as const;
    return {
      kind: 'client-request',
      client: 1,
      request: changes,
      identity: { user: 'root', groups: [] },
      body,
    };
  });
  const separated = connect(endMembership(world, hostOf(world, index).connected & ~receivers), receivers);
  return { ...dispatch(separated, 1 << index, input), changes: changes + 1 };
}

/** With `tickets`, only `pacemakerd` restarts. */
function reboot(world: World, index: number, disk = hostOf(world, index).disk): World {
  const process = startProcess(nameOf(index), disk, hostOf(world, index).process.value.saved);
  return changeHost(connect(world, 1 << index), index, { process, disk, connected: 0, hasMetPeer: false });
}

type Move = readonly [description: string, next: World];

const formatSet = (set: number): string => listMembers(set).map(nameOf).join('+') || 'none';

const listSubsets = (set: number): readonly number[] =>
  [0, 1, 2, 3, 4, 5, 6, 7].filter(subset => (subset & set) === subset);

/** A reboot matters only for the next membership of its host, so it is a part of that move. */
function* listMemberships(world: World, scenario: Scenario, initial: World): Generator<Move> {
  for (const set of listSubsets(2 ** scenario.size - 1).slice(1)) {
    if (scenario.hasOnlyPairs && listMembers(set).length !== 2) continue;
    const description = `${formatSet(set)} form a membership`;
    // Of three hosts, one whose disk has all that it has in memory is the same after a reboot.
    const differing = listMembers(set).filter(
      index => scenario.size === 2 || scenario.hasTickets || hostOf(world, index).process.value.store,
    );
    for (const rebooted of listSubsets(differing.reduce((all, index) => all | (1 << index), 0))) {
      const before = listMembers(rebooted).reduce((before, index) => reboot(before, index), world);
      yield [`${description} (rebooted: ${formatSet(rebooted)})`, formView(before, set, scenario.hasTickets)];
      if (scenario.size === 2 && set !== 0b11)
        yield [
          `${description} (rebooted: ${formatSet(rebooted)}), and the other host boots only Corosync`,
          formView(reboot(before, set === 0b01 ? 1 : 0), set, true),
        ];
    }
    if (scenario.fault !== 'restore' || world.restored >= 0 || world.confirmed === 0) continue;
    for (const index of listMembers(set)) {
      const restored = { ...reboot(world, index, hostOf(initial, index).disk), restored: index };
      yield [`${description} (restored: ${nameOf(index)})`, formView(restored, set)];
    }
  }
}

function* listMoves(world: World, scenario: Scenario, initial: World): Generator<Move> {
  if (world.views < scenario.views) yield* listMemberships(world, scenario, initial);
  for (const [index, { process, connected }] of world.hosts.entries()) {
    const { name, state, store } = process.value;
    if (connected === 0) continue;
    if (store !== undefined) yield [`${name} finishes a store`, finishStore(world, index)];
    if (scenario.fault === 'restore' && state.confirmation !== undefined)
      yield [
        `${name} records a confirmation`,
        dispatch(
          world,
          1 << index,
          getInput('tick', () => ({ kind: 'tick' })),
        ),
      ];
    if (
      scenario.size === 2 &&
      hostOf(world, index).hasMetPeer &&
      state.view.peers.length === 1 &&
      hostOf(world, 1 - index).connected !== 0
    ) {
      const fenced = recordState(reboot(world, 1 - index), index, { target: 1 - index, expected: 'down' });
      yield [`${name} fences its peer`, fenced];
    }
    if (world.changes >= scenario.changes || world.restored >= 0 || state.agreement.kind !== 'agreed')
      continue;
    // The first of the receivers is the sender; another one would store and count the same.
    for (const set of listSubsets(connected).filter(set => listMembers(set)[0] === index))
      yield [
        `change ${world.changes} of ${name} arrives at ${formatSet(set)}`,
        makeChange(world, index, set, scenario),
      ];
  }
}

/** Whether a change is confirmed, or can still be. */
const isRelevant = ({ changes, confirmed, hosts }: World, scenario: Scenario): boolean =>
  changes < scenario.changes ||
  confirmed !== 0 ||
  hosts.some(({ process: { value } }) => value.state.pending.size + value.state.unsent.length > 0);

interface Candidate {
  readonly position: Position;
  /** Bit set of the changes in the CIB. */
  readonly changes: number;
}

const candidates = new Map<Unique<Process>, Candidate>();

/** The position that the process sends in the next round. */
function getCandidate(process: Unique<Process>, size: number): Candidate {
  const known = candidates.get(process);
  if (known !== undefined) return known;
  const membership = createMembership({ set: 2 ** size - 1, size, quorate: true, seed: 99 });
  const left = stepProcess(process, createMembership({ set: 0, size, quorate: false, seed: 0 })).process;
  const round = getInput('round', () => ({
    kind: 'message',
    from: nameOf(0),
    body: { kind: 'round', round: 'next' },
  }));
  const message = stepProcess(stepProcess(left, membership).process, round).messages[0]?.input.value;
  const position = message?.kind === 'message' && message.body.kind === 'position' ? message.body : undefined;
  const cib = expectDefined(process.value.state.cib, 'the CIB');
  const candidate = { position: expectDefined(position, 'a position'), changes: readChanges(cib) };
  candidates.set(process, candidate);
  return candidate;
}

const readChanges = (cib: XmlElement): number =>
  [...walk(cib)]
    .filter(({ name }) => name === 'node' || name === 'tickets')
    .reduce((set, node) => set | (1 << Number(idOf(node)?.slice('change'.length))), 0);

const selections = new Map<string, number>();

/** The changes in the CIB that these processes select; all changes if they refuse. */
function selectChanges(processes: readonly Unique<Process>[], size: number): number {
  const key = processes.map(({ id }) => id).join();
  const known = selections.get(key);
  if (known !== undefined) return known;
  const byName = new Map(processes.map(process => [process.value.name, getCandidate(process, size)]));
  const peers = [...byName.keys()];
  const configuredNodes = Array.from({ length: size }, (_, index) => ({ name: nameOf(index), votes: 1 }));
  const view = { peers, members: peers, quorate: true, hasMajority: true, configuredNodes };
  const selected = selectCandidates(
    new Map([...byName].map(([name, { position }]) => [name, position])),
    view,
  );
  const winner = selected && rankPeers(selected)[0];
  const changes = winner === undefined ? ~0 : expectDefined(byName.get(winner), 'the winner').changes;
  selections.set(key, changes);
  return changes;
}

/** The changes that a disk other than the restored one records as confirmed. */
const findRecordedChanges = ({ hosts, restored }: World): number =>
  hosts.reduce((set, { disk: { value: disk } }, index) => {
    const isRecorded =
      index !== restored && compareMarks(disk.lineage.confirmed, lastChangeOf(disk.lineage)) >= 0;
    return isRecorded ? set | readChanges(disk.cib) : set;
  }, 0);

function findViolation(world: World): string | undefined {
  const size = world.hosts.length;
  const required = world.restored < 0 ? world.confirmed : world.confirmed & findRecordedChanges(world);
  if (required === 0) return undefined;
  const majorities = size === 2 ? [0b11] : world.restored < 0 ? [0b011, 0b101, 0b110, 0b111] : [0b111];
  for (const set of majorities) {
    for (const restarted of listSubsets(set)) {
      const processes = listMembers(set).map(index => {
        const { process, disk } = hostOf(world, index);
        return restarted & (1 << index) ? startProcess(nameOf(index), disk, process.value.saved) : process;
      });
      if ((selectChanges(processes, size) & required) !== required)
        return `${formatSet(set)} select a CIB without a confirmed change (restarted: ${formatSet(restarted)})`;
    }
  }
  return undefined;
}

interface Visit {
  readonly world: World;
  readonly move: string;
  readonly parent: Visit | undefined;
}

const listPath = (visit: Visit | undefined): readonly string[] =>
  visit?.parent === undefined ? [] : [...listPath(visit.parent), visit.move];

/** Depth first: it needs little memory, and finds long counterexamples early. */
function explore(scenario: Scenario): {
  readonly summary: string;
  readonly counterexample?: readonly string[];
} {
  const initial = createWorld(scenario);
  const seen = new Set([identify(initial)]);
  const stack: Visit[] = [{ world: initial, move: '', parent: undefined }];
  let confirmedStates = 0;
  for (let visit = stack.pop(); visit !== undefined; visit = stack.pop()) {
    const violation = findViolation(visit.world);
    if (violation !== undefined)
      return { summary: `violation: ${violation}`, counterexample: listPath(visit) };
    if (visit.world.confirmed !== 0) confirmedStates += 1;
    for (const [move, world] of listMoves(visit.world, scenario, initial)) {
      const key = identify(world);
      if (seen.has(key) || !isRelevant(world, scenario)) continue;
      seen.add(key);
      stack.push({ world, move, parent: visit });
    }
  }
  return {
    summary: `no violation in ${seen.size} states, ${confirmedStates} of them with a confirmed change`,
  };
}

const [name = '', views, changes] = process.argv.slice(2);
const defaults = expectDefined(SCENARIOS[name], `one of the scenarios ${Object.keys(SCENARIOS).join(', ')}`);
const { summary, counterexample } = explore({
  ...defaults,
  views: Number(views ?? 1),
  changes: Number(changes ?? 1),
});
console.log([...(counterexample ?? []), summary].join('\n'));
process.exitCode = counterexample === undefined ? 0 : 1;
