/**
 * All states of a replicated MariaDB under the agent's real decisions, within small bounds.
 *
 * A log is a text with two characters for each transaction: the letter of its `server_id`, and a digit for a commit or a dot for one of the
 * agent. Its place is its sequence number. A replica has a relay log beyond its log.
 *
 * Fencing is assumed, so one node at most is the primary. Each decision is tried with each set of present nodes.
 */
import { isExpectedFailure } from '../../src/core/base/failure.ts';
import { addReceived, type Gtid, toPosition } from '../../src/core/mariadb/gtid.ts';
import { mayCutLog } from '../../src/core/mariadb/recovery.ts';
import {
  advanceMark,
  chooseCourse,
  planPromotion,
  planReplication,
  type Report,
  type View,
} from '../../src/core/replication/decision.ts';
import type { Position } from '../../src/core/replication/position.ts';
import { type DatabaseRecord, formatRecord, listRecordedNodes } from '../../src/core/replication/record.ts';
import {
  encodeLeader,
  encodeRecord,
  GENERATION,
  type Leader,
  listSubsets,
  withLeader,
  withRecord,
} from './election.ts';
import { search } from './search.ts';

export const RULES = {
  waitsWithoutTimeout: true,
  onlyStandbyConfirms: true,
  keepsRelayLog: true,
  mayCutLog,
  beginsTimeline: true,
  knowsNewInstallation: true,
};
type Rules = typeof RULES;

export interface Bounds {
  readonly nodes: number;
  readonly commits: number;
  readonly promotions: number;
  /** Marks and unanswered writes multiply the states. With two nodes, they fit. */
  readonly isDetailed?: boolean;
  /** It happens once, to any node but the primary. */
  readonly fault?: 'new installation' | 'stray write';
}

interface Disk {
  /** Empty for a new installation. */
  readonly log: string;
  readonly relay: string;
  /** The log up to the mark. */
  readonly mark: string;
  /** It has crashed as the primary, and not started since. */
  readonly needsRecovery: boolean;
}

interface State {
  readonly disks: readonly Disk[];
  readonly record: DatabaseRecord | undefined;
  readonly late: DatabaseRecord | undefined;
  readonly leader: Leader | undefined;
  readonly confirmed: string;
  readonly commits: number;
  readonly promotions: number;
  readonly hasFault: boolean;
}

/** A text in the place of a state is a violation. */
type Moves = Generator<readonly [label: string, next: State | string]>;

const DOMAIN = 1;
const SYSTEM = String(DOMAIN);
const ENTRY = 2;
const STRAY = 'z.';

/** The last GTID of each id. */
function listGtids(log: string): readonly Gtid[] {
  const gtids = Array.from({ length: log.length / ENTRY }, (_, i) => ({
    domain: DOMAIN,
    serverId: log.charCodeAt(i * ENTRY),
    sequence: i + 1,
  }));
  return [...new Map(gtids.map(gtid => [gtid.serverId, gtid])).values()];
}

const positions = new Map<string, Position>();
const findPosition = (log: string): Position =>
  positions.getOrInsertComputed(log, () => toPosition(DOMAIN, listGtids(log)));

const listNodes = ({ disks }: State): readonly string[] => Object.keys(disks);
const listOthers = (state: State, node: string) => listNodes(state).filter(other => other !== node);
const getDisk = ({ disks }: State, node: string): Disk => disks[Number(node)];
const withDisk = (state: State, node: string, change: Partial<Disk>): State => ({
  ...state,
  disks: state.disks.with(Number(node), { ...getDisk(state, node), ...change }),
});

/** In strict mode, a stray write takes the number of the next transaction. */
const canApply = ({ log, relay }: Disk): boolean => relay === '' || !log.endsWith(STRAY);
const readReceived = (disk: Disk): string => (canApply(disk) ? disk.log + disk.relay : disk.log);

function report(state: State, node: string, rules: Rules): Report {
  const disk = getDisk(state, node);
  const mark = disk.mark === '' ? undefined : findPosition(disk.mark);
  if (disk.needsRecovery) return { node, state: 'stopped', mark };
  if (disk.log === '' && rules.knowsNewInstallation) return { node, state: 'empty', mark };

  const isPrimary = state.leader?.node === node && state.leader.isPromoted;
  const position = addReceived(findPosition(disk.log), listGtids(readReceived(disk)));
  return { node, state: isPrimary ? 'primary' : 'standby', position, mark, isAtEnd: disk.relay === '' };
}

const look = (state: State, node: string, rules: Rules, present = listOthers(state, node)): View => ({
  record: state.record,
  local: report(state, node, rules),
  peers: present.map(peer => report(state, peer, rules)),
  absent: listOthers(state, node).filter(peer => !present.includes(peer)),
});

function* elect(state: State, rules: Rules, bounds: Bounds): Moves {
  let hasCandidate = false;
  // A promotion first applies the relay log.
  for (const node of listNodes(state).filter(node => getDisk(state, node).relay === ''))
    for (const present of listSubsets(listOthers(state, node))) {
      const steps = planPromotion(look(state, node, rules, present));
      if (isExpectedFailure(steps)) continue;

      hasCandidate ||= present.length === bounds.nodes - 1;
      const leader = { node, isPromoted: false, awaited: undefined, steps, isCurrent: true };
      if (state.promotions < bounds.promotions)
        yield [`${node} is chosen beside [${present}]`, { ...state, leader }];
    }

  const isAtRest = state.disks.every(({ relay, needsRecovery }) => relay === '' && !needsRecovery);
  if (!hasCandidate && isAtRest && !state.hasFault)
    yield ['all nodes are present', 'no node can be promoted'];
}

const endLead = (state: State, { node, isPromoted }: Leader): State =>
  withDisk({ ...state, leader: undefined }, node, { needsRecovery: isPromoted });

function* performStep(state: State, leader: Leader, rules: Rules): Moves {
  const [step, ...steps] = leader.steps;
  if (step === undefined) return;
  const next = withLeader(state, { steps, isCurrent: leader.isCurrent || steps.length === 0 });
  const ended = leader.isPromoted
    ? withLeader(state, { steps: [], isCurrent: true })
    : endLead(state, leader);
  const { log } = getDisk(state, leader.node);

  yield ['the action ends early', ended];
  if (step.kind === 'wait-for')
    yield [`commits wait for ${step.standby}`, withLeader(next, { awaited: step.standby })];

  if (step.kind === 'catch-up' && leader.awaited === step.standby) {
    const { log: applied, relay } = getDisk(state, step.standby);
    if (applied + relay === log) yield [`${step.standby} has caught up`, next];
  }

  if (step.kind === 'promote') {
    const entry = rules.beginsTimeline ? `${'bcde'.charAt(state.promotions)}.` : '';
    const promoted = withDisk({ ...next, promotions: state.promotions + 1 }, leader.node, {
      log: log + entry,
    });
    yield [`${leader.node} is promoted`, withLeader(promoted, { isPromoted: true })];
  }

  if (step.kind === 'write' && leader.isCurrent) {
    yield [`confirmed: ${formatRecord(step.record)}`, withRecord(next, step.record)];
    yield [`no answer: ${formatRecord(step.record)}`, { ...ended, late: step.record }];
  }
}

function moveMark(state: State, node: string, rules: Rules, confirmed: string): State {
  const local = report(state, node, rules);
  const hasMoved = confirmed !== '' && advanceMark(local, findPosition(confirmed)) !== local.mark;
  return hasMoved ? withDisk(state, node, { mark: confirmed }) : state;
}

/** The logs up to which the primary can confirm commits. */
function listConfirmable(state: State, { node, awaited }: Leader, rules: Rules): readonly string[] {
  const { log } = getDisk(state, node);
  if (awaited === undefined || !rules.waitsWithoutTimeout) return [log];

  const confirmers = rules.onlyStandbyConfirms ? [awaited] : listOthers(state, node);
  return confirmers
    .map(other => getDisk(state, other).log + getDisk(state, other).relay)
    .filter(received => log.startsWith(received));
}

function* serve(state: State, leader: Leader, rules: Rules, bounds: Bounds): Moves {
  const { node, awaited, steps } = leader;
  const { log } = getDisk(state, node);
  if ([...state.confirmed].some(commit => !log.includes(commit)))
    yield [`${node} serves`, 'the primary lacks a confirmed commit'];

  const serverId = rules.beginsTimeline ? log.at(-ENTRY) : 'amn'.charAt(Number(node));
  if (state.commits < bounds.commits)
    yield [
      `commit ${state.commits}`,
      withDisk({ ...state, commits: state.commits + 1 }, node, { log: `${log}${serverId}${state.commits}` }),
    ];

  for (const reached of listConfirmable(state, leader, rules)) {
    const confirmed = [...new Set(state.confirmed + reached.replace(/\D/g, ''))].sort().join('');
    yield [`commits [${confirmed}] are confirmed`, { ...state, confirmed }];
  }
  if (steps.length > 0) return;

  const standby = state.record?.standby;
  if (standby !== undefined)
    yield [`${node} moves its mark`, moveMark(state, node, rules, readReceived(getDisk(state, standby)))];
  else if (awaited === undefined) yield [`${node} moves its mark`, moveMark(state, node, rules, log)];

  // A reading can show a provisional write.
  for (const record of new Set([state.record, state.late ?? state.record]))
    for (const wanted of [undefined, ...listOthers(state, node)]) {
      const plan = planReplication(
        { ...look(state, node, rules), record },
        { system: SYSTEM, generation: GENERATION, awaited, wanted },
      );
      if (!isExpectedFailure(plan) && plan.length > 0)
        yield [
          `${node} chooses the standby ${wanted}`,
          withLeader(state, { steps: plan, isCurrent: record === state.record }),
        ];
    }
}

function* follow(state: State, node: string, source: Disk, rules: Rules): Moves {
  const disk = getDisk(state, node);
  const course = chooseCourse(look(state, node, rules));
  const label = `${node}: ${course.kind}`;
  if (course.kind === 'conflict') yield [label, 'a person is needed without a restore'];

  const isRecorded = listRecordedNodes(state.record).includes(node);
  if ((course.kind === 'copy' || course.kind === 'rewind') && !isRecorded)
    yield [label, withDisk(state, node, { log: source.log, relay: '' })];
  if (course.kind !== 'follow') return;

  yield [`${node} moves its mark`, moveMark(state, node, rules, source.mark)];

  // The primary checks only the last GTID of the replica.
  const received = disk.log + disk.relay;
  const isAdmitted = received === '' || source.log.charAt(received.length - ENTRY) === received.at(-ENTRY);
  if (!isAdmitted) return;
  if (!source.log.startsWith(received))
    yield [label, 'a copy with other transactions replicates without an error'];
  yield [
    `${node} receives`,
    withDisk(state, node, { relay: disk.relay + source.log.slice(received.length, received.length + ENTRY) }),
  ];
}

/** The recovery can cut any transactions of the last timeline, also confirmed ones. */
function* recover(state: State, node: string, rules: Rules): Moves {
  const { log } = getDisk(state, node);
  yield [`${node} recovers`, withDisk(state, node, { needsRecovery: false })];

  const view = look(state, node, rules);
  if (!rules.mayCutLog(view, { domain: DOMAIN, mark: view.local.mark })) return;
  for (let end = log.length - ENTRY; end >= ENTRY && log[end] === log.at(-ENTRY); end -= ENTRY)
    yield [
      `${node} cuts its log to "${log.slice(0, end)}"`,
      withDisk(state, node, { log: log.slice(0, end), needsRecovery: false }),
    ];
}

function* runReplica(state: State, node: string, rules: Rules, { fault }: Bounds): Moves {
  const disk = getDisk(state, node);
  const { log, relay, needsRecovery } = disk;

  const faulty = { ...state, hasFault: true };
  // The mark is beside the data. It stays, unless the whole host is new.
  if (fault === 'new installation' && !state.hasFault)
    for (const mark of [disk.mark, ''])
      yield [
        `${node} is installed again`,
        withDisk(faulty, node, { log: '', relay: '', mark, needsRecovery: false }),
      ];
  if (needsRecovery) return yield* recover(state, node, rules);

  if (fault === 'stray write' && !state.hasFault)
    yield [`root writes on ${node}`, withDisk(faulty, node, { log: log + STRAY })];
  if (canApply(disk))
    yield [`${node} applies its relay log`, withDisk(state, node, { log: log + relay, relay: '' })];
  if (!rules.keepsRelayLog) yield [`${node} deletes its relay log`, withDisk(state, node, { relay: '' })];
  if (state.leader?.isPromoted) yield* follow(state, node, getDisk(state, state.leader.node), rules);
}

function* listMoves(state: State, rules: Rules, bounds: Bounds): Moves {
  const { leader, late } = state;
  if (late !== undefined) yield ['the unanswered write arrives', withRecord(state, late)];
  for (const node of listOthers(state, leader?.node)) yield* runReplica(state, node, rules, bounds);
  if (leader === undefined) return yield* elect(state, rules, bounds);

  yield [`${leader.node} crashes`, endLead(state, leader)];
  yield* performStep(state, leader, rules);
  if (leader.isPromoted) yield* serve(state, leader, rules, bounds);
}

const hasDetail = ({ late, disks }: State): boolean =>
  late !== undefined || disks.some(({ mark }) => mark !== '');

function encode({ disks, record, late, leader, confirmed, commits, promotions, hasFault }: State): string {
  let key = `${encodeRecord(record)},${encodeRecord(late)},${confirmed},${commits}${promotions}${+hasFault}`;
  for (const { log, relay, mark, needsRecovery } of disks)
    key += `,${log},${relay},${mark},${+needsRecovery}`;
  return key + encodeLeader(leader);
}

export function explore(bounds: Bounds, rules: Rules = RULES, sought = /./): ReturnType<typeof search> {
  const first: State = {
    disks: Array.from({ length: bounds.nodes }, () => ({
      log: 'a.',
      relay: '',
      mark: '',
      needsRecovery: false,
    })),
    record: { system: SYSTEM, generation: GENERATION, primary: '0' },
    late: undefined,
    leader: { node: '0', isPromoted: true, awaited: undefined, steps: [], isCurrent: true },
    confirmed: '',
    commits: 0,
    promotions: 0,
    hasFault: false,
  };
  const isInBounds = ([, next]) => bounds.isDetailed || typeof next === 'string' || !hasDetail(next);
  return search(first, {
    listMoves: state => listMoves(state, rules, bounds).filter(isInBounds),
    encode,
    sought,
  });
}
