/** Facts about single resources, nodes and objects of the configuration, as plain data. */

import { type CrmObject, getMemberIds, listObjects, type ObjectKind } from '../core/crm-language/objects.ts';
import { describeFindingsOf, listHostNodes } from '../core/health/node-checks.ts';
import { judgeTicket } from '../core/health/tickets.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import { EXECUTION, OCF } from '../core/model/operation-status.ts';
import { listOptionNames } from '../core/model/options/renamed-options.ts';
import { isPending, isProbe, type OperationRecord } from '../core/operation-history/operation-record.ts';
import { formatOutcome, getChangeTime } from '../core/report/status/operation-text.ts';
import { findBooth, findBoothCommand } from '../core/status/booth.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { findTickets } from '../core/status/tickets.ts';
import { attribute, attributePairs, childrenNamed, idOf, type XmlElement } from '../core/xml/element.ts';
import { listOptionSets, type Operation, type OptionKind } from './edits/form-edits.ts';

const PROBE_RESULTS: readonly number[] = [OCF.ok, OCF.notRunning, OCF.runningPromoted];

/** The outcome of a failed operation in words; empty after a success. */
function describeFailure(record: OperationRecord): string {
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

export function describeNode(status: ClusterStatus, name: string) {
  const node = status.nodeByName.get(name);
  return {
    /** Only a host has a check. */
    isHost: listHostNodes(status).some(host => host === node),
    findings: describeFindingsOf(status, name),
    attributes: [...(node?.attributes ?? [])].filter(([key]) => !/^#(?!health)/.test(key)),
    utilization: [...(node?.utilization ?? [])],
  };
}

export interface ObjectSummary {
  readonly id: string;
  readonly kind: ObjectKind;
  /** The agent of a primitive; otherwise empty. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  readonly operations: readonly Operation[];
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
      parameters: readPairs(childrenNamed(element, 'instance_attributes')),
      meta: readPairs(childrenNamed(element, 'meta_attributes')),
      operations: childrenNamed(element, 'operations')
        .flatMap(list => childrenNamed(list, 'op'))
        .map(operation => Object.fromEntries(attributePairs(operation))),
      references: listReferences(object),
    };
  });

const readAttributes = (element: XmlElement, names: readonly string[]): readonly string[] =>
  names.flatMap(name => attribute(element, name) ?? []);

/** The first set has priority. */
const readPairs = (sets: readonly XmlElement[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    sets
      .toReversed()
      .flatMap(set => childrenNamed(set, 'nvpair'))
      .map(pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? '']),
  );

/** Reads the options of one kind. An option with two names has only the entry in effect. */
export function readOptions(cib: XmlElement, kind: OptionKind): Readonly<Record<string, string>> {
  const sets = listOptionSets(cib, kind).map(({ element }) => element);
  const pairs = readPairs(sets);
  const isInEffect = (name: string): boolean =>
    listOptionNames(sets[0]?.name ?? '', name).find(other => Object.hasOwn(pairs, other)) === name;
  return Object.fromEntries(Object.entries(pairs).filter(([name]) => isInEffect(name)));
}

/** Each ticket with the resources that need it. */
export function describeTickets(status: ClusterStatus) {
  const constraints = listObjects(status.cib).filter(({ kind }) => kind === 'rsc_ticket');
  return findTickets(status.cib).map(ticket => ({
    id: ticket.id,
    isGranted: ticket.granted,
    isStandby: ticket.standby,
    ...(findBooth(status, ticket.id) && {
      boothCommands: {
        grant: findBoothCommand(status, 'grant', ticket.id),
        revoke: findBoothCommand(status, 'revoke', ticket.id),
      },
      problem: judgeTicket(status, ticket),
    }),
    resources: constraints
      .filter(({ element }) => attribute(element, 'ticket') === ticket.id)
      .flatMap(listReferences),
  }));
}

export const listReferences = (object: CrmObject): readonly string[] => [
  ...getMemberIds(object),
  ...childrenNamed(object.element, 'role').flatMap(role => idOf(role) ?? []),
  ...readAttributes(object.element, ['first', 'then', 'with-rsc', 'rsc']),
  ...childrenNamed(object.element, 'resource_set').flatMap(set =>
    set.children.flatMap(member => idOf(member) ?? []),
  ),
];
