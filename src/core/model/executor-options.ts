/** The meta-attributes of a resource that make the executor run its agent earlier or once more, or check a URL. */

import { lookUp } from '../base/table.ts';
import { seconds } from '../base/time.ts';
import { isTrue } from './boolean.ts';
import { parseIntervalOrZero } from './interval.ts';
import { findBundleId, stripInstanceNumber } from './names.ts';
import { readOption, type Settings } from './options/registry.ts';
import { findCheckMistake } from './url-check.ts';

export const EXECUTOR_OPTION_NAMES = [
  'early-monitor',
  'monitor-retries',
  'stop-escalation',
  'verify-stop',
] as const;

/** An option that is off is absent. */
export interface ExecutorOptions {
  readonly monitorsEarly?: true;
  readonly monitorRetries?: number;
  readonly killsService?: true;
  readonly verifiesStop?: true;
  /** For a route with `self-heal`: see `executor/route-trial.ts`. */
  readonly triesStop?: true;
  readonly checkUrl?: string;
  /** `check-restart` */
  readonly restartAfterMs?: number;
}

/** By the id of a primitive, and by `formatBundleKey` for the containers and addresses of a bundle. */
export type ExecutorOptionTable = Readonly<Record<string, ExecutorOptions>>;

export const NO_OPTIONS: ExecutorOptions = {};
export const EMPTY_OPTION_TABLE: ExecutorOptionTable = {};

/** The exit reason of a start or monitor that has succeeded. */
export const NO_PARTS_REASON = 'verify-stop finds no process, address or mount of the service';

const MAX_MONITOR_RETRIES = 10;
/** Before a recurring monitor is repeated. */
export const MONITOR_RETRY_PAUSE = seconds(1);
/** For the end of the killed processes. */
export const KILL_TIMEOUT = seconds(10);
/** The executor needs up to this long to end an agent after its timeout. */
const AGENT_END_TIME = seconds(4);

function isManaged(meta: Settings): boolean {
  const managed = meta.get('is-managed')?.toLowerCase() ?? 'default';
  return (managed === 'default' || isTrue(managed)) && !isTrue(meta.get('maintenance'));
}

export function readExecutorOptions(meta: Settings): ExecutorOptions {
  const read = (name: (typeof EXECUTOR_OPTION_NAMES)[number]) => readOption('resource', name, meta).value;
  const monitorRetries = Math.min(Number.parseInt(read('monitor-retries') ?? '0', 10), MAX_MONITOR_RETRIES);
  return {
    ...(isManaged(meta) && isTrue(read('early-monitor')) && { monitorsEarly: true }),
    ...(monitorRetries > 0 && { monitorRetries }),
    ...(read('stop-escalation')?.toLowerCase() === 'kill' && { killsService: true }),
    ...(isTrue(read('verify-stop')) && { verifiesStop: true }),
  };
}

/** `own` are the meta attributes of a primitive without the inherited ones, which `all` has. A wrong value counts as absent. */
export function readCheckOptions({
  own,
  all,
}: {
  readonly own: Settings;
  readonly all: Settings;
}): ExecutorOptions {
  const read = (name: string): string | undefined =>
    own.has(name) && findCheckMistake(name, own.get(name) ?? '') === undefined ? own.get(name) : undefined;
  const checkUrl = read('check-url');
  if (checkUrl === undefined) return NO_OPTIONS;
  const restartAfterMs = parseIntervalOrZero(read('check-restart'));
  return { checkUrl, ...(restartAfterMs > 0 && isManaged(all) && { restartAfterMs }) };
}

export const isAnyOptionOn = (options: ExecutorOptions): boolean => Object.keys(options).length > 0;

/** No id has a space. */
export const formatBundleKey = (bundle: string | undefined): string => `bundle ${bundle}`;

/** A resource that is no longer configured has no options. */
export const findExecutorOptions = (table: ExecutorOptionTable, resource: string): ExecutorOptions =>
  table === EMPTY_OPTION_TABLE
    ? NO_OPTIONS
    : (lookUp(table, stripInstanceNumber(resource)) ??
      lookUp(table, formatBundleKey(findBundleId(resource))) ??
      NO_OPTIONS);

/** The longest time until the result of an operation with all its repetitions, in milliseconds like `timeout`. */
export function extendTimeout(
  operation: string,
  timeout: number,
  { monitorRetries = 0, killsService }: ExecutorOptions,
): number {
  if (operation === 'stop' && killsService) return timeout + AGENT_END_TIME + KILL_TIMEOUT + timeout;
  const retries = operation === 'monitor' ? monitorRetries : 0;
  return timeout + retries * (AGENT_END_TIME + MONITOR_RETRY_PAUSE + timeout);
}
