import { isAddress } from '../../core/health/addresses.ts';
import { createWrite } from '../../planning/change.ts';
import { listHostFindings } from '../agents/before-write.ts';
import { admitChange, type ShellConsent } from '../cib/admit.ts';
import { commitDraft, reportProblems, verifyDraft } from '../cib/commit.ts';
import { loadStatements } from '../cib/load.ts';
import type { Session } from '../session/session.ts';

/** The hosts are changed by now, and `checkDraft` has admitted the text. But without quorum its write would be dropped. */
const ADMITTED_BEFORE: ShellConsent = { isConfirmed: true, waives: cause => cause !== 'no-quorum' };

/** The commit comes after the changes of the hosts, so it must not be the first to refuse. */
async function checkDraft(session: Session): Promise<boolean> {
  const { draft } = session;
  if (draft === undefined || !(await verifyDraft(session, { isCommit: true }))) return false;

  // The set-up itself takes the server from systemd, so the hosts are inspected only for the address.
  const { original: before, cib: after } = draft;
  const inspect = () => listHostFindings(session, { before, after, isInspected: isAddress });

  const change = { before, after, write: createWrite(before, after), inspect };
  return (await admitChange(session, change, { isConfirmed: true })) !== undefined;
}

/** Adds the resources of a set-up. Without `commits`, only checks the text: a set-up does that before it changes a host. */
export async function configure(
  session: Session,
  text: string,
  { commits }: { readonly commits: boolean },
): Promise<boolean> {
  const problems = await loadStatements(session, text);
  const isLoaded = problems !== undefined && reportProblems(session, problems);
  const ok = isLoaded && (await (commits ? commitDraft(session, ADMITTED_BEFORE) : checkDraft(session)));
  session.draft = undefined;
  return ok;
}
