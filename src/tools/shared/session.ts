/** The connection of a tool to the CIB or to the daemons. Errors end the tool with Pacemaker's message and exit code. */

import { hostname } from 'node:os';
import type { Connection } from '../../client/connection.ts';
import type { TimeLimits } from '../../client/lasting-connection.ts';
import { connectToCluster, type OpenResult, openConnection } from '../../client/open.ts';
import { refusalExitCode, refusalMessage } from '../../client/refusal.ts';
import { assert } from '../../core/base/assert.ts';
import { lookUp } from '../../core/base/table.ts';
import { seconds } from '../../core/base/time.ts';
import type { Problem } from '../../core/cib/call.ts';
import type { CibRequest, ClientReply, ClientRequest, Refusal } from '../../core/messages/client.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { parseInterval } from '../../core/model/interval.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { loadWriteContext } from '../../system/schema/schema-validator.ts';
import { type Invocation, OperationError, ToolError } from './tool.ts';

/** The name of the daemon in Pacemaker's message about a failed connection. */
export type Service = 'CIB' | 'controller' | 'cluster' | 'fencer' | 'attrd';

/** Long enough for every request except a fencing. */
const REQUEST_TIMEOUT = seconds(600);

export class Session {
  readonly #connection: Connection;
  readonly #writeError: Invocation['writeError'];
  readonly target: 'file' | 'cluster';
  #hasWarned = false;

  constructor(connection: Connection, target: 'file' | 'cluster', { writeError }: Invocation) {
    this.#writeError = writeError;
    this.#connection = connection;
    this.target = target;
  }

  /** Returns the reply, even if it is a refusal. */
  async request(request: ClientRequest): Promise<ClientReply> {
    const reply = await this.#connection.request(request);
    if (reply.ok && reply.provisional !== undefined && !this.#hasWarned) {
      this.#hasWarned = true;
      this.#writeError(`warning: ${reply.provisional}\n`);
    }
    return reply;
  }

  /** Returns the output of a request. A refusal ends the tool. */
  async requestOutput(request: ClientRequest): Promise<XmlElement | undefined> {
    const reply = await this.request(request);
    if (reply.ok) return reply.output;
    throw new RefusalError(reply);
  }

  /** Returns the complete CIB. */
  async queryCib(): Promise<XmlElement> {
    const cib = await this.requestOutput({ kind: 'cib', operation: 'query' });
    assert(cib !== undefined, 'the reply to a CIB query contains the CIB');
    return cib;
  }

  changeCib(request: Omit<CibRequest, 'kind'>): Promise<XmlElement | undefined> {
    return this.requestOutput({ kind: 'cib', ...request });
  }

  /** The node whose attributes `--node` selects. Like no name, `localhost` and `auto` stand for the local node. */
  async findAttributeNode(name: string | undefined, invocation: Invocation): Promise<string> {
    if (name !== undefined && !/^(?:localhost|auto)$/i.test(name)) return name;
    const {
      OCF_RESKEY_CRM_meta_container_attribute_target: target,
      OCF_RESKEY_CRM_meta_physical_host: host,
    } = invocation.environment;
    return target?.toLowerCase() === 'host' && host !== undefined ? host : this.findLocalNode(invocation);
  }

  /** The node for which an agent has called the tool, otherwise the local node. */
  async findLocalNode({ environment }: Invocation): Promise<string> {
    const agentNode = environment.OCF_RESKEY_CRM_meta_on_node;
    if (agentNode !== undefined) return agentNode;
    if (this.target === 'file') return hostname();
    const reply = await this.requestOutput({ kind: 'controller', operation: 'who-am-i' });
    return (reply === undefined ? undefined : attribute(reply, 'node')) ?? hostname();
  }

  close(): void {
    this.#connection.close();
  }
}

/** A line about an error in an invalid configuration. */
export function formatProblem({ element, tag, message }: Problem): string {
  const location = element === undefined ? (tag ?? 'cib') : `${tag ?? 'element'} ${element}`;
  return `  ${location}: ${message}`;
}

/** Limits all waits for `pacemakerd` to the value of `--timeout`, from now on. With 0 or an invalid value, the defaults apply. */
export function withDeadline(invocation: Invocation, timeout: string | undefined): Invocation {
  const duration = timeout === undefined ? undefined : parseInterval(timeout);
  return duration ? { ...invocation, deadline: performance.now() + duration } : invocation;
}

/** Calls a function with a connection to the CIB: to the file that the environment selects, or to the cluster. */
export async function withCib<T>(
  name: string,
  invocation: Invocation,
  use: (session: Session) => Promise<T>,
): Promise<T> {
  const { environment, connection, deadline } = invocation;
  if (connection !== undefined) return use(new Session(connection, 'cluster', invocation));
  const opened = await openConnection({
    environment,
    name,
    timeout: REQUEST_TIMEOUT,
    deadline,
    reportWait: () => reportWait(name, invocation),
    loadWriteContext: loadWriteContext,
  });
  return withSession(opened, 'CIB', invocation, use);
}

/** Calls a function with a connection to the cluster, even if the environment selects a CIB file. */
export async function withCluster<T>(
  name: string,
  invocation: Invocation,
  service: Service,
  use: (session: Session) => Promise<T>,
  limits: TimeLimits = { timeout: REQUEST_TIMEOUT },
): Promise<T> {
  const { environment, connection, deadline } = invocation;
  if (connection !== undefined) return use(new Session(connection, 'cluster', invocation));
  return withSession(
    await connectToCluster({
      environment,
      name,
      deadline,
      reportWait: () => reportWait(name, invocation),
      ...limits,
    }),
    service,
    invocation,
    use,
  );
}

/** Only on a terminal, because agents parse both streams of a tool. */
function reportWait(name: string, { findErrorColumns, writeError }: Invocation): void {
  if (findErrorColumns?.() !== undefined) writeError(`${name}: waiting for pacemakerd to restart\n`);
}

async function withSession<T>(
  opened: OpenResult,
  service: Service,
  invocation: Invocation,
  use: (session: Session) => Promise<T>,
): Promise<T> {
  if (!opened.ok) throw connectionError(opened, service);
  const session = new Session(opened.connection, opened.target, invocation);
  try {
    return await use(session);
  } finally {
    session.close();
  }
}

/** The tool cannot reach the cluster or read the CIB file. */
export class ConnectionError extends ToolError {}

/** Pacemaker's message for a failed connection, followed by the place and the remedy. */
function connectionError(
  { target, error, message }: Extract<OpenResult, { readonly ok: false }>,
  service: Service,
): ToolError {
  const [exit, reason] =
    target === 'cluster'
      ? (['disconnected', lookUp(CLUSTER_ERRORS, error) ?? refusalMessage('not-connected')] as const)
      : FILE_ERRORS[error === 'ENOENT' ? 'ENOENT' : 'invalid'];
  return new ConnectionError(exit, `Could not connect to the ${service}: ${reason} (${message})`);
}

const CLUSTER_ERRORS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'Connection refused',
  EACCES: 'Permission denied',
};

const FILE_ERRORS: Readonly<Record<'ENOENT' | 'invalid', readonly [exit: ExitCode, reason: string]>> = {
  ENOENT: ['no-such-object', refusalMessage('no-such-object')],
  invalid: ['config', refusalMessage('schema')],
};

/** The cluster or the CIB file has refused a request. */
export class RefusalError extends OperationError {
  readonly kind: Refusal;
  /** The message of the reply. */
  readonly reason: string;

  constructor({ refusal, message, problems = [] }: Extract<ClientReply, { readonly ok: false }>) {
    super(refusalExitCode(refusal), refusalMessage(refusal, message), problems.map(formatProblem));
    this.kind = refusal;
    this.reason = message;
  }
}
