/** Runs `crm_resource`, which acts on one resource, for each part that a command of the shell means. */

import type { XmlElement } from '../../core/xml/element.ts';
import { findServiceSteps } from '../../planning/base/service-steps.ts';
import type { Step } from '../../planning/base/steps.ts';
import { hostTime } from '../../system/clock.ts';
import { changeConfiguration } from '../cib/commit.ts';
import { runChange, runTool } from '../cib/tool.ts';
import { runOnCopy } from '../session/copy.ts';
import type { Session } from '../session/session.ts';

export interface ServiceCall {
  readonly step: Step;
  /** Returns the arguments of `crm_resource` for one part. */
  readonly createArgs: (resource: string) => readonly string[];
}

/** Returns the parts on which the command has acted, or nothing after an error. */
export async function runForService(
  session: Session,
  call: ServiceCall,
): Promise<readonly string[] | undefined> {
  const { step, createArgs } = call;
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  // `crm_resource` reports a missing cluster.
  const input = reply.ok && reply.output !== undefined ? { cib: reply.output, ...hostTime() } : undefined;
  const ids = (input === undefined ? [step] : findServiceSteps(input, step)).map(({ subject }) => subject);

  if (step.verb === 'cleanup' || step.verb === 'refresh')
    return (await runForEach(session, ids.map(createArgs))) ? ids : undefined;

  const [first = step.subject] = ids;
  const isWatched =
    step.verb === 'move' &&
    input !== undefined &&
    (await import('../../planning/procedures/watched-moves.ts')).listWatchedAttributes(input, first).length >
      0;
  const ok =
    ids.length > 1 || isWatched
      ? await changeAtOnce(session, ids, call)
      : await runChange(session, 'crm_resource', createArgs(first));
  return ok ? ids : undefined;
}

async function runForEach(session: Session, calls: readonly (readonly string[])[]): Promise<boolean> {
  for (const args of calls) if (!(await runTool(session, 'crm_resource', args))) return false;
  return true;
}

/** The tool runs on a copy. Between two writes, the cluster could move an address to a node whose watch fails. */
async function changeAtOnce(
  session: Session,
  ids: readonly string[],
  { step, createArgs }: ServiceCall,
): Promise<boolean> {
  let hasFailed = false;
  const isWritten = await changeConfiguration(session, async cib => {
    const changed = await runOnCopy(session, cib, copy => runForEach(copy, ids.map(createArgs)));
    hasFailed = changed === false;
    if (changed === false) return { cib };
    return { cib: step.verb === 'move' ? await addWatches(changed, ids) : changed };
  });
  return isWritten && !hasFailed;
}

async function addWatches(changed: XmlElement, ids: readonly string[]): Promise<XmlElement> {
  const { yieldMoveToWatches } = await import('../../planning/procedures/watched-moves.ts');
  return ids.reduce((cib, id) => yieldMoveToWatches({ cib, ...hostTime() }, id), changed);
}
