/** The inspection of the hosts for a change of the shell. Unlike the page, the shell can also reach a host by ssh. */

import { inspectNodes } from '../../client/inspections.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { pause } from '../../node-check/check-node.ts';
import { inspectHost } from '../../node-check/harms.ts';
import type { Inspection } from '../../planning/agents/candidates.ts';
import type { Finding } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { findRemoteHosts } from '../hosts/node-hosts.ts';
import type { Session } from '../session/session.ts';

export async function inspectHosts(
  session: Session,
  cib: XmlElement,
  inspections: readonly Inspection[],
): Promise<readonly Finding[]> {
  if (session.usesCibFile) return [];

  let hosts: Promise<readonly ClusterHost[]> | undefined;
  return inspectNodes(
    {
      request: request => session.requestUnjudged(request),
      sleep: milliseconds => pause(session, milliseconds),
      inspectBySsh: async ({ node, candidates }) => {
        hosts ??= listHosts(session, cib);
        const host = findNodeByName(await hosts, node);
        return host && inspectHost(session, host, candidates);
      },
    },
    inspections,
  );
}

async function listHosts(session: Session, cib: XmlElement): Promise<readonly ClusterHost[]> {
  const members = await selectHosts(session, []);
  const remotes = await findRemoteHosts(session, readClusterStatus({ cib, ...hostTime() }));
  return [...(isExpectedFailure(members) ? [] : members), ...remotes];
}
