/**
 * Recognizes the commonest change that cannot alter a failover: other parameters or timeouts for a plain service. The scheduler places such
 * a service without reading them, so the loss of each node, which costs a run of the scheduler, needs no rehearsal.
 */

import { listStartObstacles } from '../../core/health/node-checks.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
import { isConnectionTest } from '../../core/scheduler/explain/connectivity.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { hasFailures } from '../../core/status/history/fail-counts.ts';
import { findPath, isEqualTree } from '../../core/xml/edit.ts';
import { attribute, withAttributes, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { ChangedObject } from '../base/intents.ts';
import { getConfiguration } from '../change.ts';

/** The primitive without the values that only its agent and the executor get. */
function omitAgentValues(part: XmlElement): XmlElement {
  const children = part.children.filter(({ name }) => name !== 'instance_attributes').map(omitAgentValues);
  return withChildren(part.name === 'op' ? withAttributes(part, { timeout: undefined }) : part, children);
}

const changesOnlyAgentValues = ({ before, after }: ChangedObject): boolean =>
  before?.kind === 'primitive' &&
  after?.kind === 'primitive' &&
  isEqualTree(omitAgentValues(before.element), omitAgentValues(after.element));

/** The parameters of the others name the targets of a fencing, a node, or the attribute and the scores of an agent. */
function isPlainService(status: ClusterStatus, id: string): boolean {
  const resource = status.resourceById.get(id);
  if (resource === undefined || resource.flags.fenceDevice || resource.flags.remoteConnection) return false;
  return ['primitive', 'group'].includes(getTopResource(resource).kind) && !isConnectionTest(resource);
}

/** A rule can compare a node attribute with a parameter, and a fence device can refer to the parameters of a service. */
function hasReferences({ cib }: ClusterStatus): boolean {
  const refers = (part: XmlElement): boolean =>
    attribute(part, 'value-source') !== undefined || attribute(part, 'id-ref') !== undefined;
  return findPath(getConfiguration(cib), refers) !== undefined;
}

/** A failure is cleared when the parameters of its resource change, and `self-heal` reads some of them. */
const hasAnyFailure = ({ failures, nodes }: ClusterStatus): boolean =>
  failures.length > 0 || nodes.some(hasFailures);

/** A restart can move a primary, and the check of a node counts only for the parameters that it has seen. */
const describeState = (status: ClusterStatus): string =>
  JSON.stringify([
    status.nodes.map(({ online, attributes, activeResources }) => [
      online,
      [...attributes],
      activeResources.map(({ id, role }) => [id, role]),
    ]),
    listStartObstacles(status),
  ]);

/** Both statuses are those of a cluster that has nothing more to do. */
export function hasSameFailovers(
  objects: readonly ChangedObject[],
  changed: ClusterStatus,
  settleUnchanged: () => ClusterStatus,
): boolean {
  const isPlain = (object: ChangedObject): boolean =>
    changesOnlyAgentValues(object) && isPlainService(changed, object.id);
  if (objects.length === 0 || !objects.every(isPlain) || hasReferences(changed)) return false;

  const unchanged = settleUnchanged();
  return ![unchanged, changed].some(hasAnyFailure) && describeState(unchanged) === describeState(changed);
}
