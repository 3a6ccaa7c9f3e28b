/** Suppose `pacemakerd` ends before its reply. The request may have taken effect, so only some requests are sent again. */
import { unreachable } from '../base/assert.ts';
import { idOf, walk } from '../xml/element.ts';
import type { CibRequest, ClientRequest } from './client.ts';

/** The error for the other requests. */
export const UNKNOWN_OUTCOME =
  'pacemakerd ended during the request, which may have been applied and cannot safely be repeated; check its result';

/** The error if the second attempt at a write fails. Its refusal would hide that the first one may have been applied. */
export const FAILED_REPETITION =
  'pacemakerd ended during the request, which may have been applied, and a second attempt has failed; check its result';

/** `packaging/run-in-pacemakerd.c` sets this variable for the second attempt at a command that has begun a write. */
export const REPETITION_VARIABLE = 'PCMK_repeats_write';

/** A `repeatable` write has, when sent twice, the effect and the reply of one. Any other write may be sent only `once`. */
export type Repetition = 'query' | 'repeatable' | 'once';

const CONTROLLER_QUERIES: ReadonlySet<string> = new Set([
  'dc',
  'members',
  'who-am-i',
  'quorum',
  'ping',
  'hint',
]);
const FENCER_QUERIES: ReadonlySet<string> = new Set([
  'devices',
  'query-device',
  'list-targets',
  'power-status',
  'history',
]);

const isIncrement = (value: string): boolean => /^[\w.:-]*\+[+=]/.test(value);

export function classifyRepetition(request: ClientRequest): Repetition {
  switch (request.kind) {
    case 'cib':
      if (request.operation === 'query') return 'query';
      return isRepeatableWrite(request) ? 'repeatable' : 'once';
    case 'attribute':
      if (request.operation === 'query') return 'query';
      return isIncrement(request.value ?? '') ? 'once' : 'repeatable';
    case 'controller':
      return CONTROLLER_QUERIES.has(request.operation) ? 'query' : 'once';
    case 'fencer':
      return FENCER_QUERIES.has(request.operation) ? 'query' : 'once';
    case 'events':
      return request.operation === 'query' ? 'query' : 'once';
    case 'reload':
    case 'run-job':
    case 'check':
      return 'once';
    case 'inspect':
    case 'list-ports':
    case 'connect':
    case 'log':
    case 'subscribe':
      return 'query';
    default:
      return unreachable(request);
  }
}

/** A second `replace` would undo the changes of other clients after the first, and a second `create` would be refused. */
function isRepeatableWrite({ operation, xpath, input }: CibRequest): boolean {
  // After the first call, an XPath can select another element, and a version can be too old.
  if (xpath !== undefined || input === undefined || input.name === 'cib') return false;
  if (operation === 'delete') return idOf(input) !== undefined;
  return operation === 'modify' && ![...walk(input)].some(({ attributes }) => attributes.some(isIncrement));
}
