/** The DC copies the recorder's states of the jobs to the status. So they return after a restart of all nodes, or a merge of two CIBs. */

import { addDuration, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { findNotesElement } from '../../../cib/healing-notes.ts';
import { formatJobStates, JOB_STATES } from '../../../cib/job-states.ts';
import type { JobStates } from '../../../model/jobs.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import { element } from '../../../xml/element.ts';
import { type Turn, writeCib } from '../turn.ts';

/** A write that has not reached the CIB by then is repeated at the next step. */
const WRITE_TIME = seconds(1);

export const setJobStates = (turn: Turn, states: JobStates): void =>
  updateState(turn, {
    jobStates: { wanted: formatJobStates(states), written: undefined, retryAt: undefined },
  });

export function writeJobStates(turn: Turn): void {
  const { jobStates, cib, cibAgreed, dcState } = turn.state;
  if (jobStates === undefined || dcState === undefined || !cibAgreed) return;

  const { wanted, written, retryAt } = jobStates;
  const present = findNotesElement(cib, JOB_STATES);
  if (present !== undefined && present === written) return;
  if (present !== undefined && isEqualTree(present, wanted)) {
    updateState(turn, { jobStates: { ...jobStates, written: present } });
    return;
  }
  if (retryAt !== undefined && turn.env.now < retryAt) return;

  updateState(turn, { jobStates: { ...jobStates, retryAt: addDuration(turn.env.now, WRITE_TIME) } });
  const write =
    present === undefined
      ? ({ operation: 'modify', section: 'status', input: element('status', {}, [wanted]) } as const)
      : ({ operation: 'replace', xpath: `/cib/status/${JOB_STATES}`, input: wanted } as const);
  writeCib(turn, write, { kind: 'other' });
}
