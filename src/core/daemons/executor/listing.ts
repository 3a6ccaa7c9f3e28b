/** The actions of one node for the reply `listed`. */
import type { ExecutorAction, ExecutorResult, NodeListing } from '../../messages/executor.ts';
import type { NodeWork } from './state.ts';

/** The running and the waiting actions, without recurring operations. */
export function listUnfinished({ runs, queues }: NodeWork): readonly ExecutorAction[] {
  const running = [...runs.values()].flatMap(run =>
    run.kind === 'action' && run.ending?.reason !== 'dropped' ? [run.action] : [],
  );
  const waiting = [...queues.values()].flatMap(queue => [...queue.waiting, ...queue.delayed]);
  return [...running, ...waiting.map(({ action }) => action)].filter(({ interval }) => interval === 0);
}

/** `results` are the results of the node that are not acknowledged. */
export function listNode(work: NodeWork, results: readonly ExecutorResult[]): NodeListing {
  const recurring = [...work.queues.values()].flatMap(queue => [...queue.recurring.values()]);

  // The last result of a recurring operation is listed even after its acknowledgement: the CIB with that result may be lost.
  const unacknowledged = new Set(results);
  for (const { reported } of recurring) if (reported !== undefined) unacknowledged.add(reported);

  // A URL check has a note, which is its result for the CIB, only from the first monitor on.
  const checks = [...work.checks].flatMap(([resource, { note }]) =>
    note ? [[resource, note] as const] : [],
  );
  return {
    running: listUnfinished(work),
    recurring: recurring.map(({ action }) => action),
    unacknowledged: [...unacknowledged],
    known: [...work.resourceActions.values()],
    begun: [...work.activeResources.values()],
    stopped: [...work.stoppedResources],
    ...(checks.length > 0 && { checks }),
    ...(work.verdicts.size > 0 && { verdicts: [...work.verdicts] }),
  };
}
