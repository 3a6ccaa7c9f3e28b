/**
 * Terms of different clusters cannot be compared, so each CIB has the identity of its cluster. Invariants:
 *
 * 1. A CIB replaces that of another cluster only if the nodes of its own cluster have a majority of all votes, or if an
 *    administrator has chosen it. Otherwise there is no agreement. Where an identity is missing, a CIB that lists a peer among its
 *    nodes counts as one of that peer's cluster.
 * 2. A cluster has one identity. It is created with the first change of an empty CIB. A CIB from Pacemaker or from an
 *    earlier release gets it when all nodes are present, or when survivors start its first term.
 * 3. Nodes that are split from their cluster by a new node list become another cluster.
 */
import { md5Of } from '../../../cib/digest.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { isNamed } from '../../../cluster/node-identity.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import type { Position } from '../../../messages/cib.ts';
import { isSameNodeName, type NodeName, nodeName } from '../../../model/names.ts';
import { attribute, type XmlElement } from '../../../xml/element.ts';
import type { View } from '../state.ts';
import { type Positions, rankPeers } from './winner.ts';

type Peer = readonly [NodeName, Position];

/** The id of a round is unique in all clusters. */
export const createIdentity = (round: string): string => md5Of(round).slice(0, 16);

/** The names in the section `nodes`. */
export const listNodes = (cib: XmlElement): readonly NodeName[] =>
  (sectionOf(cib, 'nodes')?.children ?? []).flatMap(node => {
    const name = attribute(node, 'uname');
    return name ? [nodeName(name)] : [];
  });

/** Whether the CIB of the first peer is from another cluster than the second peer. */
function isForeign([name, position]: Peer, [otherName, other]: Peer): boolean {
  if (!position.isConfigured || !other.isConfigured) return false;

  const [cluster, otherCluster] = [position.lineage.cluster, other.lineage.cluster];
  if (cluster !== undefined && otherCluster !== undefined) return cluster !== otherCluster;

  // New nodes that were configured before they met must be able to form one cluster.
  if (position.lineage.term === 0 && other.lineage.term === 0) return false;

  // Without an identity, only the section `nodes` shows to which cluster a CIB belongs.
  return hasNode(position, name) && hasNode(other, otherName) && !hasNode(position, otherName);
}

const hasNode = ({ nodes = [] }: Position, name: NodeName): boolean =>
  nodes.some(node => isSameNodeName(node, name));

/** The peers with a configured CIB of the same cluster as `peer`, and that peer. */
function findSide(peer: Peer, positions: Positions): Positions {
  const isOnSide = (other: Peer) =>
    other[1].isConfigured && !isForeign(peer, other) && !isForeign(other, peer);
  return new Map([peer, ...[...positions].filter(isOnSide)]);
}

/** The peers among whose CIBs the winner is selected. `undefined`: it is unclear which of them are the cluster. */
export function selectCandidates(positions: Positions, view: View): Positions | undefined {
  const peers = rankPeers(positions).flatMap(name => [...positions].filter(peer => peer[0] === name));
  const [best] = peers;
  if (best === undefined) return positions;

  const isBestForeign = peers.some(peer => isForeign(best, peer));
  if (!isBestForeign) return findSide(best, positions);

  // A host from another cluster can have the highest term. So only an administrator or a majority decides (invariant 1).
  const configured = peers.filter(([, { isConfigured }]) => isConfigured);
  const chosen = configured.find(([, { isChosen }]) => isChosen === true);
  if (chosen !== undefined) return findSide(chosen, positions);
  return configured
    .map(peer => findSide(peer, positions))
    .find(side => hasMajority(side.keys(), view.configuredNodes));
}

/**
 * The identity in a new term, or `undefined` while the cluster must wait for one. `voters` is the node list at the start of the
 * last term. A CIB that has never had a term (`term` is 0) lacks it, and so does that of an earlier release.
 */
export function selectIdentity(
  { cluster, term, voters = [] }: Position['lineage'],
  { round, view }: { readonly round: string; readonly view: View },
): string | undefined {
  const names = view.configuredNodes.map(({ name }) => name);
  const matches = voters.filter(voter => names.some(name => isSameNodeName(name, voter)));
  // A placeholder is the name of a node of which only the id is known, so it can stand for any node.
  const placeholders = [...voters, ...names].filter(name => !isNamed({ name }));
  const remaining = Math.min(matches.length + placeholders.length, names.length);

  // The node list has no majority of the former voters. These can go on with terms of their own (invariant 3).
  const isSplit = voters.length > 0 && 2 * remaining <= voters.length;
  if (isSplit) return createIdentity(round);

  // Survivors, which have quorum without a majority, start a first term only for a change. An absent node can have any CIB, which this term
  // would outrank. With a new identity, that CIB can be recognized as one of another cluster, and then invariant 1 protects it.
  if (term === 0 && !view.hasMajority) return createIdentity(round);
  if (cluster !== undefined) return cluster;

  // Two partitions of a cluster without an identity must not each create one (invariant 2).
  const areAllPresent = names.every(name => view.peers.includes(name));
  return areAllPresent ? createIdentity(round) : undefined;
}

/** The message for the log and for clients while there is no agreement. */
export function describeConflict(positions: Positions): string {
  const sides = [...positions]
    .filter(([, { isConfigured }]) => isConfigured)
    .map(peer => [...findSide(peer, positions).keys()].sort().join(', '));
  return `The nodes have the CIBs of different clusters (${[...new Set(sides)].sort().join(' / ')}), and none of them has a majority, so no resource is started or stopped. Run "cibadmin --bump" on a node whose configuration is the right one ("crm configure show" prints it); the other nodes keep theirs as a backup`;
}
