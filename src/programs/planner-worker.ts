/** The thread of `web/planner-thread.ts`. An error ends it; the next question starts a new one. */
import { parentPort } from 'node:worker_threads';
import { CibCopy } from '../planning/cib-copy.ts';
import { answer } from '../planning/planner.ts';
import { hostTime } from '../system/clock.ts';
import type { ThreadRequest } from '../web/planner-thread.ts';

const copy = new CibCopy();

parentPort?.on('message', ({ document, kind, argument }: ThreadRequest) => {
  if (document !== undefined) copy.receive(document);
  parentPort?.postMessage(answer(copy.getPlanner(hostTime()), kind, argument));
});
