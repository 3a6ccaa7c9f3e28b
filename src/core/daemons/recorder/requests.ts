/** The requests of clients: those for the record, and those that it has an event for. */

import { mayWriteAnything } from '../../cib/access/permissions.ts';
import { selectReadablePart } from '../../cib/access/read-access.ts';
import { canWriteSection } from '../../cib/access/write-access.ts';
import type { ClusterEvent, EventOfKind } from '../../events/event.ts';
import type { ClientIdentity, ClientReply, ClientRequest, EventsRequest } from '../../messages/client.ts';
import { encodeEvents, hideInEvent } from '../../messages/recorder.ts';
import { withAttribute, withChildren, type XmlElement } from '../../xml/element.ts';
import { DENIED, userOf } from '../client-access.ts';
import { hostNow } from '../host-clock.ts';
import { reportFact, type Turn, toPrintableLine } from './state.ts';

const MAX_TEXT_LENGTH = 1000;
const MAX_SUBJECTS = 200;

type Request = Pick<EventOfKind<'request'>, 'text' | 'subjects'> &
  Partial<Pick<EventOfKind<'request'>, 'details' | 'hasFailed'>>;

/** Returns the events of the record, or adds the event for a request that a client reports. */
export function answerRequest(turn: Turn, identity: ClientIdentity, body: EventsRequest): ClientReply {
  const { cib, record, outbox } = turn.state;
  if (cib === undefined)
    return { ok: false, refusal: 'not-connected', message: 'The CIB has not been read yet' };

  const user = userOf(identity);

  if (body.operation === 'add-request') {
    if (!mayWriteAnything(cib, user, hostNow(turn.env))) return DENIED;
    reportRequest(turn, identity, body);
    return { ok: true };
  }

  // Events name any object, so a reader needs the whole CIB.
  if (selectReadablePart(cib, user, hostNow(turn.env)) !== cib) return DENIED;

  // The output of an agent can have any secret. It is for users who may configure resources, and can thus run programs as root.
  const seesOutputs = canWriteSection(cib, 'resources', user, hostNow(turn.env));
  const { from = 0 } = body;
  const encodeVisible = (events: readonly ClusterEvent[]): XmlElement => {
    const requested = events.filter(({ order }) => order >= from);
    return encodeEvents(
      seesOutputs ? requested : requested.filter(({ kind }) => kind !== 'output').map(hideInEvent),
    );
  };

  // The events of the outbox are in a child element, because their orders are not final.
  const waiting = outbox?.events ?? [];
  const output = withChildren(encodeVisible(record.events), [encodeVisible(waiting)]);

  // The DC adds these two kinds after its work, and a client that reports a downtime need not wait for them.
  const isComplete = waiting.every(({ kind }) => kind === 'input' || kind === 'settled');
  return { ok: true, output: withAttribute(output, 'complete', String(isComplete)) };
}

function reportRequest(
  turn: Turn,
  { user, sudoUser, name = 'unknown' }: ClientIdentity,
  request: Request,
): void {
  reportFact(turn, {
    kind: 'request',
    user: sudoUser ?? user,
    client: toPrintableLine(name),
    node: turn.env.node.name,
    text: toPrintableLine(request.text, MAX_TEXT_LENGTH),
    details: toPrintableLine(request.details ?? '', MAX_TEXT_LENGTH),
    subjects: request.subjects.slice(0, MAX_SUBJECTS).map(subject => toPrintableLine(subject)),
    ...(request.hasFailed && { hasFailed: true }),
  });
}

/** Records a request that its daemon has not refused. A change of the configuration has an event of its own. */
export function observeRequest(turn: Turn, identity: ClientIdentity, body: ClientRequest): void {
  // The web server adds its requests itself, with their reason.
  const request = identity.name === 'pacemaker-web' ? undefined : describeRequest(body, turn.env.node.name);
  if (request !== undefined) reportRequest(turn, identity, request);
}

/** The object of the sentence "root requested …", and its subjects. A request that does not act on a service or a node has none. */
function describeRequest(body: ClientRequest, localNode: string): Request | undefined {
  if (body.kind === 'attribute') {
    const { operation, name = '', value, node = localNode } = body;
    if (!/^(?:standby|maintenance|terminate)$/.test(name) || operation === 'query') return undefined;

    const change = operation === 'delete' ? `the deletion of ${name}` : `${name}=${value}`;
    return { text: `${change} for ${node}`, subjects: [node] };
  }
  if (body.kind === 'run-job') return { text: `a run of ${body.resource}`, subjects: [body.resource] };
  if (body.kind !== 'controller' && body.kind !== 'fencer') return undefined;
  switch (body.operation) {
    case 'refresh': {
      const { resource, node, failuresOnly } = body;
      const place = node === undefined ? '' : ` on ${node}`;
      const text = `a ${failuresOnly ? 'cleanup' : 'refresh'} of ${resource ?? 'all resources'}${place}`;
      return { text, subjects: [resource ?? [], node ?? []].flat() };
    }
    case 'fail':
      return { text: `a failure of ${body.resource} on ${body.node}`, subjects: [body.resource, body.node] };
    case 'remove-node':
      return { text: `the removal of ${body.node}`, subjects: [body.node] };
    case 'shut-down':
      return { text: `the shutdown of ${body.node ?? localNode}`, subjects: [body.node ?? localNode] };
    case 'fence':
      return { text: `the fencing of ${body.target} (${body.action})`, subjects: [body.target] };
    case 'confirm':
      return { text: `that ${body.target} counts as fenced`, subjects: [body.target] };
    default:
      return undefined;
  }
}
