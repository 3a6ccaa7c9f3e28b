/** `crm cluster capacity`, and the same for a host that joins. */

import { readNodeChecks } from '../../core/cib/node-checks.ts';
import { MEMORY } from '../../core/health/capacities.ts';
import { nodeName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { listNodesWithoutCapacity, planCapacities } from '../../planning/edits/capacities.ts';
import { hostTime } from '../../system/clock.ts';
import { confirmOnTerminal } from '../cib/admit.ts';
import { changeConfiguration } from '../cib/commit.ts';
import type { Session } from '../session/session.ts';

interface Request {
  /** Default: all nodes. */
  readonly node?: string | undefined;
  readonly isConfirmed?: boolean;
}

/** A new host has no check yet. The plan names each node that still has none. */
async function requestChecks(session: Session, name: string | undefined): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;

  const checks = readNodeChecks(cib);
  const unmeasured = listNodesWithoutCapacity(readClusterStatus({ cib, ...hostTime() }), name).filter(
    node => node.online && checks.get(node.name)?.memoryMiB === undefined,
  );
  await Promise.all(unmeasured.map(node => session.request({ kind: 'check', node: nodeName(node.name) })));
  return true;
}

export async function setCapacities(
  session: Session,
  { node, isConfirmed = false }: Request,
): Promise<boolean> {
  const isPlan = session.options.plan === true;
  if (!isPlan && !(await requestChecks(session, node))) return false;

  const cib = await session.queryCib();
  const step = { verb: 'capacity', subject: MEMORY, node } as const;
  const planned = cib && session.accept(planCapacities({ cib, ...hostTime() }, step));
  if (cib === undefined || planned === undefined) return false;

  for (const note of planned.notes) session.info(note);
  for (const warning of planned.warnings) session.warn(warning);
  if (planned.notes.length === 0) {
    session.info('nothing was changed');
    return true;
  }

  if (!isPlan && !isConfirmed && !(await confirmOnTerminal(session, 'Set this'))) return false;

  // Another client can have set a capacity during the question.
  return changeConfiguration(session, present => planCapacities({ cib: present, ...hostTime() }, step));
}
