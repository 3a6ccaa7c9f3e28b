/**
 * Requests of clients (commands, the shell, the web server, agents) to `pacemakerd`, and the replies. On the client
 * socket each is one line of JSON, with XML elements as text.
 */

import { type Failure, failWith } from '../base/failure.ts';
import {
  BOOLEAN,
  COUNT,
  list,
  name,
  number,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
  text,
  variants,
} from '../base/shape.ts';
import type { Duration } from '../base/time.ts';
import { CIB_CALL, type Problem } from '../cib/call.ts';
import type { NodeName, ResourceId } from '../model/names.ts';
import { ELEMENT, type XmlElement } from '../xml/element.ts';
import { CANDIDATES, QUESTIONS } from './inspection.ts';
import { PORTS, type TaskKind } from './node-tasks.ts';

/** An account of the operating system. */
export const USER = record({ user: TEXT, groups: list(TEXT) });
export type User = TypeOf<typeof USER>;

/** Credentials of the client's process, from the kernel. ACLs use `user` and `groups`. */
export const CLIENT_IDENTITY = USER.extend({
  pid: optional(COUNT),
  /** Name sent by the client, for logs and for `origin` in the history: crm_resource, crm_mon … */
  name: optional(TEXT),
  /** The person who has become root, for the event history. It has no effect on permissions. */
  sudoUser: optional(TEXT),
});
export type ClientIdentity = TypeOf<typeof CLIENT_IDENTITY>;

/** Adds the client's variable `SUDO_USER`. Only root may name a person: another account could blame a colleague. */
export const addSudoUser = (identity: ClientIdentity, sudoUser: unknown): ClientIdentity =>
  identity.user === 'root' && typeof sudoUser === 'string' && /^[\p{L}\p{N}_.@$\\ -]{1,256}$/u.test(sudoUser)
    ? { ...identity, sudoUser }
    : identity;

export const CIB_REQUEST = CIB_CALL.extend({
  /** Use the local copy of the CIB, even if the peers have not agreed on it. */
  local: optional(BOOLEAN),
});

const NODE = name<NodeName>();
const RESOURCE = text<ResourceId>();
const DURATION = number<Duration>({ minimum: 0 });

const ATTRIBUTE_REQUEST = record({
  operation: oneOf('update', 'update-both', 'update-delay', 'delete', 'query', 'refresh'),
  name: optional(TEXT),
  /** Regular expression of names, instead of `name`. */
  pattern: optional(TEXT),
  /** `value++`, `value+=5` and `++` add to the present value. */
  value: optional(TEXT),
  /** Default: the local node. `all`: every node that has a value. */
  node: optional(name<NodeName | 'all'>()),
  dampening: optional(DURATION),
  set: optional(TEXT),
  /** Properties of a new attribute. An existing one keeps its own. */
  private: optional(BOOLEAN),
  utilization: optional(BOOLEAN),
});

/**
 * The replies to `ping`, `dc`, `members`, `who-am-i` and `quorum` have the same element, for the local node:
 * `<controller node="NAME" id="ID" state="S_IDLE" dc="NAME" quorate="true">` with a child
 * `<node id="ID" name="NAME" state="member|lost"/>` for each present or former member. Without a DC there is no `dc`.
 * The reply to a `ping` of another node has only that node's name and state.
 */
const CONTROLLER_REQUEST = variants('operation', {
  dc: record({}),
  members: record({}),
  'who-am-i': record({}),
  quorum: record({}),
  ping: record({ node: optional(NODE) }),
  /** Deletes the history of a resource (default: all) on a node (default: all), so that it is probed again. */
  refresh: record({
    resource: optional(RESOURCE),
    node: optional(NODE),
    /** Only for failed resources (`crm_resource --cleanup`), optionally only for this operation and interval. */
    failuresOnly: optional(BOOLEAN),
    failedOperation: optional(TEXT),
    interval: optional(DURATION),
  }),
  /** Records a failure of the resource on the node, like a failed monitor. */
  fail: record({ resource: RESOURCE, node: NODE }),
  /** With `early-monitor`, runs the recurring monitor of the resource on the client's host now. */
  hint: record({ resource: RESOURCE }),
  'remove-node': record({ node: NODE }),
  'shut-down': record({ node: optional(NODE) }),
});

export const FENCING_ACTION = oneOf('on', 'off', 'reboot');
export type FencingAction = TypeOf<typeof FENCING_ACTION>;

const FENCER_REQUEST = variants('operation', {
  fence: record({
    target: NODE,
    action: FENCING_ACTION,
    timeout: optional(DURATION),
    /** Negative: no delay at all. */
    delay: optional(number<Duration>()),
    /** No new fencing if the same one succeeded within this time. */
    tolerance: optional(DURATION),
  }),
  /** An administrator confirms that the node is down. */
  confirm: record({ target: NODE }),
  devices: record({ target: optional(NODE), timeout: optional(DURATION) }),
  'query-device': record({ device: TEXT, timeout: optional(DURATION) }),
  /** The reply has `<targets><target name/>…`. */
  'list-targets': record({ device: TEXT, timeout: optional(DURATION) }),
  /** The reply has `<power state reason/>`: see `fencer/power-status.ts`. */
  'power-status': record({ device: TEXT, target: NODE }),
  'register-device': record({ device: ELEMENT }),
  'remove-device': record({ device: TEXT }),
  'register-level': record({ level: ELEMENT }),
  'remove-level': record({ level: ELEMENT }),
  history: record({ target: optional(NODE) }),
  'clear-history': record({ target: optional(NODE) }),
});

const EVENTS_REQUEST = variants('operation', {
  /** The events from this order on. A notification of the topic `events` has in `from` that of the first new one. */
  query: record({ from: optional(COUNT) }),
  /** Records the next request of the user, and its reason; or that it has failed. */
  'add-request': record({ text: TEXT, details: TEXT, subjects: list(TEXT), hasFailed: optional(BOOLEAN) }),
});

const TOPIC = oneOf('cib', 'attributes', 'fencing', 'membership', 'transition', 'events');
export type Topic = TypeOf<typeof TOPIC>;

/** Every request of a client. `parseClientRequest` checks it whole, before a daemon gets it. */
const CLIENT_REQUEST = variants('kind', {
  cib: CIB_REQUEST,
  attribute: ATTRIBUTE_REQUEST,
  controller: CONTROLLER_REQUEST,
  fencer: FENCER_REQUEST,
  events: EVENTS_REQUEST,
  /** The log of a primitive on a node. `node-tasks.ts` has the element of the reply. */
  log: record({ resource: name<ResourceId>(), node: NODE }),
  /** Runs `ExecReload=` of the unit of a primitive on a node. The reply follows its end. */
  reload: record({ resource: name<ResourceId>(), node: NODE }),
  /** Starts the job of a timer that is active on the node. The reply follows the begin of the run. */
  'run-job': record({ resource: name<ResourceId>(), node: NODE }),
  /** Runs the check of a host. The reply follows its end. */
  check: record({ node: NODE }),
  /** Looks for the harms that a change would do on a cluster node, and runs its tests there. */
  inspect: record({ node: NODE, candidates: CANDIDATES, questions: optional(QUESTIONS) }),
  /** The ports on which a primitive listens on a cluster node. */
  'list-ports': record({ resource: name<ResourceId>(), node: NODE }),
  /** Lets a cluster node connect to these ports of the address that the primitive manages. */
  connect: record({ resource: name<ResourceId>(), node: NODE, ports: PORTS }),
  subscribe: record({ topics: list(TOPIC) }),
});
export type ClientRequest = TypeOf<typeof CLIENT_REQUEST>;

type RequestOf<Kind extends ClientRequest['kind']> = Extract<ClientRequest, { readonly kind: Kind }>;
export type CibRequest = RequestOf<'cib'>;
export type AttributeRequest = RequestOf<'attribute'>;
export type ControllerRequest = RequestOf<'controller'>;
export type EventsRequest = RequestOf<'events'>;
export type FencerRequest = RequestOf<'fencer'>;
export type TaskRequest = RequestOf<TaskKind>;

/**
 * Longer requests are refused. A configuration of this length has some 30,000 resources, and each step of its processing
 * stops all other work of `pacemakerd` for about a second.
 */
const MAX_REQUEST_LENGTH = 8 * 1024 * 1024;

/** Both sides check the encoded request: the client so that it does not send it for nothing. */
export const findLengthProblem = (line: string): string | undefined =>
  line.length <= MAX_REQUEST_LENGTH
    ? undefined
    : `The request has ${line.length} characters; the limit is ${MAX_REQUEST_LENGTH}. Make the change in several steps`;

type ParsedRequest = { readonly ok: true; readonly request: ClientRequest } | Failure;

/** Checks the decoded JSON of a client's request. */
export function parseClientRequest(value: unknown): ParsedRequest {
  const problem = CLIENT_REQUEST.check(value);
  return problem === undefined
    ? { ok: true, request: value as ClientRequest }
    : failWith(`the request is invalid: ${problem.replace(/^[. ]/, '')}`);
}

/** Reason for a failed request. Each is a return code of Pacemaker; `tools` convert it to an exit status. */
export type Refusal =
  | 'no-such-object'
  | 'exists'
  | 'invalid'
  | 'schema'
  | 'denied'
  | 'old-data'
  | 'diff-failed'
  | 'diff-resync'
  | 'no-dc'
  | 'no-quorum'
  | 'timeout'
  | 'not-connected'
  | 'no-device'
  | 'failed'
  | 'unsupported';

export type ClientReply =
  | {
      readonly ok: true;
      readonly output?: XmlElement;
      /** A warning: the write is applied but not confirmed, so the CIB of other nodes can replace it. */
      readonly provisional?: string;
    }
  | {
      readonly ok: false;
      readonly refusal: Refusal;
      readonly message: string;
      /** The write has changed the CIB, but cannot be saved or confirmed. */
      readonly isApplied?: true;
      readonly output?: XmlElement;
      /** Errors in an invalid CIB. */
      readonly problems?: readonly Problem[];
    };

/** Sent to clients that have subscribed to the topic. For `cib` the body is a patchset, but
 * only for root and hacluster. */
export interface Notification {
  readonly topic: Topic;
  readonly body: XmlElement;
}
