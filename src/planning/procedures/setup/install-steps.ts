/** The decisions with which a restore creates the cluster of a backup on new hosts. */

import { isSameNodeName } from '../../../core/model/names.ts';
import { act, type Decision, done, type Past, stop, waitAtMost } from '../decision.ts';
import type { ClusterHost } from './operations.ts';

export interface RestoredHost {
  readonly name: string;
  /** Its disk has the resources of a cluster. */
  readonly isUsed: boolean;
  readonly isActive: boolean;
  readonly enabledUnits: readonly string[];
}

/** The hosts until their start, and then the cluster. */
export type InstallFacts =
  { readonly states: readonly RestoredHost[] } | { readonly onlineNodes: readonly string[] };

export type InstallAction =
  { readonly kind: 'keys' | 'sbd' | 'start' } | { readonly kind: 'files'; readonly host: ClusterHost };

const START_TIMEOUT_MS = 60_000;

interface InstallGoal {
  readonly hosts: readonly ClusterHost[];
  /** The hosts whose old cluster the plan has named. */
  readonly usedHosts: readonly string[];
  readonly usesSbd: boolean;
}

export function decideInstallation(
  facts: InstallFacts,
  { hosts, usedHosts, usesSbd }: InstallGoal,
  past: Past<InstallAction>,
): Decision<InstallAction> {
  if ('onlineNodes' in facts) {
    const missing = hosts.flatMap(({ name }) =>
      facts.onlineNodes.some(node => isSameNodeName(node, name)) ? [] : name,
    );
    if (missing.length === 0) return done(`The cluster runs. Online: ${facts.onlineNodes.join(', ')}`);
    return (
      waitAtMost(past, 'all nodes', START_TIMEOUT_MS) ??
      stop(
        `not online: ${missing.join(', ')}; see "crm corosync status", and "journalctl -u corosync -u pacemaker" there`,
      )
    );
  }
  const taken = facts.states.find(
    ({ name, isUsed, isActive }) => isUsed && (isActive || !usedHosts.includes(name)),
  );
  if (taken !== undefined) return stop(`since the plan, ${taken.name} has got a cluster with resources`);
  const preparations: readonly Decision<InstallAction>[] = [
    ...(hosts.length > 1 ? [act({ kind: 'keys' } as const)] : []),
    ...hosts.map(host => act({ kind: 'files', host } as const, `write the files on ${host.name}`)),
    ...(usesSbd ? [act({ kind: 'sbd' } as const, 'prepare sbd')] : []),
  ];
  return preparations[past.attempts.length] ?? act({ kind: 'start' }, 'start the cluster');
}
