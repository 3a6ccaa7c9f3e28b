/** Reads the cluster's nodes and settings from Corosync's configuration in memory (cmap). */

import { hostname } from 'node:os';
import {
  createPlaceholder,
  deriveNodeId,
  findConfiguredName,
  isNamed,
} from '../../core/cluster/node-identity.ts';
import type { Node } from '../../core/cluster/process-frames.ts';
import type { ConfiguredNode } from '../../core/cluster/votes.ts';
import { nodeId, nodeName } from '../../core/model/names.ts';
import type { QuorumRules } from '../../core/model/quorum-rules.ts';
import { CS_OK, cmap, describeFailedCall } from './libraries.ts';

export interface CorosyncConfiguration {
  readonly self: Node;
  readonly clusterName: string | undefined;
  /** All configured nodes. Those without a name in corosync.conf have a placeholder. */
  readonly nodes: readonly (Node & ConfiguredNode)[];
  /** Milliseconds until the other nodes have formed a ring without a node that has failed. */
  readonly detectionTime: number;
  /** Milliseconds for which a new ring can wait for the quorum device; 0 without one. */
  readonly deviceSyncTime: number;
  readonly quorumRules: QuorumRules;
  readonly hasQuorumDevice: boolean;
  /** Without one, Corosync never reports the quorum of a ring. */
  readonly hasQuorumProvider: boolean;
}

/** Longest key in bytes, with the terminating zero. */
const KEY_SIZE = 256;
const DEFAULT_TOKEN_TIMEOUT_MS = 3000;
const DEFAULT_SYNC_TIMEOUT_MS = 30_000;
/** Corosync's default for the time to agree on a new ring, as a multiple of the token timeout. */
const CONSENSUS_FACTOR = 1.2;

/** Throws if Corosync does not run. */
export function readCorosyncConfiguration(): CorosyncConfiguration {
  const handle = [0];
  const status = cmap().initialize(handle);
  if (status !== CS_OK) throw new Error(describeFailedCall('cmap_initialize', status));
  try {
    const getNumber = (key: string) => readNumber(handle[0], key);
    const entries = new Map(
      listPositions(handle[0]).map(position => [position, readNode(handle[0], position)]),
    );
    // After a reload, the position can be that of another node.
    const ownId = getNumber('runtime.votequorum.this_node_id');
    const ownEntry =
      [...entries.values()].find(node => node?.id === String(ownId)) ??
      (ownId === undefined ? entries.get(getNumber('nodelist.local_node_pos') ?? -1) : undefined);
    if (ownEntry === undefined) throw new Error('the nodelist of corosync.conf has no entry for this host');
    const self = { id: ownEntry.id, name: isNamed(ownEntry) ? ownEntry.name : nodeName(hostname()) };
    const nodes = [...entries.values()].filter(node => node !== undefined);
    const token = getNumber('runtime.config.totem.token') ?? DEFAULT_TOKEN_TIMEOUT_MS;
    const consensus = getNumber('runtime.config.totem.consensus') ?? token * CONSENSUS_FACTOR;
    const clusterName = readText(handle[0], 'totem.cluster_name');
    const hasQuorumDevice = readText(handle[0], 'quorum.device.model') !== undefined;
    const hasQuorumProvider = ownId !== undefined || readText(handle[0], 'quorum.provider') !== undefined;
    return {
      self,
      clusterName,
      nodes,
      detectionTime: token + consensus,
      deviceSyncTime: hasQuorumDevice
        ? (getNumber('quorum.device.sync_timeout') ?? DEFAULT_SYNC_TIMEOUT_MS)
        : 0,
      quorumRules: readQuorumRules(handle[0], nodes),
      hasQuorumDevice,
      hasQuorumProvider,
    };
  } finally {
    cmap().finalize(handle[0]);
  }
}

/** The keys below `runtime` have the values in effect: Corosync drops options that contradict each other. */
function readQuorumRules(handle: unknown, nodes: CorosyncConfiguration['nodes']): QuorumRules {
  const ids = nodes.map(({ id }) => id).sort((left, right) => Number(left) - Number(right));
  const listed = readText(handle, 'quorum.auto_tie_breaker_node')?.match(/\d+/g) ?? [];
  const defaultVotes = readText(handle, 'quorum.device.net.algorithm') === 'lms' ? nodes.length - 1 : 1;
  const hasDevice = readText(handle, 'quorum.device.model') !== undefined;
  const deviceVotes = hasDevice ? (readNumber(handle, 'quorum.device.votes') ?? defaultVotes) : 0;
  const allVotes = nodes.reduce((sum, { votes }) => sum + votes, deviceVotes);
  const barrier = readNumber(handle, 'runtime.votequorum.ev_barrier') || allVotes;
  return {
    votes: new Map(nodes.map(({ id, votes }) => [id, votes])),
    // The barrier follows `corosync-quorumtool -e`, but lacks the votes of the device.
    expectedVotes: hasDevice ? Math.max(barrier, allVotes) : barrier,
    deviceVotes,
    isTwoNode: readFlag(handle, 'runtime.votequorum.two_node'),
    isLastManStanding: readFlag(handle, 'quorum.last_man_standing'),
    // The types are: none, lowest, highest, and a list.
    tieBreakers:
      [[], ids, ids.toReversed(), listed][readNumber(handle, 'runtime.votequorum.atb_type') ?? 0] ?? [],
  };
}

function readNode(handle: unknown, position: number): CorosyncConfiguration['nodes'][number] | undefined {
  const prefix = `nodelist.node.${position}`;
  const address = readText(handle, `${prefix}.ring0_addr`);
  const clearsHighBit = readText(handle, 'totem.clear_node_high_bit') === 'yes';
  const number = readNumber(handle, `${prefix}.nodeid`) ?? deriveNodeId(address ?? '', { clearsHighBit });
  if (number === undefined) return undefined;
  const id = nodeId(String(number));
  const name = findConfiguredName({ name: readText(handle, `${prefix}.name`), address });
  return {
    id,
    name: name ?? createPlaceholder(id),
    votes: readNumber(handle, `${prefix}.quorum_votes`) ?? 1,
  };
}

/** Numbers N of the keys `nodelist.node.N.…`, which may have gaps. */
function listPositions(handle: unknown): readonly number[] {
  const positions = new Set<number>();
  const iteration = [0];
  if (cmap().startIteration(handle, 'nodelist.node.', iteration) !== CS_OK) return [];
  const key = Buffer.alloc(KEY_SIZE);
  while (cmap().getNextKey(handle, iteration[0], key, [0], [0]) === CS_OK) {
    positions.add(Number(key.toString('latin1', 0, key.indexOf(0)).split('.')[2]));
  }
  cmap().endIteration(handle, iteration[0]);
  return [...positions].sort((left, right) => left - right);
}

function readNumber(handle: unknown, key: string): number | undefined {
  const value = [0];
  return cmap().getNumber(handle, key, value) === CS_OK ? value[0] : undefined;
}

function readFlag(handle: unknown, key: string): boolean {
  const value = [0];
  return cmap().getByte(handle, key, value) === CS_OK && value[0] !== 0;
}

function readText(handle: unknown, key: string): string | undefined {
  const value: [string | null] = [null];
  return cmap().getText(handle, key, value) === CS_OK ? (value[0] ?? undefined) : undefined;
}
