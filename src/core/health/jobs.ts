/** A job whose last run was bad. Its timer stays active, so no monitor reports that. */

import { instant } from '../base/time.ts';
import type { LastRun } from '../model/jobs.ts';
import { formatDateTime, formatIsoTime } from '../report/status/operation-text.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { listJobs } from '../status/jobs.ts';
import { isStoppedOnPurpose } from './expectations.ts';
import type { Finding } from './problems.ts';

function describeBadRun(id: string, { result, node, reason }: LastRun, time: string) {
  const log = `"crm resource log ${id} ${node}" shows its output.`;
  if (result === 'missed')
    return {
      text: `${id} has missed its run of ${time}`,
      cause: 'No node has reported that run, and none repeats it.',
    };
  if (result === 'cut-off')
    return {
      text: `The run of ${id} on ${node} at ${time} was cut off`,
      cause: `It may have done a part of its work, and no node repeats it. ${log}`,
    };
  return {
    text: `The run of ${id} on ${node} at ${time} has failed`,
    cause: reason === undefined ? log : `${reason}. ${log}`,
  };
}

export const findBadRuns = (status: ClusterStatus): readonly Finding[] =>
  listJobs(status).flatMap(({ timer, state: { last } }): readonly Finding[] => {
    if (last === undefined || last.result === 'succeeded' || isStoppedOnPurpose(timer)) return [];

    const { id } = timer;
    const time = instant(last.time);
    const { text, cause } = describeBadRun(id, last, formatDateTime(time, status.timeZone));
    const command = `crm service run ${id}`;
    return [
      {
        kind: 'bad-run',
        severity: 'attention',
        subject: id,
        cause: last.result,
        since: formatIsoTime(time),
        text,
        details: `${cause} The next good run ends this problem; "${command}" starts one now.`,
        command,
        // A missed run after a failed one resolves nothing.
        weakness: { id: `bad-run ${id}` },
      },
    ];
  });
