/** The shell's part of the trial before a restart: it can also read the hosts, and ask the user. */
import { checkReportedSettings, describeSettingErrors, runTrial } from '../../client/standby-trial.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { HostFacts } from '../../postgresql/setup-messages.ts';
import { confirmOnTerminal } from '../cib/admit.ts';
import { withClient } from '../cib/client.ts';
import type { AuditedPrimary } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import { type Audited, describeRefusedRules } from './settings-findings.ts';

/** The trial on a standby would miss an error that only the primary has. */
function findSettingErrors(facts: Audited & HostFacts): readonly string[] | undefined {
  // Such a primary cannot reload either, so its commits would wait for the stopped standby.
  if (facts.audit && Object.keys(facts.audit.settings).length === 0) return facts.problems;
  const rules = describeRefusedRules(facts);
  return rules.length === 0 ? undefined : rules;
}

/** Returns whether all copies may be restarted. */
export async function tryStandbyFirst(
  session: Session,
  database: AuditedPrimary,
  { isForced }: { readonly isForced: boolean },
): Promise<boolean> {
  const { id, facts } = database;
  const warn = (reason: string): void =>
    session.warn(
      `no standby of ${id} is restarted first, because ${reason}; a wrong setting stops all copies`,
    );
  if (isForced) {
    warn('the restart is forced');
    return true;
  }
  const errors = facts === undefined || isExpectedFailure(facts) ? undefined : findSettingErrors(facts);
  if (errors !== undefined) return session.error(describeSettingErrors(database, errors));
  return withClient(session, async client => {
    const refusal = isExpectedFailure(facts) ? await checkReportedSettings(client, database) : undefined;
    const result = refusal ?? (await runTrial(client, database));
    if (typeof result !== 'string') return session.accept(result) ?? false;
    warn(result);
    return confirmOnTerminal(session, 'Restart all copies');
  });
}
