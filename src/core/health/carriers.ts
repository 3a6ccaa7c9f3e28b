/** The agent of an address reports success as long as the interface has the address, even without a cable. */

import { memoize } from '../base/memoize.ts';
import { getIpParameter } from '../model/known-agents.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import { listFailedTests } from '../scheduler/explain/connectivity.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { attribute, walk } from '../xml/element.ts';
import { isStoppedOnPurpose } from './expectations.ts';
import type { Finding } from './problems.ts';
import { listConstraints, listServices, readConnectionValues } from './settings.ts';
import { listPrimitiveIds, listTies, type Part, reverseTie, toPrimary, traceDependents } from './ties.ts';

const MAX_COMMANDS = 5;
const ADDRESS_AGENTS = /^(?:IPaddr2?|IPv6addr)$/;

const listByAgent = (status: ClusterStatus, type: RegExp): readonly ResourceStatus[] =>
  listServices(status).flatMap(([, service]) =>
    type.test(service.agent?.type ?? '') && !isStoppedOnPurpose(service) ? service : [],
  );

function readAddress(status: ClusterStatus, service: ResourceStatus): string | undefined {
  const parameters = readParameters(status, service, undefined);
  return getIpParameter(parameters);
}

const findWatchedAddress = (status: ClusterStatus, watch: ResourceStatus, node: NodeStatus) =>
  node.activeResources.find(
    part =>
      ADDRESS_AGENTS.test(part.agent?.type ?? '') && readAddress(status, part) === readAddress(status, watch),
  );

/** The addresses that run on a node without their carrier. */
export const listCutOffAddresses = memoize(
  (status: ClusterStatus): ReadonlySet<ResourceStatus> =>
    new Set(
      status.nodes.flatMap(node =>
        listFailedTests(status, node)
          .filter(({ test }) => test.agent?.type === 'carrier')
          .flatMap(({ test }) => findWatchedAddress(status, test, node) ?? []),
      ),
    ),
);

/** On the node of the address, no client is served, although all monitors succeed. */
export function describeLostCarrier(status: ClusterStatus, watch: ResourceStatus, node: NodeStatus): Finding {
  const ip = readAddress(status, watch);
  const address = findWatchedAddress(status, watch, node);
  // Without `nic`, the agent also reports 0 if neither the address nor a route leads it to an interface.
  const needsRoute = address === undefined && !readParameters(status, watch, undefined).get('nic');
  const lack = needsRoute ? 'no carrier or no route' : 'no carrier';
  const routeCheck = needsRoute ? ', and that it has an address of its own in that network' : '';
  return {
    kind: 'lost-carrier',
    severity: address === undefined ? 'attention' : 'failed',
    subject: node.name,
    // Several addresses can share a cable.
    weakness: { id: `carrier ${node.name}` },
    text: `${node.name} has ${lack} for ${ip}${address === undefined ? '' : `, so no client reaches ${getTopResource(address).id}`}`,
    details: `Check its cable and its switch port${routeCheck}. If ${node.name} is not meant to be in that network, run "crm resource ban ${getTopResource(watch).id} ${node.name}".`,
  };
}

/** The primitives with a location rule on the result of `ping`, `ethmonitor` or `carrier`. */
const listSteeredParts = (status: ClusterStatus): readonly Part[] =>
  listConstraints(status, 'rsc_location').flatMap(location => {
    const parts = [...walk(location)];
    if (!parts.some(part => readConnectionValues(status).has(attribute(part, 'attribute') ?? ''))) return [];
    return parts.flatMap(part =>
      listPrimitiveIds(status, attribute(part, part.name === 'resource_ref' ? 'id' : 'rsc') ?? ''),
    );
  });

/** The lines of a note for `crm cluster health`, with the commands that add a watch. */
export function describeUnwatchedAddresses(status: ClusterStatus): readonly string[] {
  if (status.nodes.length < 2) return [];
  const ties = listTies(status).filter(({ kind }) => kind === 'colocation');
  const traceNeighbours = traceDependents([...ties, ...ties.map(reverseTie)]);
  const steered = traceNeighbours(listSteeredParts(status));
  const besidePrimaries = traceNeighbours(listServices(status).map(([id]) => toPrimary(id)));
  const watched = listByAgent(status, /^carrier$/).map(watch => readAddress(status, watch));
  const commands = listByAgent(status, ADDRESS_AGENTS).flatMap(address => {
    const { id } = address;
    const ip = readAddress(status, address);
    const top = getTopResource(address);
    if (ip === undefined || top.kind === 'clone' || steered.has(id) || watched.includes(ip)) return [];
    const nic = readParameters(status, address, undefined).get('nic');
    // The preference would outweigh the promotion scores, by which an agent chooses the replica with the newest data.
    const rule = besidePrimaries.has(id) ? '' : ` resource=${top.id}`;
    return `  ${id}: crm script run carrier id=${id}-carrier ip=${ip}${nic ? ` nic=${nic}` : ''}${rule}`;
  });
  if (commands.length === 0) return [];
  return [
    'Note: no resource watches the carrier for these addresses. A pulled cable moves nothing, unless it cuts Corosync off, too. To watch it:',
    ...commands.slice(0, MAX_COMMANDS),
    ...(commands.length > MAX_COMMANDS ? [`  and ${commands.length - MAX_COMMANDS} more`] : []),
  ];
}
