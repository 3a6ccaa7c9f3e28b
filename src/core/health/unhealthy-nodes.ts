import { getNodeHealth } from '../report/status/node-text.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';

/** The nodes whose health attributes count against them. */
export const findUnhealthyNodes = ({ nodes, options }: ClusterStatus): readonly Finding[] =>
  nodes.flatMap(node => {
    const color = getNodeHealth(node, options);
    if (!node.online || color === 'green' || options.health[color] >= 0) return [];
    const values = [...node.attributes].flatMap(([name, value]) =>
      name.startsWith('#health') ? `${name}=${value}` : [],
    );
    return {
      kind: 'node-unhealthy',
      severity: 'attention',
      subject: node.name,
      text: `The health of ${node.name} is ${color}`,
      details: `It has ${values.join(', ')}. With node-health-strategy=${options.health.strategy}, that can keep services from it.`,
    };
  });
