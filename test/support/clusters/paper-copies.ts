/** The database `shop` on paper, with the attributes that its agents have published. n1 is its primary. */
import { instant } from '../../../src/core/base/time.ts';
import { createOverview } from '../../../src/core/health/overview.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { startOnPaper } from './paper-cluster.ts';

const now = instant(Date.UTC(2026, 0, 1));

/** `attributes` are those of n2. */
export function readCopies(agent: string, attributes: string, primaryState = 'primary'): ClusterStatus {
  const text = `node 1: n1 attributes master-db=1000 db-state=${primaryState}\nnode 2: n2 attributes master-db=1 ${attributes}
property stonith-enabled=false\nprimitive db ocf:pacemaker:${agent}\nclone shop db meta promotable=true\n`;
  return readClusterStatus({ cib: startOnPaper(text, now).cib, now });
}

export const describeCopyProblems = (status: ClusterStatus): string =>
  createOverview(status)
    .problems.filter(({ kind }) => kind === 'database-copy')
    .map(({ severity, text, details }) => `${severity} ${text} ${details}`)
    .join();
