/** The actions of a transition on a time axis, a row for each resource. */

import type { ReactNode } from 'react';
import { formatSpan } from '../../core/base/duration-text.ts';
import { type Forecast, getLastActionEnd } from '../../core/rehearsal/forecast.ts';
import { type Interruption, listInterruptions } from '../../core/rehearsal/interruptions.ts';
import { getEnd, isChanging, type TimedAction, toMeasuredTimes } from '../../core/rehearsal/timeline.ts';
import type { Plan } from '../../planning/plan.ts';
import { toPercent } from './text.tsx';

const MAX_ROWS = 100;
const TICKS = [0, 1, 2, 3];

/** A round number, so that four steps cover the duration. */
function chooseStep(durationMs: number): number {
  const least = Math.max(durationMs / TICKS.length, 1);
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 1.5, 2, 3, 4, 5].find(factor => factor * power >= least) ?? 10);
}

/** `text` replaces the duration. */
type Downtime = Interruption & { readonly text?: string };

interface WaterfallProps {
  readonly actions: readonly TimedAction[];
  /** The downtimes of a plan. Without them, each resource counts as one copy. */
  readonly planned?: readonly Downtime[];
  readonly onSelect?: ((resource: string) => void) | undefined;
}

/** The length in which an action is drawn if no action has a measured time. The chart then shows only their order. */
const NOMINAL_MS = 1000;

const hasMeasurement = (actions: readonly TimedAction[]): boolean =>
  actions.some(action => isChanging(action) && action.isMeasured);

/** The axis has the times of the last runs. An action that has never run is a mark on it. */
export function PlanWaterfall({
  plan,
  onSelect,
}: { readonly plan: Plan } & Pick<WaterfallProps, 'onSelect'>): ReactNode {
  const actions = toMeasuredTimes(plan.actions, hasMeasurement(plan.actions) ? 0 : NOMINAL_MS);
  const findDrawn = (resource: string, matches: (planned: TimedAction) => boolean): TimedAction | undefined =>
    actions[
      plan.actions.findIndex(action => action.resource === resource && isChanging(action) && matches(action))
    ];

  const planned = plan.interruptions.map((forecast): Downtime => {
    const { resource, durationMs } = forecast;
    const startMs = findDrawn(resource, action => action.startMs === forecast.startMs)?.startMs ?? 0;
    if (durationMs === null) return { resource, startMs, durationMs };
    const last = findDrawn(resource, action => getEnd(action) === getLastActionEnd(forecast));
    return {
      resource,
      startMs,
      durationMs: last ? getEnd(last) - startMs : 0,
      text: formatMeasured(forecast),
    };
  });
  return <Waterfall actions={actions} planned={planned} onSelect={onSelect} />;
}

function formatMeasured({ measuredMs, isMeasured }: Forecast): string {
  if (measuredMs === null) return '?';
  return isMeasured ? formatSpan(measuredMs) : `${formatSpan(measuredMs)} + ?`;
}

export function Waterfall({ actions, planned, onSelect }: WaterfallProps): ReactNode {
  const changing = actions.filter(isChanging).toSorted((left, right) => left.startMs - right.startMs);
  const rows = [...Map.groupBy(changing, ({ resource, node }) => resource || `fencing of ${node}`)];
  const interruptions = new Map<string, Downtime>(
    (planned ?? listInterruptions(changing)).map(part => [part.resource, part]),
  );
  const step = chooseStep(Math.max(0, ...changing.map(getEnd)));
  return (
    <div className="waterfall">
      <div className="axis">
        <span />
        <span className="ticks">
          {TICKS.map(tick => (
            <span key={tick}>{tick === 0 ? '0' : hasMeasurement(changing) && formatSpan(tick * step)}</span>
          ))}
        </span>
        <span>away</span>
      </div>
      {rows.slice(0, MAX_ROWS).map(([name, steps]) => (
        <div key={name}>
          {onSelect === undefined ? (
            <span>{name}</span>
          ) : (
            <button type="button" onClick={() => onSelect(name)}>
              {name}
            </button>
          )}
          <Track actions={steps} interruption={interruptions.get(name)} totalMs={step * TICKS.length} />
        </div>
      ))}
      <p className="legend">
        <span>
          <i className="stops" />
          stops or is demoted
        </span>
        <span>
          <i className="down" />
          waits, down
        </span>
        <span>
          <i className="starts" />
          starts or is promoted
        </span>
        {changing.some(({ failure }) => failure) && (
          <span>
            <i className="fails" />
            fails
          </span>
        )}
        {changing.some(({ isMeasured }) => !isMeasured) && (
          <span>
            <i className="stops unmeasured" />
            not yet measured (?)
          </span>
        )}
        {rows.length > MAX_ROWS && <span>{rows.length - MAX_ROWS} more resources are in the list</span>}
      </p>
    </div>
  );
}

const formatDowntime = ({ text, durationMs }: Downtime): string =>
  text ?? (durationMs === null ? 'stops' : formatSpan(durationMs));

function chooseBar({ operation, isMeasured, failure }: TimedAction): string {
  if (failure) return 'fails';
  const kind = /stop|demote/.test(operation) ? 'stops' : 'starts';
  return isMeasured ? kind : `${kind} unmeasured`;
}

function describeRun({ durationMs, isMeasured, failure }: TimedAction): string {
  if (failure) return `${failure} after ${formatSpan(durationMs)}`;
  return isMeasured ? formatSpan(durationMs) : 'not yet measured';
}

interface TrackProps {
  readonly actions: readonly TimedAction[];
  readonly interruption: Downtime | undefined;
  readonly totalMs: number;
}

function Track({ actions, interruption, totalMs }: TrackProps): ReactNode {
  const place = ({ startMs, durationMs }: Interruption) => ({
    left: toPercent(startMs / totalMs),
    width: toPercent((durationMs ?? 0) / totalMs),
  });
  return (
    <>
      <span className="track">
        {interruption !== undefined && <i className="down" style={place(interruption)} />}
        {actions.map(action => (
          <i
            key={`${action.key} ${action.node} ${action.startMs}`}
            className={chooseBar(action)}
            style={place(action)}
            title={`${action.operation} on ${action.node}: ${describeRun(action)}`}
          />
        ))}
      </span>
      {interruption === undefined ? (
        <span className="hint">–</span>
      ) : (
        <strong>{formatDowntime(interruption)}</strong>
      )}
    </>
  );
}
