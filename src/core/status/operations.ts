import { equalsIgnoringCase } from '../base/text.ts';
import { MAX_TIMEOUT, parseDuration, parseIntervalOrZero, parseOperationTimeout } from '../model/interval.ts';
import { parseDate } from '../model/iso8601.ts';
import type { Role } from '../model/role.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { AgentName, ClusterOptions, ConfiguredOperation, ResourceFlags } from './cluster-status.ts';
import {
  type InheritingElement,
  type RuleReader,
  type RuleSubject,
  readAttributeSets,
} from './configuration/attribute-sets.ts';
import { followsRule } from './own-rules.ts';

/** Reactions to a failed operation, mildest first. `ban` is the value `migrate` of the option `on-fail`. */
const ON_FAIL = [
  'ignore',
  'demote',
  'restart',
  'reset-remote',
  'restart-container',
  'ban',
  'block',
  'stop',
  'standby',
  'fence',
] as const;
export type OnFail = (typeof ON_FAIL)[number];

export const isMoreSevere = (left: OnFail, right: OnFail): boolean =>
  ON_FAIL.indexOf(left) > ON_FAIL.indexOf(right);

/** The parts of a resource that its operations depend on. */
export interface OperatedResource extends InheritingElement {
  readonly id: string;
  readonly agent?: AgentName | undefined;
  readonly operations: readonly ConfiguredOperation[];
  readonly flags: Pick<
    ResourceFlags,
    'managed' | 'remoteConnection' | 'needsFencing' | 'needsQuorum' | 'fenceDevice'
  >;
  readonly reconnectInterval: number;
  readonly launcher?: object | undefined;
}

/** The parts of the cluster status that operations depend on. */
export interface OperationContext {
  readonly rules: RuleReader;
  readonly operationDefaults?: XmlElement | undefined;
  readonly options: Pick<ClusterOptions, 'fencingEnabled'>;
  readonly now: number;
  readonly hasOwnStatus: boolean;
}

/** Finds a configured operation. An operation `migrate` applies to `migrate_to` and `migrate_from`. */
export function findOperation(
  resource: Pick<OperatedResource, 'operations'>,
  name: string,
  interval: number,
  { includeDisabled }: { readonly includeDisabled: boolean },
): ConfiguredOperation | undefined {
  const { operations } = resource;
  const operation = findExactOperation(operations, name, interval, includeDisabled);
  if (operation !== undefined || (name !== 'migrate_to' && name !== 'migrate_from')) return operation;
  return findExactOperation(operations, 'migrate', 0, includeDisabled);
}

function findExactOperation(
  operations: readonly ConfiguredOperation[],
  name: string,
  interval: number,
  includeDisabled: boolean,
): ConfiguredOperation | undefined {
  for (let i = 0; i < operations.length; i += 1) {
    const operation = operations[i] as ConfiguredOperation;
    if (operation.interval === interval && operation.name === name && (includeDisabled || operation.enabled))
      return operation;
  }
  return undefined;
}

export interface OperationQuery {
  readonly name: string;
  readonly interval: number;
  /** The `op` element, if the operation is configured. */
  readonly config: XmlElement | undefined;
  /** Parameters of the resource on the node. Those of a fence device can contain the timeout. */
  readonly parameters: () => ReadonlyMap<string, string>;
}

/** The attributes and sets of an `op` element, without the defaults. */
export function readOwnMeta(
  rules: RuleReader,
  config: XmlElement | undefined,
  subject: RuleSubject,
): Map<string, string> {
  const meta = new Map<string, string>();
  if (config === undefined) return meta;

  readAttributeSets(rules, config, 'meta_attributes', meta, subject);
  const { attributes } = config;
  for (let i = 0; i < attributes.length; i += 2) {
    meta.set(attributes[i] as string, attributes[i + 1] as string);
  }
  return meta;
}

/**
 * Reads the meta-attributes of an operation: attributes and sets of its element, and operation defaults. `timeout` and
 * `start-delay` are in milliseconds.
 */
export function readOperationMeta(
  context: OperationContext,
  resource: OperatedResource,
  { name, interval, config, parameters }: OperationQuery,
): Map<string, string> {
  const subject: RuleSubject = { agent: resource.agent, operation: { name, interval } };
  const meta = readOwnMeta(context.rules, config, subject);
  const isProbe = name === 'monitor' && interval === 0;
  if (isProbe && !meta.has('timeout')) {
    const monitor = findMostFrequentMonitor(resource)?.xml;
    const timeout = monitor === undefined ? undefined : attribute(monitor, 'timeout');
    if (timeout !== undefined) meta.set('timeout', timeout);
  }
  readAttributeSets(context.rules, context.operationDefaults, 'meta_attributes', meta, subject);
  meta.delete('id');
  if (interval > 0) meta.set('interval', String(interval));
  else meta.delete('interval');
  if (equalsIgnoringCase(resource.agent?.standard, 'stonith') && (name === 'start' || isProbe)) {
    const timeout = parameters().get('pcmk_monitor_timeout');
    if (timeout !== undefined) meta.set('timeout', timeout);
  }
  meta.set('timeout', String(parseOperationTimeout(meta.get('timeout'))));
  correctOnFail(context, resource, { name, config }, meta);
  setStartDelay(context, meta, interval);
  return meta;
}

function findMostFrequentMonitor(resource: OperatedResource): ConfiguredOperation | undefined {
  let mostFrequent: ConfiguredOperation | undefined;
  for (const operation of resource.operations) {
    if (operation.name !== 'monitor' || operation.interval === 0 || !operation.enabled) continue;
    if (mostFrequent === undefined || operation.interval < mostFrequent.interval) mostFrequent = operation;
  }
  return mostFrequent;
}

/** With `interval-origin`, an operation starts at whole intervals after this time. */
function setStartDelay(context: OperationContext, meta: Map<string, string>, interval: number): void {
  const delay = meta.get('start-delay');
  if (delay !== undefined) {
    const value = parseDuration(delay);
    meta.set('start-delay', String(Math.min(Math.max(value ?? 0, 0), MAX_TIMEOUT)));
    return;
  }
  const origin = meta.get('interval-origin');
  if (origin === undefined || interval === 0) return;
  const { now, zoneOffset } = context.rules;
  const start = parseDate(origin, { time: now, zoneOffset });
  if (start === undefined) return;
  const intervalSeconds = Math.round(interval / 1000);
  const elapsedSeconds = Math.trunc((context.now - start) / 1000) % intervalSeconds;
  const remainingSeconds = (elapsedSeconds <= 0 ? 0 : intervalSeconds) - elapsedSeconds;
  meta.set('start-delay', String(remainingSeconds * 1000));
}

const isPromotedRole = (role: string | undefined): boolean =>
  equalsIgnoringCase(role, 'Promoted') || equalsIgnoringCase(role, 'Master');

/** After an ignored failure of a demotion, a second instance would be promoted. */
const isInheritedByDemote = (context: OperationContext, onFail: string): boolean =>
  onFail.toLowerCase() !== 'demote' &&
  !(followsRule(context, 'failed-demotion-counts') && /^(?:ignore|nothing)$/i.test(onFail));

/** Removes invalid values of `on-fail`. Without a value, `demote` has that of the monitor of the promoted role. */
function correctOnFail(
  context: OperationContext,
  resource: OperatedResource,
  { name, config }: { readonly name: string; readonly config: XmlElement | undefined },
  meta: Map<string, string>,
): void {
  const value = meta.get('on-fail')?.toLowerCase();
  if (name === 'stop' && (value === 'standby' || value === 'demote' || value === 'stop')) {
    meta.delete('on-fail');
    return;
  }
  if (name === 'demote' && value === undefined) {
    for (const { xml, name: operationName, interval, enabled } of resource.operations) {
      const onFail = attribute(xml, 'on-fail');
      if (onFail === undefined || operationName !== 'monitor') continue;
      if (!isPromotedRole(attribute(xml, 'role'))) continue;
      if (interval !== 0 && enabled && isInheritedByDemote(context, onFail)) meta.set('on-fail', onFail);
    }
    return;
  }
  if (name === 'lrm_delete') {
    meta.set('on-fail', 'ignore');
    return;
  }
  if (value !== 'demote') return;
  const read = (option: string) => (config === undefined ? undefined : attribute(config, option));
  const isPromotedMonitor =
    read('name') === 'monitor' && parseIntervalOrZero(read('interval')) !== 0 && isPromotedRole(read('role'));
  if (read('name') !== 'promote' && !isPromotedMonitor) meta.delete('on-fail');
}

/** Returns the reaction to a failure of the operation. `text` is its option `on-fail`. */
export function resolveOnFail(
  context: OperationContext,
  resource: OperatedResource,
  { name, interval }: { readonly name: string; readonly interval: number },
  { text, isRemoteNode }: { readonly text: string | undefined; readonly isRemoteNode: boolean },
): OnFail {
  const { fencingEnabled } = context.options;
  const isProbe = name === 'monitor' && interval === 0;
  const resetsRemote = resource.flags.remoteConnection && isRemoteNode && !isProbe && name !== 'start';
  const configured =
    resetsRemote && !resource.flags.managed ? undefined : parseOnFail(text, { fencingEnabled, resource });
  if (configured !== undefined) return configured;
  if (resource.launcher !== undefined) return 'restart-container';
  if (resetsRemote) return resource.flags.managed ? 'reset-remote' : 'stop';
  if (name === 'stop') return fencingEnabled ? 'fence' : 'block';
  return 'restart';
}

function parseOnFail(
  text: string | undefined,
  { fencingEnabled, resource }: { readonly fencingEnabled: boolean; readonly resource: OperatedResource },
): OnFail | undefined {
  switch (text?.toLowerCase()) {
    case 'block':
    case 'stop':
    case 'restart':
    case 'demote':
    case 'standby':
      return text.toLowerCase() as OnFail;
    case 'fence':
      return fencingEnabled ? 'fence' : 'stop';
    case 'ignore':
    case 'nothing':
      return 'ignore';
    case 'migrate':
      return 'ban';
    case 'restart-container':
      return resource.launcher === undefined ? undefined : 'restart-container';
    default:
      return undefined;
  }
}

/** Returns the role of a resource after the reaction to a failed operation. */
export function getRoleAfterFailure(resource: OperatedResource, name: string, onFail: OnFail): Role {
  if (onFail === 'stop') return 'Stopped';
  if (onFail === 'reset-remote' && resource.reconnectInterval !== 0) return 'Stopped';
  return name === 'promote' ? 'Unpromoted' : 'Started';
}
