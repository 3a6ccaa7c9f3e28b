import { checkConfirmation } from '../../client/confirmation.ts';
import { describeFailedWrite } from '../../client/procedure.ts';
import type { ChangeRefusal, ChangeReply } from '../../client/stop-before-deletion.ts';
import { applyPatchset } from '../../core/cib/patchset/apply.ts';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { listNewPings } from '../../planning/outcomes/new-pings.ts';
import type { Session } from '../session/session.ts';
import type { AdmittedChange } from './admit.ts';

const describeRefusal = (reply: ChangeRefusal): string =>
  describeFailedWrite(
    reply,
    reply.refusal === 'old-data' ? '; another client was faster, so repeat the command' : '',
  );

/** Sends the write of a change, after the stop of the active resources that it deletes, and the first values of its pings. Prints errors. */
export async function sendChange(
  session: Session,
  admitted: AdmittedChange,
  describe = describeRefusal,
): Promise<boolean> {
  const { before, after, write } = admitted;
  if (write === undefined) return true;

  const report = (reply: ChangeReply): boolean =>
    reply.ok || session.error(reply.isAborted ? reply.message : describe(reply));
  const sendAtOnce = async (): Promise<boolean> =>
    report(await checkConfirmation(session, admitted, await session.requestUnjudged(write)));
  if (session.usesCibFile || sectionOf(before, 'resources') === sectionOf(after, 'resources'))
    return sendAtOnce();
  const { listDeletedResources, planStops } = await import('../../planning/base/deletion-stops.ts');
  const addsPing = listNewPings(sectionOf(before, 'resources'), sectionOf(after, 'resources')).length > 0;
  const needsSteps = addsPing || listDeletedResources({ before, after }).length > 0;
  if (write.kind !== 'cib' || !needsSteps) return sendAtOnce();
  const [{ withClient }, { writeChange }] = await Promise.all([
    import('./client.ts'),
    import('../../client/write-change.ts'),
  ]);
  const input =
    write.operation === 'patch' ? write.input : createPatchset(before, after, { withoutVersions: true });
  return withClient(session, async client => {
    // A resource can have started while the user read the question.
    const present = await client.readInput();
    const changed = input && applyPatchset(present.cib, input);
    const stops = changed === undefined || 'refusal' in changed ? undefined : planStops(present, changed);
    if (input === undefined || (stops === undefined && !addsPing)) return sendAtOnce();
    const patch = { kind: 'cib', operation: 'patch', input, ...(write.force && { force: true }) } as const;
    return report(
      await writeChange(
        { ...client, report: text => session.info(text.trim()) },
        { ...admitted, write: patch, stops },
      ),
    );
  });
}
