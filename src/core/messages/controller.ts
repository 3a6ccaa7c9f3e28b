/**
 * Messages between controllers. Each kind is a `crm_task` of Pacemaker. A controller ignores messages of a DC that is
 * not its DC when they arrive.
 */
import {
  BOOLEAN,
  COUNT,
  dictionary,
  list,
  number,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
  text,
  VERSION,
  variants,
} from '../base/shape.ts';
import { type Duration, seconds } from '../base/time.ts';
import { CIB_VERSION } from '../cib/version.ts';
import { LOAD_REPORT } from '../cluster/load.ts';
import type { NodeId, NodeName, ResourceId } from '../model/names.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { GRAPH_RESOURCE } from '../transition/graph.ts';

const NODE = text<NodeName>();
const NODE_ID = text<NodeId>();
const RESOURCE = text<ResourceId>();

/** Identifies the client's request on the node that received it. `run` is different after each restart of that node. */
const PING_REFERENCE = record({ run: COUNT, client: COUNT, request: COUNT });
export type PingReference = TypeOf<typeof PING_REFERENCE>;

/** `lost`: the action did not run, or its result is unknown. It does not count as a failure of the resource. */
const ORDER_OUTCOME = variants('kind', {
  ended: record({ status: oneOf(...Object.values(EXECUTION)), exitStatus: COUNT }),
  lost: record({ reason: TEXT }),
});
export type OrderOutcome = TypeOf<typeof ORDER_OUTCOME>;

/** A resource action of the transition graph, ordered from a node. */
const RESOURCE_ORDER = record({
  /** `ACTION:TRANSITION:EXPECTED-STATUS:DC-RUN`. */
  transitionKey: TEXT,
  /** start, stop, monitor …; the controller itself performs `cancel` and `delete`. */
  operation: TEXT,
  operationKey: TEXT,
  /** The receiver, or a remote node that is connected to it. */
  node: record({ name: NODE, id: NODE_ID }),
  resource: GRAPH_RESOURCE,
  /** Instance attributes and `CRM_meta_*`. */
  attributes: dictionary(TEXT),
});
export type ResourceOrder = TypeOf<typeof RESOURCE_ORDER>;

const QUEUED_ORDER = record({
  order: RESOURCE_ORDER,
  /** Orders with a lower rank start first. */
  rank: COUNT,
  /** Other actions wait for the result. */
  isAwaited: BOOLEAN,
});
export type QueuedOrder = TypeOf<typeof QUEUED_ORDER>;

/** With these parameters a service was started on a remote node. */
const SERVICE_PARAMETERS = record({ node: NODE, resource: TEXT, parameters: dictionary(TEXT) });
export type ServiceParameters = TypeOf<typeof SERVICE_PARAMETERS>;

/** A node returns the queued orders that it has not started within this time. */
export const MAX_QUEUE_TIME = seconds(60);
/** Longest wait of a result for further ones. */
export const MAX_RESULT_DELAY = seconds(10);

export const CONTROLLER_MESSAGE = variants('kind', {
  /** A candidate for DC. All nodes compare only the values in these messages, so that they get the same result. */
  vote: record({
    round: COUNT,
    featureSet: VERSION,
    uptime: number<Duration>({ minimum: 0 }),
    /** The sender declines to be the DC after internal errors. */
    declines: optional(BOOLEAN),
  }),
  'no-vote': record({ owner: NODE, round: COUNT }),
  /** Requests an offer. To all: the sender has no DC. To the DC: the sender has lost its executor. */
  join_announce: record({}),
  /** From the DC, which also announces itself by this. A higher `join` cancels earlier ones. */
  join_offer: record({ join: COUNT, featureSet: VERSION }),
  join_request: record({ join: COUNT, featureSet: VERSION, cib: CIB_VERSION }),
  join_ack_nack: record({ join: COUNT, accepted: BOOLEAN, reason: optional(TEXT) }),
  /** To the DC: the node's history in the CIB is up to date, its executor works, and it runs these orders (`owns-actions`). */
  join_confirm: record({ join: COUNT, incarnation: TEXT, running: list(RESOURCE_ORDER) }),
  /** To the DC: the load of the sender, which limits the actions that it gets. */
  throttle: LOAD_REPORT,
  /** To the DC: requests the shutdown of the sender. */
  req_shutdown: record({}),
  /** From the DC: no resource is active on the node any more, it can stop. */
  do_shutdown: record({}),
  /** From the DC: orders a resource action on the node. */
  lrm_invoke: record({ order: RESOURCE_ORDER }),
  /** From the DC: orders that the DC has counted and that start at once, and those for the queue of the node. */
  lrm_invoke_all: record({ orders: list(RESOURCE_ORDER), queued: list(QUEUED_ORDER) }),
  /** From the DC: the node returns its queued orders. */
  lrm_recall: record({}),
  /** To the DC: queued orders that have not started, and will not. `isRecalled`: this answers `lrm_recall`. */
  lrm_returned: record({ transitionKeys: list(TEXT), isRecalled: BOOLEAN }),
  /** To the DC: the outcome of an order that is not recorded in the CIB. */
  lrm_ack: record({ transitionKey: TEXT, outcome: ORDER_OUTCOME }),
  /** To all that can become the next holder (`keeps-parameters`). */
  lrm_parameters: record({ services: list(SERVICE_PARAMETERS) }),
  /** Deletes the resource's history on the node, so that it is probed again. `node`: a remote node of the receiver. */
  lrm_delete: record({ resource: RESOURCE, node: optional(NODE), transitionKey: optional(TEXT) }),
  /** Deletes the record of the resource's last failure on the node. */
  clear_failcount: record({ resource: RESOURCE, node: optional(NODE) }),
  /** To a node: starts its shutdown, like a local request. */
  start_shutdown: record({}),
  /** Records a failure of the resource on the node, like a failed monitor. */
  lrm_fail: record({ resource: RESOURCE, node: optional(NODE) }),
  rm_node_cache: record({ node: NODE, id: optional(NODE_ID) }),
  /** Requests the state of the controller, for a client of the sender. */
  ping: record({ reference: PING_REFERENCE }),
  'ping-response': record({ reference: PING_REFERENCE, state: TEXT }),
});
export type ControllerMessage = TypeOf<typeof CONTROLLER_MESSAGE>;
