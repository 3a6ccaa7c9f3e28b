/** The settings that keep a resource from running, as Pacemaker's `crm_resource` prints them after `--why` and a cleanup. */
import { parseBoolean } from '../../core/model/boolean.ts';
import { getNodeHealth } from '../../core/report/status/node-text.ts';
import { getTargetRole } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { getRootResource } from './context.ts';

interface Checks {
  readonly lines: readonly string[];
  readonly xml: XmlElement;
}

/** Without a node, the health counts if no node is healthy. */
export function checkResource(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus | undefined,
): Checks {
  const { id, shutdownLock, flags } = getRootResource(resource);
  const roles = [resource, getRootResource(resource)].map(getTargetRole);
  const isStopped = roles.includes('Stopped');
  const isUnpromoted = !isStopped && flags.promotable && roles.includes('Unpromoted');
  const isUnmanaged = [resource, getRootResource(resource)].some(
    ({ meta }) => parseBoolean(meta.get('is-managed') ?? '') === false,
  );
  const { strategy } = status.options.health;
  const nodes = node === undefined ? status.nodes : [node];
  const isUnhealthy = nodes.length > 0 && nodes.every(candidate => isBannedByHealth(status, candidate));
  const lines = [
    isStopped && `Configuration specifies '${id}' should remain stopped`,
    isUnpromoted && `Configuration specifies '${id}' should not be promoted`,
    isUnmanaged && `Configuration prevents cluster from stopping or starting unmanaged '${id}'`,
    shutdownLock !== undefined && `'${id}' is locked to node ${shutdownLock.node.name} due to shutdown`,
    isUnhealthy && `'${id}' cannot run on unhealthy nodes due to node-health-strategy='${strategy}'`,
  ];
  const xml = element('check', {
    id,
    remain_stopped: isStopped || undefined,
    promotable: isUnpromoted ? false : undefined,
    unmanaged: isUnmanaged || undefined,
    'locked-to': shutdownLock?.node.name,
    unhealthy: isUnhealthy || undefined,
  });
  return { lines: lines.filter(line => line !== false), xml };
}

function isBannedByHealth({ options }: ClusterStatus, node: NodeStatus): boolean {
  const health = getNodeHealth(node, options);
  return options.health.strategy === 'only-green' ? health !== 'green' : health === 'red';
}
