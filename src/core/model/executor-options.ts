/**
 * The meta attributes on which the executor acts. Each is one row of `EXECUTOR_OPTIONS`, beside its entry in the registry, which has its
 * default. The key of a row is its name on the executor's socket: an executor outlives an upgrade, so neither that nor a `field` may change.
 */

import { lookUp } from '../base/table.ts';
import { seconds } from '../base/time.ts';
import { isTrue, parseBoolean } from './boolean.ts';
import { isGateAgent } from './gate-agent.ts';
import { parseIntervalOrZero } from './interval.ts';
import { classifyAgent, isServiceAddress } from './known-agents.ts';
import { isFilesystemAgent } from './mount-parameters.ts';
import { findBundleId, stripInstanceNumber } from './names.ts';
import { readOption, type Settings } from './options/registry.ts';
import { CHECK_OPTION_NAMES, findCheckMistake } from './url-check.ts';

type Agent = Parameters<typeof classifyAgent>[0];

interface OptionRow {
  /** The meta attribute. */
  readonly name: string;
  /** Returns `undefined` if the option is off. The text is valid. */
  readonly parse: (text: string) => true | number | string | undefined;
  /** The option causes an action, so it is off for a resource that is unmanaged or in maintenance. */
  readonly needsManagement?: true;
  /** The option is off for other agents, to which a group or the defaults can pass it on. */
  readonly appliesTo?: (agent: Agent) => boolean;
  /** The flag is on for these agents, unless the resource sets or inherits `false`. */
  readonly isDefaultFor?: (agent: Agent) => boolean;
  /** The row is the milder default of the row before it, so it is off if the attribute has any value. */
  readonly onlyIfUnset?: true;
  /** The option ends the processes that a stop leaves, so it is off for a gate: its timer must outlive the stop. */
  readonly endsProcesses?: true;
  /** The XML attribute that carries a flag with each action, if the daemon of a remote node acts on that flag. */
  readonly field?: string;
}

const MAX_MONITOR_RETRIES = 10;

const parseFlag = (text: string): true | undefined => isTrue(text) || undefined;
const parseKill = (text: string): true | undefined => text.toLowerCase() === 'kill' || undefined;
const parseText = (text: string): string => text;
const parseMilliseconds = (text: string): number | undefined => parseIntervalOrZero(text) || undefined;
const parseRetries = (text: string): number | undefined =>
  Math.min(Number.parseInt(text, 10), MAX_MONITOR_RETRIES) || undefined;

/** Their stop succeeds if it finds no pid file, as during a crash recovery. */
const DATABASE_TYPES: readonly string[] = ['mysql', 'mariadb', 'galera', 'pgsql', 'redis'];

/** A stop that leaves their mount or their server destroys data. */
export const holdsData = (agent: Agent): boolean =>
  agent.standard === 'ocf' &&
  agent.provider === 'heartbeat' &&
  (isFilesystemAgent(agent) || DATABASE_TYPES.includes(agent.type));

const EXECUTOR_OPTIONS = {
  monitorsEarly: {
    name: 'early-monitor',
    parse: parseFlag,
    needsManagement: true,
    field: 'lrmd_monitors_early',
  },
  monitorRetries: { name: 'monitor-retries', parse: parseRetries },
  killsService: {
    name: 'stop-escalation',
    parse: parseKill,
    endsProcesses: true,
    field: 'lrmd_kills_service',
  },
  verifiesStop: {
    name: 'verify-stop',
    parse: parseFlag,
    // On a link that is down, the agents of addresses report a stop and leave the address. Two hosts would have it when the link returns.
    isDefaultFor: agent => isServiceAddress(agent) || holdsData(agent),
    endsProcesses: true,
    field: 'lrmd_verifies_stop',
  },
  verifiesWrites: {
    name: 'verify-writes',
    parse: parseFlag,
    // An administrator may mount the volume read-only for a repair.
    needsManagement: true,
    appliesTo: isFilesystemAgent,
    field: 'lrmd_verifies_writes',
  },
  /** See `executor/verify-writes.ts`. With the key above, an older executor would apply the strict rule. */
  watchesWrites: {
    name: 'verify-writes',
    parse: parseFlag,
    needsManagement: true,
    appliesTo: isFilesystemAgent,
    isDefaultFor: isFilesystemAgent,
    onlyIfUnset: true,
    field: 'lrmd_watches_writes',
  },
  resetsConnections: {
    name: 'reset-connections',
    parse: parseFlag,
    appliesTo: isServiceAddress,
    field: 'lrmd_resets_connections',
  },
  /** See `executor/route-trial.ts`. */
  triesStop: {
    name: 'self-heal',
    parse: parseFlag,
    appliesTo: agent => classifyAgent(agent) === 'route',
  },
  checkUrl: { name: 'check-url', parse: parseText },
  restartAfterMs: {
    name: 'check-restart',
    parse: parseMilliseconds,
    needsManagement: true,
  },
  checkTimeoutMs: { name: 'check-timeout', parse: parseMilliseconds },
  checkAddress: { name: 'check-address', parse: parseText },
  checkAttribute: { name: 'check-attribute', parse: parseText },
} as const satisfies Readonly<Record<string, OptionRow>>;

type OptionKey = keyof typeof EXECUTOR_OPTIONS;

/** An option that is off is absent. */
export type ExecutorOptions = {
  readonly [Key in OptionKey]?: NonNullable<ReturnType<(typeof EXECUTOR_OPTIONS)[Key]['parse']>>;
} & {
  /** For the stop of a file system: see `executor/disk-spares.ts`. */
  readonly isUnmanaged?: true;
  /** The ids of the file systems that are thawed before its stop, with spaces between them: see `cib/needed-volumes.ts`. */
  readonly neededVolumes?: string;
};

const ROWS = Object.entries(EXECUTOR_OPTIONS) as readonly (readonly [OptionKey, OptionRow])[];

export const EXECUTOR_OPTION_NAMES: readonly string[] = [...new Set(ROWS.map(([, { name }]) => name))];

/** `findValue` must return a value of the type of the row. */
export function collectOptions(findValue: (row: OptionRow, key: OptionKey) => unknown): ExecutorOptions {
  const entries = ROWS.map(([key, row]) => [key, findValue(row, key)]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** The options that the daemon of a remote node gets with an action, by their XML attributes. */
export const listActionFields = (options: ExecutorOptions): Readonly<Record<string, true>> =>
  Object.fromEntries(ROWS.flatMap(([key, { field }]) => (field && options[key] ? [[field, true]] : [])));

/** By the id of a primitive, and by `formatBundleKey` for the containers and addresses of a bundle. */
export type ExecutorOptionTable = Readonly<Record<string, ExecutorOptions>>;

export const NO_OPTIONS: ExecutorOptions = {};
export const EMPTY_OPTION_TABLE: ExecutorOptionTable = {};

/** The exit reason of a start or monitor that has succeeded. */
export const NO_PARTS_REASON = 'verify-stop finds no process, address or mount of the service';
/** Likewise. The fault follows. */
export const UNVERIFIED_WRITES_REASON = 'the test of verify-writes gets ';

/** Before a recurring monitor is repeated. */
export const MONITOR_RETRY_PAUSE = seconds(1);
/** The longest wait for the end of the killed processes. */
export const KILL_TIMEOUT = seconds(10);
/** The executor needs up to this long to end an agent after its timeout. */
const AGENT_END_TIME = seconds(4);

export function isManaged(meta: Settings): boolean {
  const managed = meta.get('is-managed')?.toLowerCase() ?? 'default';
  return (managed === 'default' || isTrue(managed)) && !isTrue(meta.get('maintenance'));
}

/** Without these facts, only the options are read that each resource can inherit, and no default of an agent. */
interface Primitive {
  /** The meta attributes of the primitive and its template. */
  readonly ownMeta?: Settings;
  readonly agent?: Agent | undefined;
}

/** The options of the URL check are not inherited, and a wrong value counts as absent. */
function readCheckText(name: string, ownMeta: Settings | undefined): string | undefined {
  const text = ownMeta?.get(name);
  return text !== undefined && findCheckMistake(name, text) === undefined ? text : undefined;
}

function canApply(row: OptionRow, meta: Settings, agent: Agent | undefined): boolean {
  if (row.needsManagement && !isManaged(meta)) return false;
  if (row.endsProcesses && isGateAgent(agent ?? {})) return false;
  if (row.onlyIfUnset && parseBoolean(meta.get(row.name)) !== undefined) return false;
  return row.appliesTo === undefined || (agent !== undefined && row.appliesTo(agent));
}

/** `meta` includes the inherited attributes. */
export function readExecutorOptions(meta: Settings, { ownMeta, agent }: Primitive = {}): ExecutorOptions {
  const hasCheck = readCheckText('check-url', ownMeta) !== undefined;

  return collectOptions(row => {
    const { name, parse, isDefaultFor } = row;
    const isCheckOption = CHECK_OPTION_NAMES.includes(name);
    if (isCheckOption && !hasCheck) return undefined;
    if (!canApply(row, meta, agent)) return undefined;
    if (agent !== undefined && isDefaultFor?.(agent))
      return (parseBoolean(meta.get(name)) ?? true) || undefined;

    const text = isCheckOption ? readCheckText(name, ownMeta) : readOption('resource', name, meta).value;
    return text === undefined ? undefined : parse(text);
  });
}

export const hasDefaultOption = (agent: Agent): boolean => ROWS.some(([, row]) => row.isDefaultFor?.(agent));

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
