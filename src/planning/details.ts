/** Facts about single resources, nodes and objects of the configuration, as plain data. */

import { type CrmObject, getMemberIds, listObjects, type ObjectKind } from '../core/crm-language/objects.ts';
import { isPending, isProbe, type OperationRecord } from '../core/history/operation-record.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import { EXECUTION, OCF } from '../core/model/operation-status.ts';
import { formatOutcome, getChangeTime } from '../core/report/operation-text.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../core/xml/element.ts';

const PROBE_RESULTS: readonly number[] = [OCF.ok, OCF.notRunning, OCF.runningPromoted];

/** The outcome of a failed operation in words; empty after a success. */
export function describeFailure(record: OperationRecord): string {
  const expected = isProbe(record) ? PROBE_RESULTS : [record.expectedExitStatus];
  return record.executionStatus === EXECUTION.done && expected.includes(record.exitStatus)
    ? ''
    : formatOutcome(record);
}

/** The last results of a primitive on all nodes, the newest first, without successful probes. */
export function listOperations({ nodeHistories }: ClusterStatus, resource: string) {
  const operations = [...nodeHistories].flatMap(([node, { resources }]) =>
    resources
      .flatMap(({ id, records }) => (stripInstanceNumber(id) === resource ? records : []))
      .filter(record => !isPending(record) && (!isProbe(record) || describeFailure(record) !== ''))
      .map(record => ({
        key: `${node} ${record.id}`,
        node,
        operation: record.operation ?? '',
        time: getChangeTime(record) ?? 0,
        durationMs: record.executionTime ?? 0,
        failure: describeFailure(record),
      })),
  );
  return operations.reverse().sort((left, right) => right.time - left.time);
}

export function describeNode({ nodeByName }: ClusterStatus, name: string) {
  const node = nodeByName.get(name);
  return {
    attributes: [...(node?.attributes ?? [])].filter(([key]) => !/^#(?!health)/.test(key)),
    utilization: [...(node?.utilization ?? [])],
  };
}

export interface ObjectSummary {
  readonly id: string;
  readonly kind: ObjectKind;
  /** Of a primitive, otherwise empty. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  /** Members of a group or clone; roles of a user; resources of a constraint, each before those that depend on it. */
  readonly references: readonly string[];
}

export const describeObjects = (cib: XmlElement): readonly ObjectSummary[] =>
  listObjects(cib).map(object => {
    const { id, kind, element } = object;
    return {
      id,
      kind,
      agent: kind === 'primitive' ? readAttributes(element, ['class', 'provider', 'type']).join(':') : '',
      parameters: readPairs(element, 'instance_attributes'),
      meta: readPairs(element, 'meta_attributes'),
      references: listReferences(object),
    };
  });

const readAttributes = (element: XmlElement, names: readonly string[]): readonly string[] =>
  names.flatMap(name => attribute(element, name) ?? []);

/** The first set has priority. */
const readPairs = (element: XmlElement, setName: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    childrenNamed(element, setName)
      .toReversed()
      .flatMap(set => childrenNamed(set, 'nvpair'))
      .map(pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? '']),
  );

const listReferences = (object: CrmObject): readonly string[] => [
  ...getMemberIds(object),
  ...childrenNamed(object.element, 'role').flatMap(role => idOf(role) ?? []),
  ...readAttributes(object.element, ['first', 'then', 'with-rsc', 'rsc']),
  ...childrenNamed(object.element, 'resource_set').flatMap(set =>
    set.children.flatMap(member => idOf(member) ?? []),
  ),
];
