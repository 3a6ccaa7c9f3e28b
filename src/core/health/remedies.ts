/** The advice for the alert about a fault: that of each problem that the table leaves to such an alert. */

import { formatList } from '../base/text.ts';
import type { Remedy } from '../events/weaknesses.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { listFenceDevices } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { ProblemRow } from './problem-row.ts';
import { PROBLEM_TABLE } from './problem-table.ts';
import type { Finding, Problem } from './problems.ts';
import { indexResources, listPrimitiveIds } from './ties.ts';

type JudgedFinding = Problem & Finding;

const MANUAL = '/usr/share/doc/pacemaker-ts/docs';

export const isLeftToFault = ({ alerts }: ProblemRow): boolean => 'no' in alerts && alerts.no === 'incident';

/** The reader of an alert has neither buttons nor links. */
export function formatAlertAdvice({ details, alertDetails, command, page }: JudgedFinding): string {
  const explanation = alertDetails ?? details;
  // Some details name the command already, with its condition.
  const step = explanation.includes(command) ? '' : `To end this, run "${command}".`;
  return [explanation, step, `See ${MANUAL}/${page}`].filter(Boolean).join(' ');
}

function listSubjects(status: ClusterStatus, { resources, nodes }: JudgedFinding): readonly string[] {
  if (resources.length === 0) return nodes;
  return resources.flatMap(id => listPrimitiveIds(status, stripInstanceNumber(id)));
}

/** No service is down, so the reader would not see the danger. */
function describeBrokenDevices(status: ClusterStatus, findings: readonly JudgedFinding[]): readonly Remedy[] {
  const ids = findings.flatMap(({ kind, retry, subject }) =>
    kind === 'not-running' || retry !== undefined ? subject : [],
  );
  const devices = [...new Set(ids)].filter(id => indexResources(status).get(id)?.flags.fenceDevice);

  return devices.flatMap(device => {
    const targets = status.nodes
      .filter(
        ({ kind, name }) =>
          kind !== 'guest' && listFenceDevices(status, name).some(({ id }) => id === device),
      )
      .map(({ name }) => name);
    if (targets.length === 0) return [];
    const danger = `${formatList(targets)} cannot be fenced, and the services of a lost node stay down`;
    return {
      subjects: [device],
      text: `Repair the fence device ${device}. Unless another one works, ${danger}.`,
    };
  });
}

/** The most urgent ones first. */
export function listRemedies(status: ClusterStatus, findings: readonly JudgedFinding[]): readonly Remedy[] {
  const left = findings
    .filter(({ kind, noAlert }) => noAlert === 'incident' || isLeftToFault(PROBLEM_TABLE[kind]))
    .filter(({ severity, details, command }) => severity !== 'note' && details + command !== '')
    .map(finding => ({ finding, subjects: listSubjects(status, finding) }));

  // The advice for the whole service replaces the cleanup of each of its failures.
  const isFailure = ({ finding }: (typeof left)[number]): boolean => finding.kind === 'failed-operation';
  const advised = new Set(left.flatMap(entry => (isFailure(entry) ? [] : entry.subjects)));

  const remedies = left
    .filter(entry => !isFailure(entry) || !entry.subjects.some(id => advised.has(id)))
    .toSorted((a, b) => Number(b.finding.severity === 'failed') - Number(a.finding.severity === 'failed'))
    .map(({ finding, subjects }) => ({ subjects, text: `${finding.text}. ${formatAlertAdvice(finding)}` }));
  return [...remedies, ...describeBrokenDevices(status, findings)];
}
