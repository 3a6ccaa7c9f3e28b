/** Reads the facts of the set-up from the hosts. */

import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { observeHost } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import {
  type Facts,
  type HostState,
  hasQuorum,
  isActive,
  type SilentHost,
} from '../../planning/procedures/setup/facts.ts';
import { hostTime } from '../../system/clock.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';

const PROBES = selectProbes('units', 'hasDlm', 'hasResources', 'votes', 'loadedAddresses', 'configuration');

async function readState(session: Session, { name, host }: ClusterHost): Promise<HostState | SilentHost> {
  const place = { name, ...(host !== undefined && { host }) };
  const { facts, failure } = await observeHost(session, place, PROBES, {
    required: ['units', 'configuration'],
    timeoutSeconds: 40,
  });
  const { units, ...others } = facts;
  return failure === undefined ? { ...place, ...units, ...others } : { ...place, reason: failure };
}

/** `outsider`: the name of a host that joins or leaves. Its view may be that of another cluster. */
export async function observeCluster(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const states = await Promise.all(places.map(place => readState(session, place)));
  const hosts = states.filter(state => 'votes' in state);
  const sources = hosts
    .filter(({ name }) => name !== outsider)
    .toSorted((left, right) => Number(hasQuorum(right)) - Number(hasQuorum(left)));
  const source = sources.find(host => isActive(host, 'pacemaker'));
  const query = source && (await runOperation(session, source, { kind: 'read-cib' }, { timeoutSeconds: 30 }));
  const parsed = query?.status === 0 ? parseXml(query.output) : undefined;
  return {
    hosts,
    silentHosts: states.filter(state => 'reason' in state),
    votes: sources.find(({ votes }) => votes !== undefined)?.votes,
    status: parsed?.ok ? readClusterStatus({ cib: parsed.root, ...hostTime() }) : undefined,
  };
}

/**
 * Observes the cluster again if a host is silent.
 * The command would continue without that host and judge it by the CIB, and one lost answer must not decide that.
 */
export async function observeWithRetry(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const first = await observeCluster(session, places, outsider);
  if (first.silentHosts.length === 0) return first;
  const second = await observeCluster(session, places, outsider);
  const countAnswers = ({ hosts, status }: Facts): number => hosts.length + Number(status !== undefined);
  return countAnswers(second) < countAnswers(first) ? first : second;
}
