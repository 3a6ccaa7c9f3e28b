/** The state of a running cluster, read with `crm_mon`, so that it does not matter which version of Pacemaker runs. */

import { attribute, childrenNamed, walk, type XmlElement } from '../../core/xml/element.ts';

interface ClusterState {
  /** Whether the cluster has a DC with quorum. */
  readonly isReady: boolean;
  readonly onlineNodes: readonly string[];
}

const isTrueAttribute = (element: XmlElement, name: string): boolean => attribute(element, name) === 'true';

export function parseClusterState(report: XmlElement): ClusterState {
  const elements = [...walk(report)];
  const dc = elements.find(({ name }) => name === 'current_dc');
  const nodes = elements
    .filter(({ name }) => name === 'nodes')
    .flatMap(element => childrenNamed(element, 'node'));
  return {
    isReady: dc !== undefined && isTrueAttribute(dc, 'present') && isTrueAttribute(dc, 'with_quorum'),
    onlineNodes: nodes
      .filter(
        node =>
          isTrueAttribute(node, 'online') &&
          !isTrueAttribute(node, 'pending') &&
          !isTrueAttribute(node, 'unclean'),
      )
      .map(node => attribute(node, 'name') ?? ''),
  };
}
