/** Messages between attribute managers. All are multicast, and all nodes apply them in the same order. */
import {
  BOOLEAN,
  COUNT,
  either,
  list,
  number,
  oneOf,
  optional,
  pair,
  record,
  TEXT,
  type TypeOf,
  text,
  variants,
} from '../base/shape.ts';
import type { Duration } from '../base/time.ts';
import type { NodeName } from '../model/names.ts';

/** The configuration can name nodes that do not exist, with any text. */
const NODE = text<NodeName>();
const DURATION = number<Duration>({ minimum: 0 });

const UPDATE = record({
  operation: oneOf('update', 'update-both', 'update-delay', 'delete'),
  /** One attribute, or all whose names match a regular expression. */
  names: either(record({ name: TEXT }), record({ pattern: TEXT })),
  /** Absent: every node that has a value. */
  node: optional(NODE),
  /** As requested: `value++` is evaluated when the update is applied, so that no count is lost. */
  value: optional(TEXT),
  /** The amount of `value+=-2`. It is added when the update is applied, and then `value` does not count. */
  amount: optional(number()),
  dampening: optional(DURATION),
  set: optional(TEXT),
  private: optional(BOOLEAN),
  utilization: optional(BOOLEAN),
  /** Identifies the client's request on the sender. */
  token: optional(COUNT),
});

/** A failed operation. It changes `fail-count-…` and `last-failure-…` once, however often it is reported. */
const FAILURE = record({
  node: NODE,
  /** `RESOURCE#OPERATION_INTERVAL`, as in the names of these attributes. */
  operation: TEXT,
  /** Unique for each failure. */
  failureId: TEXT,
  /** New value of the fail count, as in `AttributeUpdate`. Absent: the failure is not counted. */
  count: optional(TEXT),
  /** Time of the failure, in seconds since 1970. */
  epochSeconds: COUNT,
});

export const ATTRIBUTE_STATE = record({
  name: TEXT,
  set: optional(TEXT),
  private: BOOLEAN,
  utilization: BOOLEAN,
  dampening: DURATION,
  values: list(pair(NODE, TEXT)),
  /** The ids of the recorded failures in a `last-failure-…`, the latest last. */
  failures: list(pair(NODE, list(TEXT))),
});
export type AttributeState = TypeOf<typeof ATTRIBUTE_STATE>;

export const ATTRIBUTE_MESSAGE = variants('kind', {
  update: UPDATE,
  failure: FAILURE,
  /** Deletes all values of a node. */
  purge: record({ node: NODE }),
  /** Writes all values to the CIB now, without waiting for the end of their dampening. */
  refresh: record({ token: optional(COUNT) }),
  /** Starts a merge of the peers' tables: each group of peers with identical tables answers with one response. */
  'sync-request': record({
    /** Unique. A later request cancels a merge that is not complete. */
    syncId: TEXT,
  }),
  /** The table of a group of peers when the sync request arrived. */
  'sync-response': record({
    syncId: TEXT,
    /** The peers of the group. */
    syncedPeers: list(NODE),
    /** The table is that of a `pacemakerd` that has just started. Other tables are more recent. */
    isOutdated: optional(BOOLEAN),
    attributes: list(ATTRIBUTE_STATE),
  }),
});
export type AttributeMessage = TypeOf<typeof ATTRIBUTE_MESSAGE>;

type MessageOf<Kind extends AttributeMessage['kind']> = Extract<AttributeMessage, { readonly kind: Kind }>;
export type AttributeUpdate = MessageOf<'update'>;
export type AttributeFailure = MessageOf<'failure'>;
export type AttributeNodePurge = MessageOf<'purge'>;
export type AttributeSyncResponse = MessageOf<'sync-response'>;
