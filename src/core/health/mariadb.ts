/** The problems that only a replicated MariaDB has. */

import { formatScript, nameAttributes } from '../mariadb/attributes.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { type Database, listCopies } from './databases.ts';
import type { Judgement, ProductChecks } from './product-checks.ts';

/** The cause of the problem of a database with tables that a crash can damage, or with events. */
export const UNSAFE_OBJECTS = 'unsafe-objects';

/** Only the primary reports them, but all copies have them. So the problem names no node, and outlasts a switchover. */
function judgeUnsafeObjects(
  _status: ClusterStatus,
  { id, server, instances }: Database,
): readonly Judgement[] {
  const { unsafeObjects } = nameAttributes(server);
  const [names] = listCopies(instances).flatMap(({ attributes }) => attributes.get(unsafeObjects) ?? []);
  if (names === undefined) return [];

  return [
    {
      severity: 'attention',
      cause: UNSAFE_OBJECTS,
      text: `${id} has tables or events that a failover can damage or stop: ${names}`,
      details:
        'After a crash, a table of another engine can lack confirmed rows: "ALTER TABLE … ENGINE=InnoDB" converts it. A new primary runs no event: replace each by a job of the cluster.',
      weakness: { id: `database-copy ${UNSAFE_OBJECTS} ${id}`, subjects: [id] },
    },
  ];
}

export const MARIADB_CHECKS: ProductChecks = {
  page: 'operating/mariadb.md#read-the-status',
  formatSetUp: (id, ...values) => formatScript('mariadb', id, ...values),
  formatTakeoverPlan: (id, node) => formatScript('mariadb-takeover', id, `primary=${node}`, '--plan'),
  formatAdoption: (id, node) => formatScript('mariadb-takeover', id, `primary=${node}`),
  nameKept: server => nameAttributes(server).kept,
  judgeDatabase: judgeUnsafeObjects,
};
