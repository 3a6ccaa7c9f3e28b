/** `crm service set`: writes settings of PostgreSQL to the CIB, and waits for the answers of the agents. */
import { type Failure, failWith } from '../../core/base/failure.ts';
import { findNameProblem, readClusterSettings } from '../../core/postgresql/cluster-settings.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import { withClient } from '../cib/client.ts';
import { changeConfiguration } from '../cib/commit.ts';
import type { Session } from '../session/session.ts';
import { followChange, writeValues } from './follow-settings.ts';
import { type Change, findDatabase, type Values } from './settings-answers.ts';

function parseValues(words: readonly string[]): Values | Failure {
  const values = new Map<string, string | undefined>();
  for (const word of words) {
    const [, given, value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? [];
    if (given === undefined) return failWith('usage: set SERVICE NAME=VALUE …');

    const name = given.toLowerCase();
    // A wrong name that another tool has written can be deleted.
    const problem = value === '' ? undefined : findNameProblem(name);
    if (problem !== undefined) return failWith(problem);
    values.set(name, value === '' ? undefined : value);
  }
  return values;
}

export async function setSettings(
  session: Session,
  [name = '', ...words]: readonly string[],
): Promise<boolean> {
  if (words.length === 0) return session.error('usage: set SERVICE NAME=VALUE …');
  const values = session.accept(parseValues(words));
  if (values === undefined) return false;

  let change: Change | undefined;
  const isWritten = await changeConfiguration(
    session,
    cib => {
      const database = findDatabase(readClusterStatus({ cib, ...hostTime() }), name);
      if (database === undefined)
        return failWith(`${name} is no replicated PostgreSQL, and no other service has such settings`);

      const { id, server, primitive } = database;
      const present = readClusterSettings(primitive.xml);
      const changed = [...values].filter(([key, value]) => present[key] !== value);
      change = { id, server, values, former: new Map(changed.map(([key]) => [key, present[key]])) };
      return { cib: writeValues(cib, server, values) };
    },
    { triesSettings: true },
  );

  const written = change;
  if (!isWritten || written === undefined || session.options.plan || session.usesCibFile) return isWritten;
  return withClient(session, client => followChange(session, client, written));
}
