/** The place of a service's gate, and the note on addresses that leave their connections open. */

import { type Failure, failWith } from '../base/failure.ts';
import type { GatePlace } from '../model/gate-agent.ts';
import { isServiceAddress } from '../model/known-agents.ts';
import type { Product } from '../replication/products.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { type Database, listDatabases } from './databases.ts';
import { listServices } from './settings.ts';
import { indexResources, listPrimitiveIds, listTies, toPrimary, traceDependents } from './ties.ts';

/** The primitives that must run beside the primary of this resource. */
function listBesidePrimary(status: ClusterStatus, id: string): readonly ResourceStatus[] {
  const colocations = listTies(status).filter(({ kind }) => kind === 'colocation');
  const followers = traceDependents(colocations)(listPrimitiveIds(status, id).map(toPrimary));
  return listServices(status).flatMap(([id, service]) => (followers.has(id) ? service : []));
}

const isAddress = ({ agent }: ResourceStatus): boolean => agent !== undefined && isServiceAddress(agent);

/** Where the gate of a service belongs. */
export function findGatePlace(status: ClusterStatus, id: string): GatePlace | Failure {
  const resource = indexResources(status).get(id);
  if (resource === undefined) return failWith(`gate cannot use ${id} for resource: it does not exist`);

  // The gate of one member would close only after the later members, which clients also need, have stopped.
  const top = getTopResource(resource);
  const runsOnce = top.kind === 'primitive' || top.kind === 'group';
  const anchors = runsOnce ? [top] : listBesidePrimary(status, top.id).filter(isAddress).map(getTopResource);
  const [first] = anchors;
  if (first === undefined)
    return failWith(
      `gate cannot use ${id} for resource: it runs on several nodes, and no address follows a primary of it. Name the address that its clients use`,
    );

  // `influence=false` holds only for an active resource, and a failover stops the address. Through the address, a gate that cannot run
  // on node2 would get the copy on node3 promoted, whatever data that has.
  const clone = status.resources.find(
    ({ id, flags }) => flags.promotable && listBesidePrimary(status, id).map(getTopResource).includes(first),
  );
  return {
    beside: clone === undefined ? first.id : toPrimary(clone.id),
    after: [...new Set(anchors.map(({ id }) => id))],
  };
}

/** The lines of a note for `crm cluster health`. An address whose administrator has chosen a value gets none. */
export const describeSilentAddresses = (status: ClusterStatus): readonly string[] =>
  [...Map.groupBy(listDatabases(status), ({ product }) => product)].flatMap(([product, databases]) =>
    describeAddressesOf(status, product, databases),
  );

function describeAddressesOf(
  status: ClusterStatus,
  product: Product,
  databases: readonly Database[],
): readonly string[] {
  const commands = databases
    .flatMap(({ server }) => listBesidePrimary(status, server))
    .filter(service => isAddress(service) && !service.meta.has('reset-connections'))
    .map(({ id }) => `  crm resource meta ${id} set reset-connections true`);
  if (commands.length === 0) return [];
  return [
    `Note: when the address of ${product} moves, a client that awaits an answer can wait for hours. To reset its connection, without a restart:`,
    ...commands,
  ];
}
