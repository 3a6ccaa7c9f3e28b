/**
 * All states of a replicated Redis under the agent's real decisions, within small bounds.
 *
 * A log is a list of entries: a write such as `w0`, a mark, or `flush` for a `FUNCTION FLUSH`. A write is *promised* when a monitor or
 * a demotion that has begun after it has ended. Fencing is assumed, so there is one primary at most. Each promotion is tried with each
 * set of present nodes, and a replica can stop copying at any moment. That covers lost hosts and cut links.
 */
import type { Report } from '../../src/core/redis/attributes.ts';
import { findObstacle, planPromotion, type View } from '../../src/core/redis/election.ts';
import { formatMark, parseMark } from '../../src/core/redis/mark.ts';
import { listNodes, type StoreRecord } from '../../src/core/redis/record.ts';
import { chooseSource, planList, planMark } from '../../src/core/redis/replication.ts';
import { search } from './search.ts';

export const RULES = {
  findObstacle,
  planPromotion,
  planMark,
  planList,
  chooseSource,
  pauses: true,
  startsAsReplica: true,
};
export type Rules = typeof RULES;

export interface Bounds {
  readonly nodes: number;
  readonly writes: number;
  readonly monitors: number;
  readonly promotions: number;
  /**
   * Besides crashes and cuts:
   * - `wipe`: one server returns without its files.
   * - `dump`: each server can return with any earlier state of its keys.
   * - `record`: the record is lost, as in a restore on new hosts.
   * - `flush`, `full`: the primary loses its mark, or refuses new ones.
   * - `foreign`: one host joins with keys of its own.
   */
  readonly fault?: 'wipe' | 'dump' | 'record' | 'flush' | 'full' | 'foreign';
}

type Log = readonly string[];

interface Primary {
  readonly node: string;
  /** The length of its log when the running monitor or demotion has set its target. */
  readonly target?: number | undefined;
  readonly isDemoting?: boolean;
}

interface State {
  readonly logs: readonly Log[];
  readonly record: StoreRecord | undefined;
  readonly primary: Primary | undefined;
  /** The nodes that have a link to the primary. */
  readonly linked: readonly string[];
  readonly promised: Log;
  readonly writes: number;
  readonly monitors: number;
  readonly promotions: number;
  readonly hasHadFault: boolean;
}

type Moves = Generator<readonly [label: string, next: State | string]>;

const FOREIGN = 'w-foreign';
const FIRST_MARK = { store: 's', generation: 1, count: 1 };

const listNames = ({ logs }: State): readonly string[] => Object.keys(logs);
const getLog = ({ logs }: State, node: string): Log => logs[Number(node)] as Log;
const isWrite = (entry: string): boolean => entry.startsWith('w');
const readMark = (log: Log) => parseMark(log.findLast(entry => !isWrite(entry)) ?? '');
const lacks = (log: Log, writes: Log): boolean => writes.some(write => !log.includes(write));
const listSubsets = ([first, ...rest]: readonly string[]): string[][] =>
  first === undefined ? [[]] : listSubsets(rest).flatMap(subset => [subset, [first, ...subset]]);

const withLog = (state: State, node: string, log: Log): State => ({
  ...state,
  logs: state.logs.with(Number(node), log),
});
const append = (state: State, node: string, entry: string): State =>
  withLog(state, node, [...getLog(state, node), entry]);
const withoutPrimary = (state: State): State => ({ ...state, primary: undefined, linked: [] });

function report(state: State, node: string): Report {
  const log = getLog(state, node);
  const isPrimary = state.primary?.node === node;
  return {
    node,
    state: isPrimary ? 'primary' : 'replica',
    mark: readMark(log),
    hasKeys: log.some(isWrite),
    saves: true,
  };
}

function look(state: State, node: string, present: readonly string[]): View {
  const absent = listNames(state).filter(other => other !== node && !present.includes(other));
  return {
    record: state.record,
    local: report(state, node),
    peers: present.map(peer => report(state, peer)),
    absent,
  };
}

function checkChoice(
  state: State,
  node: string,
  present: readonly string[],
  { fault }: Bounds,
): string | undefined {
  const log = getLog(state, node);
  if (log.includes(FOREIGN)) return 'foreign keys are promoted';

  // If any server can fall back to a dump, only the marks of the present ones show a write. No product could do better.
  const listMarked = (peer: string): Log =>
    getLog(state, peer).slice(
      0,
      getLog(state, peer).findLastIndex(entry => !isWrite(entry)),
    );
  const marked = present.flatMap(listMarked);
  const kept = fault === 'dump' ? state.promised.filter(write => marked.includes(write)) : state.promised;
  return lacks(log, kept) ? 'the promoted copy lacks a promised write' : undefined;
}

function* elect(state: State, rules: Rules, bounds: Bounds): Moves {
  let hasWinner = false;
  for (const node of listNames(state)) {
    if (!rules.startsAsReplica && node === state.record?.primary)
      yield [`${node} starts as the primary that it was`, checkChoice(state, node, [], bounds) ?? state];

    for (const present of listSubsets(listNames(state).filter(other => other !== node))) {
      const view = look(state, node, present);
      if (rules.findObstacle(view) !== undefined) continue;
      hasWinner ||= view.absent.length === 0;

      const label = `${node} is chosen beside [${present}]`;
      const violation = checkChoice(state, node, present, bounds);
      if (violation !== undefined) yield [label, violation];
      if (violation !== undefined || state.promotions >= bounds.promotions) continue;

      const record = rules.planPromotion(view, { run: '', newStore: 'new' });
      const promised = state.promised.filter(write => getLog(state, node).includes(write));
      const recorded = { ...state, record, promised, promotions: state.promotions + 1 };
      yield [`${label}, and the action ends after its record`, recorded];
      for (const marked of raiseMark({ ...recorded, primary: { node } }, node, rules, bounds))
        yield [label, marked];
    }
  }

  const mayNeedPerson = state.hasHadFault && bounds.fault !== 'record' && bounds.fault !== 'foreign';
  if (!hasWinner && !mayNeedPerson) yield ['all nodes are present', 'no node can be promoted'];
  yield* checkFailover(state, rules);
}

/** The loss of the primary alone needs no person while the record lists a replica. */
function* checkFailover(state: State, rules: Rules): Moves {
  const { record } = state;
  if (record === undefined || record.replicas.length === 0 || state.hasHadFault) return;

  const survivors = listNames(state).filter(node => node !== record.primary);
  const isChosen = (node: string): boolean =>
    rules.findObstacle(
      look(
        state,
        node,
        survivors.filter(other => other !== node),
      ),
    ) === undefined;
  if (!survivors.some(isChosen)) yield [`${record.primary} is lost`, 'no replica takes over'];
}

function* raiseMark(state: State, node: string, rules: Rules, { fault }: Bounds): Generator<State> {
  const record = state.record as StoreRecord;
  const mark = rules.planMark(record, { present: readMark(getLog(state, node)), last: undefined });
  const recorded = { ...state, record: { ...record, generation: mark.generation } };
  yield append(recorded, node, formatMark(mark));
  if (fault === 'full') yield recorded;
}

function* judgeLinks(state: State, { node, target, isDemoting }: Primary, rules: Rules): Moves {
  const log = getLog(state, node);
  const sent = log.slice(0, target);
  const replicas = state.linked.filter(replica => getLog(state, replica).length >= sent.length);
  const record = state.record as StoreRecord;
  const next = {
    ...state,
    record:
      rules.planList(record, { mark: readMark(sent), replicas, isFinal: isDemoting === true }) ?? record,
    promised: (isDemoting ? log : sent).filter(isWrite),
    primary: { node },
  };
  yield [`${node} lists [${replicas}]`, isDemoting ? withoutPrimary(next) : next];
}

function* serve(state: State, primary: Primary, rules: Rules, bounds: Bounds): Moves {
  const { node, target, isDemoting } = primary;
  yield [`${node} crashes`, withoutPrimary(state)];
  if (state.writes < bounds.writes && !(isDemoting && rules.pauses))
    yield [`write ${state.writes}`, { ...append(state, node, `w${state.writes}`), writes: state.writes + 1 }];

  if (target !== undefined) {
    yield* judgeLinks(state, primary, rules);
    return;
  }
  if (bounds.fault === 'flush' && !state.hasHadFault)
    yield ['FUNCTION FLUSH', { ...append(state, node, 'flush'), hasHadFault: true }];
  if (state.monitors >= bounds.monitors) return;

  for (const marked of raiseMark({ ...state, monitors: state.monitors + 1 }, node, rules, bounds))
    for (const isDemoting of [false, true])
      yield [
        isDemoting ? 'a demotion begins' : 'a monitor begins',
        { ...marked, primary: { node, target: getLog(marked, node).length, isDemoting } },
      ];
}

function* follow(state: State, node: string, source: string, rules: Rules): Moves {
  const isUp = state.linked.includes(node);
  const link = { node: isUp ? source : undefined, isUp };
  if (rules.chooseSource(look(state, node, [source]), link) !== source) {
    if (isUp) yield [`${node} is detached`, 'a replica that streams is detached'];
    return;
  }

  const copied = {
    ...withLog(state, node, getLog(state, source)),
    linked: isUp ? state.linked : [...state.linked, node].toSorted(),
  };
  yield [
    `${node} copies ${source}`,
    getLog(state, node).includes(FOREIGN) ? 'foreign keys are overwritten' : copied,
  ];
}

function* strike(state: State, { fault }: Bounds): Moves {
  if (fault === 'record' && !state.hasHadFault && state.primary === undefined)
    yield ['the record is lost', { ...state, record: undefined, hasHadFault: true }];

  for (const node of listNames(state).filter(name => name !== state.primary?.node)) {
    const log = getLog(state, node);
    const restarted = { ...state, linked: state.linked.filter(other => other !== node), hasHadFault: true };
    if (fault === 'wipe' && !state.hasHadFault)
      yield [`${node} loses its files`, withLog(restarted, node, [])];
    if (fault === 'dump')
      for (let length = 1; length < log.length; length += 1)
        yield [`${node} returns with ${length} entries`, withLog(restarted, node, log.slice(0, length))];
  }
}

function* listMoves(state: State, rules: Rules, bounds: Bounds): Moves {
  const { primary } = state;
  yield* strike(state, bounds);
  if (primary === undefined) {
    yield* elect(state, rules, bounds);
    return;
  }

  yield* serve(state, primary, rules, bounds);
  for (const node of listNames(state))
    if (node !== primary.node) yield* follow(state, node, primary.node, rules);
}

export function explore(bounds: Bounds, rules: Rules = RULES) {
  const isForeign = (i: number): boolean => bounds.fault === 'foreign' && i === bounds.nodes - 1;
  const logs = Array.from({ length: bounds.nodes }, (_, i) =>
    isForeign(i) ? [FOREIGN] : [formatMark(FIRST_MARK)],
  );
  const replicas = Object.keys(logs).filter(node => node !== '0' && !isForeign(Number(node)));
  const record = {
    store: 's',
    generation: 1,
    primary: '0',
    run: '',
    mark: FIRST_MARK,
    replicas,
    isFrozen: false,
  };
  const first: State = {
    logs,
    record,
    primary: { node: '0' },
    linked: listNodes(record).slice(1),
    promised: [],
    writes: 0,
    monitors: 0,
    promotions: 0,
    hasHadFault: false,
  };
  return search(first, {
    listMoves: state => listMoves(state, rules, bounds),
    encode: JSON.stringify,
    sought: /./,
  });
}
