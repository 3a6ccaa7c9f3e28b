/**
 * The states of the jobs, in the status section. A *job* is the unit that a timer resource starts, and a *run* is one execution of it.
 * The DC copies the states from the event history (`events/jobs.ts`). The scheduler does not read them, and a change starts no transition.
 */

import { parseInteger } from '../base/integer.ts';
import { memoize } from '../base/memoize.ts';
import { type JobState, type JobStates, RUN_RESULTS } from '../model/jobs.ts';
import { attribute, element, type XmlElement } from '../xml/element.ts';
import { findNotesElement } from './healing-notes.ts';
import { readText } from './note-fields.ts';

export const JOB_STATES = 'job_states';

const formatJob = ([resource, { node, next, runningSince, last }]: readonly [string, JobState]): XmlElement =>
  element('job', {
    id: `job:${resource}`,
    resource,
    node,
    next,
    'running-since': runningSince,
    result: last?.result,
    'last-time': last?.time,
    'last-node': last?.node,
    reason: last?.reason,
  });

export const formatJobStates = (states: JobStates): XmlElement =>
  element(JOB_STATES, {}, [...states].map(formatJob));

function readJob(xml: XmlElement): JobState {
  const result = RUN_RESULTS.find(name => name === attribute(xml, 'result'));
  return {
    node: readText(xml, 'node'),
    next: parseInteger(attribute(xml, 'next')),
    runningSince: parseInteger(attribute(xml, 'running-since')),
    last: result && {
      result,
      time: parseInteger(attribute(xml, 'last-time')) ?? 0,
      node: readText(xml, 'last-node'),
      reason: attribute(xml, 'reason'),
    },
  };
}

const readJobs = memoize(
  (xml: XmlElement): JobStates => new Map(xml.children.map(job => [readText(job, 'resource'), readJob(job)])),
);

const NO_JOBS = element(JOB_STATES);

export const readJobStates = (cib: XmlElement | undefined): JobStates =>
  readJobs(findNotesElement(cib, JOB_STATES) ?? NO_JOBS);
