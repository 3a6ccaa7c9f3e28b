import { describeFailedWrite } from '../../client/procedure.ts';
import type { ChangeRefusal } from '../../client/stop-before-deletion.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { withoutDeletionRequests } from '../../core/cib/deletion-request.ts';
import { applyPatchset } from '../../core/cib/patchset/apply.ts';
import { formatVersion } from '../../core/cib/version.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import type { ChangeResult } from '../../core/crm-language/objects.ts';
import type { SyntaxProblem } from '../../core/crm-language/parse/statement.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { Session } from '../session/session.ts';
import { admitChange, type Change, type ShellConsent } from './admit.ts';
import { sendChange } from './stop-before-delete.ts';
import { waitIfRequested } from './tool.ts';

/** Returns the session's draft and creates it from the current CIB if necessary. Prints an error if this fails. */
export async function openDraft(session: Session): Promise<Draft | undefined> {
  if (session.draft !== undefined) return session.draft;
  const cib = await session.queryCib();
  if (cib === undefined) return undefined;
  // A text that is saved or edited during a deletion must not keep its temporary settings.
  session.draft = new Draft(withoutDeletionRequests(cib));
  // A plan covers all commits of its script.
  if (!session.options.plan) session.hasLoadedText = false;
  return session.draft;
}

/** Prints the errors of a text in crm syntax. `source` is the name of its file. Returns whether there are none. */
export function reportProblems(
  session: Session,
  problems: readonly SyntaxProblem[],
  source?: string,
): boolean {
  for (const { line, word, message } of problems) {
    const location = source === undefined ? '' : `${source}:${line}: `;
    session.error(`${location}${word === undefined ? '' : `"${word}": `}${message}`);
  }
  return problems.length === 0;
}

/** Checks references, options, schema and, except for a commit, agents. Prints the findings. Returns whether there are no errors. */
export async function verifyDraft(
  session: Session,
  {
    isCommit = false,
    measuredIds = [],
  }: { readonly isCommit?: boolean; readonly measuredIds?: readonly string[] } = {},
): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  let ok = true;
  for (const { severity, object, message } of draft.check({ isCommit })) {
    if (severity === 'error') ok = session.error(`${object}: ${message}`);
    else session.warn(`${object}: ${message}`);
  }
  for (const message of await session.validate(draft.cib)) ok = session.error(message);
  if (isCommit) return ok;
  const { checkAllAgents } = await import('../agents/check.ts');
  return (await checkAllAgents(session, draft.cib, measuredIds)) && ok;
}

/** Verifies the draft and sends its changes to the cluster. */
export async function commitDraft(session: Session, consent: ShellConsent = {}): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const patchset = draft.createPatchset();
  if (patchset === undefined) return true;
  const isForced = consent.isForced || session.options.force;
  if (!(await verifyDraft(session, { isCommit: true }))) {
    if (!isForced && !(await session.confirmOverride('The configuration has errors. Commit it anyway'))) {
      return session.error('nothing was committed; "commit force" ignores the errors');
    }
    session.info('committing the configuration despite its errors');
  }

  const change = await rebaseDraft(session, draft, patchset);
  if (change === undefined) return false;
  const write = {
    kind: 'cib',
    operation: 'patch',
    input: patchset,
    ...(isForced && { force: true }),
  } as const;
  const admitted = await admitChange(
    session,
    { ...change, write, isFromText: session.hasLoadedText },
    { ...consent, isForced },
  );
  if (admitted === undefined || !(await sendChange(session, admitted, describeRefusal))) return false;

  session.draft = undefined;
  return waitIfRequested(session);
}

/**
 * A draft can be much older than the cluster's state: a service that was stopped then can run now, and a colleague can have taken the
 * same address. So the admission gets the present CIB. Prints errors.
 */
async function rebaseDraft(
  session: Session,
  draft: Draft,
  patchset: XmlElement,
): Promise<Pick<Change, 'before' | 'after'> | undefined> {
  const root = await session.request({ kind: 'cib', operation: 'query', noChildren: true });
  if (root.ok && formatVersion(root.output) === formatVersion(draft.original))
    return { before: draft.original, after: draft.cib };

  const before = await session.queryCib();
  if (before === undefined) return undefined;
  const after = applyPatchset(before, patchset);
  if (!('refusal' in after)) return { before, after };

  session.error(describeRefusal(after));
  return undefined;
}

/** Changes the configuration directly, without the draft of `configure`. */
export async function changeConfiguration(
  session: Session,
  change: (cib: XmlElement) => ChangeResult | Promise<ChangeResult>,
  consent: ShellConsent = {},
): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const result = await change(cib);
  if (isExpectedFailure(result)) return session.error(result.message);
  const draft = new Draft(cib);
  draft.cib = result.cib;
  const patchset = draft.createPatchset();
  if (patchset === undefined) return true;

  const write = { kind: 'cib', operation: 'patch', input: patchset } as const;
  const admitted = await admitChange(session, { before: cib, after: result.cib, write }, consent);
  return (
    admitted !== undefined &&
    (await sendChange(session, admitted, describeRefusal)) &&
    waitIfRequested(session)
  );
}

function describeRefusal(reply: ChangeRefusal): string {
  const isConflict = reply.refusal === 'old-data' || reply.refusal === 'failed';
  const hint = isConflict ? '; another client may have changed the same part of the configuration' : '';
  return describeFailedWrite(reply, hint);
}
