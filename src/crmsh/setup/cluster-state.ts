/** The state of a running cluster, read with `crm_mon`, so that it does not matter which version of Pacemaker runs. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isSameNodeName } from '../../core/model/names.ts';
import { attribute, childrenNamed, walk, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import type { CommandRunner } from '../../system/ssh/host-command.ts';

interface ClusterState {
  /** Whether the cluster has a DC with quorum. */
  readonly isReady: boolean;
  readonly onlineNodes: readonly string[];
}

const isTrueAttribute = (element: XmlElement, name: string): boolean => attribute(element, name) === 'true';

/** Returns nothing if the host has no connection to a cluster. */
export async function readClusterState(
  runCommand: CommandRunner,
  host?: string,
): Promise<ClusterState | undefined> {
  const result = await runCommand({
    script: 'crm_mon -1 --output-as=xml',
    timeoutSeconds: 30,
    ...(host === undefined ? {} : { host }),
  });
  const parsed = parseXml(result.output);
  return result.status === 0 && parsed.ok ? parseClusterState(parsed.root) : undefined;
}

export function parseClusterState(report: XmlElement): ClusterState {
  const elements = [...walk(report)];
  const dc = elements.find(({ name }) => name === 'current_dc');
  const nodes = elements
    .filter(({ name }) => name === 'nodes')
    .flatMap(element => childrenNamed(element, 'node'));
  return {
    isReady: dc !== undefined && isTrueAttribute(dc, 'present') && isTrueAttribute(dc, 'with_quorum'),
    onlineNodes: nodes
      .filter(
        node =>
          isTrueAttribute(node, 'online') &&
          !isTrueAttribute(node, 'pending') &&
          !isTrueAttribute(node, 'unclean'),
      )
      .map(node => attribute(node, 'name') ?? ''),
  };
}

const POLL_INTERVAL_MS = 300;

/** Waits until these nodes are online in a cluster with quorum. Returns the nodes that are missing at the end. */
export async function waitForNodes(
  runCommand: CommandRunner,
  names: readonly string[],
  { host, timeoutSeconds }: { readonly host?: string; readonly timeoutSeconds: number },
): Promise<readonly string[]> {
  const end = performance.now() + timeoutSeconds * 1000;
  for (;;) {
    const state = await readClusterState(runCommand, host);
    const missing = names.filter(
      name => state?.isReady !== true || !state.onlineNodes.some(online => isSameNodeName(online, name)),
    );
    if (missing.length === 0 || performance.now() >= end) return missing;
    await sleep(POLL_INTERVAL_MS);
  }
}
