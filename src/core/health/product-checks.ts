/** The checks that each database product adds to the health of a replicated database. */
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Copy, Database } from './databases.ts';
import type { Finding } from './problems.ts';

export type Judgement = Omit<Finding, 'kind'>;

type Judgements = readonly (Judgement | undefined)[];

export interface ProductChecks {
  /** The page of the manual for its problems, if that is not the page of their kind. */
  readonly page?: string;
  /** The command line of the set-up. */
  readonly formatSetUp: (id: string, ...values: readonly string[]) => string;
  /** The command line that shows the loss of a takeover by this node. */
  readonly formatTakeoverPlan: (id: string, node: string) => string;
  /** The command line that makes the data that a person has put on this node the database. */
  readonly formatAdoption: (id: string, node: string) => string;
  /** The attribute with the newest folder that a repair has kept. */
  readonly nameKept: (server: string) => string;

  /** The problems that only this product has, in the order of their display. */
  readonly judgeDatabase?: (status: ClusterStatus, database: Database) => Judgements;
  readonly judgeCopy?: (database: Database, copy: Copy) => Judgements;
  readonly judgeNodes?: (status: ClusterStatus, database: Database) => Judgements;
}
