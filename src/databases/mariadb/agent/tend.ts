/** The work that each action does on a started resource, and the time for which its server has been silent. */
import { uptime } from 'node:os';
import { attempt } from '../../../agents/action.ts';
import { ClusterSilence } from '../../../agents/cluster-link.ts';
import { describeError } from '../../../core/base/failure.ts';
import { formatState } from '../../../core/replication/states.ts';
import { Silence } from '../../answer.ts';
import { ERRORS, isDenial, Refusal } from '../client.ts';
import { logIn } from './accounts.ts';
import { publish, readCluster } from './cluster.ts';
import { type Context, isPromoted, ServerFault } from './context.ts';
import { awaitOpening } from './launch.ts';
import { logDecision } from './log.ts';
import { type Occasion, tendPrimary } from './primary.ts';
import { isRepairing, watchRepair } from './repair.ts';
import { tendReplica } from './replica.ts';
import { readReplicaFacts } from './replica-facts.ts';
import { publishStart, tendWithoutServer } from './without-server.ts';

export const HANG_SECONDS = 60;
const OPENING_PATIENCE_MS = 2000;

export const isHung = ({ run }: Context): boolean =>
  uptime() > (run.state?.silentSince ?? Number.POSITIVE_INFINITY) + HANG_SECONDS;

/** Whether the agent cannot reach the server, and only a restart would end that. */
async function isSilence(context: Context, error: unknown): Promise<boolean> {
  if (error instanceof Silence || isDenial(error)) return true;

  // Clients with all privileges can also take the spare connection, while their commits wait for a lost standby.
  const isFull = error instanceof Refusal && error.errno === ERRORS.tooManyConnections;
  if (!isFull || !isPromoted(context)) return false;
  const { record, peers } = await readCluster(context);
  return (
    record?.standby !== undefined &&
    !peers.some(({ node, source }) => node === record.standby && source === context.node)
  );
}

async function tendServer(context: Context, occasion: Occasion): Promise<void> {
  const { instance, run } = context;
  using client = run.state?.isOpen ? await logIn(instance) : await awaitOpening(context, OPENING_PATIENCE_MS);
  if (client === undefined) return await publishStart(context);
  if (isPromoted(context)) return await tendPrimary(context, client, occasion);

  if ((await readReplicaFacts(context, client)).isWritable)
    throw new ServerFault('MariaDB accepts writes, although the cluster has not promoted it');
  await tendReplica(context, client, occasion);
}

/**
 * Returns the error, if there is one. A refused statement, a slow query or a silent cluster is no reason to restart the database: the next
 * monitor tries again.
 */
export async function tend(context: Context, occasion: Occasion = {}): Promise<unknown> {
  const { run } = context;
  const begin = uptime();
  try {
    if (isRepairing(context)) await watchRepair(context);
    else if (run.state?.expectsServer) await tendServer(context, occasion);
    else await tendWithoutServer(context, occasion);
    run.update({ silentSince: undefined });
    return undefined;
  } catch (error) {
    // The server was not queried. A host that is overloaded by its hung server must not begin the minute again and again.
    if (!(error instanceof ClusterSilence)) {
      const isSilent = await isSilence(context, error).catch(() => false);
      run.update({ silentSince: isSilent ? (run.state?.silentSince ?? begin) : undefined });
    }

    const state = formatState('hindered', describeError(error));
    logDecision(context, 'state', state);
    await attempt(() => publish(context, { state }));
    return error;
  }
}
