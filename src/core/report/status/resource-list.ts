import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { type Outline, section } from '../outline.ts';
import { briefLines } from './brief.ts';
import { getParts, isDisabled } from './resource-properties.ts';
import { resourceOutline, shownResources } from './resource-tree.ts';
import type { View } from './view.ts';

/** The resource list with its heading. Empty if the resources are listed by node and inactive ones are not shown. */
export function resourceSection(status: ClusterStatus, view: View): readonly Outline[] {
  if (view.byNode && !view.inactive) return [];
  const resources = shownResources(status, view);
  // A list by node has the counts of active resources there, and this list has the inactive resources.
  const brief = view.brief && !view.byNode;
  const trees = brief ? resources.filter(({ kind }) => kind !== 'primitive') : resources;
  const counted = brief ? resources.filter(({ kind }) => kind === 'primitive') : [];
  const items = [
    ...briefLines(counted, view),
    ...trees.flatMap(resource => resourceOutline(status, resource, view)),
  ];
  const nothing = view.byNode
    ? 'No inactive resources'
    : view.inactive
      ? 'No resources'
      : 'No active resources';
  return [section(getHeading(view), items.length === 0 ? [nothing] : items)];
}

function getHeading({ inactive, byNode }: View): string {
  if (byNode) return 'Inactive Resources';
  return inactive ? 'Full List of Resources' : 'Active Resources';
}

export interface InstanceCounts {
  readonly total: number;
  readonly disabled: number;
  readonly blocked: number;
}

/** Counts primitives, including each instance of a clone and each part of a bundle. */
export function countInstances(resources: readonly ResourceStatus[]): InstanceCounts {
  const counts = { total: 0, disabled: 0, blocked: 0 };
  const count = (resource: ResourceStatus): void => {
    if (resource.kind !== 'primitive') {
      for (const part of getParts(resource)) count(part);
    } else if (!resource.flags.removed || resource.role !== 'Stopped') {
      counts.total += 1;
      if (isDisabled(resource)) counts.disabled += 1;
      if (resource.flags.blocked) counts.blocked += 1;
    }
  };
  for (const resource of resources) count(resource);
  return counts;
}
