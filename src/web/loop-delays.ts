/** The metric of the event loops: this server measures its own, and the other daemons report theirs in node attributes. */
import { DELAY_PREFIX } from '../core/model/loop-attributes.ts';
import { attribute } from '../core/xml/element.ts';
import { waitAtMost } from '../system/blocking-queue.ts';
import { createDelayMeter } from '../system/loop-delay.ts';
import type { Cluster } from './cluster.ts';
import type { GaugeValues } from './gauges.ts';
import { METRICS } from './metric-definitions.ts';

const TIMEOUT_MS = 1000;

const readOwnDelay = createDelayMeter();

/** Has no samples while `pacemakerd` does not answer. */
export async function readLoopDelays(cluster: Cluster): Promise<GaugeValues> {
  const name = 'pacemaker_loop_delay_seconds';
  const query = cluster.query({
    kind: 'attribute',
    operation: 'query',
    pattern: `^${DELAY_PREFIX}`,
    node: 'all',
  });
  const [reports, localNode] =
    (await waitAtMost(Promise.all([query, cluster.readLocalNode()]), TIMEOUT_MS)) ?? [];
  if (localNode === undefined) return { name, ...METRICS[name], samples: [] };
  const delays = new Map(
    reports?.children.map(report => [
      `${attribute(report, 'host')} ${attribute(report, 'name')}`,
      Number(attribute(report, 'value')),
    ]),
  );
  const nodes = cluster.state?.status.nodes.filter(({ online }) => online) ?? [];
  const samples = nodes.flatMap(({ name: node, kind }): GaugeValues['samples'] =>
    (kind === 'cluster' ? ['pacemakerd', 'pacemaker-execd'] : ['pacemaker-remoted']).map(daemon => [
      { node, daemon },
      delays.get(`${node} ${DELAY_PREFIX}${daemon}`) || 0,
    ]),
  );
  return {
    name,
    ...METRICS[name],
    samples: [...samples, [{ node: localNode.name, daemon: 'pacemaker-web' }, readOwnDelay()]],
  };
}
