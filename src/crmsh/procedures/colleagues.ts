/** Warns before a command that can get in the way of an unfinished procedure. It never refuses: the command may be the repair. */
import { listProcedures, TRACES_XPATH } from '../../core/cib/procedure-records.ts';
import type { Session } from '../shell/session.ts';

/** `LEVEL COMMAND` */
const CONFLICTING = new RegExp(
  `^(?:${[
    'node (?:standby|online|maintenance|ready|drain|fence|delete|remove-remote)',
    'resource (?:switchover|move|migrate|ban|stop|restart|promote|demote|maintenance|unmanage)',
    'cluster (?:stop|restart|remove|roll|drill|crash_test|backup|restore)',
    'configure (?:property|location|delete|edit|load|undo)',
    'maintenance on',
    'sbd (?:configure|device|purge)',
  ].join('|')})$`,
);

export async function warnOfProcedures(session: Session, command: string): Promise<void> {
  if (session.usesCibFile || !CONFLICTING.test(command)) return;
  // Once for each draft: a script can have a thousand statements.
  if (command.startsWith('configure') && session.draft !== undefined) return;
  // The whole CIB can be large.
  if (!(await session.request({ kind: 'cib', operation: 'query', xpath: TRACES_XPATH })).ok) return;
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return;
  for (const record of listProcedures(reply.output, session.io.clock?.hostTime().now ?? Date.now())) {
    // A repetition completes the remaining steps, and a roll reports on an earlier one itself.
    const isRepetition = record.state !== 'running' || command === 'cluster roll';
    if (!isRepetition || !record.command.startsWith(`crm ${command}`))
      session.warn(`${record.text}. ${record.details}`);
  }
}
