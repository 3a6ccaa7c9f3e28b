/** The texts for the line of `crm_mon -s`. */

import { COMMITS_WAIT } from '../postgresql/attributes.ts';
import type { LineProblems } from '../report/status/simple-status.ts';
import type { Overview } from './overview.ts';
import { type Problem, selectWarnings } from './problems.ts';
import { isBarredInstance } from './redundancy.ts';
import { formatDownServices, listDownServices } from './summary.ts';

const OUTAGE_KINDS: readonly Problem['kind'][] = ['not-running', 'unstable'];

export function listLineProblems(overview: Overview): LineProblems {
  const services = listDownServices(overview);
  const named = new Set(services.map(({ id }) => id));
  const problems = [...selectWarnings(overview.problems), ...listDeadReplicas(overview)]
    .filter(({ kind, subject }) => !(OUTAGE_KINDS.includes(kind) && named.has(subject)))
    .filter(problem => problem.kind !== 'no-failover' || !isExplained(overview, problem));
  const stalled = problems
    .filter(({ kind, text }) => kind === 'database-copy' && text.endsWith(COMMITS_WAIT))
    .map(({ subject }) => `${subject} is down for writes`);
  const outage = [formatDownServices(services), ...stalled].filter(Boolean).join('; ');
  return { outage, others: problems.map(({ text }) => text) };
}

/** A replica that cannot start is no better than one that is not ready. */
const listDeadReplicas = ({ problems, resources }: Overview): readonly Problem[] =>
  problems.filter(
    problem =>
      problem.severity === 'attention' &&
      isBarredInstance(problem) &&
      resources.some(({ id, cells }) => id === problem.subject && Object.values(cells).includes('promoted')),
  );

/** A spare node is missing because the line has it as offline already, or because a person has asked for that. */
function isExplained({ nodes, resources, problems }: Overview, { text, details }: Problem): boolean {
  const words = new Set(`${text} ${details}`.split(/[ ,;]+/));
  return (
    nodes.some(({ kind, state }) => kind !== 'guest' && state !== 'online') ||
    problems.some(({ kind }) => kind === 'maintenance') ||
    resources.some(({ id, remark }) => (remark === 'maintenance' || remark === 'unmanaged') && words.has(id))
  );
}
