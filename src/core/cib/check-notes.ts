/** The state of a URL check, as attributes of `lrm_resource`. The scheduler does not read them, and a change starts no transition. */

import { parseInteger } from '../base/integer.ts';
import { CHECK_STATES, type CheckNote } from '../model/url-check.ts';
import { type AttributeValues, attribute, type XmlElement } from '../xml/element.ts';
import type { Place } from './note-fields.ts';

export const formatCheckNote = (note: CheckNote): AttributeValues => ({
  check: note.state,
  'check-call': note.call,
  'check-reason': note.reason,
  'check-since': note.since,
  'check-away': note.awayMs,
  'check-unsteady': note.isUnsteady && 'true',
});

export function readCheckNote(history: XmlElement | undefined): CheckNote | undefined {
  const text = history && attribute(history, 'check');
  const state = text === undefined ? undefined : CHECK_STATES.find(name => name === text);
  if (history === undefined || state === undefined) return undefined;
  const call = parseInteger(attribute(history, 'check-call'));
  const reason = attribute(history, 'check-reason');
  const since = parseInteger(attribute(history, 'check-since'));
  const awayMs = parseInteger(attribute(history, 'check-away'));
  return {
    state,
    ...(call !== undefined && { call }),
    ...(reason !== undefined && { reason }),
    ...(since !== undefined && { since }),
    ...(awayMs !== undefined && { awayMs }),
    ...(attribute(history, 'check-unsteady') === 'true' && { isUnsteady: true }),
  };
}

export const formatNotServing = ({ resource, node }: Place, note: CheckNote | undefined): string =>
  `${resource} is not serving on ${node}: ${note?.reason ?? 'its check fails'}`;
