/** After a failed reload, the program still serves with its old settings. Its next start reads the bad file, and can fail. */

import { listReloadFailures, xpathOfReloadFailure } from '../cib/reload-failures.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';
import { indexResources } from './ties.ts';

export const findFailedReloads = (status: ClusterStatus): readonly Finding[] =>
  listReloadFailures(status.cib)
    .filter(({ resource, node }) => indexResources(status).has(resource) && status.nodeByName.has(node))
    .map(({ resource, node }) => {
      const command = `cibadmin --delete --xpath "${xpathOfReloadFailure({ resource, node })}"`;
      return {
        kind: 'failed-reload',
        severity: 'attention',
        subject: resource,
        resources: [resource],
        nodes: [node],
        text: `The last reload of ${resource} on ${node} has failed`,
        details: `Its next start there can fail, too. "crm resource log ${resource} ${node}" shows the log. After the repair, run "crm resource reload ${resource}". If it no longer runs there, delete this note: ${command}`,
        command,
      };
    });
