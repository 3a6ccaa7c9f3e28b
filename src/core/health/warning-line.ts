/** The texts for the line of `crm_mon -s`. */

import type { LineProblems } from '../report/status/simple-status.ts';
import { WAITING_COMMITS } from './database-problems.ts';
import type { Overview } from './overview.ts';
import { type Problem, selectWarnings } from './problems.ts';
import { formatDownServices, listDownServices } from './summary.ts';

const OUTAGE_KINDS: readonly Problem['kind'][] = ['not-running', 'unstable'];

export function listLineProblems(overview: Overview): LineProblems {
  const services = listDownServices(overview);
  const named = new Set(services.map(({ id }) => id));
  // The line has the outages first, and the offline nodes in the words of Pacemaker.
  const isInLine = ({ kind, subject }: Problem): boolean =>
    kind === 'node-offline' || (OUTAGE_KINDS.includes(kind) && named.has(subject));
  const problems = selectWarnings(overview.problems).filter(problem => !isInLine(problem));

  const stalled = problems
    .filter(({ cause }) => cause === WAITING_COMMITS)
    .map(({ subject }) => `${subject} is down for writes`);
  const outage = [formatDownServices(services), ...stalled].filter(Boolean).join('; ');
  return { outage, others: problems.map(({ text }) => text) };
}
