/** The jobs that only Galera has. */
import type { Failure } from '../../core/base/failure.ts';
import type { GaleraJob } from '../../databases/galera/steps.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';
import { runJobs } from './run-jobs.ts';

export const runGaleraJob = (
  session: Session,
  hosts: readonly ClusterHost[],
  job: Omit<GaleraJob, 'program'>,
): Promise<readonly string[] | Failure> =>
  runJobs(session, hosts, (): GaleraJob => ({ program: 'galera', ...job }), {
    command: 'database-setup',
    purpose: 'set up MariaDB',
  });
