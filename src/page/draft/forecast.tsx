/** The plan of the draft: its cost, its actions with their reasons, and its checks. */

import { type ReactNode, useState } from 'react';
import type { Trial } from '../../core/api/inventory.ts';
import { formatSpan } from '../../core/base/duration-text.ts';
import { formatLongest, listNewStarts } from '../../core/rehearsal/forecast.ts';
import {
  isChanging,
  type PlannedAction,
  type TimedAction,
  toMeasuredTimes,
} from '../../core/rehearsal/timeline.ts';
import { formatNames } from '../../planning/base/names.ts';
import type { Change, ChangeProblem } from '../../planning/change.ts';
import type { Plan } from '../../planning/plan.ts';
import { backend, useLive } from '../data/live.ts';
import { usePlanner } from '../data/queries.ts';
import { Pending, Sheet, State, Table, Tabs, TrialButton } from '../parts/controls.tsx';
import { Effects, Reasons } from '../parts/effects.tsx';
import { Graph } from '../parts/lazy.tsx';
import { StateSymbol } from '../parts/symbols.tsx';
import { count } from '../parts/text.tsx';
import { PlanWaterfall } from '../parts/waterfall.tsx';
import type { DraftPlan } from './draft.tsx';

export function Figures({ interruptions, effects, uncertainties }: Plan): ReactNode {
  const starts = listNewStarts(effects);
  const [longest, ...caveats] = formatLongest(interruptions)?.split(/[,;] /) ?? [];
  return (
    <section className="sheet figures" aria-label="Cost">
      <p>
        <strong>
          <StateSymbol name={interruptions.length === 0 ? 'running' : 'attention'} />
          {interruptions.length} interrupted
        </strong>
        {formatNames(interruptions.map(({ resource }) => resource)) ||
          (uncertainties.length === 0 ? 'all services continue' : 'unless a primary moves')}
      </p>
      <p>
        <strong>
          <StateSymbol name="running" />
          {starts.length} new
        </strong>
        {starts.length === 0 ? 'nothing else starts' : `start of ${formatNames(starts)}`}
      </p>
      <p>
        <strong>{longest ?? '–'}</strong>
        {longest === undefined
          ? 'no service restarts or moves'
          : ['longest interruption', ...caveats].join('; ')}
      </p>
    </section>
  );
}

const VIEWS = { times: 'Times', graph: 'Graph', list: 'List' };

export function Forecast({ plan, change }: { readonly plan: Plan; readonly change: Change }): ReactNode {
  const [view, setView] = useState('times');
  const [resource, setResource] = useState('');
  const actions = toMeasuredTimes(plan.actions)
    .filter(isChanging)
    .toSorted((left, right) => left.startMs - right.startMs);
  const selected = actions.find(action => action.resource === resource) ?? actions[0];
  if (selected === undefined)
    return (
      <Sheet title="What will happen">
        <Effects effects={plan.effects} />
      </Sheet>
    );
  return (
    <Sheet
      title="What will happen"
      hint={count(actions.length, 'action')}
      tools={<Tabs options={VIEWS} value={view} onChange={setView} />}
    >
      {view === 'times' && <PlanWaterfall plan={plan} onSelect={setResource} />}
      {view === 'graph' && <ActionGraph actions={plan.actions} />}
      {view === 'list' && (
        <>
          <Effects effects={plan.effects} />
          <ActionTable actions={actions} />
        </>
      )}
      <Cause action={selected} change={change} />
    </Sheet>
  );
}

export const ActionTable = ({ actions }: { readonly actions: readonly TimedAction[] }): ReactNode => (
  <Table columns={['Action', 'After', 'Takes']}>
    {actions.map(({ key, operation, resource, node, startMs, durationMs, isMeasured, failure }) => (
      <tr key={`${key} ${node} ${startMs}`}>
        <th scope="row">
          {operation} {resource} on {node}
          {failure && <span className="failure"> {failure}</span>}
        </th>
        <td>{formatSpan(startMs)}</td>
        <td>{isMeasured ? formatSpan(durationMs) : 'not yet measured'}</td>
      </tr>
    ))}
  </Table>
);

/** Leaves out monitors and notifications, and each edge that follows from two others. */
function ActionGraph({ actions }: { readonly actions: readonly PlannedAction[] }): ReactNode {
  const shown = new Set(actions.flatMap((action, i) => (isChanging(action) ? i : [])));
  const earlier: ReadonlySet<number>[] = [];
  for (const { after } of actions)
    earlier.push(new Set(after.flatMap(i => [i, ...(earlier[i] ?? [])]).filter(i => shown.has(i))));
  const nodes = actions.flatMap(({ operation, resource, node }, i) =>
    shown.has(i) ? { id: `${i}`, text: `${operation} ${resource}`, hint: node } : [],
  );
  const edges = [...shown].flatMap(to =>
    [...(earlier[to] ?? [])]
      .filter((from, _, all) => !all.some(other => earlier[other]?.has(from)))
      .map(from => ({ from: `${from}`, to: `${to}`, text: '' })),
  );
  return <Graph title="Order of the actions" nodes={nodes} edges={edges} />;
}

function Cause({ action, change }: { readonly action: TimedAction; readonly change: Change }): ReactNode {
  const { key, node, resource, operation } = action;
  const { answer, error } = usePlanner('why', { subject: { about: 'action', key, node }, change });
  return (
    <div className="cause">
      <h4>
        Why {operation} {resource} on {node}?
      </h4>
      {answer === undefined ? <Pending error={error} /> : <Reasons reasons={answer[0]?.reasons ?? []} />}
    </div>
  );
}

export const formatProblem = ({ line, object, message }: ChangeProblem): string =>
  [line && `Line ${line}`, object, message].filter(Boolean).join(': ');

async function validate(body: Change): Promise<Trial> {
  const problems = await backend.request<readonly ChangeProblem[]>('POST validation', { body });
  return {
    ok: problems.length === 0,
    message: problems.map(formatProblem).join('; ') || 'The agents accept their parameters',
  };
}

export function Checks({ plan, change, dangers, isChecked, error }: DraftPlan): ReactNode {
  const { login, abilities } = useLive();
  const hasAgents =
    login !== undefined &&
    abilities.includes('run-agents') &&
    plan?.differences.some(({ after }) => after.startsWith('primitive'));
  const errors = [...(plan?.problems.map(formatProblem) ?? []), ...(error === undefined ? [] : [error])];
  const warnings = [
    ...(plan?.warnings.map(formatProblem) ?? []),
    ...(plan?.uncertainties.map(({ text }) => text) ?? []),
  ];
  const showsState = errors.length === 0 && !(isChecked && dangers.length > 0);
  if (!showsState && !hasAgents && errors.length + warnings.length === 0) return null;
  return (
    <section className="sheet" aria-label="Checks">
      <ul className="lines">
        {errors.map(text => (
          <li key={text}>
            <State name="failed">{text}</State>
          </li>
        ))}
        {showsState && (
          <li aria-busy={!isChecked}>
            <StateSymbol name={isChecked ? 'running' : 'busy'} />
            {isChecked ? 'The cluster would accept this configuration' : 'Checking …'}
          </li>
        )}
        {warnings.map(text => (
          <li key={text}>
            <StateSymbol name="attention" />
            {text}
          </li>
        ))}
      </ul>
      {hasAgents && (
        <footer>
          Agents can also check new and stopped resources, on this node and without root.
          <TrialButton key={plan?.token} run={() => validate(change)}>
            Ask the agents
          </TrialButton>
        </footer>
      )}
    </section>
  );
}
