/** For tests: a CIB with the states of jobs. */
import { formatJobStates } from '../../../src/core/cib/job-states.ts';
import type { JobState } from '../../../src/core/model/jobs.ts';
import { withChildren, type XmlElement } from '../../../src/core/xml/element.ts';

export function withJob(cib: XmlElement, timer: string, state: Partial<JobState>): XmlElement {
  const states = formatJobStates(new Map([[timer, state as JobState]]));
  return withChildren(
    cib,
    cib.children.map(part =>
      part.name === 'status' ? withChildren(part, [...part.children, states]) : part,
    ),
  );
}
