/** From which nodes the resources have moved, according to the history. */

import { isCommandId } from '../../core/model/command-ids.ts';
import type { Difference } from '../base/statements.ts';
import type { JournalEntry } from './history-entries.ts';

export interface Departure {
  readonly resource: string;
  readonly node: string;
  /** The node had the primary. Otherwise it ran the resource. */
  readonly isPromotion: boolean;
  /** Ids of the given differences whose object already had its present state. */
  readonly after: readonly string[];
}

const isStandby = (statement: string): boolean => /\bstandby="?(?:on|true|yes|y|1)\b/i.test(statement);

/** Whether the difference ends a move, a ban or a standby. */
export const isRelease = ({ id, before, after }: Difference): boolean =>
  id.startsWith('node ') ? isStandby(before) && !isStandby(after) : isCommandId(id) && after === '';

/** The first departure of each resource from each node since each of the ended moves, bans and standbys began. */
export function listDepartures(
  entries: readonly JournalEntry[],
  releases: readonly Difference[],
): readonly Departure[] {
  const departures = new Map<string, Departure>();
  for (const { id } of releases) {
    const begin = entries.findLastIndex(({ differences }) =>
      differences.some(
        part => part.id === id && (isCommandId(id) || (isStandby(part.after) && !isStandby(part.before))),
      ),
    );
    for (const place of begin < 0 ? [] : listFormerPlaces(entries.slice(begin))) {
      const key = JSON.stringify(place);
      departures.set(key, { ...place, after: [...(departures.get(key)?.after ?? []), id] });
    }
  }
  return [...departures.values()];
}

/** Where the resources were before the entries: the first thing that happened to one on a node was a stop or a demotion. */
function listFormerPlaces(entries: readonly JournalEntry[]): readonly Omit<Departure, 'after'>[] {
  const actions = entries.flatMap(({ actions }) => actions.toSorted((a, b) => a.startMs - b.startMs));
  const byResource = Map.groupBy(actions, ({ resource }) => resource.replace(/:\d+$/, ''));
  return [...byResource].flatMap(([resource, list]) =>
    [/^(?:start|stop|migrate_to)$/, /^(?:promote|demote)$/].flatMap((operations, isPromotion) => {
      const first = list.find(({ operation }) => operations.test(operation));
      return first === undefined || ['start', 'promote'].includes(first.operation)
        ? []
        : { resource, node: first.node, isPromotion: isPromotion === 1 };
    }),
  );
}
