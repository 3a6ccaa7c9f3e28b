/** The units that the reload of a resource reaches. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { listPrimitiveIds } from '../../core/health/ties.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { isServiceUnit } from '../../core/model/service-units.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';

interface ActiveUnit {
  readonly resource: string;
  readonly unit: string;
  readonly node: string;
}

export function listActiveUnits(status: ClusterStatus, id: string): readonly ActiveUnit[] | Failure {
  const members = listPrimitiveIds(status, id);
  if (members.length === 0) return failWith(`resource ${id} does not exist`);
  const parts = [...new Set(status.resourceById.values())].filter(
    part =>
      members.includes(stripInstanceNumber(part.id)) && part.agent !== undefined && isServiceUnit(part.agent),
  );
  if (parts.length === 0)
    return failWith(`${id} has no service of systemd; "crm resource restart ${id}" restarts it`);
  if (parts.some(({ pendingAction = 'monitor' }) => pendingAction !== 'monitor'))
    return failWith(`${id} is starting or stopping; repeat the command after "crm_resource --wait"`);
  const units = parts.flatMap(part =>
    part.activeOn.map(({ name }) => ({
      resource: stripInstanceNumber(part.id),
      unit: part.agent?.type ?? '',
      node: name,
    })),
  );
  return units.length > 0 ? units : failWith(`${id} is not running`);
}
