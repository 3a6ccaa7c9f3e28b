/** Applies a file, for the shell and the API. */

import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import type { Application } from '../planning/apply/application.ts';
import { type Cause, toRisks } from '../planning/risks/finding.ts';
import type { Risk, RiskKind } from '../planning/risks/risk.ts';
import { type AcceptedLosses, type AdmissionClient, admit } from './admission.ts';
import type { ProcedureClient } from './procedure.ts';
import { describeRefusal } from './stop-before-deletion.ts';
import { writeChange } from './write-change.ts';

export interface ApplyRequest extends AcceptedLosses {
  /** Plans the application for a CIB, with the errors of the schema. */
  readonly prepare: (input: ScheduleInput) => Promise<Application & Omit<AdmissionClient, 'request'>>;
  readonly allowed: readonly RiskKind[];
  readonly waives?: (cause: Cause) => boolean;
  readonly isCheck: boolean;
}

export interface ApplyOutcome extends Pick<Application, 'plan' | 'kept' | 'notes' | 'setUps'> {
  /** Whether the configuration has been changed; for a check, whether it differs. */
  readonly changed: boolean;
  /** The risks that are not allowed. */
  readonly refused: readonly Risk[];
  readonly failure?: string | undefined;
  readonly provisional?: string | undefined;
}

/** Agents write to the configuration, too, so a write can find another version than it was made for. */
const MAX_ATTEMPTS = 20;

/** Each attempt merges and checks again, so it neither overwrites a concurrent change nor commits an unchecked risk. */
export async function applyFile(
  client: ProcedureClient,
  { prepare, allowed, waives = () => false, isCheck, mayLose, mayEmpty }: ApplyRequest,
): Promise<ApplyOutcome> {
  const consent = { allowed, waives, mayLose, mayEmpty, isForced: allowed.includes('harm') };

  for (let attempt = 1; ; attempt += 1) {
    const { inspect, queryPrimary, kept, notes, setUps, ...proposal } = await prepare(
      await client.readInput(),
    );
    const admission = await admit({ request: client.request, inspect, queryPrimary }, proposal, consent);

    const { plan, write } = admission;
    const refused = toRisks(admission.obstacles).map(risk => ({ ...risk, kind: findAllowance(risk) }));
    const differs = plan.differences.length > 0;
    const outcome = { changed: false, plan, kept, notes, setUps, refused };
    if (plan.problems.length > 0) return outcome;
    if (isCheck) return { ...outcome, changed: differs };
    if (!admission.isAdmitted || write === undefined) return outcome;
    if (client.isInterrupted()) return { ...outcome, failure: 'interrupted' };
    if (attempt > MAX_ATTEMPTS)
      return { ...outcome, failure: 'other clients keep changing the configuration' };

    const reply = await writeChange(client, admission);
    if (reply.ok) return { ...outcome, changed: differs, provisional: reply.provisional };
    if (reply.refusal !== 'old-data') return { ...outcome, failure: describeRefusal(reply) };
  }
}

/** The word with which `--allow` accepts the risk. */
export const findAllowance = ({ kind, isRefused }: Risk): RiskKind => (isRefused ? 'harm' : kind);

export const listRefusedKinds = ({ refused }: ApplyOutcome): string =>
  [...new Set(refused.map(({ kind }) => kind))].join();

export const describeMissingSetUp = (command: string): string =>
  `a database of the file is not set up on the hosts, so it is left out with all that refer to it. Run this command, and apply the file again: ${command}`;
