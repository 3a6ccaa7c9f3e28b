/** The state of a URL check, as attributes of `lrm_resource`. The scheduler does not read them, and a change starts no transition. */

import { parseInteger } from '../base/integer.ts';
import { CHECK_STATES, type CheckNote } from '../model/url-check.ts';
import { type AttributeValues, attribute, type XmlElement } from '../xml/element.ts';
import type { Place } from './note-fields.ts';

export const formatCheckNote = ({ state, call, reason, since }: CheckNote): AttributeValues => ({
  check: state,
  'check-call': call,
  'check-reason': reason,
  'check-since': since,
});

export function readCheckNote(history: XmlElement | undefined): CheckNote | undefined {
  const text = history && attribute(history, 'check');
  const state = text === undefined ? undefined : CHECK_STATES.find(name => name === text);
  if (history === undefined || state === undefined) return undefined;
  const call = parseInteger(attribute(history, 'check-call'));
  const reason = attribute(history, 'check-reason');
  const since = parseInteger(attribute(history, 'check-since'));
  return {
    state,
    ...(call !== undefined && { call }),
    ...(reason !== undefined && { reason }),
    ...(since !== undefined && { since }),
  };
}

export const formatNotServing = ({ resource, node }: Place, note: CheckNote | undefined): string =>
  `${resource} is not serving on ${node}: ${note?.reason ?? 'its check fails'}`;
