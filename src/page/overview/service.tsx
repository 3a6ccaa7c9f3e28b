/** The facts about a service, with which its panel begins. */

import type { ReactNode } from 'react';
import { formatElapsed } from '../../core/base/duration-text.ts';
import type { ServiceDowntime } from '../../core/events/downtime.ts';
import { formatPrecision } from '../../core/events/sentences.ts';
import type { NodeSummary } from '../../core/health/overview.ts';
import { describeRecovery } from '../../core/health/recovery-text.ts';
import { formatNames } from '../../planning/base/names.ts';
import { type JobSummary, RESULT_WORDS } from '../../planning/services/jobs.ts';
import type { CheckResult, ServiceCheck, ServiceFacts } from '../../planning/services/service-facts.ts';
import type { Readiness } from '../../planning/services/service-readiness.ts';
import { useLive } from '../data/live.ts';
import { usePlanner, useRequest } from '../data/queries.ts';
import { Pending, State } from '../parts/controls.tsx';
import { NODE_SYMBOLS, StateSymbol, type SymbolName } from '../parts/symbols.tsx';
import { count, DayAndTime, formatClock, Time } from '../parts/text.tsx';
import { RunButton } from './run-button.tsx';

type Label = readonly [symbol: SymbolName, text: string];

export function Service({ resource }: { readonly resource: string }): ReactNode {
  const { answer: service, error } = usePlanner('service', resource);
  if (service === undefined) return <Pending error={error} />;
  if (service === null) return null;

  const { id, addresses, checks, jobs, isFenceDevice, hasDowntime } = service;
  return (
    <dl className="facts">
      {id !== resource && <Fact title="Service">{id}</Fact>}
      <Fact title="State">
        <ServiceState {...service} />
      </Fact>
      {addresses.length > 0 && (
        <Fact title="Address">
          {addresses.map(({ address, nodes: holders }) => (
            <p key={address}>
              <code>{address}</code> {holders.length > 0 ? `on ${formatNames(holders)}` : 'is on no node'}
            </p>
          ))}
        </Fact>
      )}
      {jobs.map(job => (
        <Fact key={job.resource} title={job.resource === id ? 'Job' : `Job ${job.resource}`}>
          <Job {...job} />
        </Fact>
      ))}
      {!isFenceDevice && (
        <Fact title="Check">
          {checks.length === 0 && <span className="hint">No URL is checked.</span>}
          {checks.map(check => (
            <Check key={check.resource} {...check} />
          ))}
        </Fact>
      )}
      {!isFenceDevice && (
        <Fact title="Nodes">
          <Nodes {...service} />
        </Fact>
      )}
      {hasDowntime && (
        <Fact title="Downtime">
          <Downtime {...service} />
        </Fact>
      )}
    </dl>
  );
}

const Fact = ({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode => (
  <div>
    <dt>{title}</dt>
    <dd>{children}</dd>
  </div>
);

const Line = ({
  symbol,
  children,
}: {
  readonly symbol: SymbolName;
  readonly children: ReactNode;
}): ReactNode => (
  <p className="line">
    <StateSymbol name={symbol} />
    <span>{children}</span>
  </p>
);

const Since = ({ time }: { readonly time: number | undefined }): ReactNode =>
  time !== undefined && (
    <>
      {' '}
      since <Time value={time} />
    </>
  );

const STATES: Readonly<Record<ServiceFacts['state'], Label>> = {
  running: ['running', 'Running'],
  changing: ['busy', 'Changing'],
  unstable: ['failed', 'Unstable'],
  down: ['failed', 'Down'],
  unknown: ['unknown', 'May be down'],
  off: ['off', 'Stopped on purpose'],
};

function ServiceState({
  state,
  since,
  mayBeEarlier,
  missing,
  lacksPrimary,
  recovery,
  checks,
}: ServiceFacts): ReactNode {
  // One instance of a clone that does not serve leaves the service to the others.
  const failedCheck = checks.find(
    ({ results }) => results.length > 0 && results.every(result => result.state === 'not-serving'),
  );
  if (state === 'running' && failedCheck !== undefined)
    return (
      <State name="failed">
        Running, but not serving
        <Since
          time={failedCheck.results.map(result => result.since).sort()[failedCheck.results.length - 1]}
        />
      </State>
    );

  const [symbol, text] = STATES[state];
  return (
    <>
      <State name={symbol}>
        {text}
        <Since time={since} />
        {mayBeEarlier && ' or earlier'}
      </State>
      {recovery !== undefined && <p>{describeRecovery(recovery, formatClock)}</p>}
      {state === 'down' && missing.length > 0 && (
        <p className="hint">{lacksPrimary ? 'It has no primary.' : `Missing: ${formatNames(missing)}`}</p>
      )}
    </>
  );
}

function Job({ resource, runningSince, lastRun, nextRun }: JobSummary): ReactNode {
  return (
    <>
      {runningSince !== null && (
        <Line symbol="busy">
          Running
          <Since time={Date.parse(runningSince)} />
        </Line>
      )}
      {lastRun === null && runningSince === null && <p className="hint">No run yet.</p>}
      {lastRun !== null && (
        <Line symbol={lastRun.result === 'succeeded' ? 'running' : 'failed'}>
          The last run, <DayAndTime value={Date.parse(lastRun.time)} />, {RESULT_WORDS[lastRun.result]}
          {lastRun.result !== 'missed' && ` on ${lastRun.node}`}
          {lastRun.reason !== null && `: ${lastRun.reason}`}
        </Line>
      )}
      {nextRun !== null && (
        <p>
          Next run: <DayAndTime value={Date.parse(nextRun)} />
        </p>
      )}
      {runningSince === null && <RunButton resource={resource} />}
    </>
  );
}

const CHECK_RESULTS: Readonly<Record<CheckResult['state'], Label>> = {
  serves: ['running', 'Serves'],
  starting: ['busy', 'No good answer yet'],
  'not-serving': ['failed', 'Fails'],
  unchecked: ['unknown', 'Not requested'],
};

function Check({ url, results }: ServiceCheck): ReactNode {
  const byOutcome = Map.groupBy(results, ({ state, reason, since }) => `${state} ${reason} ${since}`);
  return (
    <>
      <p>
        <code>{url}</code>
      </p>
      {results.length === 0 && <p className="hint">No current result.</p>}
      {[...byOutcome].map(([key, same]) => {
        const { state, since, reason } = same[0] as CheckResult;
        const [symbol, text] = CHECK_RESULTS[state];
        return (
          <Line key={key} symbol={symbol}>
            {text} on {formatNames(same.map(({ node }) => node))}
            <Since time={since} />
            {reason !== undefined && `: ${reason}`}
            {state === 'starting' && (
              <small>
                The reason appears after three failures, which count once the timeout of its start is over.
              </small>
            )}
          </Line>
        );
      })}
    </>
  );
}

const VERDICTS: Readonly<Record<Exclude<Readiness['verdict'], 'unavailable'>, Label>> = {
  runs: ['running', 'runs here'],
  primary: ['promoted', 'primary'],
  replica: ['unpromoted', 'replica'],
  ready: ['possible', 'ready'],
  allowed: ['possible', 'could run here'],
  unchecked: ['unknown', 'could run here, but has no current check'],
  unready: ['unready', 'not ready'],
  barred: ['impossible', 'may not run here'],
};

type Stability = Pick<ServiceFacts, 'state' | 'recovery'>;

function labelNode(
  { node, verdict }: Readiness,
  { state: serviceState, recovery }: Stability,
  summaries: readonly NodeSummary[],
): Label {
  if (serviceState === 'unstable' && (verdict === 'runs' || verdict === 'primary')) {
    const keepsFailing = recovery !== undefined && recovery.run === undefined;
    return keepsFailing
      ? ['failed', 'started here, but keeps failing']
      : ['attention', `${VERDICTS[verdict][1]}, not yet stable`];
  }
  if (verdict !== 'unavailable') return VERDICTS[verdict];
  const { state = 'offline', phrase = state } = summaries.find(({ name }) => name === node) ?? {};
  return [NODE_SYMBOLS[state], phrase];
}

/** Nodes with the same verdict share a line, which has the oldest of their checks. */
function Nodes({ nodes, ...stability }: ServiceFacts): ReactNode {
  const summaries = useLive().overview?.nodes ?? [];
  const byVerdict = Map.groupBy(nodes, node => `${labelNode(node, stability, summaries)} ${node.findings}`);
  return [...byVerdict].map(([key, same]) => {
    const first = same[0] as Readiness;
    const [symbol, text] = labelNode(first, stability, summaries);
    const times = same.flatMap(({ checkedAt }) => checkedAt ?? []);
    return (
      <Line key={key} symbol={symbol}>
        <strong>{same.map(({ node }) => node).join(', ')}</strong>: {text}
        {times.length > 0 && (
          <span className="hint">
            , checked <Time value={Math.min(...times)} />
          </span>
        )}
        {first.findings.map(finding => (
          <small key={finding}>{finding}</small>
        ))}
      </Line>
    );
  });
}

function Downtime({ id, checks, since: stateSince }: ServiceFacts): ReactNode {
  const { answer, error } = useRequest<ServiceDowntime>(`GET resources/${id}/downtime`, useLive().revision);
  if (answer === undefined)
    return (
      <span className="hint" aria-busy={error === undefined}>
        {error ?? 'Loading …'}
      </span>
    );

  const { since, interruptions, durationMs, precision, unmeasured, downSince } = answer;
  const hasNone = interruptions + unmeasured === 0 && downSince === null;
  return (
    <>
      {hasNone && <p>None</p>}
      {downSince !== null && (
        <p>
          {/* The state has a time from another source, which can differ by seconds. */}
          Away {stateSince === undefined ? <Since time={Date.parse(downSince)} /> : 'now'}
        </p>
      )}
      {interruptions > 0 && (
        <p>
          {downSince !== null && 'Before that, '}
          <strong>{formatElapsed(durationMs)}</strong>
          {formatPrecision(precision)} in {count(interruptions, 'interruption')}
        </p>
      )}
      {unmeasured > 0 && <p>{count(unmeasured, 'interruption')} of unknown length</p>}
      <small>
        Recorded since <DayAndTime value={since} />. Moves and planned stops count, and a crash loop counts as
        a whole.
        {checks.length > 0 && ' The time lasts until the first good answer to the check.'}
      </small>
    </>
  );
}
