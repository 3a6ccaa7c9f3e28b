/** The operation history of one resource on one node. */

import type { Place } from '../cib/note-fields.ts';
import { lastRecordId } from '../operation-history/format-record.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import type { OperationRecord } from '../operation-history/operation-record.ts';
import type { ClusterStatus } from './cluster-status.ts';

export const listRecordsAt = (
  { nodeHistories }: ClusterStatus,
  { resource, node }: Place,
): readonly OperationRecord[] => findResourceHistory(nodeHistories.get(node), resource)?.records ?? [];

export const findLastRecord = (status: ClusterStatus, place: Place): OperationRecord | undefined =>
  listRecordsAt(status, place).find(({ id }) => id === lastRecordId(place.resource));
