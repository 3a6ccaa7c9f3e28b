/** Chooses the primitive and the node for `crm resource log`. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import { isAddress } from '../../core/health/addresses.ts';
import { indexResources, listPrimitiveIds } from '../../core/health/ties.ts';
import { findWholeService } from '../../core/health/whole-service.ts';
import { findNodeByName, stripInstanceNumber } from '../../core/model/names.ts';
import { isServiceUnit } from '../../core/model/service-units.ts';
import { isFailedProbe } from '../../core/report/status/failed-probes.ts';
import { getChangeTime } from '../../core/report/status/operation-text.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';

export interface LogPlace {
  /** The id of a primitive. */
  readonly resource: string;
  readonly node: string;
  /** All primitives of the requested group, clone or bundle. */
  readonly members: readonly string[];
}

/** The last failure decides. Without one, the log is that of the main member, on a node where it is active or has run last. */
export function chooseLogPlace(status: ClusterStatus, id: string, givenNode?: string): LogPlace | Failure {
  const members = listPrimitiveIds(status, stripInstanceNumber(id));
  if (members.length === 0) return failWith(describeUnknownId(status, id));
  const node = givenNode === undefined ? undefined : findNodeByName(status.nodes, givenNode)?.name;
  if (givenNode !== undefined && node === undefined) return failWith(`node ${givenNode} does not exist`);

  const lastFailure = status.failures
    .filter(failure => members.includes(stripInstanceNumber(failure.resource)))
    .filter(failure => !isFailedProbe(failure.record) && failure.node.name === (node ?? failure.node.name))
    .toSorted((left, right) => (getChangeTime(left.record) ?? 0) - (getChangeTime(right.record) ?? 0))
    .at(-1);
  if (lastFailure !== undefined)
    return { resource: stripInstanceNumber(lastFailure.resource), node: lastFailure.node.name, members };

  const instances = [...new Set(status.resourceById.values())];
  const listInstances = (member: string): readonly ResourceStatus[] =>
    instances.filter(instance => stripInstanceNumber(instance.id) === member);
  // The first members of a group are usually the storage and the address of its service.
  const ranked = members.toSorted((left, right) => rank(listInstances(left)) - rank(listInstances(right)));
  const resource = ranked.at(-1) ?? id;

  const activeNodes = [resource, ...members].flatMap(listInstances).flatMap(({ activeOn }) => activeOn);
  // Of the instances of a clone, the one beside the service's address has the clients.
  const addressNodes = findWholeService(status, id)
    .filter(isAddress)
    .flatMap(({ activeOn }) => activeOn);
  const onlineNodes = activeNodes.filter(({ online }) => online);
  const activeNode =
    onlineNodes.find(other => addressNodes.includes(other)) ?? onlineNodes[0] ?? activeNodes[0];
  const place = node ?? activeNode?.name ?? findLastNode(status, resource);
  if (place === undefined)
    return failWith(`${id} is not active and has no failure; name the node whose log you want`);
  return { resource, node: place, members };
}

/** People know a service by the name of its unit. */
function describeUnknownId(status: ClusterStatus, id: string): string {
  const toStem = (unit: string): string => unit.replace(/\.service$/, '');
  const owners = [...indexResources(status)].flatMap(([owner, { agent }]) =>
    agent !== undefined && isServiceUnit(agent) && toStem(agent.type) === toStem(id) ? owner : [],
  );
  const hint = owners.length === 0 ? '' : `; that unit belongs to the resource ${formatList(owners)}`;
  return `resource ${id} does not exist${hint}`;
}

/** The node on which a stopped primitive has run last. */
function findLastNode({ nodeHistories }: ClusterStatus, id: string): string | undefined {
  const stops = [...nodeHistories].flatMap(([node, { resources }]) =>
    resources
      .filter(history => stripInstanceNumber(history.id) === id)
      .flatMap(({ records }) => records.filter(({ operation }) => operation === 'stop'))
      .map(record => ({ node, time: getChangeTime(record) ?? 0 })),
  );
  return stops.toSorted((left, right) => left.time - right.time).at(-1)?.node;
}

/** A unit ranks above other agents. The connection to a bundle's container has no agent that could print. */
function rank([instance]: readonly ResourceStatus[]): number {
  if (instance?.flags.remoteConnection) return 0;
  return ['systemd', 'service'].includes(instance?.agent?.standard ?? '') ? 2 : 1;
}
