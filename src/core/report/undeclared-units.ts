/** Release 0.6.0 has guessed from the files of a unit whether it holds data. A guess must not become a declaration, so a person decides. */

import { mayBeUnit } from '../model/known-agents.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { hasOwnSetting, healsItself } from '../status/healing-settings.ts';
import { formatSettingCommand } from './status/retries.ts';

const listSingle = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'group' ? resource.children : [resource];

/** Lines, or empty if no unit outside of clones has `self-heal` only as a default. */
export function describeUndeclaredUnits(status: ClusterStatus): string {
  const units = status.resources
    .flatMap(listSingle)
    .filter(part => part.agent !== undefined && mayBeUnit(part.agent))
    .filter(part => healsItself(part) && !hasOwnSetting(status, part));
  if (units.length === 0) return '';
  return `pacemaker-ts: self-heal no longer reads the files of a unit. Restart= leads to no further attempts
after failed starts, and each unit that keeps ending within 2 s moves to another node.
These units have no self-heal of their own:

${units.map(({ id }) => `  ${id}`).join('\n')}

If one has no data, and may start at any moment on any node, declare that:
  ${formatSettingCommand('ID')}
If one has data on a local disk, keep it on that node with a location constraint:
  crm configure location ID-home ID rule -inf: '#uname' ne NODE
`;
}
