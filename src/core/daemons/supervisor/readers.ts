/**
 * A member of haclient that may write nothing in a cluster with the limit gets only answers. The daemons check a request by its changes of
 * the CIB, and some requests have none: a private attribute can decide which copy of a database is promoted.
 */

import { unreachable } from '../../base/assert.ts';
import type { Instant } from '../../base/time.ts';
import { explainLimit } from '../../cib/access/limit.ts';
import { TRIAL } from '../../cib/call.ts';
import type { ClientIdentity, ClientReply, ClientRequest } from '../../messages/client.ts';
import type { XmlElement } from '../../xml/element.ts';
import { userOf } from '../client-access.ts';

const CONTROLLER_QUERIES: ReadonlySet<string> = new Set(['dc', 'members', 'who-am-i', 'quorum', 'ping']);
/** The other queries test one device, and their results decide which node fences with it. */
const FENCER_QUERIES: ReadonlySet<string> = new Set(['devices', 'history']);

function isForReaders(request: ClientRequest): boolean {
  switch (request.kind) {
    case 'cib':
      return request.operation === 'query' && request.input?.name !== TRIAL;
    case 'attribute':
    case 'events':
      return request.operation === 'query';
    case 'controller':
      return CONTROLLER_QUERIES.has(request.operation);
    case 'fencer':
      return FENCER_QUERIES.has(request.operation);
    case 'subscribe':
      return true;
    case 'log':
    case 'reload':
    case 'run-job':
    case 'check':
    case 'inspect':
    case 'list-ports':
    case 'connect':
      return false;
    default:
      return unreachable(request);
  }
}

export function refuseReader(
  cib: XmlElement | undefined,
  identity: ClientIdentity,
  request: ClientRequest,
  now: Instant,
): ClientReply | undefined {
  if (cib === undefined || isForReaders(request)) return undefined;
  const reason = explainLimit(cib, userOf(identity), now);
  if (reason === undefined) return undefined;
  return { ok: false, refusal: 'denied', message: `Permission denied: ${reason}` };
}
