import { classifyId } from '../../model/command-ids.ts';
import { parseRole } from '../../model/role.ts';
import { isShutdownRequested } from '../../status/node-state.ts';
import { listAwaitedVoters } from '../../status/voters.ts';
import { attribute, idOf, type XmlElement } from '../../xml/element.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';
import { type Edit, setOption } from './edit.ts';
import { clearHistory, failedOperationReasons } from './failure-reasons.ts';
import { fencingObstacles } from './fencing-obstacles.ts';
import { shutdownReason } from './node-reasons.ts';
import { getMetaOwnerId, getNames } from './plan-queries.ts';
import type { Reason } from './reason.ts';

/** Sets a meta-attribute on the element that configures the resource. */
export const setMeta = (resource: Resource, name: string, value: string): Edit => ({
  kind: 'set-meta',
  resource: getMetaOwnerId(resource),
  name,
  value,
});

export function noQuorumReason({ status }: Cluster, { freezes } = { freezes: false }): Reason {
  const awaited = listAwaitedVoters(status);
  return {
    kind: 'no-quorum',
    freezes,
    ...(awaited.length > 0 && { awaited }),
    undo: [{ kind: 'gain-quorum' }],
  };
}

/** Why the options of the cluster or of the resource keep it stopped on all nodes. */
export function policyReasons(resource: Resource): readonly Reason[] {
  const { flags, activeOn, cluster } = resource;
  const { options, quorate } = cluster.status;
  const reasons: Reason[] = [];
  if (options.fencingEnabled && !options.haveFencing) {
    reasons.push({ kind: 'no-fencing', undo: [{ kind: 'add-fence-device' }] });
  } else if (!flags.managed) reasons.push(unmanagedReason(resource));
  if (options.stopAll) reasons.push({ kind: 'stop-all', undo: [setOption('stop-all-resources', 'false')] });
  if (flags.managed) reasons.push(...targetRoleReasons(resource));
  if (!quorate && activeOn.length === 0) reasons.push(...quorumReasons(resource));
  return reasons;
}

function quorumReasons({ cluster, flags }: Resource): readonly Reason[] {
  const { noQuorumPolicy } = cluster.status.options;
  if (noQuorumPolicy === 'freeze') return [noQuorumReason(cluster, { freezes: true })];
  const stops = noQuorumPolicy === 'stop' || noQuorumPolicy === 'demote';
  return stops && (flags.needsQuorum || flags.needsFencing) ? [noQuorumReason(cluster)] : [];
}

/** Why the next role of a resource is Stopped; none if it is another role. */
export function targetRoleReasons(resource: Resource): readonly Reason[] {
  const { status, cluster, id } = resource;
  if (status.nextRole !== 'Stopped') return [];
  const targetRole = status.meta.get('target-role');
  if (targetRole !== undefined && parseRole(targetRole) === 'Stopped') return [targetRoleReason(resource)];
  const remote = resource.flags.remoteConnection ? cluster.nodeByName.get(id) : undefined;
  if (remote !== undefined && isShutdownRequested(remote)) return [shutdownReason(remote)];
  const because = cluster.nodes.flatMap(node => failedOperationReasons(resource, node));
  return [{ kind: 'failure-policy', resource: id, because }];
}

/** Names the element that sets the target-role: the resource's own, or the nearest one around it. */
function targetRoleReason(resource: Resource): Reason {
  let owner = resource;
  while (owner.parent !== undefined && !setsTargetRole(owner.status.xml)) owner = owner.parent;
  const setter = setsTargetRole(owner.status.xml) ? owner : resource;
  const request = findRequest(setter);
  // The restart of a group also sets the role of each member.
  let subject = setter;
  while (request === 'restart' && subject.parent !== undefined && findRequest(subject.parent) === request)
    subject = subject.parent;
  return {
    kind: 'target-role',
    resource: resource.id,
    owner: getMetaOwnerId(subject),
    ...(request && { request }),
    undo: [setMeta(setter, 'target-role', 'Started')],
  };
}

/** The command that has stopped the resource by a temporary set. */
const findRequest = ({ status }: Resource): 'restart' | 'delete' | undefined =>
  status.xml.children
    .filter(set => set.name === 'meta_attributes' && hasTargetRole(set))
    .map(set => classifyId(idOf(set) ?? ''))
    .find(kind => kind === 'restart' || kind === 'delete');

const hasTargetRole = (set: XmlElement): boolean =>
  set.children.some(child => child.name === 'nvpair' && attribute(child, 'name') === 'target-role');

const setsTargetRole = (xml: XmlElement): boolean =>
  xml.children.some(
    set => set.name === 'meta_attributes' && (attribute(set, 'id-ref') !== undefined || hasTargetRole(set)),
  );

/** Why the cluster neither starts nor stops a resource. */
export function unmanagedReason(resource: Resource): Reason {
  const { flags, status, cluster, id } = resource;
  const freezing = resource.tickets.find(ticket => !ticket.granted && ticket.lossPolicy === 'freeze');
  if (freezing !== undefined) {
    const { ticket, constraint } = freezing;
    const undo: Edit[] = [{ kind: 'grant-ticket', ticket }];
    return { kind: 'ticket', resource: id, constraint, ticket, state: 'not-granted', freezes: true, undo };
  }
  if (flags.blocked) return blockedReason(resource);
  if (cluster.status.options.maintenanceMode) {
    return { kind: 'maintenance', undo: [setOption('maintenance-mode', 'false')] };
  }
  const node = resource.activeOn.find(node => node.maintenance)?.name;
  if (node !== undefined) {
    return { kind: 'node-maintenance', node, undo: [{ kind: 'end-maintenance', node }] };
  }
  if (status.flags.maintenance) {
    // The maintenance of a group or clone overrides the setting of its member.
    let owner = resource;
    while (owner.parent?.status.flags.maintenance) owner = owner.parent;
    return { kind: 'maintenance', resource: id, undo: [setMeta(owner, 'maintenance', 'false')] };
  }
  if (flags.removed) {
    const undo = setOption('stop-removed-resources', 'true');
    return { kind: 'removed', resource: id, effect: 'left-running', undo: [undo] };
  }
  let owner = resource;
  while (owner.parent?.status.flags.managed === false) owner = owner.parent;
  const undo = [...new Set([resource, owner])].map(part => setMeta(part, 'is-managed', 'true'));
  return { kind: 'unmanaged', resource: id, undo };
}

function blockedReason(resource: Resource): Reason {
  const { id, activeOn, cluster } = resource;
  // With multiple-active=block, one member blocks its whole group or bundle.
  const neighbours = resource.parent?.status.multipleActive === 'block' ? resource.parent.children : [];
  const doubles = neighbours.filter(({ flags, activeOn }) => flags.blocked && activeOn.length > 1);
  if (activeOn.length < 2 && !resource.flags.failed && doubles.length > 0)
    return { kind: 'blocked', resource: id, nodes: getNames(activeOn), because: doubles.map(blockedReason) };
  const failures = cluster.nodes.flatMap(node => failedOperationReasons(getTopResource(resource), node));
  // After a failed stop the node would be fenced.
  const hasFailedStop = failures.some(
    reason => reason.kind === 'failed-operation' && reason.operation === 'stop',
  );
  const disabled = hasFailedStop && !cluster.status.options.fencingEnabled;
  const because = [...failures, ...(disabled ? activeOn.flatMap(fencingObstacles) : [])];
  const failure = resource.flags.failed || failures.length > 0 ? 'failed-operation' : undefined;
  return {
    kind: 'blocked',
    resource: id,
    cause: activeOn.length > 1 ? 'multiply-active' : failure,
    nodes: getNames(activeOn),
    undo: because.length > 0 ? [] : clearHistory(resource, activeOn),
    because,
  };
}
