/** `sweep`: the inactive resources after the loss of each node and site, or of each pair of nodes. */

import { formatList } from '../../core/base/text.ts';
import { rehearseLosses, type SweepScope } from '../../core/healing/node-losses.ts';
import { formatUnscored } from '../../core/rehearsal/agent-attributes.ts';
import { nameCasualty } from '../../core/rehearsal/casualties.ts';
import { formatLastResort } from '../../core/report/status/retries.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { assumeStarted, hasNodeStates } from '../../planning/base/paper-start.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

/** A configuration without a status is that of a pipeline, which reads the exit status. */
export function sweepNodes(session: Session, cib: XmlElement, scope: SweepScope): boolean {
  const input = { cib, ...hostTime() };
  const losses = rehearseLosses(hasNodeStates(cib) ? input : assumeStarted(input), scope);
  const fatal: string[] = [];
  for (const { loss, casualties, pinned, site } of losses) {
    const { nodes, obstacles = [], retried = [], accepted = [], unscored = [] } = loss;
    const down = casualties.filter(({ parts }) => hasNodeStates(cib) || parts.length > 0);
    const title = site === undefined ? nodes.join(' and ') : `the site ${site} (${nodes.join(', ')})`;
    // A node that cannot be fenced can have the services on another day.
    const isFatal = down.length > pinned.length + accepted.length || obstacles.length > 0;
    // Half of the nodes keep the quorum only with a quorum device, which a configuration does not show.
    if (isFatal && site === undefined) fatal.push(title);
    session.writeLine(
      `without ${title}: ${down.length === 0 ? 'all run' : `${down.map(nameCasualty).join(', ')} down`}`,
    );
    if (pinned.length > 0 && !hasNodeStates(cib))
      session.writeLine(`  * pinned there by the configuration: ${pinned.map(nameCasualty).join(', ')}`);
    for (const { name, reason } of accepted) session.writeLine(`  * accepted for ${name}: ${reason}`);
    for (const obstacle of obstacles) session.writeLine(`  * ${obstacle}`);
    for (const id of retried) session.writeLine(`  * ${formatLastResort(id)}`);
    for (const id of unscored) session.writeLine(`  * ${formatUnscored(id)}`);
  }
  if (losses.length === 0)
    return session.error(
      `nothing was simulated: too few nodes are ${hasNodeStates(cib) ? 'online' : 'configured; add a line "node NAME" for each'}`,
    );
  return (
    hasNodeStates(cib) ||
    fatal.length === 0 ||
    session.error(`the cluster would not recover all services without ${formatList(fatal)}`)
  );
}
