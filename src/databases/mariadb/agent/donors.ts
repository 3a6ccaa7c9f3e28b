/** A primary sends a new copy to each node that requests one. */
import { beginJob, endJob } from '../../../agents/background-job.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import type { DonorJob } from './copy-jobs.ts';
import { log } from './log.ts';

/** The programs of both sides of a copy. */
export const COPY_PROGRAMS = /^(?:mariadb-backup|mbstream|setpriv)$/;

/** Also ends each job whose request is gone. */
export async function serveCopyRequests(context: Context, { peers }: Pick<Reading, 'peers'>): Promise<void> {
  const { instance, run } = context;
  const requests = peers.flatMap(({ node, address, copyRequest }) =>
    address === undefined || copyRequest === undefined ? [] : { ...copyRequest, node, host: address.host },
  );

  for (const [id, leader] of Object.entries(run.state?.donors ?? {})) {
    if (requests.some(request => request.id === id)) continue;
    await endJob(leader, COPY_PROGRAMS);
    const { [id]: _ended, ...donors } = run.state?.donors ?? {};
    run.update({ donors });
  }

  for (const { id, node, host, port } of requests) {
    if (run.state?.donors?.[id] !== undefined) continue;
    log(instance, `${node} gets a new copy`);
    const job: DonorJob = { instance, id, host, port };
    await beginJob(['mariadb-agent', 'send-copy'], job, leader =>
      run.update({ donors: { ...run.state?.donors, [id]: leader } }),
    );
  }
}

export const endDonors = (context: Context): Promise<void> => serveCopyRequests(context, { peers: [] });
