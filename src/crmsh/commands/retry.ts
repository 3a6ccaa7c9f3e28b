/** `crm resource retry`. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { createRetryRequest, isAttempting, isOpenRetry, type OpenRetry } from '../../core/cib/retry-note.ts';
import { formatUnmetRequest } from '../../core/report/status/retries.ts';
import { findServiceSteps } from '../../planning/base/service-steps.ts';
import { applyStep } from '../../planning/edits/apply-step.ts';
import { getClock } from '../cib/client.ts';
import { waitIfRequested } from '../cib/tool.ts';
import type { Session } from '../session/session.ts';

/** The rehearsals of an idle DC take less. A later refusal is in the status. */
const VERDICT_MS = 2000;
const POLL_MS = 100;

async function readOutage(session: Session, id: string): Promise<OpenRetry | undefined> {
  const { output } = await session.request({ kind: 'cib', operation: 'query' });
  return readHealingNotes(output)
    .retries.filter(isOpenRetry)
    .find(retry => retry.id === id);
}

async function awaitVerdict(session: Session, id: string): Promise<OpenRetry | undefined> {
  const { elapsedMs, sleep } = getClock(session);
  const deadline = elapsedMs() + VERDICT_MS;
  for (;;) {
    const retry = await readOutage(session, id);
    if (!retry?.isRequested || isAttempting(retry) || elapsedMs() > deadline) return retry;
    await sleep(POLL_MS);
  }
}

/** As after a cleanup, the exit status does not depend on the start. */
export async function requestRetry(
  session: Session,
  [subject, ...rest]: readonly string[],
): Promise<boolean> {
  if (subject === undefined || rest.length > 0) return session.error('usage: retry RSC');
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const { now, timeZone } = getClock(session).hostTime();
  const steps = findServiceSteps({ cib, now }, { verb: 'retry', subject });
  for (const step of steps) {
    const result = applyStep(cib, step, now);
    if (isExpectedFailure(result)) return session.error(result.message);
    const reply = await session.request({ kind: 'cib', ...createRetryRequest(step.subject) });
    if (!reply.ok) return session.error(reply.message);
  }
  if (!(await waitIfRequested(session))) return false;

  for (const step of session.usesCibFile ? [] : steps) {
    const retry = await awaitVerdict(session, step.subject);
    const warning = retry && formatUnmetRequest(retry, timeZone(now));
    if (warning) session.warn(warning);
  }
  return true;
}
