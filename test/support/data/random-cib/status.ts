import {
  attribute,
  child,
  element,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../../../src/core/xml/element.ts';
import { TICKETS } from './constraints.ts';
import { changeOneResult, generateHistory, LAST_CHANGE } from './history.ts';
import type { RandomSource } from './random-source.ts';
import type { GeneratedResources } from './resources.ts';

/** Membership attributes of `node_state`. */
const MEMBERSHIP_STATES = [
  { in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' },
  { in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'down' },
  { in_ccm: 'false', crmd: 'offline', join: 'member', expected: 'member' },
  { in_ccm: 'true', crmd: 'offline', join: 'down', expected: 'down' },
  { in_ccm: 'true', crmd: 'online', join: 'down', expected: 'member' },
] as const;
const [ONLINE] = MEMBERSHIP_STATES;

export interface NodeIdentity {
  readonly id: string;
  readonly name: string;
}

export const generateNodeState = (random: RandomSource, { id, name }: NodeIdentity): XmlElement =>
  element(
    'node_state',
    { id, uname: name, ...(random.chance(0.85) ? ONLINE : random.pick(MEMBERSHIP_STATES)) },
    [element('lrm', { id }, [element('lrm_resources')])],
  );

function generateTransientAttributes(
  random: RandomSource,
  id: string,
  { resources, elements }: GeneratedResources,
): readonly XmlElement[] {
  const first = elements.length === 0 ? undefined : attribute(random.pick(elements), 'id');
  const failedResource = random.maybe(0.2, () => first);
  const failure = random.pick(['monitor_10000', 'start_0', 'stop_0']);
  const values: Record<string, string | undefined> = {
    pingd: random.maybe(0.2, () => random.pick(['0', '10', '100'])),
    '#health-disk': random.maybe(0.1, () => random.pick(['red', 'yellow', 'green', '-5'])),
    standby: random.maybe(0.04, () => 'on'),
    maintenance: random.maybe(0.02, () => 'true'),
    shutdown: random.maybe(0.05, () => String(LAST_CHANGE + 500)),
    terminate: random.maybe(0.02, () => 'true'),
  };
  if (failedResource !== undefined) {
    values[`fail-count-${failedResource}#${failure}`] = random.pick(['1', '2', 'INFINITY']);
    values[`last-failure-${failedResource}#${failure}`] = String(LAST_CHANGE + random.within(0, 1900));
  }
  for (const { promotable, primitives } of resources) {
    if (!promotable || primitives[0] === undefined) continue;
    values[`master-${primitives[0]}`] = random.maybe(0.7, () =>
      random.pick(['1', '5', '10', '100', '-1', '-INFINITY']),
    );
  }
  const sets = random.attributeSet('instance_attributes', values);
  return sets.length === 0 ? [] : [element('transient_attributes', { id }, sets)];
}

/** The `node_state` after random changes of membership, transient attributes and operation history. */
export function changeNodeState(
  random: RandomSource,
  state: XmlElement,
  generated: GeneratedResources,
): XmlElement {
  const id = attribute(state, 'id') ?? '';
  const isMember = attribute(state, 'in_ccm') !== undefined;
  let changed =
    isMember && random.chance(0.15) ? withAttributes(state, random.pick(MEMBERSHIP_STATES)) : state;
  if (random.chance(0.5)) {
    const children = changed.children.filter(child => child.name !== 'transient_attributes');
    changed = withChildren(changed, [...children, ...generateTransientAttributes(random, id, generated)]);
  }
  return replaceHistories(changed, list => changeHistories(random, list, { id, state, generated }));
}

interface NodeContext {
  readonly id: string;
  readonly state: XmlElement;
  readonly generated: GeneratedResources;
}

function changeHistories(
  random: RandomSource,
  list: readonly XmlElement[],
  context: NodeContext,
): readonly XmlElement[] {
  const changed = list.map(element => (random.chance(0.12) ? changeOneResult(random, element) : element));
  const histories = random.chance(0.05) ? changed.slice(1) : changed;
  const { resources } = context.generated;
  if (resources.length === 0 || !random.chance(0.15)) return histories;
  const { primitives, promotable } = random.pick(resources);
  if (primitives.length === 0) return histories;
  const resource = random.chance(0.05) ? 'removed' : random.pick(primitives);
  if (histories.some(element => attribute(element, 'id') === resource)) return histories;
  const node = attribute(context.state, 'uname') ?? '';
  return [...histories, generateHistory(random, { resource, node, promotable })];
}

function replaceHistories(
  state: XmlElement,
  change: (list: readonly XmlElement[]) => readonly XmlElement[],
): XmlElement {
  const lrm = child(state, 'lrm');
  const list = lrm === undefined ? undefined : child(lrm, 'lrm_resources');
  if (lrm === undefined || list === undefined) return state;
  const replaced = withChildren(list, change(list.children));
  const above = withChildren(
    lrm,
    lrm.children.map(child => (child === list ? replaced : child)),
  );
  return withChildren(
    state,
    state.children.map(child => (child === lrm ? above : child)),
  );
}

export function generateTicketStates(random: RandomSource): readonly XmlElement[] {
  const states = TICKETS.flatMap(id => {
    if (!random.chance(0.6)) return [];
    const granted = random.boolean();
    return [
      element('ticket_state', {
        id,
        granted,
        'last-granted': granted === 'true' || random.chance(0.4) ? String(LAST_CHANGE) : undefined,
        standby: random.maybe(0.2, () => random.boolean()),
      }),
    ];
  });
  return states.length === 0 ? [] : [element('tickets', {}, states)];
}
