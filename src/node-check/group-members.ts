/** In a cluster that was adopted or made with pcs, the account of a monitoring program may do everything. */

import { formatList } from '../core/base/text.ts';
import {
  areAclsEnabled,
  CLUSTER_GROUP,
  findLimit,
  isUnrestricted,
  LIMIT_ROLE,
} from '../core/cib/access/permissions.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { type Probe, splitLines } from '../observation/observe.ts';

/** The entry of a group lacks the accounts that have it as their first group. A list of all accounts of a directory service could take minutes. */
export const GROUP_MEMBERS: Probe<readonly string[]> = {
  script: `getent group ${CLUSTER_GROUP} && cut -d: -f1,4 /etc/passwd`,
  read: output => {
    const [group = [], ...accounts] = splitLines(output).map(line => line.split(':'));
    const [, , groupId, listed = ''] = group;
    const byFirstGroup = accounts.flatMap(([name = '', id]) => (id === groupId ? name : []));
    return [...new Set([...listed.split(','), ...byFirstGroup])].filter(name => name !== '');
  },
};

export function findUnlimitedMembers(
  members: readonly string[],
  status: ClusterStatus | undefined,
): readonly string[] {
  if (status === undefined) return [];
  const isLimited = findLimit(status.cib) !== undefined || areAclsEnabled(status.cib, status.now);
  const names = members.filter(name => !isUnrestricted(name));
  if (isLimited || names.length === 0) return [];

  return [
    `the group ${CLUSTER_GROUP} lets ${formatList(names)} change the cluster, and so run programs as root; after "crm configure role ${LIMIT_ROLE} read xpath:/cib", its members can only read`,
  ];
}
