/**
 * Lets one command at a time change corosync.conf. Suppose node3 and node4 join at the same time: both would read the same
 * file, take the same node id, and overwrite each other's entry.
 *
 * A command locks all nodes, in the order of their names. It renews its locks while it runs, so those of a killed command expire.
 */

import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { type RunContext, waitFor } from '../../client/procedure-runner.ts';
import { compareText } from '../../core/base/text.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { withRunContext } from '../cib/client.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOnEach, runOperation } from '../hosts/operations.ts';
import { STATUS_BUSY } from '../hosts/scripts/corosync.ts';
import type { Session } from '../session/session.ts';
import { reportEnd, showWaits } from './run-setup.ts';

const RENEWAL_MS = 10_000;
/** The longest wait for one command that has the lock. A queue of commands can take longer. */
const MAX_WAIT_SECONDS = 900;

/** `change` must read corosync.conf itself: another command may have changed it during the wait. Prints the errors. */
export function withConfigurationLock(
  session: Session,
  hosts: readonly ClusterHost[],
  change: (context: RunContext) => Promise<boolean>,
): Promise<boolean> {
  const owner = `${hostname()} ${randomUUID()}`;
  const locked: ClusterHost[] = [];
  const runOnLocked = (verb: 'renew' | 'release') =>
    runOnEach(session, locked, { kind: 'lock', verb, owner });
  return withRunContext(session, async context => {
    const renewal = setInterval(() => void runOnLocked('renew'), RENEWAL_MS);
    try {
      for (const host of hosts.toSorted((left, right) => compareText(left.name, right.name))) {
        if (!(await takeLock(session, showWaits(session, context), host, owner))) return false;
        locked.push(host);
      }
      return await change(context);
    } finally {
      clearInterval(renewal);
      await runOnLocked('release');
    }
  });
}

async function takeLock(
  session: Session,
  context: RunContext,
  host: ClusterHost,
  owner: string,
): Promise<boolean> {
  let awaitedOwner: string | undefined;
  const { facts: result, end } = await waitFor(context, {
    observe: () => runOperation(session, host, { kind: 'lock', verb: 'take', owner }),
    findActivity: ({ status, output }) => {
      awaitedOwner ??= output;
      if (status !== STATUS_BUSY || output !== awaitedOwner) return undefined;
      return `a command on ${output.split(' ')[0]} that changes corosync.conf`;
    },
    timeoutMs: MAX_WAIT_SECONDS * 1000,
  });
  if (end !== undefined) return reportEnd(session, { ...end, outcome: 'refused' });
  // The next command of the queue has the lock, and gets its own time limit.
  if (result.status === STATUS_BUSY) return takeLock(session, context, host, owner);
  return (
    result.status === 0 ||
    session.error(`${host.name}: cannot lock corosync.conf: ${describeFailure(result)}; nothing was changed`)
  );
}
