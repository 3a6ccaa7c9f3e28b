/** `service run`. */

import { setTimeout as wait } from 'node:timers/promises';
import type { JobState } from '../../core/model/jobs.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { findJobState, type TimerJob } from '../../core/status/jobs.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { findJobToRun, RESULT_WORDS } from '../../planning/services/jobs.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

const POLL_MS = 500;
/** The status has a run within seconds. So many polls without it mean that its report is lost. */
const MAX_POLLS_WITHOUT_RUN = 60;

async function readStatus(session: Session): Promise<ClusterStatus | undefined> {
  const cib = await session.queryCib();
  return cib && readClusterStatus({ cib, ...hostTime() });
}

export async function runJob(session: Session, words: readonly string[]): Promise<boolean> {
  const [id] = words.filter(word => word !== '--plan');
  if (id === undefined) return session.error('usage: run SERVICE');
  if (session.usesCibFile) return session.error('a shadow CIB or a CIB file runs no job');

  const status = await readStatus(session);
  const job = status && session.accept(findJobToRun(status, id));
  if (job === undefined) return false;

  const { timer, state } = job;
  if (words.includes('--plan') || session.options.plan) {
    session.writeLine(
      `This runs the job of ${timer.agent?.type} once, on ${state.node}. Its due times stay.`,
    );
    return true;
  }

  const reply = await session.request({
    kind: 'run-job',
    resource: resourceId(timer.id),
    node: nodeName(state.node),
  });
  if (!reply.ok) return session.error(`${state.node}: ${reply.message}`);
  session.info(`${id} runs on ${state.node}, and continues if you interrupt this command`);
  return reportEnd(session, job);
}

/** The run lasts as long as the unit allows, so the wait for its end has no limit of its own. */
async function reportEnd(session: Session, { timer: { id }, state: before }: TimerJob): Promise<boolean> {
  const sleep = session.io.clock?.sleep ?? wait;
  for (let idlePolls = 0; idlePolls < MAX_POLLS_WITHOUT_RUN;) {
    await sleep(POLL_MS);
    const status = await readStatus(session);
    if (status === undefined) return false;

    const timer = status.resourceById.get(id);
    const state = timer && findJobState(status, timer);
    const last = state?.last;
    if (last !== undefined && last.time !== before.last?.time) return printResult(session, id, last);
    if (state?.runningSince === undefined) idlePolls += 1;
  }
  return session.error(
    `the cluster has no result of the run; "crm resource log ${id} ${before.node}" shows its output`,
  );
}

function printResult(
  session: Session,
  id: string,
  { result, node, reason }: NonNullable<JobState['last']>,
): boolean {
  const text = `the run of ${id} on ${node} ${RESULT_WORDS[result]}${reason === undefined ? '' : `: ${reason}`}`;
  if (result !== 'succeeded')
    return session.error(`${text}; "crm resource log ${id} ${node}" shows its output`);
  session.writeLine(text);
  return true;
}
