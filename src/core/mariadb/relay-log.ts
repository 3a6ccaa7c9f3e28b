/** Finds the transactions that a replica has received, and perhaps confirmed, but not applied. */
import { type Gtid, hasTransaction, parseGtids } from './gtid.ts';

/** A row of `SHOW RELAYLOG EVENTS`. */
export interface RelayEvent {
  readonly file: string;
  readonly offset: number;
  readonly type: string;
  readonly info: string;
}

export interface Backlog {
  /** The place of the first transaction that is not applied. */
  readonly file: string;
  readonly offset: number;
  /** The last complete transaction of each domain. The server rolls an incomplete one back, and has not confirmed it. */
  readonly received: readonly Gtid[];
}

export interface Scan {
  readonly backlog?: Backlog | undefined;
  /** The transaction whose end has not been read yet. A statement such as `CREATE TABLE` is a transaction without `BEGIN`. */
  readonly open?:
    | { readonly gtid: Gtid; readonly begin: RelayEvent; readonly isStatement: boolean }
    | undefined;
}

function isEnd({ type, info }: RelayEvent, { isStatement }: NonNullable<Scan['open']>): boolean {
  if (type === 'Xid' || type === 'XA_prepare') return true;
  const isQuery = type === 'Query' || type === 'Query_compressed';
  return isQuery && (isStatement || info === 'COMMIT' || info === 'ROLLBACK');
}

/** Takes the events in their order. `state` is that of the replica. */
export function scanEvent(scan: Scan, event: RelayEvent, state: readonly Gtid[]): Scan {
  const { backlog, open } = scan;

  if (event.type === 'Gtid') {
    const [gtid] = parseGtids(event.info.slice(event.info.lastIndexOf('GTID ')));
    const isStatement = event.info.startsWith('GTID ');
    return { backlog, open: gtid && { gtid, begin: event, isStatement } };
  }

  if (open === undefined || !isEnd(event, open)) return scan;
  if (hasTransaction(state, open.gtid)) return { backlog };

  const { file, offset } = backlog ?? open.begin;
  const otherDomains = backlog?.received.filter(({ domain }) => domain !== open.gtid.domain) ?? [];
  return { backlog: { file, offset, received: [...otherDomains, open.gtid] } };
}
