/** Suppose `pacemakerd` ends before its reply. The request may have taken effect, so only some requests are sent again. */
import { unreachable } from '../base/assert.ts';
import { idOf, walk } from '../xml/element.ts';
import type { CibRequest, ClientRequest } from './client.ts';

/** The error for the other requests. */
export const UNKNOWN_OUTCOME =
  'pacemakerd ended during the request, which may have been applied and cannot safely be repeated; check its result';

const CONTROLLER_QUERIES: ReadonlySet<string> = new Set([
  'dc',
  'members',
  'who-am-i',
  'quorum',
  'ping',
  'hint',
]);
const FENCER_QUERIES: ReadonlySet<string> = new Set(['devices', 'query-device', 'list-targets', 'history']);

const isIncrement = (value: string): boolean => /^[\w.:-]*\+[+=]/.test(value);

/** Whether two of these requests have the effect and the reply of one. */
export function isRepeatable(request: ClientRequest): boolean {
  switch (request.kind) {
    case 'cib':
      return isRepeatableCall(request);
    case 'attribute':
      return !isIncrement(request.value ?? '');
    case 'controller':
      return CONTROLLER_QUERIES.has(request.operation);
    case 'fencer':
      return FENCER_QUERIES.has(request.operation);
    case 'events':
      return request.operation === 'query';
    case 'subscribe':
      return true;
    default:
      return unreachable(request);
  }
}

/** A second `replace` would undo the changes of other clients after the first, and a second `create` would be refused. */
function isRepeatableCall({ operation, xpath, input }: CibRequest): boolean {
  if (operation === 'query') return true;
  // After the first call, an XPath can select another element, and a version can be too old.
  if (xpath !== undefined || input === undefined || input.name === 'cib') return false;
  if (operation === 'delete') return idOf(input) !== undefined;
  return operation === 'modify' && ![...walk(input)].some(({ attributes }) => attributes.some(isIncrement));
}
