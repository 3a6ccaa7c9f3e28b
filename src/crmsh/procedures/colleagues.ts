import { listProcedures, TRACES_XPATH } from '../../core/cib/procedure-records.ts';
import type { Session } from '../session/session.ts';

/** `command`: `LEVEL NAME`, or the name alone at the root. */
export async function warnOfProcedures(session: Session, command: string): Promise<void> {
  if (session.usesCibFile) return;
  // Once for each draft: a script can have a thousand statements.
  if (command.startsWith('configure') && session.draft !== undefined) return;
  // The whole CIB can be large.
  if (!(await session.request({ kind: 'cib', operation: 'query', xpath: TRACES_XPATH })).ok) return;
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return;
  for (const record of listProcedures(reply.output, session.io.clock?.hostTime().now ?? Date.now())) {
    // A repetition completes the remaining steps, and a roll or a deployment reports on an earlier one itself.
    const isRepetition = record.state !== 'running' || ['cluster roll', 'service deploy'].includes(command);
    if (!isRepetition || record.name !== command) session.warn(`${record.text}. ${record.details}`);
  }
}
