/** `resource reload`. */

import { createFailureDeletion, createFailureWrite } from '../../core/cib/reload-failures.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { listActiveUnits } from '../../planning/services/active-units.ts';
import { hostTime } from '../../system/clock.ts';
import { CANNOT_RELOAD, RELOAD_REJECTED } from '../../system/reload-unit.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import { runOperation, toHost } from '../hosts/operations.ts';
import { reportFailures } from '../hosts/run-on-hosts.ts';
import type { Session } from '../session/session.ts';

export async function reloadUnits(session: Session, id: string): Promise<boolean> {
  if (session.usesCibFile) return session.error('a shadow CIB or a CIB file runs no unit');
  const cib = await session.queryCib();
  const units = cib && session.accept(listActiveUnits(readClusterStatus({ cib, ...hostTime() }), id));
  const hosts = units && session.accept(await selectHosts(session, []));
  if (units === undefined || hosts === undefined) return false;
  let ok = true;
  for (const { resource, unit, node } of units) {
    const host = hosts.find(({ name }) => isSameNodeName(name, node)) ?? toHost(node);
    const result = await runOperation(session, host, { kind: 'reload-service', unit });
    if (result.status === CANNOT_RELOAD) {
      ok = session.error(
        `${node}: the unit ${unit} has no ExecReload=; "crm resource restart ${resource}" restarts it`,
      );
      continue;
    }

    // The program of a rejected reload still serves, so no monitor would report its bad file.
    if (result.status === RELOAD_REJECTED)
      await session.request({ kind: 'cib', ...createFailureWrite({ resource, node }) });
    if (result.status === 0)
      await session.requestUnjudged({ kind: 'cib', ...createFailureDeletion({ resource, node }) });

    // A bad configuration must not reach the other instances of a clone.
    if (!reportFailures(session, [host], [result], `reload ${resource}`)) return false;
    session.writeLine(`${resource} is reloaded on ${node}`);
  }
  return ok;
}
