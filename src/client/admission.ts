/**
 * The one admission. Each change of the shell, `apply`, the recipes and the API passes `admit`, because `writeChange` accepts only its result.
 * A procedure writes two things without it: the hold of a service, and its giving back.
 */

import type { DeletionRequest } from '../core/cib/deletion-request.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import type { JudgedPlan } from '../planning/plan.ts';
import { type Cause, createFinding, type Finding, showFindings } from '../planning/risks/finding.ts';
import { isOfSlot, listLeftSlots } from '../planning/risks/logical-slots.ts';
import type { PrimaryChange } from '../planning/risks/primary-changes.ts';
import type { RiskKind } from '../planning/risks/risk.ts';
import { judgeUnloggedTables } from '../planning/risks/unlogged-tables.ts';
import type { PrimaryFacts } from './primary-facts.ts';
import { lacksQuorum, type QuorumClient } from './quorum.ts';

/** A change, with all that the two configurations and the planned actions show. */
export interface Proposal extends JudgedPlan {
  readonly write?: ClientRequest | undefined;
  /** A tool or a restart writes to the configuration after the admission. */
  readonly isWrittenLater?: boolean;
  /** These resources must stop before the write. */
  readonly stops?: DeletionRequest | undefined;
}

export interface AdmissionClient extends QuorumClient {
  /** Returns the findings of the hosts and their agents for this change. */
  readonly inspect: () => Promise<readonly Finding[]>;
  /** Returns the present facts of a running primary that the plan ends. */
  readonly queryPrimary: (change: PrimaryChange) => Promise<PrimaryFacts>;
}

export interface AcceptedLosses {
  /** The logical slots that a move of a PostgreSQL primary may leave behind. */
  readonly mayLose?: readonly string[] | undefined;
  /** A restart of PostgreSQL may empty its unlogged tables. */
  readonly mayEmpty?: boolean | undefined;
}

/** The findings that the user has accepted beforehand. */
export interface Consent extends AcceptedLosses {
  /** From `--force`, `?force` or `--allow harm`: overrides each refusal for which `isForceable` holds. */
  readonly isForced?: boolean;
  /** The causes whose refusals do not hold for this change, as the silence of a host for a restore. */
  readonly waives?: (cause: Cause) => boolean;
  /** The kinds of asked findings that may pass. Default: all, because the caller shows them, or asks. */
  readonly allowed?: readonly RiskKind[];
}

declare const ADMITTED: unique symbol;

/** Only `admit` creates one. */
export type Admitted = Proposal & { readonly isAdmitted: true; readonly [ADMITTED]: true };

export type Admission = (Admitted | (Proposal & { readonly isAdmitted: false })) & {
  /** The findings that lack the user's consent. */
  readonly obstacles: readonly Finding[];
};

const NO_QUORUM = createFinding('no-quorum', {
  object: 'cluster',
  message:
    'this partition has no quorum, so the change can be dropped when the other nodes return; repeat it where "crm status" shows quorum, or add --force to repair a lone node',
});

/** Changes nothing. The plan of the result shows all findings. */
export async function admit(
  client: AdmissionClient,
  proposal: Proposal,
  consent: Consent,
): Promise<Admission> {
  const isWritten = proposal.write !== undefined || proposal.isWrittenLater === true;
  const isDroppable = isWritten && (await lacksQuorum(client));
  const added = [...(isDroppable ? [NO_QUORUM] : []), ...(await client.inspect())];
  for (const change of proposal.primaries ?? []) added.push(...(await judgePrimary(client, change, consent)));

  // The plan has judged the slots of the last monitor, and without the user's consent.
  const findings = [...added, ...proposal.findings.filter(finding => !isOfSlot(finding))];
  const plan = showFindings({ plan: proposal.plan, findings });

  const obstacles = findings.filter(finding => !isAccepted(finding, consent));
  return { ...proposal, plan, findings, obstacles, isAdmitted: obstacles.length === 0 } as Admission;
}

async function judgePrimary(
  client: AdmissionClient,
  change: PrimaryChange,
  { mayLose, mayEmpty }: AcceptedLosses,
): Promise<readonly Finding[]> {
  // A stopped database has emptied its tables already, and has no monitor.
  if (change.ending === undefined) return listLeftSlots(change, mayLose);

  const { slots, tables } = await client.queryPrimary(change);
  return [
    ...listLeftSlots({ ...change, slots }, mayLose),
    ...judgeUnloggedTables(change, tables, { mayEmpty }),
  ];
}

/** For a restart, `--force` also means "all copies at once". That must not give up rows, for which there is `--may-empty`. */
export const isForceable = ({ cause }: Finding): boolean => cause !== 'restarted-tables';

function isAccepted(finding: Finding, { isForced = false, waives, allowed }: Consent): boolean {
  if (finding.verdict === 'warned' || waives?.(finding.cause)) return true;
  // A pipeline that allows a kind of risk for good has not allowed the refusals of that kind.
  if (finding.verdict === 'refused') return isForced && isForceable(finding);
  return allowed?.includes(finding.kind) ?? true;
}
