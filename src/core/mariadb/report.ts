import type { Report as SharedReport, View as SharedView } from '../replication/decision.ts';

export interface LogPlace {
  readonly file: string;
  readonly offset: number;
}

/**
 * The facts that each node publishes about its copy of MariaDB. Unlike for PostgreSQL, the position of a replica includes the
 * transactions in its relay log, as long as it can apply them.
 */
export interface Report extends SharedReport {
  /** The addresses from which this node connects to the others. Only these can use the accounts of the replication. */
  readonly sources?: readonly string[];
  /** The primary whose transactions this replica receives and applies. */
  readonly source?: string | undefined;
  /** The place in the binary log of that primary up to which this replica has received and synced all. */
  readonly receivedPlace?: LogPlace | undefined;
  /** The only replica that may connect to this primary with the account that confirms commits. */
  readonly invited?: string | undefined;
  /** This primary has a certificate. */
  readonly hasTls?: boolean;
  /** This node waits on that port for a new copy. */
  readonly copyRequest?: { readonly id: string; readonly port: number } | undefined;
}

export interface View extends SharedView {
  readonly local: Report;
  readonly peers: readonly Report[];
}
