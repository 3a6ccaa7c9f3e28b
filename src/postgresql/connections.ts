/** The monitor's own login needs no free connection, so it would not notice that all clients are refused. */
import { uptime } from 'node:os';
import type { Context } from './context.ts';
import type { ServerFacts } from './queries.ts';

/** A short peak is no problem. */
const WARNING_SECONDS = 60;

/** Returns the limit of a server whose connections stay used up. */
export function watchConnections({ run }: Context, facts: ServerFacts | undefined): string | undefined {
  const isFull = facts !== undefined && facts.clientCount >= facts.clientLimit;
  const since = isFull ? (run.state?.fullSince ?? uptime()) : undefined;
  if (since !== run.state?.fullSince) run.update({ fullSince: since });

  return since !== undefined && uptime() > since + WARNING_SECONDS ? String(facts?.clientLimit) : undefined;
}
