/** After the removal of a replicated MariaDB, the file of options of its set-up keeps each server read-only. */

import { listDatabases } from '../../core/health/databases.ts';
import { OPTIONS_FILE, STAMP_FILE } from '../../core/mariadb/files.ts';
import { MYSQL_DATA_FOLDER } from '../../core/model/data-folders.ts';
import { findRecord } from '../../core/replication/record.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';

/** The steps to a MariaDB without the cluster. Empty for any other service. */
export function describePlainMariadb(status: ClusterStatus, id: string): readonly string[] {
  const database = listDatabases(status).find(other => other.id === id && other.product === 'MariaDB');
  if (database === undefined) return [];

  const primary = findRecord(status, database.server)?.primary;
  const node = primary === undefined ? undefined : status.nodeByName.get(primary);
  const folder = readParameters(status, database.primitive, node).get('datadir') || MYSQL_DATA_FOLDER;

  return [
    `the newest data of ${id} are on ${primary ?? 'the node of its set-up'}, and a MariaDB that you start by hand is read-only`,
    `to run a plain MariaDB there, delete ${folder}/${STAMP_FILE} and ${OPTIONS_FILE} (on Debian in /etc/mysql/mariadb.conf.d), and run "systemctl enable --now mariadb"`,
  ];
}
