/** The timeouts in corosync.conf, with the defaults of corosync.conf(5) and corosync-qdevice(8). */
import { parseInteger } from '../base/integer.ts';
import { readNodes } from './configuration.ts';
import { findValue, type Section } from './document.ts';
import { hasQuorumDevice } from './quorum-device.ts';

export interface CorosyncTimes {
  readonly nodeCount: number;
  /** The token timeout, with the coefficient for the number of nodes. */
  readonly tokenMs: number;
  readonly consensusMs: number;
  /** `sync_timeout` of the quorum device; 0 without one. */
  readonly quorumDeviceMs: number;
  /** Its `timeout`; 0 without one. */
  readonly deviceTimeoutMs: number;
  /** Each of two nodes has quorum alone. */
  readonly isTwoNode: boolean;
}

export const DEFAULT_DEVICE_TIMES = { deviceTimeoutMs: 10_000, quorumDeviceMs: 30_000 } as const;

export function readCorosyncTimes(document: Section): CorosyncTimes {
  const read = (path: string, defaultValue: number): number =>
    parseInteger(findValue(document, path) ?? '') ?? defaultValue;
  const nodeCount = readNodes(document).length;
  const tokenMs =
    read('totem.token', 3000) + Math.max(nodeCount - 2, 0) * read('totem.token_coefficient', 650);
  const hasDevice = hasQuorumDevice(document);
  return {
    nodeCount,
    tokenMs,
    consensusMs: read('totem.consensus', Math.floor(1.2 * tokenMs)),
    quorumDeviceMs: hasDevice ? read('quorum.device.sync_timeout', DEFAULT_DEVICE_TIMES.quorumDeviceMs) : 0,
    deviceTimeoutMs: hasDevice ? read('quorum.device.timeout', DEFAULT_DEVICE_TIMES.deviceTimeoutMs) : 0,
    isTwoNode: nodeCount === 2 && !hasDevice && read('quorum.two_node', 0) !== 0,
  };
}

/** The longest time from the loss of a node until the server of the quorum device drops it, and votes for the others. */
export const getVoteTime = (deviceTimeoutMs: number): number => (12 * deviceTimeoutMs) / 10;
