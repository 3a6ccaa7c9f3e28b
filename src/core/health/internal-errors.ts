import { CRASH_KIND, readSchedulerCrash } from '../cib/scheduler-crash.ts';
import { INTERNAL_ERROR } from '../model/internal-errors.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';

/** See `daemons/controller/crash-loop.ts`. */
export const findInternalErrors = ({ nodes, dc }: ClusterStatus): readonly Finding[] =>
  nodes.flatMap(({ name, attributes }): readonly Finding[] => {
    const error = attributes.get(INTERNAL_ERROR);
    if (error === undefined) return [];
    const effect =
      dc === undefined
        ? ' Without a DC, nothing is recovered or fenced. If a change has caused this, undo it.'
        : '';
    return [
      {
        kind: 'internal-error',
        severity: dc === undefined ? 'failed' : 'attention',
        subject: name,
        text: `${name} declines to be the DC after internal errors`,
        details: `${error}.${effect}`,
      },
    ];
  });

export function findSchedulerCrash({ cib }: ClusterStatus): readonly Finding[] {
  const crash = readSchedulerCrash(cib);
  return crash === undefined ? [] : [{ kind: CRASH_KIND, severity: 'failed', ...crash }];
}
