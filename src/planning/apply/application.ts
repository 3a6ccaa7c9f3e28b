/** The plan of `apply`. */

import type { DeletionRequest } from '../../core/cib/deletion-request.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import { listDeletedResources, planStops, selectActive } from '../base/deletion-stops.ts';
import { type ChangeProblem, createWrite } from '../change.ts';
import { createEmptyPlan } from '../empty-plan.ts';
import { type JudgedPlan, judgePlan, type PlanOptions } from '../plan.ts';
import { listLostValues } from './lost-values.ts';
import { mergeFile } from './merge-file.ts';
import type { DeclaredFile } from './read-file.ts';

export interface Application extends JudgedPlan {
  /** Names the objects and values that the configuration has besides the file. */
  readonly kept: readonly string[];
  /** The conditions and notes of the recipe lines that are new. */
  readonly notes: readonly string[];
  /** The commands for the databases of the file that the hosts do not have yet. The plan has the rest of the file. */
  readonly setUps: readonly string[];
  /** Without a difference in the plan, it only changes the record. */
  readonly write: ClientRequest | undefined;
  /** These resources must stop before the write. */
  readonly stops: DeletionRequest | undefined;
}

export function planApplication(
  input: ScheduleInput,
  file: DeclaredFile,
  options: PlanOptions = {},
): Application & { readonly cib: XmlElement } {
  const { cib, kept, ignored, notes, setUps, replaced, ...merged } = mergeFile(input.cib, file);
  const problems = [...merged.problems, ...listUnstoppable(input, cib)];
  const { plan, findings, primaries }: JudgedPlan =
    problems.length > 0
      ? { plan: createEmptyPlan(input.cib, problems), findings: [] }
      : judgePlan(input, cib, { effort: 'thorough', ...options });
  const warnings =
    ignored.length === 0 ? [] : [{ message: `this state in the file is ignored: ${ignored.join(', ')}` }];
  return {
    cib,
    kept,
    notes,
    setUps,
    findings: [
      ...(problems.length > 0 ? [] : listLostValues(replaced, { before: input.cib, after: cib })),
      ...findings,
    ],
    primaries,
    plan: { ...plan, warnings: [...warnings, ...plan.warnings] },
    write: createWrite(input.cib, cib),
    stops: plan.problems.length > 0 ? undefined : planStops(input, cib),
  };
}

function listUnstoppable(input: ScheduleInput, after: XmlElement): readonly ChangeProblem[] {
  const deleted = listDeletedResources({ before: input.cib, after });
  if (deleted.length === 0) return [];
  const status = readClusterStatus(input);
  const unmanaged = [...status.resourceById.values()].flatMap(({ xml, flags }) =>
    flags.managed ? [] : (idOf(xml) ?? []),
  );
  return selectActive(status, deleted)
    .filter(id => unmanaged.includes(id))
    .map(object => ({
      object,
      message:
        'the file deletes it, but it is active, and unmanaged or in maintenance, so the cluster cannot stop it',
    }));
}
