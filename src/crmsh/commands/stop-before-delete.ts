import { sectionOf } from '../../core/cib/sections.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import type { Session } from '../shell/session.ts';

/** Stops the active resources that a draft deletes. Returns whether it may be committed. */
export async function stopBeforeDelete(
  session: Session,
  { original: before, cib: after }: Pick<Draft, 'original' | 'cib'>,
): Promise<boolean> {
  if (session.usesCibFile || sectionOf(before, 'resources') === sectionOf(after, 'resources')) return true;
  const { listDeletedResources } = await import('../../planning/deletion-stops.ts');
  const ids = listDeletedResources({ before, after });
  if (ids.length === 0) return true;
  const [{ withClient }, { stopBeforeDeletion }] = await Promise.all([
    import('../procedures/client.ts'),
    import('../../client/stop-before-deletion.ts'),
  ]);
  return withClient(session, async client => {
    const problem = await stopBeforeDeletion({ ...client, report: text => session.info(text.trim()) }, ids);
    return problem === undefined || session.error(problem);
  });
}
