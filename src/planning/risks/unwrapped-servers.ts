/** The deletion of a clone keeps its member, as in crmsh. But the agent of a replicated database refuses to start outside a clone. */

import { hasCopyState } from '../../core/health/databases.ts';
import { listServices } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

export const listUnwrappedServers = ({ before, after }: Comparison): readonly Finding[] =>
  listServices(before).flatMap(([object, server]) => {
    const clone = getTopResource(server);
    const left =
      hasCopyState(server) && clone.kind === 'clone' ? indexResources(after).get(object) : undefined;
    if (left === undefined || !hasCopyState(left) || getTopResource(left).kind === 'clone') return [];

    const message = `${object} would stay outside its clone, where it cannot start; "crm service remove ${clone.id}" deletes the whole service`;
    return createFinding('unwrapped-server', { object, message });
  });
