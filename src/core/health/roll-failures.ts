/**
 * A roll installs a bad release on node1, gives the service back to node2, and is given up. All services run, but the only spare still
 * has that release. So `--abort` marks the failures on the changed hosts, and they are a warning until their cleanup.
 */

import { formatList } from '../base/text.ts';
import type { ClusterStatus, FailedOperation } from '../status/cluster-status.ts';
import { findPlacedResource, getServiceId } from '../status/healing-settings.ts';
import { offerStep } from './corrections.ts';
import type { Finding } from './problems.ts';

/** A transient node attribute with the transition keys of these failures. A later failure has another key. */
export const ROLL_FAILURES = '#roll-failures';

export const formatRollFailures = (failures: readonly FailedOperation[]): string =>
  failures.flatMap(({ record }) => record.transitionKey ?? []).join(' ');

const isMarked = ({ node, record }: FailedOperation): boolean =>
  node.attributes
    .get(ROLL_FAILURES)
    ?.split(' ')
    .some(key => key === record.transitionKey) === true;

export const findRollFailures = (status: ClusterStatus): readonly Finding[] =>
  [...Map.groupBy(status.failures.filter(isMarked), ({ node }) => node.name)].flatMap(([node, failures]) => {
    const ids = [
      ...new Set(
        failures.flatMap(({ resource }) => findPlacedResource(status, resource) ?? []).map(getServiceId),
      ),
    ];
    if (ids.length === 0) return [];
    const cleanups = ids.map(id => offerStep({ verb: 'cleanup', subject: id, node }));
    return {
      kind: 'unfinished-procedure',
      severity: 'attention',
      subject: node,
      resources: ids,
      nodes: [node],
      cause: 'bad-release',
      weakness: { id: `roll ${node}`, subjects: [node] },
      text: `${formatList(ids)} failed on ${node} in a roll that was given up`,
      details: `The roll has changed that host, so a failover to it can fail. Repair it, then run "${cleanups.map(({ command }) => command).join('; ')}".`,
      ...(cleanups.length === 1 && cleanups[0]),
    };
  });
