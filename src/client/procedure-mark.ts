/** Shows a procedure to colleagues while it runs. Without a cluster, or without the permission, it runs unmarked. */

import { formatMark } from '../core/cib/procedure-records.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { element } from '../core/xml/element.ts';
import type { RunContext } from './procedure-runner.ts';

const RENEWAL_MS = 10_000;
/** This time also covers a difference between the clocks of the hosts. */
const LIFETIME_MS = 45_000;

interface MarkOptions {
  readonly command: string;
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  /** Milliseconds since 1970. */
  readonly now: () => number;
}

export const createMarkDeletion = (command: string): ClientRequest => ({
  kind: 'cib',
  operation: 'delete',
  section: 'status',
  input: formatMark(command),
});

/** A result with `keepsMark` leaves the mark to the process that continues the procedure. */
export async function withMark<Context extends RunContext, Result>(
  context: Context,
  { command, request, now }: MarkOptions,
  run: (context: Context) => Promise<Result>,
): Promise<Result> {
  let renewedAt = Number.NEGATIVE_INFINITY;
  let pending: Promise<unknown> | undefined;
  const renew = async (): Promise<void> => {
    if (pending !== undefined || context.elapsedMs() < renewedAt + RENEWAL_MS) return;
    renewedAt = context.elapsedMs();
    const input = element('status', {}, [formatMark(command, Math.floor(now()) + LIFETIME_MS)]);
    pending = request({ kind: 'cib', operation: 'modify', section: 'status', input });
    await pending;
    pending = undefined;
  };
  await renew();
  // The timer is for long actions. It does not follow a simulated clock, as the waits do.
  const timer = setInterval(() => renew().catch(() => undefined), RENEWAL_MS / 2);
  const sleep = (time: number): Promise<void> => renew().then(() => context.sleep(time));
  const result = await run({ ...context, sleep }).finally(() => clearInterval(timer));
  await pending;
  if (!(result as { keepsMark?: boolean } | undefined)?.keepsMark) await request(createMarkDeletion(command));
  return result;
}
