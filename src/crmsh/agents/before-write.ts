/** Checks of a change that need the agents on this host, just before the shell sends it. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  type ChangedPrimitive,
  createRejection,
  describeMissingAlertAgent,
  listAgentChanges,
  selectValidations,
} from '../../planning/agents/changed-agents.ts';
import type { Risk } from '../../planning/risks/risk.ts';
import { hostTime } from '../../system/clock.ts';
import { isProgram } from '../../system/program-file.ts';
import type { HostResult } from '../../system/ssh/host-command.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { checkChangedServices } from './check-change.ts';
import { formatOutput, runAction, THIS_HOST, type Trial } from './run-action.ts';

/** The running and the new services whose agents reject their parameters, or cannot run on some node. Also warns of missing alert agents, and of mistakes on the hosts. */
export async function listRejections(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): Promise<readonly Risk[]> {
  // The copy for `--plan` runs no programs.
  if (session.options.checkFrequency === 'never' || session.options.plan) return [];
  const { primitives, alerts } = listAgentChanges({ cib: before, ...hostTime() }, after);
  for (const { id, path } of alerts)
    if (!isProgram(path)) session.warn(`${id}: ${describeMissingAlertAgent(path)}`);
  const rejections = [...(await checkChangedServices(session, after, primitives))];
  const trial = { session, cib: after, host: THIS_HOST };
  // The host that edits a CIB file need not be one of its nodes.
  const testable = primitives.filter(({ old }) => old !== undefined || !session.usesCibFile);
  for (const change of selectValidations(testable, { isRoot: process.getuid?.() === 0 })) {
    const { old, primitive } = change;
    const result = await runAction(trial, primitive, 'validate-all');
    if (result.status === OCF.ok) continue;
    // An agent can reject all parameters on this host, for example because its files are mounted on another one.
    const isMistake =
      old === undefined
        ? await isRejectedAtStart(trial, change, result)
        : (await runAction({ ...trial, cib: before }, old, 'validate-all')).status === OCF.ok;
    if (isMistake) rejections.push(createRejection(change, formatOutput(result)));
  }
  return rejections;
}

/** Whether the node on which a new resource would start rejects it, too. */
async function isRejectedAtStart(
  trial: Trial,
  { primitive, firstStart }: ChangedPrimitive,
  local: HostResult,
): Promise<boolean> {
  if (firstStart === undefined) return false;
  const { node, evidence, isPortable } = firstStart;
  if (readVerdict(local, evidence) !== 'rejected') return false;
  const hosts = await selectHosts(trial.session, [node]);
  const [host] = isExpectedFailure(hosts) ? [] : hosts;
  if (host === undefined) return isPortable;
  const result =
    host.host === undefined ? local : await runAction({ ...trial, host }, primitive, 'validate-all');
  const verdict = readVerdict(result, evidence);
  return verdict === undefined ? isPortable : verdict === 'rejected';
}

/** Nothing if the agent is missing or too slow, or its host is out of reach. */
function readVerdict({ status, output }: HostResult, evidence: string): 'accepted' | 'rejected' | undefined {
  if (status === OCF.ok || status === OCF.unimplemented) return 'accepted';
  const [, agentOutput] = /^Operation [^\n]* returned \d+ (.*)/ms.exec(output) ?? [];
  if (agentOutput === undefined) return undefined;
  return agentOutput.includes(evidence) ? 'rejected' : 'accepted';
}
