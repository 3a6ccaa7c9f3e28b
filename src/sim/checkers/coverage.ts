/** Which resources the cluster may retry unasked. The list of agents is the manual's, and no import from the healing. */
import { sectionOf } from '../../core/cib/sections.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { attribute, childrenNamed } from '../../core/xml/element.ts';
import { type Failure, findPrimitive } from './failures.ts';

/** Types of `ocf:heartbeat`. */
export const AGENTS_WITHOUT_DATA: readonly string[] = ['IPaddr2', 'Route', 'nginx'];
export const AGENTS_WITH_DATA: readonly string[] = ['Filesystem', 'mysql'];

const holdsNoData = ({ xml, flags }: ResourceStatus): boolean =>
  flags.fenceDevice || flags.remoteConnection || AGENTS_WITHOUT_DATA.includes(attribute(xml, 'type') ?? '');

const listWithParents = (resource: ResourceStatus | undefined): readonly ResourceStatus[] =>
  resource === undefined ? [] : [resource, ...listWithParents(resource.parent)];

const hasOwnSetting = ({ xml }: ResourceStatus): boolean =>
  childrenNamed(xml, 'meta_attributes')
    .flatMap(({ children }) => children)
    .some(pair => attribute(pair, 'name') === 'self-heal' && attribute(pair, 'value') === 'true');

/** Also through a resource with which the service must run. */
export function needsTicket(status: ClusterStatus, service: string): boolean {
  const ids = new Set<string | undefined>(
    listWithParents(findPrimitive(status, service)).map(({ id }) => id),
  );
  // The loop also visits the ids that it adds.
  for (const id of ids) {
    for (const constraint of sectionOf(status.cib, 'constraints')?.children ?? []) {
      const read = (name: string): string | undefined => attribute(constraint, name);
      if (constraint.name === 'rsc_ticket' && read('rsc') === id) return true;
      if (constraint.name === 'rsc_colocation' && read('rsc') === id && read('score') === 'INFINITY')
        ids.add(read('with-rsc'));
    }
  }
  return false;
}

/** Whether `self-heal=true` in `rsc_defaults` lets the cluster try the service again. */
export function isCovered(status: ClusterStatus, service: string): boolean {
  const primitive = findPrimitive(status, service);
  if (listWithParents(primitive).some(hasOwnSetting)) return true;
  return primitive !== undefined && holdsNoData(primitive) && !needsTicket(status, service);
}

/** Whether the service is the address of such a member of its group, and that member has its own setting. */
export function isAddressOf(
  status: ClusterStatus,
  service: string,
  matches: (member: ResourceStatus) => boolean,
): boolean {
  const address = findPrimitive(status, service);
  if (address?.parent?.kind !== 'group' || attribute(address.xml, 'type') !== 'IPaddr2') return false;
  return address.parent.children.some(
    member => matches(member) && listWithParents(member).some(hasOwnSetting),
  );
}

/** An attempt may take such an address along. */
export const isAddressOfDownService = (status: ClusterStatus, service: string): boolean =>
  isAddressOf(status, service, ({ activeOn }) => activeOn.length === 0);

/** A `failure-timeout` takes the place of the attempts. It runs from the time of the failure, which is in the future if the clock was set back. */
export function endsUnasked(status: ClusterStatus, { resource, node }: Failure): boolean {
  if (!findPrimitive(status, resource)?.failureTimeout) return isCovered(status, resource);
  const pattern = new RegExp(`^last-failure-${resource}[:#]`);
  return [...(status.nodeByName.get(node)?.attributes ?? [])].every(
    ([name, seconds]) => !pattern.test(name) || Number(seconds) * 1000 <= status.now,
  );
}
