/** A record of the active services, made before the cluster manager is replaced and compared afterwards. */

import { type Failure, failWith } from '../../../core/base/failure.ts';
import { list, optional, record, TEXT, type TypeOf } from '../../../core/base/shape.ts';
import { sectionOf } from '../../../core/cib/sections.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  walk,
  type XmlElement,
} from '../../../core/xml/element.ts';
import { formatXml } from '../../../core/xml/format.ts';

const NODE_ATTRIBUTE = record({ node: TEXT, name: TEXT, value: TEXT });
type NodeAttribute = TypeOf<typeof NODE_ATTRIBUTE>;

const RECORD = record(
  {
    /** The value of `maintenance-mode` before the takeover. Absent if it was not set. */
    maintenanceMode: optional(TEXT),
    /** Active resources, as in `web is Started on node1`. */
    active: list(TEXT),
    /** Temporary node attributes, which are deleted when the cluster manager stops on all nodes. */
    attributes: list(NODE_ATTRIBUTE),
    /** The remote and guest nodes that are online. */
    remoteNodes: optional(list(TEXT)),
    /** The XML of the tickets' states, which are deleted, too. Absent if there are none. */
    tickets: optional(TEXT),
  },
  { isOpen: true },
);
export type TakeoverRecord = TypeOf<typeof RECORD>;

export function parseRecord(text: string): TakeoverRecord | Failure {
  try {
    const value: unknown = JSON.parse(text);
    const problem = RECORD.check(value);
    return problem === undefined ? (value as TakeoverRecord) : failWith(`record${problem}`);
  } catch {
    return failWith('it is not JSON');
  }
}

/** Attributes that control a node, or that its daemons set themselves. */
const CONTROL_ATTRIBUTE = /^(?:#.*|shutdown|terminate|probe_complete)$/;

/**
 * Lists the active resources of a report of `crm_mon`. Fence devices are left out: that they run only means that a node
 * monitors them. So are the connections to remote nodes, which any node may open, and the numbers of clone instances.
 */
export function listActiveResources(report: XmlElement): readonly string[] {
  const resources = [...walk(report)].filter(
    element =>
      element.name === 'resource' &&
      !/^stonith:|^ocf:+pacemaker:remote$/.test(attribute(element, 'resource_agent') ?? ''),
  );
  return resources
    .flatMap(resource => {
      const id = (attribute(resource, 'id') ?? '').replace(/:\d+$/, '');
      const role = attribute(resource, 'role') ?? '';
      return childrenNamed(resource, 'node').map(node => `${id} is ${role} on ${attribute(node, 'name')}`);
    })
    .sort();
}

export function listNodeAttributes(cib: XmlElement): readonly NodeAttribute[] {
  const states = [...walk(cib)].filter(({ name }) => name === 'node_state');
  return states.flatMap(state =>
    childrenNamed(state, 'transient_attributes')
      .flatMap(attributes => [...walk(attributes)])
      .filter(({ name }) => name === 'nvpair')
      .map(pair => ({
        node: attribute(state, 'uname') ?? '',
        name: attribute(pair, 'name') ?? '',
        value: attribute(pair, 'value') ?? '',
      }))
      .filter(({ name }) => !CONTROL_ATTRIBUTE.test(name)),
  );
}

export function formatTickets(cib: XmlElement): string | undefined {
  const tickets = child(sectionOf(cib, 'status') ?? cib, 'tickets');
  return tickets === undefined || tickets.children.length === 0
    ? undefined
    : formatXml(element('status', {}, [tickets]));
}

export function findMaintenanceMode(cib: XmlElement): string | undefined {
  const options = [...walk(cib)].find(({ name }) => name === 'crm_config');
  const pair = [...walk(options ?? cib)].find(
    element => element.name === 'nvpair' && attribute(element, 'name') === 'maintenance-mode',
  );
  return pair && attribute(pair, 'value');
}

/** Returns a sentence for each resource that is active at one time only. */
export function compareActiveResources(
  before: readonly string[],
  after: readonly string[],
): readonly string[] {
  const subtract = (entries: readonly string[], removed: readonly string[]) => {
    const rest = [...removed];
    return entries.filter(entry => {
      const index = rest.indexOf(entry);
      if (index >= 0) rest.splice(index, 1);
      return index < 0;
    });
  };
  return [
    ...subtract(before, after).map(entry => `before: ${entry}`),
    ...subtract(after, before).map(entry => `now: ${entry}`),
  ];
}

/** Lists the actions in a report of `crm_simulate` that would affect a service or a node. The `connections` may start. */
export function listInterventions(
  report: XmlElement,
  connections: readonly string[] = [],
): readonly string[] {
  const summary = [...walk(report)].filter(({ name }) => name === 'actions');
  const fenceDevices = new Set(
    [...walk(report)]
      .filter(element => attribute(element, 'resource_agent')?.startsWith('stonith:'))
      .map(element => attribute(element, 'id') ?? ''),
  );
  return summary
    .flatMap(actions => actions.children)
    .filter(action => attribute(action, 'blocked') !== 'true')
    .filter(action => !fenceDevices.has((attribute(action, 'resource') ?? '').replace(/:\d+$/, '')))
    .filter(
      action =>
        attribute(action, 'action') !== 'start' || !connections.includes(attribute(action, 'resource') ?? ''),
    )
    .map(describeAction);
}

function describeAction(action: XmlElement): string {
  const read = (name: string) => attribute(action, name);
  if (action.name === 'node_action') return `${read('task')} ${read('node')}`;
  const place =
    read('dest') === undefined
      ? `on ${read('node') ?? read('source')}`
      : `from ${read('source')} to ${read('dest')}`;
  return `${read('action')} ${read('resource')} ${place}`;
}
