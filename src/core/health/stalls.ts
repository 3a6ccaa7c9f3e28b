import { readStalls } from '../model/loop-attributes.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

/** The daemons of such a node continue, but its services may need the same disk. */
export const findStalls = ({ nodes }: ClusterStatus) =>
  nodes.flatMap(({ name, online, attributes }) => {
    const stalls = online ? readStalls(attributes) : [];
    if (stalls.length === 0) return [];
    const text = `${name} gets no answer from ${stalls.join(', ')}`;
    const details =
      'The cluster manager continues. Agents and services that need the same part of the host can hang.';
    return { kind: 'node-stalled', severity: 'attention', subject: name, text, details } as const;
  });
