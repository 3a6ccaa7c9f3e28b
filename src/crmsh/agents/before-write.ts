/** Checks of a change that need the agents on this host, just before the shell sends it. */
import { OCF } from '../../core/model/operation-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  describeMissingAlertAgent,
  listAgentChanges,
  MAX_VALIDATIONS,
  REJECTION,
} from '../../planning/agents/changed-agents.ts';
import { hostTime } from '../../system/clock.ts';
import { isProgram } from '../../system/program-file.ts';
import { formatOutput, runValidation } from '../commands/configure/test-resources.ts';
import type { Session } from '../shell/session.ts';

/** Prints warnings. Returns false if an agent has rejected the new parameters of a running service. */
export async function checkBeforeWrite(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): Promise<boolean> {
  // The copy for `--plan` runs no programs.
  if (session.options.checkFrequency === 'never' || session.options.plan) return true;
  const { primitives, alerts } = listAgentChanges({ cib: before, ...hostTime() }, after);
  for (const { id, path } of alerts)
    if (!isProgram(path)) session.warn(`${id}: ${describeMissingAlertAgent(path)}`);
  let ok = true;
  for (const { old, primitive } of primitives
    .filter(part => part.needsValidation)
    .slice(0, MAX_VALIDATIONS)) {
    const result = await runValidation(session, after, primitive);
    if (result.status === OCF.ok || old === undefined) continue;
    // An agent can reject all parameters on this host, for example because its files are mounted on another one.
    if ((await runValidation(session, before, old)).status !== OCF.ok) continue;
    session.warn(`${primitive.id} ${REJECTION}:\n${formatOutput(result)}`);
    ok = false;
  }
  return ok;
}
