/** The expected length of each interruption of a plan, its bound, and their one wording for the shell, the roll and the page. */
import { formatSpan } from '../base/duration-text.ts';
import { lookUp } from '../base/table.ts';
import { formatList } from '../base/text.ts';
import { nameWarmUp } from '../model/url-check.ts';
import type { Effect } from './effects.ts';
import type { Interruption } from './interruptions.ts';
import { type Durations, getEnd, isChanging, type PlannedAction, toMeasuredTimes } from './timeline.ts';

export interface Forecast extends Interruption {
  /** Otherwise `durationMs` mixes past durations and timeouts: it is neither to be expected nor a bound. */
  readonly isMeasured: boolean;
  /** If all actions succeed. `null`: the resource does not return. */
  readonly boundMs: number | null;
  /** The duration without the actions that have never run. `null`: none has run, or the resource does not return. */
  readonly measuredMs: number | null;
  /** The operations that `measuredMs` lacks. */
  readonly unmeasured: readonly string[];
  /** After its last start, the program has needed this long for its first good answer. All times above include it. */
  readonly warmUpMs?: number | undefined;
}

/** The positions that can be reached from the first one, without it. */
function collect(first: number, links: readonly (readonly number[])[]): ReadonlySet<number> {
  const reached = new Set(links[first]);
  // The loop also visits the positions that it adds.
  for (const position of reached) for (const next of links[position] ?? []) reached.add(next);
  return reached;
}

/** The end of the action with which the resource returns. */
export const getLastActionEnd = ({ startMs, durationMs, warmUpMs = 0 }: Forecast): number =>
  startMs + (durationMs ?? 0) - warmUpMs;

const isDuring = (forecast: Forecast, action: PlannedAction): boolean =>
  isChanging(action) && getEnd(action) >= forecast.startMs && action.startMs <= getLastActionEnd(forecast);

/**
 * A node under load runs one action at a time. So the bound is the sum of all timeouts, except for the actions that must end
 * before the service does, and those that wait for its return.
 */
export function addForecasts(
  interruptions: readonly Interruption[],
  actions: readonly PlannedAction[],
  durations: Durations = {},
): readonly Forecast[] {
  const inputs = actions.map(({ after }) => after);
  const followers = actions.map((): number[] => []);
  for (const [position, { after }] of actions.entries())
    for (const input of after) followers[input]?.push(position);
  const byResource = Map.groupBy(actions.entries(), ([, { resource }]) => resource);
  const sum = (positions: Iterable<number>): number =>
    [...positions].reduce((total, i) => total + (actions[i]?.limitMs ?? 0), 0);
  const totalMs = sum(actions.keys());
  const measuredActions = toMeasuredTimes(actions);
  return interruptions.map(interruption => {
    const { resource, startMs, durationMs } = interruption;
    if (durationMs === null)
      return { ...interruption, isMeasured: false, boundMs: null, measuredMs: null, unmeasured: [] };
    const own = byResource.get(resource) ?? [];
    const [begin = -1] =
      own.find(([, action]) => /^(?:stop|demote)$/.test(action.operation) && action.startMs === startMs) ??
      [];
    const [end = -1] =
      own.findLast(
        ([, action]) =>
          /^(?:start|promote)$/.test(action.operation) && getEnd(action) === startMs + durationMs,
      ) ?? [];
    const [earlier, later] = [collect(begin, inputs), collect(end, followers)];
    const awaited = [begin, end, ...collect(end, inputs)].flatMap(i =>
      earlier.has(i) ? [] : (actions[i] ?? []),
    );
    const changing = awaited.filter(isChanging);
    const unmeasured = changing.flatMap(({ isMeasured, operation }) => (isMeasured ? [] : operation));
    const [first, last] = [measuredActions[begin], measuredActions[end]];
    const hasMeasurement = first !== undefined && last !== undefined && unmeasured.length < changing.length;
    // The clients miss a program until it answers, which can be long after its agent has reported the start.
    const warmUpMs = lookUp(durations, nameWarmUp(resource)) ?? 0;
    return {
      ...interruption,
      ...(warmUpMs > 0 && { warmUpMs }),
      durationMs: durationMs + warmUpMs,
      isMeasured: unmeasured.length === 0,
      boundMs: totalMs - sum(earlier) - sum(later) + warmUpMs,
      measuredMs: hasMeasurement ? Math.max(getEnd(last) - first.startMs, 0) + warmUpMs : null,
      unmeasured: [...new Set(unmeasured)],
    };
  });
}

/** Never rounds down. */
export const formatBound = (boundMs: number): string =>
  boundMs < 1_000_000 ? `${Math.ceil(boundMs / 1000)} s` : `${Math.ceil(boundMs / 60_000)} min`;

/** `about 3.0 s`, or `about 2.0 s, stop not yet measured`. Nothing if no action has run before. */
function formatMeasured({ measuredMs, unmeasured }: Forecast): string | undefined {
  if (measuredMs === null) return undefined;
  const operations = unmeasured.map(operation => (operation === 'stonith' ? 'fencing' : operation));
  const gap = operations.length === 0 ? '' : `, ${formatList(operations)} not yet measured`;
  return `about ${formatSpan(measuredMs)}${gap}`;
}

/** `about 3.0 s; at most 320 s`, or with the `actions` of the plan: `start about 2.0 s, stop not yet measured; at most 320 s`. */
export function formatForecast(forecast: Forecast, actions: readonly PlannedAction[] = []): string {
  const { resource, durationMs, boundMs, isMeasured, warmUpMs } = forecast;
  if (durationMs === null || boundMs === null) return 'does not return';
  const bound = `at most ${formatBound(boundMs)}`;
  if (isMeasured) return `about ${formatSpan(durationMs)}; ${bound}`;
  const own = actions.filter(action => action.resource === resource && isDuring(forecast, action));
  const { measured = [], others } = Object.groupBy(own, action =>
    action.isMeasured ? 'measured' : 'others',
  );
  if (measured.length === 0) return [formatMeasured(forecast), bound].filter(Boolean).join('; ');
  const parts = [
    ...measured.map(action => `${action.operation} about ${formatSpan(action.durationMs)}`),
    ...(warmUpMs === undefined ? [] : [`first answer about ${formatSpan(warmUpMs)}`]),
    ...(others?.map(({ operation }) => operation) ?? ['other actions']).map(
      name => `${name} not yet measured`,
    ),
  ];
  return `${[...new Set(parts)].join(', ')}; ${bound}`;
}

/** One forecast for all services that return. */
export function formatLongest(forecasts: readonly Forecast[]): string | undefined {
  const returning = forecasts.filter(({ boundMs }) => boundMs !== null);
  const findMax = (key: 'durationMs' | 'boundMs' | 'measuredMs'): number =>
    Math.max(...returning.map(forecast => forecast[key] ?? 0));
  const isMeasured = returning.every(forecast => forecast.isMeasured);
  const hasMeasurement = returning.some(({ measuredMs }) => measuredMs !== null);
  return (
    returning[0] &&
    formatForecast({
      ...returning[0],
      durationMs: findMax('durationMs'),
      boundMs: findMax('boundMs'),
      isMeasured,
      measuredMs: hasMeasurement ? findMax('measuredMs') : null,
      unmeasured: [...new Set(returning.flatMap(({ unmeasured }) => unmeasured))],
    })
  );
}

/** The resources that a change starts, and that do not run now. A requested restart is a stop and a later start. */
export function listNewStarts(effects: readonly Effect[]): readonly string[] {
  const stopped = new Set(effects.flatMap(({ kind, subject }) => (kind === 'Stop' ? subject : [])));
  return effects
    .filter(({ kind, subject, isDueAnyway }) => kind === 'Start' && !isDueAnyway && !stopped.has(subject))
    .map(({ subject }) => subject);
}
