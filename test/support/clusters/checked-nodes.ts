/** Results of the nodes' own checks, for a cluster whose `cluster-infrastructure` is `corosync`. */
import { formatNodeCheck, type NodeCheck, type ServiceCheck } from '../../../src/core/cib/node-checks.ts';
import { describeObstacle } from '../../../src/core/health/host-facts.ts';
import { digestService, readIncarnation } from '../../../src/core/health/node-checks.ts';
import { indexResources } from '../../../src/core/health/ties.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { withChildren } from '../../../src/core/xml/element.ts';

type Result = Partial<Omit<NodeCheck, 'services'>> & { readonly services?: readonly Partial<ServiceCheck>[] };

export function withCheck(
  status: ClusterStatus,
  name: string,
  { services = [], ...rest }: Result = {},
): ClusterStatus {
  const node = status.nodeByName.get(name);
  const xml = formatNodeCheck(name, {
    time: Math.floor(status.now),
    incarnation: readIncarnation(status, node),
    hasTimer: true,
    contentKeyId: 'key',
    findings: [],
    services: services.map(({ id, findings = [], facts = [], time }) => ({
      id,
      definition: digestService(status, indexResources(status).get(id), node),
      findings,
      facts,
      time,
    })),
    ...rest,
  });
  const sections = status.cib.children.map(section =>
    section.name === 'status' ? withChildren(section, [...section.children, xml]) : section,
  );
  return readClusterStatus({ cib: withChildren(status.cib, sections), now: status.now });
}

/** `reason` is like `/usr/bin/shop is missing`. */
export const withObstacle = (
  status: ClusterStatus,
  id: string,
  node: string,
  reason: string,
): ClusterStatus => withCheck(status, node, { services: [{ id, findings: [describeObstacle(id, reason)] }] });
