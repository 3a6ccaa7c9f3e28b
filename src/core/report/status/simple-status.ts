/** The cluster status in one line for monitoring systems: `CLUSTER OK: …` or `CLUSTER WARN: …`. */
import { listFirst } from '../../base/text.ts';
import type { ClusterStatus } from '../../status/cluster-status.ts';
import { countInstances } from './resource-list.ts';

export interface LineProblems {
  /** The services that are down, or empty. */
  readonly outage: string;
  /** The most urgent first. */
  readonly others: readonly string[];
}

/** A monitoring system cuts a long line, and a person does not read it. */
const MAX_NAMED_NODES = 8;
const MAX_NAMED_PROBLEMS = 5;

/** An outage comes first. Without one, the line begins as that of Pacemaker does, which scripts match. */
export function simpleStatus(
  status: ClusterStatus,
  { outage, others = [] }: Partial<LineProblems> = {},
): string {
  const { nodes, dc } = status;
  const offline = nodes.filter(({ online }) => !online).map(({ name }) => `offline node: ${name}`);
  const warnings = [
    ...(dc === undefined ? ['No DC'] : []),
    ...(offline.length > 0 ? [listFirst(offline, MAX_NAMED_NODES).join(' ')] : []),
    ...listFirst(others, MAX_NAMED_PROBLEMS),
  ];
  // After a comma, `node2: …` would continue the list of nodes in `web failed on node1`.
  const separator = others.some(other => /^\S+: /.test(other)) ? '; ' : ', ';
  const text = [outage, warnings.join(separator)].filter(Boolean).join('; ');
  if (text !== '') return `CLUSTER WARN: ${text}`;
  const standby = nodes.filter(node => node.standby).length;
  const maintenance = nodes.filter(node => !node.standby && node.maintenance).length;
  const online = nodes.length - standby - maintenance;
  const parts = [
    `${formatCount(online, 'node')} online`,
    ...(standby > 0 ? [formatCount(standby, 'standby node')] : []),
    ...(maintenance > 0 ? [formatCount(maintenance, 'maintenance node')] : []),
    `${formatCount(countInstances(status.resources).total, 'resource instance')} configured`,
  ];
  return `CLUSTER OK: ${parts.join(', ')}`;
}

const formatCount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
