/** The connection and the clock for a request that waits for the cluster. */

import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import type { ProcedureClient } from '../client/procedure.ts';
import { type Caller, readPlanningCib } from './access.ts';

export const createWebClient = (caller: Caller): ProcedureClient => ({
  readInput: async () => {
    // The notification of a write arrives before the reply to this request.
    await caller.cluster.readLocalNode();
    return { cib: readPlanningCib(caller), ...caller.cluster.clock() };
  },
  request: body => caller.cluster.request(body, caller.user),
  sleep: milliseconds => wait(milliseconds, undefined, { ref: false }),
  waitForChange: async milliseconds => {
    await once(caller.cluster, 'cib', { signal: AbortSignal.timeout(Math.ceil(milliseconds)) }).catch(
      () => undefined,
    );
  },
  elapsedMs: () => performance.now(),
  report: () => undefined,
  isInterrupted: () => false,
});
