import type { NodeStatus, ReplicaStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import {
  formatAgent,
  formatPendingTask,
  formatState,
  getDisplayId,
  getDisplayRole,
  isActive,
  isDisabled,
} from './resource-properties.ts';

interface ResourceView {
  /** Whether pending operations are shown. */
  readonly pending: boolean;
  readonly description?: boolean;
  /** Default: all parts. */
  readonly isShown?: (part: ResourceStatus) => boolean;
}

const getDescription = ({ xml }: ResourceStatus, { description }: ResourceView): string | undefined =>
  description ? attribute(xml, 'description') : undefined;

const partElements = (parts: readonly ResourceStatus[], view: ResourceView): readonly XmlElement[] =>
  parts.filter(view.isShown ?? (() => true)).map(part => resourceElement(part, view));

/** A resource with its parts, in the format of Pacemaker's output schema. */
export function resourceElement(
  resource: ResourceStatus,
  view: ResourceView = { pending: true, description: true },
): XmlElement {
  switch (resource.kind) {
    case 'primitive':
      return primitiveElement(resource, view);
    case 'group':
      return groupElement(resource, view);
    case 'clone':
      return cloneElement(resource, view);
    case 'bundle':
      return bundleElement(resource, view);
  }
}

/** Leaves out inactive resources that were removed from the configuration. */
export const resourceElements = (
  resources: readonly ResourceStatus[],
  view?: ResourceView,
): readonly XmlElement[] =>
  resources
    .filter(resource => !resource.flags.removed || isActive(resource, 'all'))
    .map(resource => resourceElement(resource, view));

function primitiveElement(resource: ResourceStatus, view: ResourceView): XmlElement {
  const { pending } = view;
  const { flags, activeOn, meta, shutdownLock } = resource;
  return element(
    'resource',
    {
      id: getDisplayId(resource),
      resource_agent: formatAgent(resource),
      role: pending ? formatState(resource) : getDisplayRole(resource),
      target_role: meta.get('target-role'),
      active: isActive(resource, 'all'),
      orphaned: flags.removed,
      removed: flags.removed,
      blocked: flags.blocked,
      maintenance: flags.maintenance,
      managed: flags.managed,
      failed: flags.failed,
      failure_ignored: flags.failureIgnored,
      nodes_running_on: activeOn.length,
      pending: pending ? formatPendingTask(resource) : undefined,
      locked_to: shutdownLock?.node.name,
      description: getDescription(resource, view),
    },
    activeOn.map(activeNodeElement),
  );
}

const activeNodeElement = ({ name, id, online }: NodeStatus): XmlElement =>
  element('node', { name, id, cached: online });

const groupElement = (group: ResourceStatus, view: ResourceView): XmlElement =>
  element(
    'group',
    {
      id: group.id,
      number_resources: group.children.length,
      maintenance: group.flags.maintenance,
      managed: group.flags.managed,
      disabled: isDisabled(group),
      description: getDescription(group, view),
    },
    partElements(group.children, view),
  );

function cloneElement(clone: ResourceStatus, view: ResourceView): XmlElement {
  const { promotable, unique, managed, failed, failureIgnored } = clone.flags;
  return element(
    'clone',
    {
      id: clone.id,
      multi_state: promotable,
      unique,
      maintenance: clone.flags.maintenance,
      managed,
      disabled: isDisabled(clone),
      failed,
      failure_ignored: failureIgnored,
      target_role: (clone.meta.get('target-role') === undefined ? clone.children[0] : clone)?.meta.get(
        'target-role',
      ),
      description: getDescription(clone, view),
    },
    partElements(clone.children, view),
  );
}

const CONTAINER_ENGINES = ['docker', 'podman', 'rkt'];

function bundleElement(bundle: ResourceStatus, view: ResourceView): XmlElement {
  const { unique, managed, failed } = bundle.flags;
  return element(
    'bundle',
    {
      id: bundle.id,
      type: bundle.xml.children.find(({ name }) => CONTAINER_ENGINES.includes(name))?.name,
      image: bundle.bundle?.image,
      unique,
      maintenance: bundle.flags.maintenance,
      managed,
      failed,
      description: getDescription(bundle, view),
    },
    (bundle.bundle?.replicas ?? []).flatMap(replica => replicaElement(replica, view)),
  );
}

function replicaElement(
  { offset, ip, child, container, remote }: ReplicaStatus,
  view: ResourceView,
): readonly XmlElement[] {
  const parts = [ip, child, container, remote].filter(part => part !== undefined);
  const elements = partElements(parts, view);
  return elements.length === 0 ? [] : [element('replica', { id: offset }, elements)];
}
