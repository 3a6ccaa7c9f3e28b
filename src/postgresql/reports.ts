/** The mark, the score and the report of a copy. */
import { formatState } from '../core/postgresql/attributes.ts';
import { advanceMark, type Report } from '../core/postgresql/decision.ts';
import type { Mark } from '../core/postgresql/position.ts';
import type { Context } from './context.ts';
import { hasUsableData, isDiskFull, readMark, writeSideFile } from './data-folder.ts';

/** Scores only guide the scheduler. The action `promote` decides again. */
export const SCORES = {
  primary: '1000',
  /** So a restart leaves the primary on its node. */
  stoppedPrimary: '200',
  recorded: '100',
  /** Its standby is ready sooner, and may lack the cause of the crash. */
  crashedPrimary: '50',
  /** Before a switchover, the primary makes this standby the synchronous one. */
  streaming: '10',
  /** A constraint would outweigh any other negative score. */
  never: '-INFINITY',
} as const;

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
});

/** The mark of a stopped copy still counts. */
export const publishStop = (context: Context): Promise<void> =>
  context.cluster.publish({
    report: reportWithoutServer(context),
    state: formatState('stopped'),
    score: SCORES.never,
  });
