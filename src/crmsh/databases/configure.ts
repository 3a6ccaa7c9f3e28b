import { isAddress } from '../../core/health/addresses.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createWrite } from '../../planning/change.ts';
import { listHostFindings } from '../agents/before-write.ts';
import { admitChange, type ShellConsent } from '../cib/admit.ts';
import { commitDraft, openDraft, reportProblems, verifyDraft } from '../cib/commit.ts';
import { loadStatements } from '../cib/load.ts';
import type { Session } from '../session/session.ts';

/** The hosts are changed by now, and `checkDraft` has admitted the text. But without quorum its write would be dropped. */
const ADMITTED_BEFORE: ShellConsent = { isConfirmed: true, waives: cause => cause !== 'no-quorum' };

/** The commit comes after the changes of the hosts, so it must not be the first to refuse. */
async function checkDraft(session: Session): Promise<boolean> {
  const { draft } = session;
  if (draft !== undefined && draft.createPatchset() === undefined) return true;
  if (draft === undefined || !(await verifyDraft(session, { isCommit: true }))) return false;

  // The set-up itself takes the server from systemd, so the hosts are inspected only for the address.
  const { original: before, cib: after } = draft;
  const inspect = () => listHostFindings(session, { before, after, isInspected: isAddress });

  const change = { before, after, write: createWrite(before, after), inspect };
  return (await admitChange(session, change, { isConfirmed: true })) !== undefined;
}

/** A change of existing objects. The statements of `text` then add or replace objects. */
export interface Update {
  readonly change: (cib: XmlElement) => XmlElement;
  readonly text: string;
}

async function loadEdit(session: Session, edit: string | Update): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;

  const isUpdate = typeof edit !== 'string';
  if (isUpdate) draft.cib = edit.change(draft.cib);
  const problems = await loadStatements(session, isUpdate ? edit.text : edit, isUpdate ? 'update' : 'create');
  return problems !== undefined && reportProblems(session, problems);
}

/** Adds the resources of a set-up. Without `commits`, only checks the edit: a set-up does that before it changes a host. */
export async function configure(
  session: Session,
  edit: string | Update,
  { commits }: { readonly commits: boolean },
): Promise<boolean> {
  const isLoaded = await loadEdit(session, edit);
  const ok = isLoaded && (await (commits ? commitDraft(session, ADMITTED_BEFORE) : checkDraft(session)));
  session.draft = undefined;
  return ok;
}
