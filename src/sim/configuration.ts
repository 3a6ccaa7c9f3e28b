/** Creates the initial CIB of a simulated cluster. */

import { attribute, element, withAttribute, withChildren, type XmlElement } from '../core/xml/element.ts';
import { INITIAL_COUNTERS } from './counters.ts';
import { LONG_TIMEOUT } from './long-actions.ts';
import { configureHealing } from './self-heal/configuration.ts';
import type { ConstraintSpec, Features, PrimitiveSpec, ResourceSpec, Settings } from './settings.ts';
import type { CopyLimit } from './world/ground-truth.ts';
import {
  createRemoteConstraints,
  createRemoteResources,
  listNamedNodes,
} from './world/remote/configuration.ts';
import { GUEST_BUNDLE } from './world/remote/settings.ts';

export const nodeNameAt = (number: number): string => `n${number}`;

/** The name of the host that replaces a node. */
export const replacementOf = (name: string): string => `${name}b`;

export function buildCib(settings: Settings): XmlElement {
  const nodes = [...Array(settings.nodes).keys()].map(index => index + 1);
  const cib = element('cib', { 'validate-with': 'pacemaker-3.9', admin_epoch: 0, epoch: 1, num_updates: 0 }, [
    element('configuration', {}, [
      element('crm_config', {}, [propertySet(settings), INITIAL_COUNTERS]),
      element(
        'nodes',
        {},
        nodes.map(number => nodeElement(settings, number)),
      ),
      element('resources', {}, [
        ...settings.resources.map(resource =>
          addLongAction(
            addFeatures(resourceElement(resource, settings.features), settings.features),
            settings,
          ),
        ),
        ...fenceDeviceElements(settings, nodes),
        ...createRemoteResources(settings.remotes),
      ]),
      element('constraints', {}, [
        ...settings.constraints.map(constraintElement),
        ...featureConstraints(settings),
        ...createRemoteConstraints(settings.remotes),
      ]),
      ...topologyElements(settings, nodes),
      ...resourceDefaults(settings),
      ...alertElements(settings),
    ]),
    element('status'),
  ]);
  return settings.selfHeal ? configureHealing(cib, settings.selfHeal) : cib;
}

export const nvpair = (set: string, name: string, value: string | number | boolean): XmlElement =>
  element('nvpair', { id: `${set}-${name}`, name, value });

/** With an alert, each node reads its whole event history every 2 s of an incident. So only some seeds have one. */
function alertElements({ seed }: Settings): readonly XmlElement[] {
  const meta = element('meta_attributes', { id: 'pager-meta' }, [nvpair('pager-meta', 'incidents', true)]);
  return seed % 4 === 0
    ? [element('alerts', {}, [element('alert', { id: 'pager', path: '/pager' }, [meta])])]
    : [];
}

function propertySet({
  noQuorumPolicy,
  fencingAction,
  watchdogs,
  features,
  fabricFencing,
  unfencing,
}: Settings): XmlElement {
  const set = 'cib-bootstrap-options';
  return element('cluster_property_set', { id: set }, [
    nvpair(set, 'no-quorum-policy', noQuorumPolicy === 'fence' ? 'suicide' : noQuorumPolicy),
    nvpair(set, 'stonith-enabled', true),
    nvpair(set, 'stonith-action', fencingAction),
    nvpair(set, 'fence-reaction', fabricFencing && unfencing ? 'stop' : 'panic'),
    ...(features.placement === 'default' ? [] : [nvpair(set, 'placement-strategy', features.placement)]),
    ...(features.shutdownLock ? [nvpair(set, 'shutdown-lock', true)] : []),
    ...(watchdogs ? [nvpair(set, 'stonith-watchdog-timeout', -1)] : []),
  ]);
}

/** Changes the monitors, and adds a size to the primitives. */
function addFeatures(xml: XmlElement, features: Features): XmlElement {
  const children = xml.children.map(child => addFeatures(child, features));
  if (xml.name === 'primitive' && features.placement !== 'default')
    return withChildren(xml, [...children, utilization(attribute(xml, 'id') ?? '', 1)]);
  const isMonitor = xml.name === 'op' && attribute(xml, 'name') === 'monitor';
  return isMonitor ? changeMonitor(xml, features) : withChildren(xml, children);
}

function addLongAction(xml: XmlElement, settings: Settings): XmlElement {
  if (xml.name === 'primitive')
    return (settings.longActions ?? [])
      .filter(({ id }) => id === attribute(xml, 'id'))
      .reduce((primitive, { operation }) => withLongTimeout(primitive, operation), xml);
  return withChildren(
    xml,
    xml.children.map(child => addLongAction(child, settings)),
  );
}

export function withLongTimeout(primitive: XmlElement, name: string): XmlElement {
  const id = `${attribute(primitive, 'id')}-${name}`;
  const change = (operations: XmlElement): XmlElement => {
    const op =
      operations.children.find(child => attribute(child, 'id') === id) ??
      element('op', { id, name, interval: '0' });
    const others = operations.children.filter(child => child !== op);
    return withChildren(operations, [...others, withAttribute(op, 'timeout', LONG_TIMEOUT)]);
  };
  return withChildren(
    primitive,
    primitive.children.map(child => (child.name === 'operations' ? change(child) : child)),
  );
}

function changeMonitor(monitor: XmlElement, { startDelay, onFail }: Features): XmlElement {
  const delayed = startDelay > 0 ? withAttribute(monitor, 'start-delay', `${startDelay}ms`) : monitor;
  const hasOnFail =
    onFail === 'standby' || (onFail === 'demote' && attribute(monitor, 'role') === 'Promoted');
  return hasOnFail ? withAttribute(delayed, 'on-fail', onFail) : delayed;
}

function utilization(owner: string, size: number): XmlElement {
  const set = `${owner}-utilization`;
  return element('utilization', { id: set }, [nvpair(set, 'size', size)]);
}

/** Each node can run all services: where they compete for space, the scheduler may exchange them again and again. */
const MAX_SERVICES = 9;

export const TICKET = 'site';

function featureConstraints({ features, resources }: Settings): readonly XmlElement[] {
  const rsc = resources[0]?.id;
  const load = { id: 'load-expression', attribute: 'load', operation: 'gt', value: 70, type: 'number' };
  const rule = element('rule', { id: 'load-rule', score: '-INFINITY' }, [element('expression', load)]);
  const ticket = { id: 'ticket', rsc, ticket: TICKET, 'loss-policy': features.ticketLossPolicy };
  return [
    ...(features.avoidsLoad ? [element('rsc_location', { id: 'load', rsc }, [rule])] : []),
    ...(features.ticketLossPolicy === 'none' ? [] : [element('rsc_ticket', ticket)]),
  ];
}

function resourceDefaults({
  features: { failureTimeout },
  executorOptions,
  selfHeal,
}: Settings): readonly XmlElement[] {
  const set = 'defaults';
  const pairs = [
    ...(failureTimeout === 0 ? [] : [nvpair(set, 'failure-timeout', `${failureTimeout}s`)]),
    ...(selfHeal && !selfHeal.isOff ? [nvpair(set, 'self-heal', true)] : []),
    ...Object.entries(executorOptions?.defaults ?? {}).map(([name, value]) => nvpair(set, name, value)),
  ];
  return pairs.length === 0
    ? []
    : [element('rsc_defaults', {}, [element('meta_attributes', { id: set }, pairs)])];
}

/** Promotion scores are fixed node attributes here. A real agent would set them. */
function nodeElement({ resources, nodes, features }: Settings, number: number): XmlElement {
  const set = `nodes-${number}`;
  const scores = resources
    .filter(({ kind }) => kind === 'promotable')
    .map(resource => (resource.kind === 'promotable' ? resource.child.id : resource.id))
    .map(child => nvpair(set, `master-${child}`, 10 * (nodes - number + 1)));
  return element('node', { id: number, uname: nodeNameAt(number) }, [
    ...(scores.length > 0 ? [element('instance_attributes', { id: set }, scores)] : []),
    ...(features.placement === 'default' ? [] : [utilization(set, MAX_SERVICES + number)]),
  ]);
}

function resourceElement(spec: ResourceSpec, { clonesGroup, isCloneUnique }: Features): XmlElement {
  switch (spec.kind) {
    case 'primitive':
      return primitiveElement(spec, []);
    case 'bundle':
      return element('bundle', { id: spec.id }, [
        element('podman', { image: 'service', replicas: spec.replicas }),
        element('network', { 'ip-range-start': '192.0.2.1' }),
      ]);
    case 'group': {
      const group = element(
        'group',
        { id: clonesGroup ? `${spec.id}-copy` : spec.id },
        spec.members.map(member => primitiveElement(member, [])),
      );
      return clonesGroup ? element('clone', { id: spec.id }, [group]) : group;
    }
    case 'clone': {
      const meta = cloneMeta(spec.id, spec.max, spec.notify, [
        ['interleave', spec.interleave],
        // The excuse `unique-instances`: clone-node-max stays 1.
        ['globally-unique', isCloneUnique],
      ]);
      return element('clone', { id: spec.id }, [meta, primitiveElement(spec.child, [])]);
    }
    case 'promotable': {
      const meta = cloneMeta(spec.id, spec.max, spec.notify, [['promotable', true]]);
      return element('clone', { id: spec.id }, [
        meta,
        primitiveElement(spec.child, ['Promoted', 'Unpromoted']),
      ]);
    }
  }
}

function cloneMeta(
  id: string,
  max: number | undefined,
  notify: boolean,
  options: readonly (readonly [string, boolean])[],
): XmlElement {
  const set = `${id}-meta`;
  return element('meta_attributes', { id: set }, [
    ...options.map(([name, value]) => nvpair(set, name, value)),
    ...(max === undefined ? [] : [nvpair(set, 'clone-max', max)]),
    ...(notify ? [nvpair(set, 'notify', true)] : []),
  ]);
}

/** One monitor per role, or a single one if `roles` is empty. */
export function primitiveElement(spec: PrimitiveSpec, roles: readonly string[]): XmlElement {
  const { id } = spec;
  const meta = `${id}-meta`;
  const monitors = roles.length === 0 ? [undefined] : roles;
  return element('primitive', { id, class: 'ocf', provider: 'sim', type: 'Service' }, [
    element('instance_attributes', { id: `${id}-params` }, [nvpair(`${id}-params`, 'setting', 'a')]),
    element('meta_attributes', { id: meta }, [
      nvpair(meta, 'resource-stickiness', spec.stickiness),
      ...(spec.migratable ? [nvpair(meta, 'allow-migrate', true)] : []),
      ...(spec.migrationThreshold > 0 ? [nvpair(meta, 'migration-threshold', spec.migrationThreshold)] : []),
    ]),
    element(
      'operations',
      {},
      monitors.map((role, index) =>
        element('op', {
          id: `${id}-monitor-${index}`,
          name: 'monitor',
          interval: `${spec.monitorInterval + index * 1000}ms`,
          timeout: '20s',
          role,
          'on-fail': spec.onFail,
        }),
      ),
    ),
  ]);
}

function fenceDeviceElement(
  id: string,
  targets: readonly string[],
  { unfencing, faults, selfHeal, splitsReboots }: Settings,
): XmlElement {
  const replacements = faults['replace-host'] === undefined ? [] : targets.map(replacementOf);
  const set = `${id}-params`;
  const meta = `${id}-meta`;
  const monitor = element('op', { id: `${id}-monitor`, name: 'monitor', interval: '30s' });
  return element('primitive', { id, class: 'stonith', type: splitsReboots ? 'fence_ipmilan' : 'fence_sim' }, [
    element('instance_attributes', { id: set }, [
      nvpair(set, 'pcmk_host_list', [...targets, ...replacements].join(' ')),
      nvpair(set, 'pcmk_host_check', 'static-list'),
      ...(splitsReboots ? [nvpair(set, 'method', 'onoff')] : []),
    ]),
    element('meta_attributes', { id: meta }, [
      nvpair(meta, 'resource-stickiness', 1),
      ...(unfencing ? [nvpair(meta, 'provides', 'unfencing')] : []),
    ]),
    ...(selfHeal ? [element('operations', {}, [monitor])] : []),
  ]);
}

function fenceDeviceElements(settings: Settings, nodes: readonly number[]): readonly XmlElement[] {
  const names = nodes.map(nodeNameAt);
  if (settings.watchdogs) return [];
  switch (settings.fenceDevices) {
    case 'one':
      return [fenceDeviceElement('fencing', names, settings)];
    case 'two-levels':
      return ['fencing-a', 'fencing-b'].map(id => fenceDeviceElement(id, names, settings));
    case 'per-node':
      return names.map(name => fenceDeviceElement(`fencing-${name}`, [name], settings));
  }
}

function topologyElements(
  { fenceDevices, watchdogs, features }: Settings,
  nodes: readonly number[],
): readonly XmlElement[] {
  if (fenceDevices !== 'two-levels' || watchdogs) return [];
  const devicesByLevel = features.needsBothDevices ? ['fencing-a,fencing-b'] : ['fencing-a', 'fencing-b'];
  const levels = nodes.flatMap(number =>
    devicesByLevel.map((devices, index) =>
      element('fencing-level', {
        id: `level-${number}-${index + 1}`,
        target: nodeNameAt(number),
        index: index + 1,
        devices,
      }),
    ),
  );
  return [element('fencing-topology', {}, levels)];
}

function constraintElement({ kind, first, second, score }: ConstraintSpec, index: number): XmlElement {
  const id = `${kind}-${index}`;
  switch (kind) {
    case 'location':
      return element('rsc_location', { id, rsc: first, node: nodeNameAt(Number(second)), score });
    case 'colocation':
      return element('rsc_colocation', { id, rsc: second, 'with-rsc': first, score });
    case 'order':
      return element(
        'rsc_order',
        Object.fromEntries([
          ['id', id],
          ['first', first],
          ['then', second],
          ['kind', score === 'INFINITY' ? 'Mandatory' : 'Optional'],
        ]),
      );
  }
}

/** Number of copies of each service that the configuration allows. Instances of unique clones and bundles have one. */
export function copyLimitsOf({
  resources,
  nodes: clusterNodes,
  features,
  remotes,
}: Settings): ReadonlyMap<string, CopyLimit> {
  const nodes = clusterNodes + listNamedNodes(remotes).length;
  const limits = new Map<string, CopyLimit>();
  if (remotes !== undefined) limits.set(GUEST_BUNDLE.resource, { copies: remotes.replicas, promoted: 1 });
  const singleCopy: CopyLimit = { copies: 1, promoted: 0 };
  for (const resource of resources) {
    switch (resource.kind) {
      case 'primitive':
        limits.set(resource.id, singleCopy);
        break;
      case 'group':
        for (const { id } of resource.members)
          limits.set(id, features.clonesGroup ? { copies: nodes, promoted: 0 } : singleCopy);
        break;
      case 'clone':
        limits.set(resource.child.id, { copies: resource.max ?? nodes, promoted: 0 });
        break;
      case 'promotable':
        limits.set(resource.child.id, { copies: resource.max ?? nodes, promoted: 1 });
        break;
    }
  }
  return limits;
}
