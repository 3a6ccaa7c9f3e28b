/**
 * Which copy of Redis may become the primary. docs/internals/redis.md has the rules, and test/models/redis.ts checks them.
 * A copy is *fit* if the record lists its node, and it has the recorded mark or a higher one.
 */
import { formatList } from '../base/text.ts';
import type { Report } from './attributes.ts';
import { compareMarks } from './mark.ts';
import { listNodes, type StoreRecord } from './record.ts';

export interface View {
  readonly record: StoreRecord | undefined;
  readonly local: Report;
  readonly peers: readonly Report[];
  /** The other cluster nodes, which have no report. */
  readonly absent: readonly string[];
}

const formatNodes = (reports: readonly Report[]): string =>
  formatList(reports.map(({ node }) => node).toSorted());

const listReplicas = ({ local, peers }: View): readonly Report[] =>
  [local, ...peers].filter(({ state }) => state === 'replica');

/** Such keys can be the only copy of something else, as on a host that joins. */
export const hasForeignKeys = ({ hasKeys, mark }: Report, { store }: StoreRecord): boolean =>
  hasKeys === true && mark?.store !== store;

function selectNewest(copies: readonly Report[]): readonly Report[] {
  return copies.filter(copy => copies.every(other => compareMarks(copy.mark, other.mark) >= 0));
}

const checkWinners = (winners: readonly Report[], { node }: Report): string | undefined =>
  winners.some(winner => winner.node === node) ? undefined : `newer keys are on ${formatNodes(winners)}`;

/** As after a restore on new hosts. Any node can have the only keys, so all must report. */
function checkWithoutRecord(view: View): string | undefined {
  const silent = [
    ...view.absent,
    ...view.peers.filter(({ state }) => state !== 'replica').map(({ node }) => node),
  ];
  if (silent.length > 0)
    return `there is no record of the last primary, and newer keys can be on ${formatList(silent.toSorted())}`;

  const holders = listReplicas(view).filter(({ hasKeys, mark }) => hasKeys || mark !== undefined);
  const stores = new Set(holders.map(({ mark, node }) => mark?.store ?? `unnamed on ${node}`));
  if (stores.size > 1) return `the keys on ${formatNodes(holders)} are of different stores`;

  return holders.length === 0 ? undefined : checkWinners(selectNewest(holders), view.local);
}

/** The listed copies have lost keys, as after a power cut with dumps only. */
function checkWithoutFitCopy(view: View, record: StoreRecord): string | undefined {
  const listed = listReplicas(view).filter(({ node }) => listNodes(record).includes(node));
  const missing = listNodes(record).filter(name => !listed.some(({ node }) => node === name));
  if (missing.length > 0) return `the latest keys are on ${formatList(missing.toSorted())}`;

  // A `FUNCTION FLUSH` just before the failure leaves the newest keys without their mark.
  const unnamed = listed.filter(copy => hasForeignKeys(copy, record));
  if (unnamed.length > 0)
    return `the keys on ${formatNodes(unnamed)} lack the mark of this store, and can be newer`;

  // A disk can be unmounted, and an unlisted replica a week old.
  const hasLostFiles =
    listed.every(({ mark }) => mark?.store !== record.store) && listed.some(({ saves }) => saves);
  return hasLostFiles ? `the files with the latest keys are missing on ${formatNodes(listed)}` : undefined;
}

function checkWithRecord(view: View, record: StoreRecord): string | undefined {
  const { local, peers } = view;
  const isListed = ({ node }: Report): boolean => listNodes(record).includes(node);
  const isFit = (copy: Report): boolean => isListed(copy) && compareMarks(copy.mark, record.mark) >= 0;
  const copies = listReplicas(view).filter(({ mark }) => mark?.store === record.store);
  const hasFitCopy = copies.some(isFit);

  // After a power cut, the server with the most keys loads for the longest time. A replica that has run on need not wait for it.
  const pending = peers.filter(({ state }) => state === 'loading' || state === 'stray');
  if (pending.length > 0 && !(isFit(local) && local.stream !== undefined))
    return `the keys on ${formatNodes(pending)} are not compared yet`;

  const obstacle = hasFitCopy ? undefined : checkWithoutFitCopy(view, record);
  if (obstacle !== undefined) return obstacle;
  // No server saves its keys, and all have restarted.
  if (copies.length === 0) return undefined;

  // At `maxmemory`, a new primary keeps its old mark. That of the former primary can be higher, without the writes since.
  const isOutdated = (copy: Report): boolean =>
    hasFitCopy &&
    record.isFrozen === true &&
    !isListed(copy) &&
    (copy.mark?.generation ?? 0) < record.generation;
  const newest = selectNewest(copies.filter(copy => !isOutdated(copy)));
  // Also at `maxmemory`, a replica that is cut off keeps the last mark. So only a higher one counts against the list.
  return checkWinners(newest.some(isListed) ? newest.filter(isListed) : newest, local);
}

/** Why the local replica may not be promoted. */
export function findObstacle(view: View): string | undefined {
  const { record, local } = view;
  if (local.state !== 'replica') return 'the server is no running replica';
  if (record === undefined) return checkWithoutRecord(view);
  if (record.mark === undefined)
    return record.primary === local.node ? undefined : `${record.primary} is the chosen primary`;

  return hasForeignKeys(local, record) ? 'its keys are no copy of this store' : checkWithRecord(view, record);
}

/** The record that must be confirmed before the local server accepts a write. `newStore` is an unused name. */
export function planPromotion(
  view: View,
  { run, newStore }: { readonly run: string; readonly newStore: string },
): StoreRecord {
  const { record, local, peers } = view;
  const store = record?.store ?? local.mark?.store ?? newStore;
  const generations = [local, ...peers].flatMap(({ mark }) => (mark?.store === store ? mark.generation : []));
  const generation = Math.max(record?.generation ?? 0, ...generations) + 1;

  // The record has the mark that the copy has now, so that a crash before the next one blocks nothing.
  const mark = local.mark?.store === store ? local.mark : undefined;
  // These stay listed until the first monitor, so that a failover is possible at once.
  const isEqual = (peer: Report): boolean =>
    peer.state === 'replica' && peer.mark?.store === store && compareMarks(peer.mark, mark) === 0;
  const listed = record === undefined ? [] : listNodes(record);
  const replicas = peers.filter(peer => isEqual(peer) && listed.includes(peer.node)).map(({ node }) => node);
  return {
    store,
    generation,
    primary: local.node,
    run,
    mark,
    replicas: replicas.toSorted(),
    isFrozen: record?.isFrozen,
  };
}
