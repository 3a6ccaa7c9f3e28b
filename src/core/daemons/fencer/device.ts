/** A fence device: the meaning of its `pcmk_*` parameters and of its agent's metadata, and the parameters for its agent. */
import type { Random } from '../../base/random.ts';
import { lookUp } from '../../base/table.ts';
import { equalsIgnoringCase } from '../../base/text.ts';
import { type Duration, type Instant, milliseconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import { isTrue } from '../../model/boolean.ts';
import {
  type DeviceAction,
  type HostCheck,
  isConfiguredTarget,
  readActionTimeout,
  readAgentAction,
  readHostCheck,
  readPort,
} from '../../model/fence-parameters.ts';
import { parseInterval } from '../../model/interval.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../../xml/element.ts';
import type { DevicePlacement } from '../contract.ts';
import { isListed, type ListedTargets } from './target-list.ts';

export type Parameters = Readonly<Record<string, string>>;

/** A device as the CIB or a client defines it. */
export type DeviceDefinition = DevicePlacement[number];

export interface Device extends DeviceDefinition {
  /** Absent until the agent has returned it. */
  readonly metadata?: AgentMetadata;
  /** Absent until the agent's action `list` has run. */
  readonly targetList?: TargetList;
}

export interface AgentMetadata {
  readonly actions: readonly string[];
  readonly parameters: readonly string[];
  /** `on_target`: these actions must run on the target itself. */
  readonly actionsOnTarget: readonly string[];
  /** `automatic`: the action `on` of every such device is needed to unfence a node. */
  readonly unfencesAutomatically: boolean;
  /** The default of the parameter `method`: `onoff` or `cycle`. */
  readonly defaultMethod?: string;
}

export interface TargetList {
  /** The list is obsolete when the device has another definition. */
  readonly definition: DeviceDefinition;
  /** The output of the last `list` that succeeded. */
  readonly targets: ListedTargets | undefined;
  /** After this time `list` runs again. */
  readonly validUntil: Instant;
}

/** Used for agents without usable metadata. */
const DEFAULT_METADATA: AgentMetadata = {
  actions: ['on', 'off', 'reboot', 'status', 'list', 'monitor'],
  parameters: ['port'],
  actionsOnTarget: [],
  unfencesAutomatically: false,
};

const getMetadata = ({ metadata }: Device): AgentMetadata => metadata ?? DEFAULT_METADATA;

export function readMetadata(metadata: XmlElement): AgentMetadata {
  const actions = childrenNamed(child(metadata, 'actions') ?? metadata, 'action');
  const getNames = (elements: readonly XmlElement[]) =>
    elements.map(element => attribute(element, 'name') ?? '');
  const findActions = (flag: string) => getNames(actions.filter(action => isTrue(attribute(action, flag))));

  const parameters = childrenNamed(child(metadata, 'parameters') ?? metadata, 'parameter');
  const method = parameters.find(parameter => attribute(parameter, 'name') === 'method');
  const content = method && child(method, 'content');
  const defaultMethod = content && attribute(content, 'default');
  return {
    actions: getNames(actions),
    parameters: getNames(parameters),
    ...(defaultMethod === undefined ? {} : { defaultMethod }),
    actionsOnTarget: findActions('on_target'),
    // `required` is the older name.
    unfencesAutomatically: [...findActions('automatic'), ...findActions('required')].includes('on'),
  };
}

export const isSameDefinition = (left: DeviceDefinition, right: DeviceDefinition): boolean =>
  left.agent === right.agent &&
  Object.keys(left.parameters).length === Object.keys(right.parameters).length &&
  Object.entries(left.parameters).every(([name, value]) => lookUp(right.parameters, name) === value);

export function getHostCheck(device: Device): HostCheck {
  const check = readHostCheck(device.parameters);
  if (check !== undefined) return check;
  const { actions } = getMetadata(device);
  if (actions.includes('list')) return 'dynamic-list';
  return actions.includes('status') ? 'status' : 'none';
}

/** Whether the device can fence the node. `unknown`: its agent has to be queried. */
export function canFence(device: Device, target: NodeName, now: Instant): boolean | 'unknown' {
  switch (getHostCheck(device)) {
    case 'none':
      return true;
    case 'static-list':
      return isConfiguredTarget(device.parameters, target);
    case 'dynamic-list': {
      const { targetList } = device;
      if (targetList === undefined || targetList.validUntil <= now) return 'unknown';
      return isInTargetList(device, target);
    }
    case 'status':
      return 'unknown';
  }
}

/** Whether the last successful `list` has the node, however old it is. */
export const isInTargetList = ({ targetList, parameters }: Device, target: NodeName): boolean =>
  targetList?.targets !== undefined && isListed(targetList.targets, readPort(parameters, target));

/** An agent that cannot reboot switches the target off. */
export const remapAction = (device: Device, action: DeviceAction): DeviceAction =>
  action === 'reboot' && !getMetadata(device).actions.includes('reboot') ? 'off' : action;

/** The action to pass to the agent. */
export function getAgentAction(device: Device, action: DeviceAction): string {
  const { parameters } = device;
  // `action=off` is an old way to configure `pcmk_reboot_action=off`.
  const isOff = action === 'reboot' && parameters.action === 'off' && !('pcmk_reboot_action' in parameters);
  return readAgentAction(parameters, isOff ? 'off' : remapAction(device, action));
}

export const getTimeout = (device: Device, action: DeviceAction): Duration | undefined =>
  readActionTimeout(device.parameters, remapAction(device, action)) ??
  readActionTimeout(device.parameters, action);

export const supportsAction = (device: Device, action: FencingAction): boolean =>
  action !== 'on' || getMetadata(device).actions.includes('on') || 'pcmk_on_action' in device.parameters;

export const runsOnlyOnTarget = (device: Device, action: FencingAction): boolean =>
  getMetadata(device).actionsOnTarget.includes(remapAction(device, action));

export const unfencesAutomatically = (device: Device): boolean =>
  device.providesUnfencing === true || getMetadata(device).unfencesAutomatically;

/**
 * Whether a reboot with several devices leaves out the `on` of this one. The `on` of a storage device would give the disks
 * back to a node that may still run. Without metadata, any device could be of that kind.
 */
export const staysOff = (device: Device): boolean =>
  device.metadata === undefined ||
  unfencesAutomatically(device) ||
  runsOnlyOnTarget(device, 'on') ||
  !supportsAction(device, 'on') ||
  (device.parameters.pcmk_reboot_action ?? device.parameters.action) === 'off';

/** The configured parameters, and the target in those that name it and are not configured. */
export function createAgentParameters(device: Device, target: NodeName): Parameters {
  const name = getTargetParameter(device);
  const names = listSynonyms(device, name);

  // The value `dynamic` stands for the target, so it counts as not configured.
  const isDynamic = ([key, value]: readonly [string, string]) =>
    names.includes(key) && equalsIgnoringCase(value, 'dynamic');
  const configured = Object.fromEntries(Object.entries(device.parameters).filter(pair => !isDynamic(pair)));

  if (equalsIgnoringCase(name, 'none') || names.some(key => lookUp(configured, key) !== undefined))
    return { nodename: target, ...configured };
  return { nodename: target, ...configured, [name]: readPort(device.parameters, target) };
}

export const isGluePlugin = ({ agent }: Device): boolean =>
  agent === 'fence_legacy' || !agent.startsWith('fence_');

function getTargetParameter(device: Device): string {
  const { pcmk_host_argument: configured } = device.parameters;
  if (configured !== undefined) return configured;
  // For plugins of cluster-glue, `port` is a TCP port.
  if (isGluePlugin(device)) return 'nodename';
  const supported = getMetadata(device).parameters;
  return supported.includes('plug') && !supported.includes('port') ? 'plug' : 'port';
}

/** The library of the fence agents reads `port` and `plug` as one option. */
function listSynonyms(device: Device, name: string): readonly string[] {
  const isOneOption = name === 'port' || (name === 'plug' && getMetadata(device).parameters.includes('port'));
  return isOneOption ? ['port', 'plug'] : [name];
}

/** Maximum number of parallel actions on the device. */
export function getActionLimit({ parameters }: Device): number {
  const limit = Number.parseInt(parameters.pcmk_action_limit ?? '1', 10);
  return limit < 0 ? Number.POSITIVE_INFINITY : limit || 1;
}

/** `pcmk_delay_base` has one value, or a map by node. Returns `undefined` if it has no valid value for the target. */
export function readBaseDelay({ parameters }: Device, target: NodeName): Duration | undefined {
  const text = parameters.pcmk_delay_base ?? '';
  const entries = [...text.matchAll(/([^\s;:=]+)[:=]([^\s;]+)/g)];
  const value = /[:=]/.test(text) ? entries.find(([, node]) => isSameNodeName(node, target))?.[2] : text;
  return value ? parseInterval(value) : undefined;
}

/** A random delay between `pcmk_delay_base` and `pcmk_delay_max` is used. The maximum also limits the base. */
export function getDelayRange(
  device: Device,
  target: NodeName,
): { readonly base: number; readonly max: number } {
  const base = readBaseDelay(device, target) ?? 0;
  const max = parseInterval(device.parameters.pcmk_delay_max ?? '0') || base;
  return { base: Math.min(base, max), max };
}

export function chooseDelay(device: Device, target: NodeName, random: Random): Duration {
  const { base, max } = getDelayRange(device, target);
  return milliseconds(max > base ? random.within(base, max) : base);
}
