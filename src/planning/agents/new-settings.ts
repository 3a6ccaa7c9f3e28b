/** The parameters and meta attributes without which some agents are not safe. */

import { isTrue } from '../../core/model/boolean.ts';
import { isServiceAddress } from '../../core/model/known-agents.ts';
import type { AgentName } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { appendChildren } from '../../core/xml/edit.ts';
import { attribute, child, element, walk, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { NewPrimitive } from './new-operations.ts';

interface SafeSetting {
  readonly set: 'instance_attributes' | 'meta_attributes';
  readonly name: string;
  readonly value: string;
  readonly isNeeded: (agent: AgentName, parameters: ReadonlyMap<string, string>) => boolean;
}

const isOneOf = ({ standard, provider, type }: AgentName, types: readonly string[]): boolean =>
  standard === 'ocf' && provider === 'heartbeat' && types.includes(type);

const SAFE_SETTINGS: readonly SafeSetting[] = [
  // Otherwise the agent writes as root into the exported folder, through any link that a client has put there.
  {
    set: 'instance_attributes',
    name: 'rmtab_backup',
    value: 'none',
    isNeeded: agent => isOneOf(agent, ['exportfs']),
  },
  // With `lvs_support`, the host keeps the address on its loopback device, and goes on serving its connections.
  {
    set: 'meta_attributes',
    name: 'reset-connections',
    value: 'true',
    isNeeded: (agent, parameters) => isServiceAddress(agent) && !isTrue(parameters.get('lvs_support')),
  },
];

/** Also those with a rule, which the status has only while that rule applies. */
const hasValue = (primitive: XmlElement, name: string): boolean =>
  [...walk(primitive)].some(part => part.name === 'nvpair' && attribute(part, 'name') === name);

export function addSafeSettings({
  element: primitive,
  stored,
  agent,
  resource,
  status,
}: NewPrimitive): XmlElement {
  const parameters = readParameters(status, resource, undefined);
  const isGiven = ({ set, name }: SafeSetting): boolean =>
    hasValue(primitive, name) || (set === 'meta_attributes' ? resource.meta : parameters).has(name);
  // A further parameter would restart a running resource that a script declares again.
  const causesRestart = ({ set, name }: SafeSetting): boolean =>
    set === 'instance_attributes' && stored !== undefined && !hasValue(stored, name);

  const settings = SAFE_SETTINGS.filter(
    setting => setting.isNeeded(agent, parameters) && !isGiven(setting) && !causesRestart(setting),
  );
  return settings.reduce(addSetting, primitive);
}

function addSetting(primitive: XmlElement, { set: setName, name, value }: SafeSetting): XmlElement {
  const pair = element('nvpair', { name, value });
  const { children } = primitive;

  const set = children.find(
    part =>
      part.name === setName && attribute(part, 'id-ref') === undefined && child(part, 'rule') === undefined,
  );
  if (set !== undefined)
    return withChildren(primitive, children.with(children.indexOf(set), appendChildren(set, pair)));

  const position = children.findIndex(part => part.name === 'operations');
  const newSet = element(setName, {}, [pair]);
  return withChildren(primitive, children.toSpliced(position < 0 ? children.length : position, 0, newSet));
}
