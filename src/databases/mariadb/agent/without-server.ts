/** The reports and the work of a node whose server does not run, or does not answer yet. */
import type { Report } from '../../../core/mariadb/report.ts';
import { chooseCourse } from '../../../core/replication/decision.ts';
import { BY_HAND, formatState, SCORES } from '../../../core/replication/states.ts';
import { classifyData, isBypassed, markBypassed } from '../data-folder.ts';
import { createReport, findPrimary, publish, type Reading, readCluster } from './cluster.ts';
import type { Context } from './context.ts';
import { logDecision } from './log.ts';
import type { Occasion } from './primary.ts';
import { requestRepair } from './repair.ts';

const FOREIGN_DATA = `it has tables that were restored or created ${BY_HAND}`;

async function reportData(context: Context, reading: Reading): Promise<Report> {
  const { instance } = context;
  const kind = classifyData(instance);
  const report = await createReport(context, reading, {
    state: kind === 'replaceable' ? 'empty' : 'stopped',
  });
  if (kind !== 'foreign') return report;

  // A person may mean these data to be the database. Once a primary has run beside them, they block no failover.
  if (findPrimary(reading) !== undefined && !isBypassed(instance)) markBypassed(instance);
  return { ...report, manualWork: { reason: FOREIGN_DATA, isBypassed: isBypassed(instance) } };
}

/** The mark of a stopped copy still counts, and so do foreign data. */
export async function publishStop(context: Context): Promise<void> {
  const report = await reportData(context, await readCluster(context));
  const state = report.manualWork ? formatState('conflict', FOREIGN_DATA) : formatState('stopped');
  await publish(context, { report, state, score: SCORES.never, unsafeObjects: undefined });
}

export async function publishStart(context: Context): Promise<void> {
  const report = await createReport(context, await readCluster(context), { state: 'starting' });
  await publish(context, { report, state: formatState('starting'), score: SCORES.never });
}

/** For a started resource. A node without data of its own gets a copy. */
export async function tendWithoutServer(context: Context, { isMonitor = false }: Occasion): Promise<void> {
  const reading = await readCluster(context);
  const report = await reportData(context, reading);
  const course = chooseCourse({ ...reading, local: report });
  if (course.kind === 'copy')
    return requestRepair(context, reading, {
      report,
      primary: course.primary,
      reason: 'it has no data of this database',
      mayBegin: isMonitor,
    });

  let state = formatState('stopped');
  if (report.state === 'empty')
    state = formatState('waiting', `${context.node} has no data, and there is no primary to copy`);
  if (course.kind === 'conflict') state = formatState('conflict', course.reason);
  logDecision(context, 'state', state);
  return publish(context, { report, state, score: SCORES.never });
}
