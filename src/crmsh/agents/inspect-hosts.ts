/** The inspection of the hosts for the shell. Unlike the page, the shell can also reach a host by ssh, and test on its own host. */

import type { InspectionClient } from '../../client/inspections.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { Job } from '../../core/messages/inspection.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import { isProgram } from '../../system/program-file.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';

/** The checks of a host are large, and the cluster usually runs them, so the shell loads them only on demand. */
export function createInspectionClient(session: Session, cib: XmlElement): InspectionClient {
  const inspect = async (host: ClusterHost, job: Job) =>
    (await import('../../node-check/harms.ts')).inspectHost(session, host, job);

  let hosts: Promise<readonly ClusterHost[]> | undefined;
  const inspectBySsh = async (node: string, job: Job) => {
    hosts ??= listHosts(session, cib);
    const host = findNodeByName(await hosts, node);
    return host && inspect(host, job);
  };

  return {
    request: request => session.requestUnjudged(request),
    sleep: async milliseconds =>
      (await import('../../node-check/check-node.ts')).pause(session, milliseconds),
    isProgram,
    inspectBySsh,
    inspectThisHost: job => inspect({ name: 'this host' }, job),
  };
}

async function listHosts(session: Session, cib: XmlElement): Promise<readonly ClusterHost[]> {
  const { selectHosts } = await import('../hosts/cluster-hosts.ts');
  const { findRemoteHosts } = await import('../hosts/node-hosts.ts');

  const members = await selectHosts(session, []);
  const remotes = await findRemoteHosts(session, readClusterStatus({ cib, ...hostTime() }));
  return [...(isExpectedFailure(members) ? [] : members), ...remotes];
}
