/**
 * All states of a replicated PostgreSQL under the agent's real decisions, within small bounds.
 *
 * A log is a text: a small letter is a promotion by the agent, a capital one a promotion without a stamp, and a digit a commit. Each
 * character is also a file for the archive, which the log up to it identifies.
 *
 * Fencing is assumed, so one node at most is the primary, or is being
 * promoted. Each decision is tried with each set of present nodes, which covers the crashes and partitions of the others.
 */
import { isExpectedFailure } from '../../src/core/base/failure.ts';
import { belongsInArchive } from '../../src/core/postgresql/archive.ts';
import {
  advanceMark,
  chooseCourse,
  planPromotion,
  planReplication,
  type Report,
  type View,
} from '../../src/core/replication/decision.ts';
import {
  isManualTimeline,
  listTimelines,
  NEXT_STAMP_PREFIX,
  type Position,
  parseHistory,
} from '../../src/core/replication/position.ts';
import { type DatabaseRecord, formatRecord } from '../../src/core/replication/record.ts';
import { rankStandbys } from '../../src/core/replication/standby-rank.ts';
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
  planPromotion,
  planReplication,
  chooseCourse,
  rankStandbys,
  isManualTimeline,
  belongsInArchive,
  stampsWithPromotion: true,
  setsAsideUnarchived: true,
  startsAsStandby: true,
  needsConfirmation: true,
};
export type Rules = typeof RULES;

export interface Bounds {
  readonly nodes: number;
  readonly commits: number;
  readonly promotions: number;
  /** `person`: a person restores or promotes one copy, and decides about it at any later time. */
  readonly restore?: 'record' | 'disk' | 'person';
  readonly hasArchive?: boolean;
  /** A letter for the site of each node. */
  readonly sites?: string;
}

interface Disk {
  readonly log: string;
  /** The log up to the mark. It moves in a step of its own, as with a monitor. */
  readonly mark: string;
}

interface Work {
  readonly node: string;
  readonly hasRecoverySignal: boolean;
  readonly stage: 'new' | 'bypassed' | 'accepted';
}

interface State {
  readonly work?: Work | undefined;
  /** The files that wait for the archive, each with its node. */
  readonly unarchived: readonly (readonly [node: string, file: string])[];
  /** The last characters of the files that were deleted without being archived. */
  readonly dropped: string;
  readonly disks: readonly Disk[];
  readonly record: DatabaseRecord | undefined;
  /** A write without an answer, whose comparison would still succeed. */
  readonly late: DatabaseRecord | undefined;
  readonly leader: Leader | undefined;
  readonly confirmed: string;
  readonly commits: number;
  readonly promotions: number;
  readonly isRestored: boolean;
}

/** A text in the place of a state is a violation. */
type Moves = Generator<readonly [label: string, next: State | string]>;

const SYSTEM = '1';
/** No promotion is at the byte 0. */
const FIRST_LSN = 1;
const positions = new Map<string, Position>();

function toPosition(log: string): Position {
  let position = positions.get(log);
  if (position === undefined) {
    const lines = [...log.matchAll(/[a-z]/gi)].map(({ 0: letter, index }, i) => {
      const stamp = /[a-z]/.test(letter) ? `${NEXT_STAMP_PREFIX}${letter}\n` : '';
      return `${stamp}${i + 1} 0/${FIRST_LSN + index}`;
    });
    position = {
      system: SYSTEM,
      lsn: FIRST_LSN + log.length,
      ...parseHistory(lines.length + 1, lines.join('\n')),
    };
    positions.set(log, position);
  }
  return position;
}

const listNodes = ({ disks }: State): readonly string[] => Object.keys(disks);
const listOthers = (state: State, node: string) => listNodes(state).filter(other => other !== node);
const getDisk = ({ disks }: State, node: string): Disk => disks[Number(node)] as Disk;
const lacks = (log: string, commits: string): boolean => [...commits].some(commit => !log.includes(commit));
const selectConfirmed = ({ confirmed }: State, log: string): string =>
  [...confirmed].filter(commit => log.includes(commit)).join('');

const withDisk = (state: State, node: string, change: Partial<Disk>): State => ({
  ...state,
  disks: state.disks.with(Number(node), { ...getDisk(state, node), ...change }),
});
function append(state: State, node: string, entry: string, { hasArchive }: Bounds): State {
  const log = getDisk(state, node).log + entry;
  return {
    ...withDisk(state, node, { log }),
    unarchived: hasArchive ? [...state.unarchived, [node, log]] : [],
  };
}

const hasUndecidedWork = ({ work }: State, node: string): boolean =>
  work?.node === node && work.stage !== 'accepted';

/** As the agent finds it, from the disk and the history of the primary. */
function looksManual(state: State, node: string, rules: Rules): boolean {
  const { work, leader } = state;
  if (work?.stage === 'accepted') return false;
  if (work?.node === node && work.hasRecoverySignal) return true;
  const history = leader?.isPromoted ? listTimelines(toPosition(getDisk(state, leader.node).log)) : [];
  return rules.isManualTimeline(toPosition(getDisk(state, node).log).timeline, history);
}

function report(state: State, node: string, rules = RULES): Report {
  const { log, mark } = getDisk(state, node);
  if (looksManual(state, node, rules)) {
    const manualWork = { reason: 'by hand', isBypassed: state.work?.stage === 'bypassed' };
    return { node, state: 'standby', mark: toPosition(mark), manualWork };
  }
  const isPrimary = state.leader?.node === node && state.leader.isPromoted;
  return {
    node,
    state: isPrimary ? 'primary' : 'standby',
    position: toPosition(log),
    mark: toPosition(mark),
    isAtEnd: !isPrimary,
  };
}

const look = (state: State, node: string, rules: Rules, present = listOthers(state, node)): View => ({
  record: state.record,
  local: report(state, node, rules),
  peers: present.map(peer => report(state, peer, rules)),
  absent: listOthers(state, node).filter(peer => !present.includes(peer)),
});

function* checkBesideWork(
  state: State,
  rules: Rules,
  { node, present }: { node: string; present: string[] },
): Moves {
  const { work } = state;
  if (work === undefined || work.stage === 'accepted') return;
  const isChosen = (peers: string[]) =>
    !isExpectedFailure(rules.planPromotion(look(state, node, rules, peers)));
  const label = `${node} is considered beside [${present}]`;
  if (work.node === node || (work.stage === 'new' && present.includes(work.node))) {
    if (isChosen(present)) yield [label, 'a node is chosen before the person has decided'];
  } else if (!isChosen(present) && isChosen(present.filter(peer => peer !== work.node)))
    yield [label, 'a conflict from beside a running primary blocks a failover'];
}

function* elect(state: State, rules: Rules, bounds: Bounds): Moves {
  let hasCandidate = false;
  for (const node of listNodes(state)) {
    const leader = { node, isPromoted: false, awaited: undefined, steps: [], isCurrent: true };
    if (!rules.startsAsStandby && node === '0')
      yield ['0 starts as the primary that it was', { ...state, leader: { ...leader, isPromoted: true } }];
    for (const present of listSubsets(listOthers(state, node))) {
      const steps = rules.planPromotion(look(state, node, rules, present));
      yield* checkBesideWork(state, rules, { node, present });
      if (isExpectedFailure(steps)) continue;
      hasCandidate ||= present.length === bounds.nodes - 1;
      const label = `${node} is chosen beside [${present}]`;
      const marked = selectConfirmed(state, present.map(peer => getDisk(state, peer).mark).join(''));
      if (state.isRestored && lacks(getDisk(state, node).log, marked))
        yield [label, 'a node is chosen without a marked commit of a present node'];
      if (state.promotions < bounds.promotions) yield [label, { ...state, leader: { ...leader, steps } }];
    }
  }
  if (!hasCandidate && !state.isRestored) yield ['all nodes are present', 'no node can be promoted'];
}

function* performStep(state: State, leader: Leader, rules: Rules, bounds: Bounds): Moves {
  const [step, ...steps] = leader.steps;
  if (step === undefined) return;
  const next = withLeader(state, { steps, isCurrent: leader.isCurrent || steps.length === 0 });
  const ended = leader.isPromoted
    ? withLeader(state, { steps: [], isCurrent: true })
    : { ...state, leader: undefined };
  const { log } = getDisk(state, leader.node);
  yield ['the action ends early', ended];
  if (step.kind === 'wait-for')
    yield [`commits wait for ${step.standby}`, withLeader(next, { awaited: step.standby })];
  if (step.kind === 'catch-up' && leader.awaited === step.standby && getDisk(state, step.standby).log === log)
    yield [`${step.standby} has caught up`, next];
  if (step.kind === 'promote') {
    if (!rules.stampsWithPromotion)
      yield ['a power cut before the stamp', append(ended, leader.node, 'A', bounds)];
    const promoted = append(next, leader.node, 'abcd'.charAt(state.promotions), bounds);
    yield [
      `${leader.node} is promoted`,
      withLeader({ ...promoted, promotions: state.promotions + 1 }, { isPromoted: true }),
    ];
  }
  if (step.kind === 'write' && leader.isCurrent) {
    const text = formatRecord(step.record);
    yield [`confirmed: ${text}`, withRecord(next, step.record)];
    yield [`no answer: ${text}`, { ...(rules.needsConfirmation ? ended : next), late: step.record }];
  }
}

function moveMark(state: State, node: string, confirmed: string): State {
  const local = report(state, node);
  return advanceMark(local, toPosition(confirmed)) === local.mark
    ? state
    : withDisk(state, node, { mark: confirmed });
}

/**
 * `serve` tries each choice of a standby, so no preference can lose a commit. This checks its purpose: once the primary has no step left
 * towards the standby that it prefers among any that stream, a node outside of its site takes over with all confirmed commits.
 */
function* loseSite(state: State, { node, awaited }: Leader, rules: Rules, sites: string): Moves {
  const survivors = listOthers(state, node).filter(other => sites[Number(other)] !== sites[Number(node)]);
  const canTakeOver = (survivor: string): boolean => {
    const present = survivors.filter(other => other !== survivor);
    const isChosen = !isExpectedFailure(rules.planPromotion(look(state, survivor, rules, present)));
    return isChosen && !lacks(getDisk(state, survivor).log, state.confirmed);
  };

  for (const streaming of listSubsets(listOthers(state, node))) {
    if (!streaming.some(other => survivors.includes(other))) continue;
    const [first] = rules.rankStandbys(
      streaming.map(other => ({
        node: other,
        isDelayed: false,
        missingSlots: 0,
        isAwaited: other === awaited,
        isAtOtherSite: survivors.includes(other),
        hasJustReturned: false,
      })),
    );
    const facts = { system: SYSTEM, generation: GENERATION, awaited, wanted: first?.node };
    const plan = rules.planReplication(look(state, node, rules), facts);
    const isSettled = !isExpectedFailure(plan) && plan.length === 0;
    if (isSettled && !survivors.some(canTakeOver))
      yield [
        `[${streaming}] stream, and the site of ${node} is lost`,
        'no node at another site can be promoted',
      ];
  }
}

function* serve(state: State, { node, awaited, steps }: Leader, rules: Rules, bounds: Bounds): Moves {
  const { log } = getDisk(state, node);
  // Work by hand excuses no loss: only the person's decision does.
  const isTrusted = !state.isRestored || (state.work !== undefined && state.work.stage !== 'accepted');
  if (isTrusted && lacks(log, state.confirmed))
    yield [`${node} serves`, 'the primary lacks a confirmed commit'];
  if (state.work?.stage === 'accepted' && !log.includes('P'))
    yield [`${node} serves`, 'the primary lacks the work that the person has chosen'];
  if ([...state.dropped].some(entry => log.includes(entry)))
    yield [`${node} serves`, 'the archive has a hole'];
  yield* archive(state, node, { source: getDisk(state, node), rules, isFinal: true });
  if (state.commits < bounds.commits)
    yield [
      `commit ${state.commits}`,
      { ...append(state, node, String(state.commits), bounds), commits: state.commits + 1 },
    ];
  const flushed = getDisk(state, awaited ?? node).log;
  if (log.startsWith(flushed)) {
    const confirmed = [...new Set(state.confirmed + flushed.replace(/\D/g, ''))].sort().join('');
    yield [`commits [${confirmed}] are confirmed`, { ...state, confirmed }];
    if (steps.length === 0)
      yield [`${node} moves its mark`, moveMark({ ...state, confirmed }, node, flushed)];
  }
  if (steps.length > 0) return;
  // A reading can show a provisional write.
  for (const record of new Set([state.record, state.late ?? state.record])) {
    const view = { ...look(state, node, rules), record };
    for (const wanted of [undefined, ...listOthers(state, node)]) {
      const plan = rules.planReplication(view, { system: SYSTEM, generation: GENERATION, awaited, wanted });
      if (!isExpectedFailure(plan) && plan.length > 0)
        yield [
          `${node} chooses the standby ${wanted}`,
          withLeader(state, { steps: plan, isCurrent: record === state.record }),
        ];
    }
  }
}

/** The archive can take the oldest file of a node at any time, or never. */
function* archive(
  state: State,
  node: string,
  { source, rules, isFinal }: { source: Disk; rules: Rules; isFinal: boolean },
): Moves {
  const entry = state.unarchived.find(([owner]) => owner === node);
  if (entry === undefined) return;
  const [, file] = entry;
  const sent = { ...state, unarchived: state.unarchived.filter(other => other !== entry) };
  const deleted = { ...sent, dropped: [...state.dropped, file.slice(-1)].sort().join('') };
  if (!rules.setsAsideUnarchived && node !== state.leader?.node) yield [`${node} recycles ${file}`, deleted];
  else if (rules.belongsInArchive({ name: file, end: toPosition(file) }, toPosition(source.log)))
    yield [
      `${node} archives ${file}`,
      source.log.startsWith(file) ? sent : 'WAL that has diverged is archived',
    ];
  else if (isFinal) yield [`${node} drops ${file}`, deleted];
}

/** The mark is beside the data, so it stays. */
function* workByHand(state: State, bounds: Bounds): Moves {
  for (const node of listNodes(state).filter(node => node !== state.leader?.node)) {
    const { log } = getDisk(state, node);
    for (let length = 0; length <= log.length; length += 1)
      for (const hasRecoverySignal of [false, true]) {
        const restored = withDisk(state, node, { log: log.slice(0, length) });
        const changed = hasRecoverySignal ? restored : append(restored, node, 'P', bounds);
        yield [
          `a person leaves ${node} with "${getDisk(changed, node).log}"`,
          {
            ...changed,
            isRestored: true,
            work: { node, hasRecoverySignal, stage: 'new' },
          },
        ];
      }
  }
}

/** A takeover that gives up all other copies. It begins a new series of backups. */
function* acceptWork(state: State): Moves {
  const { work } = state;
  if (work === undefined || work.stage === 'accepted' || work.hasRecoverySignal) return;
  const disks = state.disks.map(({ log }, i) => ({ log: String(i) === work.node ? log : '', mark: '' }));
  const accepted: State = { ...state, disks, dropped: '', work: { ...work, stage: 'accepted' } };
  yield [
    `the person chooses ${work.node}`,
    withRecord(accepted, { system: SYSTEM, generation: GENERATION + 1, primary: work.node }),
  ];
}

function* follow(state: State, node: string, source: Disk, rules: Rules): Moves {
  const { log, mark } = getDisk(state, node);
  const course = rules.chooseCourse(look(state, node, rules));
  const label = `${node}: ${course.kind}`;
  if (course.kind === 'wait') return;
  if (course.kind !== 'conflict' && hasUndecidedWork(state, node))
    yield [label, "a person's work is changed unasked"];
  if (course.kind === 'conflict' || course.kind === 'follow')
    yield* archive(state, node, { source, rules, isFinal: course.kind === 'follow' });
  if (course.kind === 'conflict') {
    if (state.work?.node === node && state.work.stage === 'new')
      yield [`${node} finds a running primary`, { ...state, work: { ...state.work, stage: 'bypassed' } }];
    if (hasUndecidedWork(state, node))
      yield [
        `the person gives up ${node}`,
        { ...withDisk(state, node, { log: source.log, mark: '' }), work: undefined },
      ];
    if (!state.isRestored) yield [label, 'a person is needed without a restore'];
  } else if (course.kind === 'follow') {
    if (!source.log.startsWith(log)) yield [label, 'a diverged standby follows'];
    yield [label, withDisk(state, node, { log: source.log.slice(0, log.length + 1) })];
    yield [`${node} moves its mark`, moveMark(state, node, source.mark)];
  } else {
    const kept = course.fork === undefined ? '' : log.slice(course.fork - FIRST_LSN);
    if (lacks(source.log, selectConfirmed(state, mark))) yield [label, 'a repair removes a marked commit'];
    if (lacks(source.log + kept, selectConfirmed(state, log)))
      yield [label, 'a repair destroys a confirmed commit'];
    yield [label, withDisk(state, node, { log: source.log })];
  }
}

function* restore(state: State, bounds: Bounds): Moves {
  const restored = { ...state, isRestored: true };
  const replaced = withLeader(
    { ...restored, late: undefined },
    { isCurrent: state.leader?.steps.length === 0 },
  );
  if (bounds.restore === 'record') yield ['the record is deleted', { ...replaced, record: undefined }];
  for (const node of listNodes(state)) {
    const { log, mark } = getDisk(state, node);
    if (bounds.restore === 'record')
      for (const standby of [undefined, ...listOthers(state, node)])
        yield [
          `an old record has ${node} and ${standby}`,
          { ...replaced, record: { system: SYSTEM, generation: 0, primary: node, standby } },
        ];
    if (bounds.restore === 'disk' && state.leader?.node !== node)
      for (let length = 0; length < log.length; length += 1)
        yield [
          `${node} gets an old disk of length ${length}`,
          withDisk(restored, node, { log: log.slice(0, length), mark: mark.slice(0, length) }),
        ];
  }
}

function* listMoves(state: State, rules: Rules, bounds: Bounds): Moves {
  const { leader, late } = state;
  if (late !== undefined) yield ['the unanswered write arrives', withRecord(state, late)];
  if (!state.isRestored)
    yield* bounds.restore === 'person' ? workByHand(state, bounds) : restore(state, bounds);
  if (leader === undefined) yield* acceptWork(state);
  if (leader === undefined) return yield* elect(state, rules, bounds);
  yield [`${leader.node} crashes`, { ...state, leader: undefined }];
  yield* performStep(state, leader, rules, bounds);
  if (!leader.isPromoted) return;
  yield* serve(state, leader, rules, bounds);
  if (bounds.sites !== undefined && leader.steps.length === 0)
    yield* loseSite(state, leader, rules, bounds.sites);
  for (const node of listOthers(state, leader.node))
    yield* follow(state, node, getDisk(state, leader.node), rules);
}

function encode(state: State): string {
  const { disks, record, late, leader, confirmed, commits, promotions, isRestored, work } = state;
  let key = `${encodeRecord(record)},${encodeRecord(late)},${confirmed},${commits}${promotions}${+isRestored}`;
  for (const { log, mark } of disks) key += `,${log},${mark}`;
  key += `;${state.unarchived};${state.dropped};`;
  if (work !== undefined) key += `${work.node}${+work.hasRecoverySignal}${work.stage[0]}`;
  return key + encodeLeader(leader);
}

export function explore(
  bounds: Bounds,
  rules: Rules = RULES,
  sought = /./,
): { states: number; violation?: string; trace?: string } {
  const first: State = {
    disks: Array.from({ length: bounds.nodes }, () => ({ log: '', mark: '' })),
    record: { system: SYSTEM, generation: GENERATION, primary: '0' },
    late: undefined,
    leader: { node: '0', isPromoted: true, awaited: undefined, steps: [], isCurrent: true },
    unarchived: [],
    dropped: '',
    confirmed: '',
    commits: 0,
    promotions: 0,
    isRestored: false,
  };
  return search(first, { listMoves: state => listMoves(state, rules, bounds), encode, sought });
}
