/**
 * The arithmetic of a rebalancing. The *load* of a host is the number of its services, and each copy counts once. A move improves the
 * balance if it lowers the sum of the squares of the loads, so no series of moves returns to its beginning.
 */

/** One service, or several services that must share a host. */
export interface Movable {
  /** The service that gets the constraints. */
  readonly id: string;
  /** With the others that follow it. */
  readonly services: readonly string[];
  /** The load that moves with one copy. */
  readonly weight: number;
  readonly hosts: readonly string[];
  /** The hosts on which it may run, each with the score of its location constraints. */
  readonly scores: ReadonlyMap<string, number>;
}

export interface Layout {
  /** Only the hosts that can take services. */
  readonly loads: ReadonlyMap<string, number>;
  readonly movables: readonly Movable[];
}

export interface Move {
  readonly movable: Movable;
  readonly from: string;
  readonly to: string;
}

export const identifyMove = ({ movable, from, to }: Move): string => `${movable.id} ${from} ${to}`;

/** The hosts of its copies after the move. */
export const listHostsAfter = ({ movable, from, to }: Move): readonly string[] =>
  movable.hosts.map(host => (host === from ? to : host));

/** No move goes against a preference, even if the stickiness would keep the service there. */
const listMoves = (movable: Movable): readonly Move[] =>
  movable.hosts.flatMap(from =>
    [...movable.scores]
      .filter(([to, score]) => !movable.hosts.includes(to) && score >= (movable.scores.get(from) ?? 0))
      .map(([to]) => ({ movable, from, to })),
  );

type Loads = Layout['loads'];

/** Half of the amount by which the move lowers the sum of the squares. */
function computeGain({ movable: { weight }, from, to }: Move, loads: Loads): number {
  const gap = (loads.get(from) ?? 0) - (loads.get(to) ?? 0);
  return weight * (gap - weight);
}

/** The first move with the greatest gain. Nothing if none improves the balance. */
function findBestMove(candidates: readonly Move[], loads: Loads): Move | undefined {
  let best: Move | undefined;
  let bestGain = 0;
  for (const move of candidates) {
    const gain = computeGain(move, loads);
    if (gain <= bestGain) continue;

    best = move;
    bestGain = gain;
  }
  return best;
}

const hasCopies = ({ hosts }: Movable): boolean => hosts.length > 1;

/**
 * The next moves, each the one with the greatest gain. Of equal ones, that of a copy comes first, because it interrupts no service.
 * The list ends before a second move of one service, so that all of them can be tried at once.
 */
export function proposeMoves(
  layout: Layout,
  { limit, rejected }: { readonly limit: number; readonly rejected: ReadonlySet<string> },
): readonly Move[] {
  const listCandidates = (movable: Movable): readonly Move[] =>
    listMoves(movable).filter(move => !rejected.has(identifyMove(move)));
  const copiesFirst = layout.movables.toSorted(
    (left, right) => Number(hasCopies(right)) - Number(hasCopies(left)),
  );
  const candidates = new Map(copiesFirst.map(movable => [movable.id, listCandidates(movable)]));

  const loads = new Map(layout.loads);
  const addLoad = (host: string, weight: number) => loads.set(host, (loads.get(host) ?? 0) + weight);

  const moves: Move[] = [];
  while (moves.length < limit) {
    const best = findBestMove([...candidates.values()].flat(), loads);
    if (best === undefined) break;

    const { movable, from, to } = best;
    const isSecondMove = moves.some(earlier => earlier.movable.id === movable.id);
    if (isSecondMove) break;

    moves.push(best);
    addLoad(from, -movable.weight);
    addLoad(to, movable.weight);
    candidates.set(movable.id, listCandidates({ ...movable, hosts: listHostsAfter(best) }));
  }
  return moves;
}
