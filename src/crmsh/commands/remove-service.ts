/** `crm service remove`. */

import { formatList } from '../../core/base/text.ts';
import { createWrite } from '../../planning/change.ts';
import { planRemoval } from '../../planning/edits/service-removal.ts';
import { hostTime } from '../../system/clock.ts';
import { admitChange, confirmOnTerminal } from '../cib/admit.ts';
import { sendChange } from '../cib/stop-before-delete.ts';
import { waitIfRequested } from '../cib/tool.ts';
import type { Session } from '../session/session.ts';

export async function removeService(session: Session, id: string): Promise<boolean> {
  const before = await session.queryCib();
  const removal = before && session.accept(planRemoval({ cib: before, ...hostTime() }, id));
  const write = before && removal && createWrite(before, removal.cib);
  if (before === undefined || removal === undefined || write === undefined) return false;

  const { cib: after, deleted, warnings, notes } = removal;
  const isPlan = session.options.plan === true;
  const admitted = await admitChange(session, { before, after, write });
  if (admitted === undefined) return false;
  if (!isPlan && !(await confirmOnTerminal(session, `Stop ${id}, and delete ${formatList(deleted)}`)))
    return false;

  // The write fails if the configuration has changed since the checks.
  if (!(await sendChange(session, admitted))) return false;
  if (!isPlan) session.info(`deleted: ${deleted.join(', ')}`);
  for (const note of notes) session.info(note);
  for (const warning of warnings) session.warn(warning);
  return waitIfRequested(session);
}
