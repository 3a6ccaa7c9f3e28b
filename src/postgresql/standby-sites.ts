/** The facts that a primary with the parameter `site_attribute` needs for the choice of its synchronous standby. */
import { uptime } from 'node:os';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';

const PROBATION_SECONDS = 300;
/** A transient attribute changes without a change of the configuration. */
const VALID_SECONDS = 60;

/** The nodes at another site than the local one. The whole CIB can be large, so the answer is stored. */
export async function listDistantNodes({ run, cluster, siteAttribute }: Context): Promise<readonly string[]> {
  if (siteAttribute === undefined) return [];

  const last = run.state?.distant;
  try {
    const epoch = await cluster.readEpoch();
    if (last !== undefined && last.epoch === epoch && uptime() < last.until) return last.nodes;

    const nodes = await cluster.listNodesAtOtherSites(siteAttribute);
    run.update({ distant: { epoch, nodes, until: uptime() + VALID_SECONDS } });
    return nodes;
  } catch {
    // Commits can be waiting for a lost standby, so a failure must not prevent the choice.
    return last?.nodes ?? [];
  }
}

/**
 * Records which standbys stream, and returns those that have been away within the last five minutes. A standby that connects for the
 * first time after a promotion is not among them: each switchover would otherwise leave the commits at one site for that long.
 */
export function followReturns(
  { run, siteAttribute }: Context,
  { absent }: Reading,
  streaming: readonly string[],
): readonly string[] {
  const last = run.state?.probations;
  if (siteAttribute === undefined) {
    if (last !== undefined) run.update({ probations: undefined });
    return [];
  }

  const probations = new Map(last);
  for (const node of [...absent, ...probations.keys()])
    if (!streaming.includes(node)) probations.set(node, 'away');
  for (const node of streaming) {
    const end = probations.get(node) ?? 0;
    probations.set(node, end === 'away' ? uptime() + PROBATION_SECONDS : end);
  }
  run.update({ probations: [...probations] });

  return [...probations].flatMap(([node, end]) => (end === 'away' || uptime() < end ? node : []));
}
