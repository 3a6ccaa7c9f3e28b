/** After the removal of a replicated database, the files of its agent keep each server read-only. */

import { listDatabases } from '../../core/health/databases.ts';
import { OPTIONS_FILE, STAMP_FILE } from '../../core/mariadb/files.ts';
import { MYSQL_DATA_FOLDER } from '../../core/model/data-folders.ts';
import type { Product } from '../../core/replication/products.ts';
import { findRecord } from '../../core/replication/record.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';

type Parameters = ReadonlyMap<string, string>;

function describeMariadbSteps(parameters: Parameters): string {
  const folder = parameters.get('datadir') || MYSQL_DATA_FOLDER;
  return `delete ${folder}/${STAMP_FILE} and ${OPTIONS_FILE} (on Debian in /etc/mysql/mariadb.conf.d), and run "systemctl enable --now mariadb"`;
}

const describePostgresqlSteps = (parameters: Parameters): string =>
  `delete ${parameters.get('pgdata') || 'PGDATA'}/standby.signal, on Debian write "auto" to its start.conf, and start its unit`;

const STEPS: Readonly<Record<Product, (parameters: Parameters) => string>> = {
  MariaDB: describeMariadbSteps,
  PostgreSQL: describePostgresqlSteps,
};

/** The steps to a database without the cluster. Empty for any other service. */
export function describePlainDatabase(status: ClusterStatus, id: string): readonly string[] {
  const database = listDatabases(status).find(other => other.id === id);
  if (database === undefined) return [];

  const { product, server, primitive } = database;
  const primary = findRecord(status, server)?.primary;
  const node = primary === undefined ? undefined : status.nodeByName.get(primary);

  return [
    `the newest data of ${id} are on ${primary ?? 'the node of its set-up'}, and a ${product} that you start by hand is read-only`,
    `to run a plain ${product} there, ${STEPS[product](readParameters(status, primitive, node))}`,
  ];
}
