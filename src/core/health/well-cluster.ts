import { formatList } from '../base/text.ts';
import { getDisplayId, hasPart } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import type { Overview } from './overview.ts';
import type { ResourceRow } from './rows.ts';
import { listNotServed } from './serving.ts';
import { listMissingMonitors } from './settings.ts';
import { findAwaitedTicket } from './tickets.ts';

/** A cluster without a failure, in words. Only monitors prove that all services run. */
export function describeWellCluster(status: ClusterStatus, { resources }: Overview): string {
  const select = (test: (row: ResourceRow) => boolean): string =>
    formatList(resources.filter(test).map(({ id }) => id));
  const withoutMonitor = new Set(listMissingMonitors(status).map(({ object }) => object));
  // No monitor is started for a resource that is blocked, or frozen by the loss of its ticket.
  const lacksMonitor = (part: ResourceStatus, node: NodeStatus): boolean =>
    part.kind === 'primitive' &&
    (part.flags.blocked || findAwaitedTicket(status, part) !== undefined) &&
    !status.findings.some(
      found => found.kind === 'recurring' && found.resource === part && found.node === node,
    );
  const isUnwatched = (part: ResourceStatus): boolean =>
    part.activeOn.some(
      node =>
        node.maintenance ||
        part.flags.maintenance ||
        withoutMonitor.has(getDisplayId(part)) ||
        lacksMonitor(part, node),
    );
  const unwatchedIds = new Set(status.resources.flatMap(top => (hasPart(top, isUnwatched) ? top.id : [])));
  const changing = select(
    ({ service, state }) => service?.state === 'changing' || (service?.state === 'off' && state === 'busy'),
  );
  const unwatched = select(
    ({ id, service, remark }) =>
      service?.state === 'unknown' || remark === 'not monitored' || unwatchedIds.has(id),
  );
  // A failure can have stopped the replica of a bundle.
  const off = select(
    ({ kind, state, remark }) =>
      kind === 'primitive' && state === 'off' && remark !== 'stopped replica' && remark !== 'not monitored',
  );
  const blockedIds = status.resources.flatMap(top =>
    hasPart(top, ({ flags }) => flags.blocked) ? top.id : [],
  );
  const blocked = formatList(blockedIds);
  const notServed = formatList([...new Set(listNotServed(status).map(({ id }) => id))]);
  const exceptions = [
    notServed && `not served yet: ${notServed}`,
    blocked && `partly blocked: ${blocked}`,
    changing && `planned work or probes on ${changing}`,
    unwatched && `not monitored: ${unwatched}`,
    off && `stopped on purpose: ${off}`,
  ];
  return exceptions.filter(Boolean).join('; ') || 'all services run';
}
