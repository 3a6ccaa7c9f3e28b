/** Whether the running services with a `check-url` serve, by the notes of their executors. */

import { memoize } from '../base/memoize.ts';
import { formatList } from '../base/text.ts';
import { instant } from '../base/time.ts';
import { formatNotServing, readCheckNote } from '../cib/check-notes.ts';
import { readServiceNotes } from '../cib/service-notes.ts';
import { identifyNotServing } from '../events/weaknesses.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { type CheckNote, findCheckMistake } from '../model/url-check.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import { isRecurring } from '../operation-history/operation-record.ts';
import { formatIsoTime } from '../report/status/operation-text.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { attribute, walk } from '../xml/element.ts';
import { type Copy, isWorkingCopy, listCopies, listLeaves } from './copies.ts';
import type { Finding } from './problems.ts';
import { listMissingMonitors } from './settings.ts';
import { listPrimitiveIds } from './ties.ts';
import { listInterruptedServices } from './unknown-subjects.ts';

/** A primitive with a `check-url` that works on a node. */
export interface CheckedCopy {
  readonly id: string;
  readonly service: string;
  readonly resource: ResourceStatus;
  readonly node: NodeStatus;
  /** Absent if no executor checks it. */
  readonly note: CheckNote | undefined;
  /** The calls of its recurring monitors. */
  readonly calls: readonly number[];
}

export const listCheckedCopies = memoize((status: ClusterStatus): readonly CheckedCopy[] =>
  // Pacemaker ignores the attribute.
  (status.hasOwnStatus ? status.resources : [])
    .flatMap(listLeaves)
    .filter(({ meta }) => meta.has('check-url'))
    .flatMap(leaf => listCopies(status, leaf))
    .filter(copy => isWorkingCopy(copy) && copy.node.online)
    .map(copy => readCopy(status, copy)),
);

function readCopy({ nodeHistories }: ClusterStatus, { resource, node }: Copy): CheckedCopy {
  const history = findResourceHistory(nodeHistories.get(node.name), resource.historyId ?? resource.id);
  return {
    id: getDisplayId(resource),
    service: getServiceId(resource),
    resource,
    node,
    note: readCheckNote(history?.xml),
    calls: history?.records.filter(isRecurring).map(({ call }) => call) ?? [],
  };
}

export const listNotServing = (status: ClusterStatus): readonly CheckedCopy[] =>
  listCheckedCopies(status).filter(({ note }) => note?.state === 'not-serving');

export const listNotChecked = (status: ClusterStatus): readonly CheckedCopy[] =>
  listCheckedCopies(status).filter(copy => copy.note === undefined && !awaitsFirstMonitor(status, copy));

/** The check begins with the first result of the monitor, which a `start-delay` can postpone. */
function awaitsFirstMonitor(status: ClusterStatus, copy: CheckedCopy): boolean {
  const { id, resource, node } = copy;
  const hasMonitor = !listMissingMonitors(status).some(({ object }) => object === stripInstanceNumber(id));
  // The daemon of a remote node can be Pacemaker's, which never checks.
  const willCheck = node.kind === 'cluster' && resource.flags.managed && findObstacle(copy) === undefined;
  return hasMonitor && willCheck;
}

/** The copies whose check has neither passed nor failed since their start. */
export const listNotServed = (status: ClusterStatus): readonly CheckedCopy[] =>
  listCheckedCopies(status).filter(copy =>
    copy.note === undefined ? awaitsFirstMonitor(status, copy) : copy.note.state === 'starting',
  );

export const describeNotServed = ({ id, node }: CheckedCopy): string =>
  `${id} has not served yet on ${node.name}`;

/** The clients of a clone have another instance meanwhile. A replica does not stand in for a primary. */
const hasServingTwin = (status: ClusterStatus, { id, resource }: CheckedCopy): boolean =>
  listCheckedCopies(status).some(
    other => other.id === id && other.resource.role === resource.role && other.note?.state === 'serves',
  );

export const findNotServed = (status: ClusterStatus): readonly Finding[] =>
  listNotServed(status).map(copy => ({
    kind: 'not-served-yet',
    severity: hasServingTwin(status, copy) ? 'note' : 'attention',
    subject: copy.id,
    resources: [copy.id],
    nodes: [copy.node.name],
    text: describeNotServed(copy),
    details: 'It runs, but its check-url has had no good answer since its start.',
  }));

export const describeNotServing = ({ id, node, note }: CheckedCopy): string =>
  formatNotServing({ resource: id, node: node.name }, note);

/** Without the node, the restart of a clone would also end its healthy copies. */
function formatRestart({ resourceById }: ClusterStatus, { id, service, node }: CheckedCopy): string {
  const place = resourceById.get(service)?.kind === 'clone' ? ` ${node.name}` : '';
  return `crm resource restart ${stripInstanceNumber(id)}${place}`;
}

export const findNotServing = (status: ClusterStatus): readonly Finding[] =>
  listNotServing(status).map(copy => ({
    kind: 'not-serving',
    severity: 'failed',
    subject: copy.id,
    resources: [copy.id],
    nodes: [copy.node.name],
    // One for each primitive: a lost database concerns all instances of a clone, and follows a move.
    weakness: {
      id: identifyNotServing(stripInstanceNumber(copy.id)),
      subjects: [stripInstanceNumber(copy.id)],
      nodes: [copy.node.name],
    },
    text: describeNotServing(copy),
    details: `It runs, but three checks of its check-url in a row have failed. If the program hangs, run "${formatRestart(status, copy)}".`,
    since: copy.note?.since === undefined ? null : formatIsoTime(instant(copy.note.since * 1000)),
  }));

/** A restart, a move, a crash or a maintenance ends the note, and not the outage. An overload can return with the next request. */
export function listUnansweredChecks(status: ClusterStatus): readonly string[] {
  const { down, probations } = readServiceNotes(status.cib);
  const unstable = probations.flatMap(({ service, isUnstable }) => (isUnstable ? service : []));
  const troubled = [...down.keys(), ...unstable, ...listInterruptedServices(status)];

  const waiting = listCheckedCopies(status).filter(
    ({ note, resource, node }) =>
      note?.state === 'starting' || note?.isUnsteady || resource.flags.maintenance || node.maintenance,
  );
  return [
    ...troubled.flatMap(id => listPrimitiveIds(status, id)),
    ...waiting.map(({ id }) => stripInstanceNumber(id)),
  ];
}

/** The setting that prevents a check, even beside a monitor. */
function findObstacle({ resource, node }: CheckedCopy): string | undefined {
  const mistake = findCheckMistake('check-url', resource.meta.get('check-url') ?? '');
  if (mistake !== undefined) return `Its ${mistake}.`;
  if (![...walk(resource.xml)].some(pair => attribute(pair, 'name') === 'check-url'))
    return 'check-url counts only on the primitive itself.';
  if (resource.flags.maintenance || node.maintenance) return 'In maintenance, no monitor and no check runs.';
  return undefined;
}

function explainMissingCheck(copy: CheckedCopy): string {
  const obstacle = findObstacle(copy);
  if (obstacle !== undefined) return obstacle;
  if (copy.calls.length === 0) return 'The check runs only beside a recurring monitor.';
  if (copy.node.kind === 'cluster') return 'The check begins after the first result of the monitor.';
  return "The check needs a result of the monitor, and a pacemaker-remoted that is up to date and not Pacemaker's.";
}

export const findNotChecked = (status: ClusterStatus): readonly Finding[] =>
  [...Map.groupBy(listNotChecked(status), ({ id }) => id)].map(([id, copies]) => ({
    kind: 'not-checked',
    severity: 'note',
    subject: id,
    resources: [id],
    nodes: copies.map(({ node }) => node.name),
    text: `${id} is not checked on ${formatList(copies.map(({ node }) => node.name))}`,
    details: [...new Set(copies.map(explainMissingCheck))].join(' '),
  }));
