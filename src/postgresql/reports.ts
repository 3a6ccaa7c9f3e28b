/** The mark, the score and the report of a copy. */

import { advanceMark, findPrimary, type Report, type View } from '../core/replication/decision.ts';
import type { Mark } from '../core/replication/position.ts';
import { listTimelines } from '../core/replication/position.ts';
import { formatState, SCORES } from '../core/replication/states.ts';
import { reportBacklog } from './backlog.ts';
import type { Context } from './context.ts';
import { hasUsableData, isDiskFull, readMark, readSideFile, writeSideFile } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { addAccepted, findManualWork, findPosition, type ManualWork } from './manual-work.ts';
import { checkPrimary } from './queries.ts';

export function moveMark(
  { instance, cluster }: Context,
  report: Report,
  confirmed: Mark | undefined,
): Report {
  const mark = advanceMark(report, confirmed);
  if (mark !== report.mark && !cluster.isFile && !isDiskFull(instance))
    writeSideFile(instance, 'mark', JSON.stringify(mark));
  return { ...report, mark };
}

export const reportWithoutServer = ({ instance, node }: Context): Report => ({
  node,
  state: hasUsableData(instance) ? 'stopped' : 'empty',
  mark: readMark(instance),
  backlog: reportBacklog(instance),
});

/** Whether a primary has run beside the work. That is stored, so that the copy blocks no later failover. */
function checkBypassed(instance: Instance, { sign }: ManualWork, view: View): boolean {
  if (readSideFile(instance, 'bypassed') === sign) return true;
  const primary = findPrimary(view);
  if (primary === undefined) return false;
  try {
    // In maintenance mode, a primary that a person has stopped keeps its report.
    checkPrimary(instance, primary, 5000);
    writeSideFile(instance, 'bypassed', sign);
  } catch {
    return false;
  }
  log(instance, `the conflict blocks no failover: ${primary.node} runs as the primary beside it`);
  return true;
}

/** Returns the local report. That of a person's work has no position, so that no node compares its WAL with it. */
export function withManualWork({ instance }: Context, view: View): Report {
  const { position = findPosition(instance), ...local } = view.local;
  const primary = findPrimary(view);
  if (primary !== undefined) addAccepted(instance, listTimelines(primary.position));
  const work = findManualWork(instance, position);
  if (work === undefined) return view.local;
  return {
    ...local,
    manualWork: {
      reason: work.reason,
      history: work.history,
      isBypassed: checkBypassed(instance, work, view),
    },
  };
}

/** The mark of a stopped copy still counts, and so does a person's work. */
export async function publishStop(context: Context): Promise<void> {
  const { instance, cluster } = context;
  let report = reportWithoutServer(context);
  if (findManualWork(instance) !== undefined)
    report = withManualWork(context, { ...(await cluster.read()), local: report });
  const state = report.manualWork
    ? formatState('conflict', report.manualWork.reason)
    : formatState('stopped');
  await cluster.publish({ report, state, score: SCORES.never });
}
