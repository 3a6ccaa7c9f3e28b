/** The agent writes its decisions to the log of the server. That log can quote any query, so it takes a login on its host. */
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { GLANCE } from '../../observation/observe.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';

export async function printServerLog(session: Session, { xml }: ResourceStatus, node: string): Promise<void> {
  const hosts = await selectHosts(session, [node]);
  const options = { ...GLANCE, purpose: 'read the log of PostgreSQL' };
  const copies = isExpectedFailure(hosts)
    ? hosts
    : await runSetup(session, hosts, () => ({ ...readPairs(xml), readsLog: true }), options);
  if (isExpectedFailure(copies))
    return session.warn(`the log of PostgreSQL on ${node} is missing here: ${copies.message}`);

  for (const { log } of copies)
    if (log !== undefined) session.writeLine([`The end of ${log.path} on ${node}:`, ...log.lines].join('\n'));
}
