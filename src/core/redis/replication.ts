/** The decisions of the monitors of Redis: the primary's mark and list, and the link, score and state of a replica. */
import { formatState, type Report, SCORES } from './attributes.ts';
import { findObstacle, hasForeignKeys, type View } from './election.ts';
import { compareMarks, type Mark } from './mark.ts';
import { formatRecord, listNodes, type StoreRecord } from './record.ts';

/**
 * The next mark of the primary. `last` is its mark at the previous monitor. If the generation differs from that of the
 * record, the record must get it first.
 */
export function planMark(
  record: StoreRecord,
  { present, last }: { readonly present: Mark | undefined; readonly last: Mark | undefined },
): Mark {
  const { store, generation } = record;
  const isIntact =
    present?.store === store && present.generation === generation && compareMarks(present, last) >= 0;
  if (isIntact) return { ...present, count: present.count + 1 };

  // After `FUNCTION FLUSH` or `FUNCTION RESTORE`, a replica that is cut off has a higher count than the primary would get.
  const isUsed = record.mark?.generation === generation;
  return { store, generation: isUsed ? generation + 1 : generation, count: 1 };
}

/** The record for the replicas that have all writes up to `mark`. Nothing if the present one serves, since each write causes a transition. */
export function planList(
  record: StoreRecord,
  {
    mark,
    replicas,
    isFinal,
  }: { readonly mark: Mark | undefined; readonly replicas: readonly string[]; readonly isFinal: boolean },
): StoreRecord | undefined {
  const nextMark = mark?.store === record.store ? mark : record.mark;
  const isFrozen = nextMark?.generation !== record.generation;
  const next = { ...record, mark: nextMark, replicas: replicas.toSorted(), isFrozen };

  // A higher count alone is worth a write only at the end of the writes.
  const isSameGeneration = nextMark?.generation === record.mark?.generation;
  const compared = isSameGeneration && !isFinal ? { ...next, mark: record.mark } : next;
  const serves = formatRecord(compared) === formatRecord(record);
  return serves ? undefined : next;
}

export const findPrimary = ({ record, peers }: View): Report | undefined =>
  peers.find(({ node, state }) => state === 'primary' && node === record?.primary);

export interface Link {
  /** The node at which the replica points. Absent for a replica of nobody. */
  readonly node: string | undefined;
  readonly isUp: boolean;
}

/** The node at which the replica must point. */
export function chooseSource(view: View, link: Link): string | undefined {
  const { record, local } = view;
  const primary = findPrimary(view);
  if (primary !== undefined && record !== undefined && !hasForeignKeys(local, record)) return primary.node;

  // A report can be missing while `pacemakerd` restarts, and a mark between `FUNCTION FLUSH` and the next monitor.
  if (link.isUp || link.node === primary?.node) return link.node;
  // Otherwise it would copy the next server that starts on that node, such as an empty server that a person has started.
  return undefined;
}

export interface Rating {
  readonly score: string;
  readonly state: string;
}

const refuse = (state: string): Rating => ({ score: SCORES.never, state });

function scoreCandidate({ record, local: { node, stream, cannotSave }, peers }: View): string {
  if (cannotSave) return SCORES.unsaved;
  if (record?.primary === node) return SCORES.formerPrimary;

  const isAhead = (peer: Report): boolean =>
    stream !== undefined && peer.stream?.id === stream.id && peer.stream.offset > stream.offset;
  return peers.some(isAhead) ? SCORES.runnerUp : SCORES.ready;
}

/** `link` is the one after the change that `chooseSource` has demanded. */
export function rateReplica(view: View, link: Link): Rating {
  const { record, local } = view;
  const primary = findPrimary(view);
  const isChosen = record?.mark === undefined && record?.primary === local.node;
  const follows = primary !== undefined && link.node === primary.node;
  if (record !== undefined && hasForeignKeys(local, record) && !isChosen && !follows)
    return refuse(formatState('conflict', 'its keys are no copy of this store'));

  if (primary === undefined || record === undefined) {
    const obstacle = findObstacle(view);
    return obstacle === undefined
      ? { score: scoreCandidate(view), state: formatState('replica') }
      : refuse(formatState('waiting', obstacle));
  }

  // A replica that is cut off calls its link "up" for a minute, so only the primary's list counts.
  if (listNodes(record).includes(local.node))
    return { score: local.cannotSave ? SCORES.unsaved : SCORES.ready, state: formatState('replica') };
  const reason = local.cannotSave
    ? 'it cannot save its keys, as on a full disk'
    : `it waits for the latest writes of ${primary.node}`;
  return refuse(formatState('unlisted', reason));
}
