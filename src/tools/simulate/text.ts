import { formatDate } from '../../core/model/iso8601.ts';
import type { SimulationRun } from '../../core/rehearsal/simulate.ts';
import { formatSections } from '../../core/report/outline.ts';
import { changeLines } from '../../core/report/simulation/change-text.ts';
import { formatScoreLine, isUtilizationLine } from '../../core/report/simulation/scores-text.ts';
import { executedLine, formatSteps, injectionLine } from '../../core/report/simulation/simulation-text.ts';
import { failureOutline } from '../../core/report/status/failures.ts';
import { attributeOutline } from '../../core/report/status/node-attributes.ts';
import { nodeSection } from '../../core/report/status/node-list.ts';
import { failCountOutline } from '../../core/report/status/operation-history.ts';
import { countInstances, resourceSection } from '../../core/report/status/resource-list.ts';
import { maintenanceText } from '../../core/report/status/summary.ts';
import { PLAIN_VIEW, type View } from '../../core/report/status/view.ts';
import type { Schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';

export interface SimulationView {
  readonly quiet: boolean;
  readonly attributes: boolean;
  readonly failCounts: boolean;
  readonly scores: boolean;
  readonly utilization: boolean;
  /** The value of `--set-datetime`. */
  readonly requestedTimeText?: string | undefined;
}

/** The text output of `crm_simulate`. */
export function formatSimulation(run: SimulationRun, view: SimulationView): string {
  const { quiet } = view;
  const timeLine = quiet ? '' : formatTimeLine(run, view);
  const parts = [timeLine, quiet ? '' : formatCurrentStatus(run.before, view)];
  if (run.injection !== undefined && !quiet) {
    const lines = run.injection.steps.flatMap(step =>
      step.kind === 'rejected' ? [] : [injectionLine(step)],
    );
    parts.push('\nPerforming Requested Modifications:\n', formatSteps(lines), timeLine);
  }
  if (run.schedule !== undefined)
    parts.push(formatScores(run.schedule, view), formatTransitionSummary(run.schedule, view));
  if (run.execution !== undefined && run.after !== undefined && !quiet) {
    parts.push('\nExecuting Cluster Transition:\n', formatSteps(run.execution.steps.map(executedLine)));
    parts.push(timeLine, '\nRevised Cluster Status:\n', formatStatus(run.after, view, false));
  }
  return parts.join('');
}

function formatTimeLine(
  { isRecordedTime, now }: SimulationRun,
  { requestedTimeText }: SimulationView,
): string {
  if (requestedTimeText !== undefined) return `Setting effective cluster time: ${requestedTimeText}\n`;
  return isRecordedTime ? `Using the original execution date of: ${formatDate(now)}\n` : '';
}

function formatCurrentStatus(status: ClusterStatus, view: SimulationView): string {
  const maintenance = status.options.maintenanceMode ? maintenanceText(status) : undefined;
  const { total, disabled, blocked } = countInstances(status.resources);
  const counts =
    disabled + blocked === 0
      ? ''
      : `${disabled} of ${total} resource instances DISABLED and ${blocked} BLOCKED from further action due to failure\n\n`;
  return [
    maintenance === undefined ? '' : `\n${maintenance}\n`,
    counts,
    'Current cluster status:\n',
    formatStatus(status, view, true),
  ].join('');
}

function formatStatus(
  status: ClusterStatus,
  { attributes, failCounts }: SimulationView,
  pending: boolean,
): string {
  const view: View = { ...PLAIN_VIEW, inactive: true, pending };
  return formatSections(
    [
      ...nodeSection(status, view),
      ...resourceSection(status, view),
      ...(attributes ? attributeOutline(status, view) : []),
      ...(failCounts ? failCountOutline(status, view) : []),
      ...(failCounts ? failureOutline(status, { ...view, detail: true }) : []),
    ],
    1,
  );
}

function formatScores(schedule: Schedule, { quiet, scores, utilization }: SimulationView): string {
  if (!scores && !utilization) return '';
  const entries = schedule.scores.filter(line => (isUtilizationLine(line) ? utilization : scores));
  const lines = entries.map(line => `${quiet ? '' : '  * '}${formatScoreLine(line)}\n`).join('');
  const heading = scores
    ? `Assignment Scores${utilization ? ' and Utilization Information' : ''}`
    : 'Utilization Information';
  return `\n${quiet ? '' : `${heading}:\n`}${lines}`;
}

const formatTransitionSummary = ({ changes }: Schedule, { quiet }: SimulationView): string =>
  quiet
    ? ''
    : `\nTransition Summary:\n${changeLines(changes)
        .map(line => `  * ${line}\n`)
        .join('')}`;
