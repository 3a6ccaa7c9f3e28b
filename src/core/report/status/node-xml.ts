import type { ClusterStatus, NodeStatus } from '../../status/cluster-status.ts';
import { isShownOnline } from '../../status/node-state.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { getNodeHealth } from './node-text.ts';

/** Shown for a member without a feature set: its version of Pacemaker is too old to report one. */
const OLDEST_FEATURE_SET = '<3.15.1';

/** The feature set of a cluster node that is online and not shutting down. */
export function getFeatureSet({ kind, online, expectedUp, featureSet }: NodeStatus): string | undefined {
  return kind === 'cluster' && online && expectedUp ? (featureSet ?? OLDEST_FEATURE_SET) : undefined;
}

/** The `node` element of the node list. `children` are the node's resources if they are listed by node. */
export function nodeElement(
  status: ClusterStatus,
  node: NodeStatus,
  children: readonly XmlElement[] = [],
): XmlElement {
  return element(
    'node',
    {
      name: node.name,
      id: node.id,
      online: isShownOnline(node),
      standby: node.standby,
      standby_onfail: node.failStandby,
      maintenance: node.maintenance,
      pending: node.pending,
      unclean: node.unclean,
      health: getNodeHealth(node, status.options),
      feature_set: getFeatureSet(node),
      shutdown: node.shutdown,
      expected_up: node.expectedUp,
      is_dc: node === status.dc,
      resources_running: node.activeResources.length,
      type: node.kind === 'cluster' ? 'member' : 'remote',
      id_as_resource: node.kind === 'guest' ? node.connection?.launcher?.id : undefined,
    },
    children,
  );
}
