/** Checks of a change that need the agents on this host, just before the shell sends it. */

import { OCF } from '../../core/model/operation-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  createRejection,
  describeMissingAlertAgent,
  listAgentChanges,
  MAX_VALIDATIONS,
} from '../../planning/agents/changed-agents.ts';
import type { Primitive } from '../../planning/agents/primitives.ts';
import type { Risk } from '../../planning/risks/risk.ts';
import { hostTime } from '../../system/clock.ts';
import { isProgram } from '../../system/program-file.ts';
import type { Session } from '../shell/session.ts';
import { formatOutput, runAction, THIS_HOST } from './run-action.ts';

/** The running services whose agents reject their new parameters. Also warns of missing alert agents. */
export async function listRejections(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): Promise<readonly Risk[]> {
  // The copy for `--plan` runs no programs.
  if (session.options.checkFrequency === 'never' || session.options.plan) return [];
  const { primitives, alerts } = listAgentChanges({ cib: before, ...hostTime() }, after);
  for (const { id, path } of alerts)
    if (!isProgram(path)) session.warn(`${id}: ${describeMissingAlertAgent(path)}`);
  const validate = (cib: XmlElement, primitive: Primitive) =>
    runAction({ session, cib, host: THIS_HOST }, primitive, 'validate-all');
  const rejections: Risk[] = [];
  for (const { old, primitive } of primitives
    .filter(part => part.needsValidation)
    .slice(0, MAX_VALIDATIONS)) {
    const result = await validate(after, primitive);
    if (result.status === OCF.ok || old === undefined) continue;
    // An agent can reject all parameters on this host, for example because its files are mounted on another one.
    if ((await validate(before, old)).status !== OCF.ok) continue;
    rejections.push(createRejection(primitive, formatOutput(result)));
  }
  return rejections;
}
