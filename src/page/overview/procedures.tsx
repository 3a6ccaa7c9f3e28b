/** Switchover, drain and rebalancing: their plan, and then their progress. The server carries them out. */
import { type ReactNode, useEffect, useState } from 'react';
import { formatSpan } from '../../core/base/duration-text.ts';
import { formatPrecision } from '../../core/events/sentences.ts';
import { formatLongest } from '../../core/rehearsal/forecast.ts';
import { formatStep } from '../../planning/base/steps.ts';
import type { Result } from '../../planning/planner.ts';
import { formatProcedure, listSubjects, type ProcedureRun } from '../../planning/procedures/procedure-run.ts';
import type { ProcedureRequest } from '../../planning/procedures/stage.ts';
import { showEdit } from '../data/draft.ts';
import { backend, showFailure, useLive } from '../data/live.ts';
import { useRequest } from '../data/queries.ts';
import { useSelection } from '../data/selection.ts';
import { Command } from '../parts/command.tsx';
import { Button, Choice, Pending, State } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { Effects } from '../parts/effects.tsx';
import { Permitted } from '../parts/permitted.tsx';

type Planned = Result<'procedurePlan'>;

const TITLES = { switchover: 'Switch over', drain: 'Drain', rebalance: 'Rebalance' };

const MANUALS = {
  switchover: 'operating/maintenance.md#move-one-service',
  drain: 'operating/maintenance.md#patch-and-reboot-a-server',
  rebalance: 'operating/own-application.md#give-a-returned-host-work',
};

const DRAIN_METHODS = [
  ['drain', 'with checks'],
  ['standby', 'without checks'],
] as const;

const formatTitle = (request: ProcedureRequest): string =>
  [TITLES[request.kind], ...listSubjects(request)].join(' ');

function createCall(request: ProcedureRequest) {
  if (request.kind === 'rebalance') return { line: 'POST cluster/rebalance', query: {} };
  return request.kind === 'drain'
    ? { line: `POST nodes/${request.node}/drain`, query: {} }
    : {
        line: `POST resources/${request.resource}/switchover`,
        query: request.node ? { node: request.node } : {},
      };
}

export const ProcedureButton = (request: ProcedureRequest): ReactNode => (
  <Permitted to="operate">
    <Button title={formatProcedure(request)} onClick={() => dialogStore.set(<PlanDialog {...request} />)}>
      {TITLES[request.kind]}…
    </Button>
  </Permitted>
);

function PlanDialog(given: ProcedureRequest): ReactNode {
  const { nodes = [], resources = [] } = useLive().overview ?? {};
  const cells =
    (given.kind === 'switchover' && resources.find(({ id }) => id === given.resource)?.cells) || {};
  // The cells of a bundle's replicas are not those of their hosts.
  const hasReplicas = nodes.some(({ name, isReplica }) => !isReplica && cells[name] === 'promoted');
  const targets = nodes
    .filter(({ name, isReplica }) => !isReplica && cells[name] === (hasReplicas ? 'unpromoted' : undefined))
    .map(({ name }) => name);
  const { node: selected } = useSelection();
  const [target, setTarget] = useState(targets.includes(selected) ? selected : '');
  const [method, setMethod] = useState('drain');
  const request = given.kind === 'switchover' ? { ...given, node: target || undefined } : given;
  const { line, query } = createCall(request);
  const { answer, error } = useRequest<Planned>(line, undefined, { query: { ...query, plan: '' } });
  const begin = async (): Promise<void> => {
    const { run } = await backend.request<{ run: ProcedureRun }>(line, { query });
    dialogStore.set(<ProgressDialog title={formatTitle(request)} first={run} />);
  };
  const methodChoice = (
    <Choice
      label="How"
      value={method}
      onChange={event => setMethod(event.target.value)}
      options={DRAIN_METHODS}
    />
  );

  if (request.kind === 'drain' && method === 'standby') {
    const step = { verb: 'standby', subject: request.node } as const;
    return (
      <Dialog
        title={formatTitle(request)}
        manual={MANUALS.drain}
        action="Show the plan"
        onSubmit={() => showEdit({ steps: [step] })}
      >
        {methodChoice}
        <p>
          The node goes into standby, even if a service then has no other node, or loses its last healthy
          copy. This becomes a draft, whose plan shows what stops.
        </p>
        <Command text={formatStep(step)} />
      </Dialog>
    );
  }

  return (
    <Dialog
      title={formatTitle(request)}
      manual={MANUALS[request.kind]}
      {...(answer?.refusals.length === 0 && { action: TITLES[request.kind] })}
      onSubmit={begin}
    >
      {request.kind === 'drain' && methodChoice}
      {request.kind === 'switchover' && (
        <Choice
          label="To"
          value={target}
          onChange={event => setTarget(event.target.value)}
          options={[['', 'the best node'], ...targets.map(name => [name, name] as const)]}
        />
      )}
      {answer === undefined ? <Pending error={error} /> : <Outlook {...answer} />}
      <Command text={formatProcedure(request)} />
    </Dialog>
  );
}

const toSentence = (text: string): string => text.replace(/\.?$/, '.');

function Outlook({ refusals, notes, plan }: Planned): ReactNode {
  if (refusals.length > 0)
    return refusals.map(text => (
      <p key={text}>
        <State name="failed">{toSentence(text)}</State>
      </p>
    ));
  const longest = formatLongest(plan.interruptions);
  return (
    <>
      <Effects effects={plan.effects} />
      {longest !== undefined && (
        <p>
          <strong>Longest interruption: {longest}.</strong>
        </p>
      )}
      <p className="hint">Afterwards: {notes.map(toSentence).join(' ')}</p>
    </>
  );
}

const POLL_INTERVAL_MS = 500;
const ENDS = { done: 'Done', refused: 'Refused', failed: 'Failed', interrupted: 'Interrupted' };

function ProgressDialog({
  title,
  first,
}: {
  readonly title: string;
  readonly first: ProcedureRun;
}): ReactNode {
  const [polls, setPolls] = useState(0);
  const [run, setRun] = useState(first);
  // After the end, the first answer of a program completes its downtime.
  const { revision } = useLive();
  const { answer, error } = useRequest<ProcedureRun>(`GET procedures/${first.id}`, `${polls} ${revision}`);
  const { state, progress, lines, downtimes } = run;
  const shown = progress.filter(
    (text, i) => !text.startsWith('waiting ') || (state === 'running' && i === progress.length - 1),
  );
  useEffect(() => setRun(last => answer ?? last), [answer]);
  useEffect(() => {
    if (state !== 'running') return;
    const timer = setInterval(() => setPolls(count => count + 1), POLL_INTERVAL_MS);
    return () => clearInterval(timer);
  }, [state]);
  return (
    <Dialog title={title}>
      {shown.map((text, i) => (
        <p key={shown.slice(0, i + 1).join()} className="hint">
          {text}
        </p>
      ))}
      <p role="status">
        {state === 'running' ? (
          <State name="busy">{error ?? 'It continues if you close this window.'}</State>
        ) : (
          <State name={state === 'done' ? 'running' : 'failed'}>
            {ENDS[state]}: {lines.map(toSentence).join(' ')}
          </State>
        )}
      </p>
      {downtimes.map(({ resource, durationMs, precision }) => (
        <p key={`${resource} ${durationMs}`} className="pair">
          <span>{resource} was away for</span>
          {formatSpan(durationMs)}
          {formatPrecision(precision)}
        </p>
      ))}
      {state === 'running' && (
        <p>
          <Button onClick={() => showFailure(backend.request(`DELETE procedures/${first.id}`))}>
            Interrupt
          </Button>
        </p>
      )}
    </Dialog>
  );
}
