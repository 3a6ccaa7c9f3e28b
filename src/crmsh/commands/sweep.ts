/** `sweep`: the inactive resources after the loss of each node, or of each pair of nodes. */

import { formatList } from '../../core/base/text.ts';
import { simulateNodeLosses } from '../../core/healing/node-losses.ts';
import { formatLastResort } from '../../core/report/status/retries.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { assumeStarted, hasNodeStates, simulateServiceLosses } from '../../planning/paper-start.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../shell/session.ts';

/** A configuration without a status is that of a pipeline, which reads the exit status. */
export function sweepNodes(session: Session, cib: XmlElement, lost: 'node' | 'pair'): boolean {
  const input = { cib, ...hostTime() };
  const losses = hasNodeStates(cib)
    ? simulateNodeLosses(input, lost)
    : simulateServiceLosses(assumeStarted(input), lost);
  for (const { nodes, inactive, obstacles = [], retried = [] } of losses) {
    session.writeLine(
      `without ${nodes.join(' and ')}: ${inactive.length === 0 ? 'all run' : `${inactive.join(', ')} down`}`,
    );
    for (const obstacle of obstacles) session.writeLine(`  * ${obstacle}`);
    for (const id of retried) session.writeLine(`  * ${formatLastResort(id)}`);
  }
  if (losses.length === 0)
    return session.error(
      `nothing was simulated: too few nodes are ${hasNodeStates(cib) ? 'online' : 'configured; add a line "node NAME" for each'}`,
    );
  // A node that cannot be fenced can have the services on another day.
  const fatal = losses
    .filter(({ inactive, obstacles }) => inactive.length > 0 || obstacles !== undefined)
    .map(({ nodes }) => nodes.join(' and '));
  return (
    hasNodeStates(cib) ||
    fatal.length === 0 ||
    session.error(`the cluster would not recover all services without ${formatList(fatal)}`)
  );
}
