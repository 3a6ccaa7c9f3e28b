import { isAddress } from '../../core/health/addresses.ts';
import { listInspections } from '../../planning/agents/candidates.ts';
import { toRisks } from '../../planning/risks/finding.ts';
import { findSideEffects } from '../../planning/side-effects.ts';
import { hostTime } from '../../system/clock.ts';
import { inspectHosts } from '../agents/inspect-hosts.ts';
import { commitDraft, reportProblems, verifyDraft } from '../cib/commit.ts';
import { loadStatements } from '../cib/load.ts';
import { passesRefusals } from '../cib/side-effects.ts';
import type { Session } from '../session/session.ts';

/** The commit comes after the changes of the hosts, so it must not be the first to refuse. */
async function checkDraft(session: Session): Promise<boolean> {
  const { draft } = session;
  if (draft === undefined || !(await verifyDraft(session, { isCommit: true }))) return false;

  // The set-up itself takes the server from systemd, so the hosts are inspected only for the address.
  const input = { cib: draft.original, ...hostTime() };
  const inspections = listInspections(input, draft.cib, isAddress);
  const harms = await inspectHosts(session, draft.cib, inspections);
  return passesRefusals(session, [...toRisks(harms), ...findSideEffects(input, draft.cib, []).risks]);
}

/** Adds the resources of a set-up. Without `commits`, only checks the text: a set-up does that before it changes a host. */
export async function configure(
  session: Session,
  text: string,
  { commits }: { readonly commits: boolean },
): Promise<boolean> {
  const problems = await loadStatements(session, text);
  const isLoaded = problems !== undefined && reportProblems(session, problems);
  const ok = isLoaded && (await (commits ? commitDraft(session, { force: true }) : checkDraft(session)));
  session.draft = undefined;
  return ok;
}
