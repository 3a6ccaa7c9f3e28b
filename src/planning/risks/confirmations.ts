/** The confirmation that a node is off. The cluster has only the word of the administrator for it. */

import { findNodeState, isMember } from '../../core/cib/node-state.ts';
import { formatDataRisk } from '../../core/report/explanation/edit-text.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createFinding, type Finding } from './finding.ts';

export function judgeConfirmation(cib: XmlElement, node: string): Finding {
  if (!isMember(findNodeState(cib, node)))
    return createFinding('confirmed-node', {
      object: node,
      message: formatDataRisk({ kind: 'confirmation', node }),
    });

  // The services of a node that counts as off would start beside its own copies.
  const message = `${node} is a member of the cluster, so it is not off. Switch it off first, or run "crm node fence ${node}"`;
  return createFinding('confirmed-member', { object: node, message });
}
