/**
 * After a crash of the scheduler, the DC recovers nothing. The reader of the cluster's status can have the same bug, so this file reads
 * only the XML.
 */

import { attribute, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

/** A field of the DC's `node_state`: the error, if its last scheduler run has crashed. */
export const SCHEDULER_CRASH = 'scheduler_crash';

/** The kind of the problem, and the id of its weakness. */
export const CRASH_KIND = 'scheduler-crash';

export interface SchedulerCrash {
  readonly text: string;
  readonly details: string;
}

export function readSchedulerCrash(cib: XmlElement): SchedulerCrash | undefined {
  const states = childrenNamed(sectionOf(cib, 'status') ?? cib, 'node_state');
  const dcState = states.find(state => idOf(state) === attribute(cib, 'dc-uuid'));
  const error = dcState && attribute(dcState, SCHEDULER_CRASH);
  if (dcState === undefined || !error) return undefined;

  return {
    text: `The scheduler has crashed on ${attribute(dcState, 'uname')}, so nothing is recovered`,
    details: `If a change has caused this, take it back. The error: ${error}.`,
  };
}
