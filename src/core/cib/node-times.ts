/** The times of a node that the CIB does not have otherwise. The check of the node stores them, and `health/unsafe-times.ts` judges them. */

import { COUNT, optional, record, type TypeOf } from '../base/shape.ts';

export const NODE_TIMES = record(
  {
    /** These five are the fields of `CorosyncTimes`. */
    nodeCount: COUNT,
    tokenMs: COUNT,
    consensusMs: COUNT,
    quorumDeviceMs: COUNT,
    deviceTimeoutMs: COUNT,
    /** The watchdog timeout, only of a running `sbd` without disks. */
    watchdogMs: optional(COUNT),
  },
  { isOpen: true },
);

export type NodeTimes = TypeOf<typeof NODE_TIMES>;
