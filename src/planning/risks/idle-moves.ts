/** The constraint of a move is only a preference: a standby, a failure or a ban outweighs it, and then nothing moves. */

import type { Place } from '../../core/cib/note-fields.ts';
import type { Flaw } from '../../core/health/settings.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { type AnswerReason, describeReasons } from '../../core/report/explanation/answer.ts';
import { abridgeCauses } from '../../core/report/explanation/relevance.ts';
import { getActiveNodes } from '../../core/report/status/resource-properties.ts';
import { explain } from '../../core/scheduler/explain/explain.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { Step } from '../base/steps.ts';

const MAX_CAUSES = 3;

const listRoots = (reason: AnswerReason): readonly AnswerReason[] =>
  reason.because?.length ? reason.because.flatMap(listRoots) : [reason];

/** Why a resource does not come to the node that it prefers. `input` has the constraint. Undefined if it comes there. */
export function explainIdleMove(input: ScheduleInput, { resource, node }: Place): string | undefined {
  const { status, scheduleEnd } = settle(input);
  const moved = status.resourceById.get(resource);
  // Without a DC, as in a file that was written by hand, no node is online.
  if (moved === undefined || !status.nodes.some(({ online }) => online)) return undefined;
  if (getActiveNodes(moved).some(({ name }) => name === node)) return undefined;

  const explanations = explain(scheduleEnd(), { about: 'resource', resource, node });
  const reasons = 'unknown' in explanations ? [] : (explanations[0]?.reasons ?? []);
  const causes = abridgeCauses(describeReasons(reasons).flatMap(listRoots), MAX_CAUSES);
  return `does not move to ${node}${causes.length === 0 ? '' : `: ${causes.join('; ')}`}`;
}

export const listIdleMoves = (input: ScheduleInput, steps: readonly Step[]): readonly Flaw[] =>
  steps.flatMap(({ verb, subject, node }) => {
    const reason =
      verb === 'move' && node !== undefined ? explainIdleMove(input, { resource: subject, node }) : undefined;
    return reason === undefined ? [] : { object: subject, message: `it ${reason}` };
  });
