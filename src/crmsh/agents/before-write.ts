/** Checks of a change that need the agents on this host, just before the shell sends it. */

import type { XmlElement } from '../../core/xml/element.ts';
import { describeMissingAlertAgent, listAgentChanges } from '../../planning/agents/changed-agents.ts';
import type { Finding } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import { isProgram } from '../../system/program-file.ts';
import type { Session } from '../session/session.ts';
import { checkChangedServices } from './check-change.ts';
import { inspectHosts } from './inspect-hosts.ts';
import { listShortStops } from './unit-limits.ts';
import { validateChanges } from './validations.ts';

/** The harms on the hosts, and the running and the new services whose agents reject their parameters, or cannot run on some node. Also warns of missing alert agents, and of mistakes on the hosts. */
export async function listRejections(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): Promise<readonly Finding[]> {
  // The copy for `--plan` runs no programs.
  if (session.options.plan) return [];
  const { primitives, stops, inspections, alerts } = listAgentChanges({ cib: before, ...hostTime() }, after);
  for (const { id, path } of alerts)
    if (!isProgram(path)) session.warn(`${id}: ${describeMissingAlertAgent(path)}`);

  const harms = await inspectHosts(session, after, inspections);
  // The setting spares the agents. It can come from an old crm.conf, so it must not hide a harm.
  if (session.options.checkFrequency === 'never') return harms;

  return [
    ...harms,
    ...(await checkChangedServices(session, after, primitives, harms)),
    ...(await validateChanges({ session, before, after }, primitives)),
    ...(await listShortStops(session, before, stops)),
  ];
}
