/** The operations in the history of each node, or only the fail counts. */
import { instant } from '../../base/time.ts';
import type { TimeZone } from '../../model/calendar.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { OCF } from '../../model/operation-status.ts';
import { formatExitStatus } from '../../model/operation-status-text.ts';
import { INFINITY } from '../../model/score.ts';
import { type ResourceHistory, uniqueHistories } from '../../operation-history/node-history.ts';
import { isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { getFailCount } from '../../status/history/fail-counts.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import { formatNodeName } from './node-text.ts';
import { formatTime, getChangeTime } from './operation-text.ts';
import { getDisplayId, getParts } from './resource-properties.ts';
import { getShownNodes, isShown, type View } from './view.ts';

interface ShownHistory {
  readonly id: string;
  readonly resource: ResourceStatus | undefined;
  readonly failures: number;
  readonly lastFailure: number;
  readonly records: readonly OperationRecord[];
}

interface ShownNodeHistory {
  readonly node: NodeStatus;
  readonly resources: readonly ShownHistory[];
}

/** The histories of the online nodes, in the order of the status section. */
function getShownHistories(status: ClusterStatus, view: View): readonly ShownNodeHistory[] {
  const shownNodes = new Set(getShownNodes(status, view));
  const nodeHistories: ShownNodeHistory[] = [];
  for (const [name, nodeHistory] of status.nodeHistories) {
    const node = status.nodeByName.get(name);
    if (node === undefined || !node.online || !shownNodes.has(node)) continue;
    const histories = uniqueHistories(nodeHistory).flatMap(history => {
      const resource = findResourceOfHistory(status, history.id, node);
      if (resource !== undefined && !isShown(status, getRequestableResource(resource), view)) return [];
      return [createShownHistory(status, node, history, resource)];
    });
    nodeHistories.push({ node, resources: histories });
  }
  return nodeHistories;
}

const hasOnlineNode = (status: ClusterStatus, view: View): boolean =>
  getShownNodes(status, view).some(({ online }) => online);

/**
 * Finds the resource that a history with this id belongs to. For an anonymous clone this is the instance that is active
 * on the node, or else the first one.
 */
function findResourceOfHistory(
  status: ClusterStatus,
  id: string,
  node: NodeStatus,
): ResourceStatus | undefined {
  const exact = status.resourceById.get(id);
  if (exact?.activeOn.includes(node)) return exact;
  const candidates: ResourceStatus[] = [];
  const collect = (resource: ResourceStatus): void => {
    if (resource.historyId === id || resource.id === id || stripInstanceNumber(resource.id) === id) {
      if (resource.kind === 'primitive') candidates.push(resource);
    }
    for (const part of getParts(resource)) collect(part);
  };
  for (const resource of status.resources) collect(resource);
  return candidates.find(({ activeOn }) => activeOn.includes(node)) ?? exact ?? candidates[0];
}

/** The resource that `onlyResource` is compared with: the whole clone or bundle, but a single member of a group. */
function getRequestableResource(resource: ResourceStatus): ResourceStatus {
  let top = resource;
  while (top.parent !== undefined) top = top.parent;
  return top.kind === 'group' ? resource : top;
}

function createShownHistory(
  status: ClusterStatus,
  node: NodeStatus,
  { id, records }: ResourceHistory,
  resource: ResourceStatus | undefined,
): ShownHistory {
  const counted =
    resource === undefined
      ? { count: 0, lastFailure: 0 }
      : getFailCount(resource, node, { now: status.now, effective: false });
  return {
    id,
    resource,
    failures: counted.count,
    lastFailure: counted.lastFailure,
    records: records.filter(isShownRecord),
  };
}

/** Leaves out notifications, and probes of inactive resources. */
const isShownRecord = (record: OperationRecord): boolean =>
  record.operation !== 'notify' && !(isProbe(record) && record.exitStatus === OCF.notRunning);

export function failCountOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const histories = getShownHistories(status, view);
  const items = histories.flatMap(({ node, resources }) => {
    const failed = resources.filter(({ failures }) => failures > 0);
    return failed.length === 0
      ? []
      : [
          section(
            formatNodeHeading(node, view),
            failed.map(history => formatHistoryHeading(status, history)),
          ),
        ];
  });
  return hasOnlineNode(status, view) ? [section('Migration Summary', items)] : [];
}

export function operationOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const histories = getShownHistories(status, view);
  const items = histories.flatMap(({ node, resources }) => {
    const shownResources = resources.filter(({ records }) => records.length > 0);
    if (shownResources.length === 0) return [];
    const sections = shownResources.map(resourceHistory =>
      section(
        formatHistoryHeading(status, { ...resourceHistory, id: getHistoryName(resourceHistory) }),
        resourceHistory.records.map(record => formatRecord(status, record, view)),
      ),
    );
    return [section(formatNodeHeading(node, view), sections)];
  });
  return hasOnlineNode(status, view) ? [section('Operations', items)] : [];
}

/** Operations of an anonymous clone are listed without the number of the instance. */
const getHistoryName = ({ id, resource }: ShownHistory): string =>
  resource === undefined ? id : getDisplayId(resource);

const formatNodeHeading = (node: NodeStatus, { detail }: View): string =>
  `Node: ${formatNodeName(node, { detail })}`;

function formatHistoryHeading(
  { timeZone }: ClusterStatus,
  { id, resource, failures, lastFailure }: ShownHistory,
): string {
  if (resource === undefined) return `${id}: orphan`;
  const count = failures > 0 ? ` fail-count=${Math.min(failures, INFINITY)}` : '';
  const last = lastFailure > 0 ? ` last-failure='${formatTime(instant(lastFailure * 1000), timeZone)}'` : '';
  return `${id}: migration-threshold=${getThreshold(resource)}${count}${last}`;
}

const getThreshold = ({ migrationThreshold }: ResourceStatus): number =>
  Math.min(migrationThreshold, INFINITY);

function formatRecord({ timeZone }: ClusterStatus, record: OperationRecord, { timing }: View): string {
  const { call, exitStatus } = record;
  const interval = record.interval > 0 ? ` interval="${record.interval}ms"` : '';
  const changed = getChangeTime(record);
  const times = timing
    ? [
        changed === undefined ? '' : ` last-rc-change="${formatTime(changed, timeZone)}"`,
        record.executionTime === undefined ? '' : ` exec-time="${record.executionTime}ms"`,
        record.queueTime === undefined ? '' : ` queue-time="${record.queueTime}ms"`,
        ` rc=${exitStatus} (${formatExitStatus(exitStatus)})`,
      ].join('')
    : '';
  const details = `${interval}${times}`;
  return `(${call}) ${formatOperationName(record)}${details === '' ? '' : `:${details}`}`;
}

const formatOperationName = (record: OperationRecord): string =>
  isProbe(record) ? 'probe' : (record.operation ?? '');

/** The element `node_history`, if any node is online. */
export function historyElements(
  status: ClusterStatus,
  view: View,
  { operations }: { readonly operations: boolean },
): readonly XmlElement[] {
  const histories = getShownHistories(status, view);
  const nodes = histories.flatMap(({ node, resources }) => {
    const shownResources = resources.filter(resource =>
      operations ? resource.records.length > 0 : resource.failures > 0,
    );
    if (shownResources.length === 0) return [];
    return [
      element(
        'node',
        { name: node.name },
        shownResources.map(resourceHistory =>
          resourceHistoryElement(
            status,
            operations ? { ...resourceHistory, id: getHistoryName(resourceHistory) } : resourceHistory,
            { operations },
          ),
        ),
      ),
    ];
  });
  return hasOnlineNode(status, view) ? [element('node_history', {}, nodes)] : [];
}

function resourceHistoryElement(
  { timeZone }: ClusterStatus,
  { id, resource, failures, lastFailure, records }: ShownHistory,
  { operations }: { readonly operations: boolean },
): XmlElement {
  const attributes =
    resource === undefined
      ? { id, orphan: true, removed: true }
      : {
          id,
          orphan: false,
          removed: false,
          'migration-threshold': getThreshold(resource),
          'fail-count': failures > 0 ? Math.min(failures, INFINITY) : undefined,
          'last-failure': lastFailure > 0 ? formatTime(instant(lastFailure * 1000), timeZone) : undefined,
        };
  return element(
    'resource_history',
    attributes,
    operations ? records.map(record => recordElement(record, timeZone)) : [],
  );
}

function recordElement(record: OperationRecord, timeZone: TimeZone): XmlElement {
  const { call, exitStatus, interval, executionTime, queueTime } = record;
  const changed = getChangeTime(record);
  return element('operation_history', {
    call,
    task: formatOperationName(record),
    rc: exitStatus,
    rc_text: formatExitStatus(exitStatus),
    interval: interval > 0 ? `${interval}ms` : undefined,
    'last-rc-change': changed === undefined ? undefined : formatTime(changed, timeZone),
    'exec-time': executionTime === undefined ? undefined : `${executionTime}ms`,
    'queue-time': queueTime === undefined ? undefined : `${queueTime}ms`,
  });
}
