/**
 * `crm cluster init` and `join` on hosts that have a cluster with resources. A playbook repeats these commands, also while the cluster
 * is stopped. So they change nothing there: they succeed if the cluster is the one that they describe, and fail otherwise.
 */

import { isDeepStrictEqual } from 'node:util';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { type CorosyncNode, isNodeCalled, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument, type Section } from '../../core/corosync/document.ts';
import { type HostState, isStopped, listNames } from '../../planning/procedures/setup/facts.ts';
import type { ClusterFiles } from '../../planning/procedures/setup/operations.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import type { CandidateHost } from './candidates.ts';

/** Reads the shared files from a node. */
export async function readClusterFiles(session: Session, node: ClusterHost): Promise<ClusterFiles | Failure> {
  const result = await runOperation(session, node, { kind: 'read-shared-files' });
  const end = result.output.indexOf('\n');
  if (result.status === 0) {
    return { authkey: result.output.slice(0, end), configuration: result.output.slice(end + 1) };
  }
  return failWith(`${node.name} is not part of a cluster: ${describeFailure({ ...result, output: '' })}`);
}

/** An entry without a name has the address in its place. */
export const isEntryOf = (node: CorosyncNode, { name, facts }: CandidateHost): boolean =>
  isNodeCalled(node, name) || facts.addresses.some(({ address }) => address === node.name);

/** An adopted cluster can name its nodes otherwise than their hosts. */
export const findEntry = (document: Section, host: CandidateHost): CorosyncNode | undefined =>
  readNodes(document).find(
    node => isEntryOf(node, host) || host.facts.addresses.some(({ address }) => isNodeCalled(node, address)),
  );

/** The hosts that are not nodes of the cluster of `member`. A cluster that was created again has the same nodes, but another key. */
export async function listStrangers(
  session: Session,
  member: CandidateHost,
  hosts: readonly CandidateHost[],
): Promise<readonly CandidateHost[]> {
  const [wanted, ...identities] = await Promise.all(
    [member, ...hosts].map(host => readIdentity(session, host)),
  );
  return hosts.filter((_, i) => wanted === undefined || !isDeepStrictEqual(identities[i], wanted));
}

/** Returns nothing for a host that is not a node. */
async function readIdentity(session: Session, host: CandidateHost): Promise<object | undefined> {
  const files = await readClusterFiles(session, host);
  if (isExpectedFailure(files)) return undefined;

  const { document } = parseDocument(files.configuration);
  if (findEntry(document, host) === undefined) return undefined;
  return {
    name: findValue(document, 'totem.cluster_name'),
    nodes: new Set(readNodes(document)),
    key: files.authkey,
  };
}

/** The stop may be planned, so the command starts no node. */
export function printStoppedNodes(session: Session, hosts: readonly HostState[]): void {
  const stopped = hosts.filter(host => isStopped(host, 'pacemaker'));
  if (stopped.length === 0) return;

  const names = stopped.map(({ name }) => name).join(' ');
  session.info(`the cluster is stopped on ${listNames(stopped)}; "crm cluster start ${names}" starts it`);
}
