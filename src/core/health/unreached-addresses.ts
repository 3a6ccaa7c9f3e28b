/**
 * A switchover moves an address behind a closed firewall, and its test from the other nodes fails. All monitors succeed, but no client is
 * served. So the command records the closed ports, and they are a warning until a later test passes: see `client/reachable-ports.ts`.
 */

import { formatList } from '../base/text.ts';
import { ACCEPTANCE_PREFIX } from '../model/options/acceptance-options.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';

const PREFIX = '#unreached-';
export const UNREACHED = 'unreached';

/** A transient attribute of the tested node, with the ports. `id` is the primitive of the address. */
export const nameUnreachedAttribute = (id: string): string => `${PREFIX}${id}`;

export interface UnreachedAddress {
  readonly id: string;
  /** The place of the failed test. */
  readonly node: string;
  readonly ports: readonly number[];
}

export const listUnreachedAddresses = ({ nodes }: ClusterStatus): readonly UnreachedAddress[] =>
  nodes.flatMap(({ name: node, attributes }) =>
    [...attributes].flatMap(([name, value]) =>
      name.startsWith(PREFIX)
        ? { id: name.slice(PREFIX.length), node, ports: value.split(' ').map(Number) }
        : [],
    ),
  );

export const formatPorts = (ports: readonly number[]): string =>
  `${ports.length === 1 ? 'port' : 'ports'} ${formatList(ports.map(String))}`;

export const findUnreachedAddresses = (status: ClusterStatus): readonly Finding[] =>
  listUnreachedAddresses(status).flatMap(({ id, node, ports }): Finding | readonly Finding[] => {
    // No test could end the warning for an address that is stopped or deleted.
    const holder = status.resourceById.get(id)?.activeOn[0]?.name;
    if (holder === undefined) return [];

    const move = holder === node ? '' : `, and none has tested it on ${holder}`;
    const acceptance = `crm resource meta ${id} set ${ACCEPTANCE_PREFIX}${UNREACHED} REASON`;
    return {
      kind: UNREACHED,
      severity: 'attention',
      subject: id,
      text: `No other node has reached ${formatPorts(ports)} of ${id} on ${node}${move}`,
      details: `Correct the firewall of ${node}; "crm cluster health" then tests again. If it admits only the clients, run "${acceptance}".`,
    };
  });
