/** Requests the limits of units from systemd on the hosts. A cluster needs no ssh, so a silent host is left to its own check. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { LOGIN_SECONDS } from '../../node-check/check-services.ts';
import { readUnit } from '../../node-check/host-lookups.ts';
import { Inquiry } from '../../node-check/inquiry.ts';
import { findUnitName } from '../../node-check/units.ts';
import { type HostLimits, judgeStop, type UnitStop } from '../../planning/agents/short-stops.ts';
import type { Finding } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import { readUnitLimits } from '../../system/systemd/unit-limits.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { findRemoteHosts } from '../hosts/node-hosts.ts';
import type { Session } from '../session/session.ts';
import { THIS_HOST } from './run-action.ts';

/** By the name of the host. */
type Inquiries = ReadonlyMap<string, Inquiry>;

/** So that a script requests each unit once, and waits only once for a silent host. The next draft has the present limits. */
const inquiriesByDraft = new WeakMap<object, Promise<Inquiries>>();

export async function requestUnitLimits(
  session: Session,
  cib: XmlElement,
  unit: string,
): Promise<readonly HostLimits[]> {
  const name = findUnitName(unit);
  if (name === undefined) return [];

  const owner = session.draft ?? cib;
  // The copy for `--plan` runs no programs, but its plan must have the timeouts of the real change.
  const opened = inquiriesByDraft.get(owner) ?? openInquiries(session.original ?? session, cib);
  inquiriesByDraft.set(owner, opened);

  const answers = [...(await opened)].map(async ([host, inquiry]): Promise<readonly HostLimits[]> => {
    if (inquiry.failures.size > 0) return [];
    const limits = readUnitLimits(await readUnit(inquiry, name));
    return limits === undefined ? [] : [{ host, limits }];
  });
  return (await Promise.all(answers)).flat();
}

async function openInquiries(session: Session, cib: XmlElement): Promise<Inquiries> {
  const online = session.editsOffline ? [] : await listOnlineHosts(session, cib);
  const hosts = online.some(({ host }) => host === undefined) ? online : [THIS_HOST, ...online];
  return new Map(
    hosts.map(host => [host.name, new Inquiry(session, host, { storage: [], loginSeconds: LOGIN_SECONDS })]),
  );
}

async function listOnlineHosts(session: Session, cib: XmlElement): Promise<readonly ClusterHost[]> {
  const status = readClusterStatus({ cib, ...hostTime() });
  const nodes = listHostNodes(status).filter(({ online }) => online);
  const members = nodes.length === 0 ? [] : await selectHosts(session, []);
  if (isExpectedFailure(members)) return [];

  const hosts = [...members, ...(await findRemoteHosts(session, status))];
  return nodes.flatMap(({ name }) => findNodeByName(hosts, name) ?? []);
}

/** The risks of those units that have less time to stop than systemd gives them. */
export async function listShortStops(
  session: Session,
  cib: XmlElement,
  stops: readonly UnitStop[],
): Promise<readonly Finding[]> {
  const risks = stops.map(async stop => judgeStop(stop, await requestUnitLimits(session, cib, stop.unit)));
  return (await Promise.all(risks)).flat();
}
