/** A server that runs, but gives the agent no facts. A refusal is no failure, and a silence is one after a minute. */
import { uptime } from 'node:os';
import { formatState, SCORES } from '../../../core/redis/attributes.ts';
import { Silence } from '../../answer.ts';
import type { Refusal } from '../client.ts';
import type { Context } from './context.ts';
import { publish, readCluster, writeRecord } from './observe.ts';
import { type ServerProcess, saveNotes } from './server-process.ts';

/** A large `DEL`, `KEYS` or script stops Redis for many seconds, and a failover would cost more. */
export const MAX_SILENCE_S = 60;

export type Hindrance = Silence | Refusal;

export const noteHindrance = (context: Context, server: ServerProcess, hindrance: Hindrance): ServerProcess =>
  saveNotes(context, {
    ...server,
    silentSince: hindrance instanceof Silence ? (server.silentSince ?? uptime()) : undefined,
  });

/** The time until a silent server has failed. */
export const measurePatienceMs = ({ silentSince }: Pick<ServerProcess, 'silentSince'>): number =>
  silentSince === undefined ? Number.POSITIVE_INFINITY : 1000 * (silentSince + MAX_SILENCE_S - uptime());

export async function publishHindrance(
  context: Context,
  server: ServerProcess,
  hindrance: Hindrance,
): Promise<void> {
  const { node, installation } = context;
  const isSilent = hindrance instanceof Silence;
  const state = formatState(
    'hindered',
    isSilent ? hindrance.message : `the agent cannot log in: ${hindrance.message}`,
  );

  const reading = await readCluster(context);
  const { record, last } = reading;
  if (!server.isWritable || record?.primary !== node)
    return publish(context, { node, state: 'unknown' }, { score: SCORES.never, state });

  const report = { port: installation.port, ...last, node, state: 'primary' } as const;
  await publish(context, report, { score: SCORES.primary, state });
  // The clients write on, and nobody judges the links. A deleted user has ended those, too.
  if (!isSilent && record.replicas.length > 0)
    await writeRecord(context, reading, { ...record, replicas: [] });
}
