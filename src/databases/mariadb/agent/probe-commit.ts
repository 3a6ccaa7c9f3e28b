/** A primary has no way to ask what is on a disk. But a commit returns only when all earlier ones are durable, and confirmed by the standby. */
import { type Gtid, parseGtids } from '../../../core/mariadb/gtid.ts';
import type { Client } from '../client.ts';

/** Each start creates it. A logged `CREATE TABLE` would keep the recovery from cutting the binary log. */
export const CREATE_PROBE_TABLE =
  'CREATE TABLE IF NOT EXISTS mysql.pacemaker_probe (id INT PRIMARY KEY, token CHAR(36) CHARACTER SET ascii) ENGINE = InnoDB';

export async function commitProbe(client: Client, timeoutMs?: number): Promise<Gtid | undefined> {
  await client.query([CREATE_PROBE_TABLE, 'SET SESSION sql_log_bin = ON']);
  try {
    await client.query('REPLACE INTO mysql.pacemaker_probe VALUES (1, UUID())', timeoutMs);
  } finally {
    // After a timeout, this statement waits behind the commit, and before each later one.
    client.query('SET SESSION sql_log_bin = OFF').catch(() => {});
  }

  const [row] = await client.query<readonly { readonly gtid: string }[]>('SELECT @@last_gtid AS gtid');
  return parseGtids(row?.gtid ?? '')[0];
}
