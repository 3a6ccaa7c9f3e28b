/** The links of Corosync that stay down. The cluster still works, but the next fault of a network splits it. */

import { compareNames } from '../base/text.ts';
import { DOWN_LINKS, parseDownLinks } from '../model/down-links.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';

const isMember = ({ kind, online, unclean }: NodeStatus): boolean => kind === 'cluster' && online && !unclean;

const readDownLinks = ({ attributes }: NodeStatus) => parseDownLinks(attributes.get(DOWN_LINKS));

/** One finding for each link between two members, even if only one of them has recorded it. */
export function findDownLinks(status: ClusterStatus): readonly Finding[] {
  const members = status.nodes.filter(isMember);
  const findings = members.flatMap(node =>
    readDownLinks(node).flatMap(({ peer, link, isLasting }) => {
      const other = members.find(({ id }) => id === peer);
      return isLasting && other !== undefined ? describeLink(link, [node.name, other.name]) : [];
    }),
  );
  return [...new Map(findings.map(finding => [finding.text, finding])).values()];
}

function describeLink(link: number, ends: readonly string[]): Finding {
  const nodes = ends.toSorted(compareNames);
  return {
    kind: 'link-down',
    severity: 'attention',
    subject: nodes[0] ?? '',
    nodes,
    cause: `link-${link}`,
    text: `Link ${link} of Corosync between ${nodes.join(' and ')} is down`,
    details:
      'Another link still connects them. "corosync-cfgtool -n" there shows the addresses: check their cables, switch and firewall.',
  };
}

/** The nodes that have not decided about one of their links yet, as after their start. */
export const listNodesWithLateLinks = (status: ClusterStatus): readonly string[] =>
  status.nodes.flatMap(node => (readDownLinks(node).some(({ isLasting }) => !isLasting) ? node.name : []));
