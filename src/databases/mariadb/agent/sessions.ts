/** The sessions of the clients at a change of the role. */
import { waitUntil } from '../../../system/wait-until.ts';
import { AGENT_USER, type Client, ERRORS, Refusal } from '../client.ts';

const SELECT_CLIENTS = `SELECT id FROM information_schema.processlist
WHERE user NOT IN ('system user', 'event_scheduler', '${AGENT_USER}') AND command NOT IN ('Binlog Dump', 'Daemon', 'Slave_IO', 'Slave_SQL')`;

/** A large transaction takes longer for its rollback, but cannot commit any more. */
const KILL_PATIENCE_MS = 2000;

/** A session keeps the `transaction_read_only` of its begin. No commit may be waiting: its whole group would be confirmed (rule 9). */
export async function endSessions(client: Client): Promise<void> {
  const listIds = async (): Promise<readonly number[]> =>
    (await client.query<readonly { readonly id: number }[]>(SELECT_CLIENTS)).map(({ id }) => id);

  const ids = await listIds();
  for (const id of ids)
    await client.query(`KILL CONNECTION ${id}`).catch((error: unknown) => {
      if (!(error instanceof Refusal && error.errno === ERRORS.unknownThread)) throw error;
    });
  await waitUntil(async () => !(await listIds()).some(id => ids.includes(id)), KILL_PATIENCE_MS);
}

export async function admitWrites(client: Client): Promise<void> {
  await client.query('SET GLOBAL TRANSACTION READ WRITE');
  await endSessions(client);
  await client.query('SET GLOBAL read_only = OFF');
}
