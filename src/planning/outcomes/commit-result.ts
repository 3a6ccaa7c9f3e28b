/**
 * What has become of a committed plan. The count of its actions is not enough: a program with a bad configuration starts
 * and then dies, and a start that fails on the planned node can succeed on the next one.
 */

import type { ResourceRow } from '../../core/health/rows.ts';
import { isChanging, type PlannedAction, type TimedAction } from '../../core/rehearsal/timeline.ts';
import { formatNames } from '../base/names.ts';
import type { JournalEntry } from '../history/history-entries.ts';

export interface CommitResult {
  /** `2 of 2 actions done`, or after a problem the present state of its resources: `web failed`. */
  readonly summary: string;
  /** The problems of the plan's resources since the commit, each text once. */
  readonly problems: readonly string[];
  /** The actions that have run for the plan. Their times count from the first transition. */
  readonly actions: readonly TimedAction[];
}

/** `entries` are those since the commit, and `rows` show the cluster now. */
export function describeCommitResult(
  plan: { readonly actions: readonly PlannedAction[] },
  entries: readonly JournalEntry[],
  rows: readonly ResourceRow[],
): CommitResult {
  const planned = plan.actions.filter(isChanging);
  const actions = selectActions(planned, listActions(entries));

  const resources = new Set(planned.map(({ resource }) => resource));
  const failures = entries.filter(
    ({ kind, subjects }) => kind === 'failure' && subjects.some(id => resources.has(id)),
  );
  const troubled = rows.filter(
    ({ id }) => resources.has(id) && failures.some(({ subjects }) => subjects.includes(id)),
  );
  const problems = failures.map(({ text, details }) => [text, details].filter(Boolean).join('. '));
  return {
    summary: troubled.length > 0 ? describeStates(troubled, rows) : countDone(planned, actions),
    problems: [...new Set(problems)],
    actions,
  };
}

function listActions(entries: readonly JournalEntry[]): readonly TimedAction[] {
  const transitions = entries.filter(({ kind }) => kind === 'transition');
  const begin = Date.parse(transitions[0]?.time ?? '');
  return transitions.flatMap(({ time, actions }) =>
    actions.map(action => ({ ...action, startMs: action.startMs + Date.parse(time) - begin })),
  );
}

/** The actions of a resource end when each planned operation has succeeded, on whichever node. Later ones have other causes. */
function selectActions(
  planned: readonly TimedAction[],
  actions: readonly TimedAction[],
): readonly TimedAction[] {
  const missing = [...planned];
  return actions.filter(action => {
    if (!missing.some(({ resource }) => resource === action.resource)) return false;
    const position = missing.findIndex(
      ({ resource, operation }) => resource === action.resource && operation === action.operation,
    );
    if (position >= 0 && !action.failure) missing.splice(position, 1);
    return true;
  });
}

function countDone(planned: readonly TimedAction[], actions: readonly TimedAction[]): string {
  const formatOperation = ({ resource, operation }: TimedAction): string => `${resource} ${operation}`;
  const successes = Map.groupBy(
    actions.filter(({ failure }) => !failure),
    formatOperation,
  );
  const done = [...Map.groupBy(planned, formatOperation)]
    .map(([operation, steps]) => Math.min(steps.length, successes.get(operation)?.length ?? 0))
    .reduce((sum, count) => sum + count, 0);
  return `${done} of ${planned.length} ${planned.length === 1 ? 'action' : 'actions'} done`;
}

function describeStates(troubled: readonly ResourceRow[], rows: readonly ResourceRow[]): string {
  const byState = Map.groupBy(troubled, row => describeState(row, rows));
  return [...byState]
    .map(([state, group]) => `${formatNames(group.map(({ id }) => id))} ${state}`)
    .join('; ');
}

/** The text follows one name or several. */
function describeState({ id, state, cells }: ResourceRow, rows: readonly ResourceRow[]): string {
  if (rows.some(({ service }) => service?.state === 'unstable' && service.parts.includes(id)))
    return 'failing again and again';
  switch (state) {
    case 'failed':
      return 'failed';
    case 'busy':
      return 'in recovery';
    case 'off':
      return 'stopped';
    case 'unknown':
      return 'in an unknown state';
    default:
      return `running on ${formatNames(Object.keys(cells))}, after a problem`;
  }
}
