/** The advised operations and timeouts of a new primitive. */

import type { AdvisedOperation } from '../../core/api/inventory.ts';
import { markAdvised } from '../../core/crm-language/advised-values.ts';
import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { needsNoMonitor } from '../../core/health/agent-designs.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import type { AgentName, ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { findDefaultTimeout } from '../../core/status/operation-timeouts.ts';
import { findOperation } from '../../core/status/operations.ts';
import {
  attribute,
  child,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { isForPromoted } from './metadata-checks.ts';
import { DEFAULT_TIMEOUT, getName } from './primitives.ts';

export interface NewPrimitive {
  readonly id: string;
  /** As its statement has it. */
  readonly element: XmlElement;
  /** The primitive with this id that the cluster has, if the draft has deleted it before. */
  readonly stored: XmlElement | undefined;
  readonly agent: AgentName;
  /** With all that it inherits. */
  readonly resource: ResourceStatus;
  /** It has only the primitive and the objects from which that inherits. */
  readonly status: ClusterStatus;
  readonly usedIds: ReadonlySet<string>;
}

interface TimedPrimitive {
  readonly element: XmlElement;
  /** The names of the operations that have the advised timeout now. */
  readonly timed: readonly string[];
}

const getInterval = (operation: XmlElement): number => parseIntervalOrZero(attribute(operation, 'interval'));

export function addOperations(primitive: NewPrimitive, advice: readonly AdvisedOperation[]): TimedPrimitive {
  const list = child(primitive.element, 'operations') ?? element('operations');
  // Another resource owns them.
  if (attribute(list, 'id-ref') !== undefined) return { element: primitive.element, timed: [] };

  const typed = list.children.map(operation => {
    const timeout = chooseTimeout(primitive, operation, advice);
    return timeout === undefined ? operation : withTimeout(primitive, operation, timeout);
  });
  const added = advice
    .filter(advised => isMissing(primitive, advised))
    .flatMap(advised => createOperation(primitive, advised));
  return replaceOperations(primitive, list, [...typed, ...added]);
}

/** Gives the start and the stop at least the advised time. */
export function raiseTimeouts(primitive: NewPrimitive, advice: readonly AdvisedOperation[]): TimedPrimitive {
  const list = child(primitive.element, 'operations') ?? element('operations');
  const raised = list.children.map(operation => {
    const timeout = getInterval(operation) === 0 ? findAdvised(advice, operation)?.timeout : undefined;
    const isShort = parseIntervalOrZero(attribute(operation, 'timeout')) < parseIntervalOrZero(timeout);
    return timeout !== undefined && isShort ? withTimeout(primitive, operation, timeout) : operation;
  });

  const timed = raised.filter(
    operation => attribute(operation, 'timeout') === findAdvised(advice, operation)?.timeout,
  );
  return { ...replaceOperations(primitive, list, raised), timed: timed.map(getName) };
}

/** An operation of the primitive would hide that of its template, with all its settings. */
function isMissing({ resource }: NewPrimitive, { name }: AdvisedOperation): boolean {
  if (name !== 'monitor') return findOperation(resource, name, 0, { includeDisabled: true }) === undefined;

  const hasMonitor = resource.operations.some(other => other.name === 'monitor' && other.interval > 0);
  return !hasMonitor && !needsNoMonitor(resource);
}

/** Nothing for a single operation that needs no timeout. */
function createOperation(primitive: NewPrimitive, advised: AdvisedOperation): XmlElement | readonly [] {
  const { id, status, usedIds } = primitive;
  const role = advised.role === 'Promoted' && predatesPromoted(status) ? 'Master' : advised.role;
  const bare = element('op', { name: advised.name, interval: advised.interval, role });
  const timeout = chooseTimeout(primitive, bare, [advised]);

  const names = [
    ...(advised.name === 'monitor' ? (['interval'] as const) : []),
    ...(timeout === undefined ? [] : (['timeout'] as const)),
  ];
  if (names.length === 0) return [];
  return markAdvised(withAttribute(bare, 'timeout', timeout), { primitive: id, names, usedIds });
}

/** The schema of an adopted cluster can be older than that word. */
const predatesPromoted = ({ cib }: ClusterStatus): boolean =>
  /^pacemaker-(?:[12]\.\d+|3\.[0-6])$/.test(attribute(cib, 'validate-with') ?? '');

function findAdvised(
  advice: readonly AdvisedOperation[],
  operation: XmlElement,
): AdvisedOperation | undefined {
  const namesakes = advice.filter(({ name }) => name === getName(operation));
  return namesakes.find(({ role }) => (role === 'Promoted') === isForPromoted(operation)) ?? namesakes[0];
}

/** Nothing if the operation or `op_defaults` has a timeout, or if the cluster's own default is enough. */
function chooseTimeout(
  { status, resource }: NewPrimitive,
  operation: XmlElement,
  advice: readonly AdvisedOperation[],
): string | undefined {
  const given =
    attribute(operation, 'timeout') ??
    getAttributeValue(operation, 'meta_attributes', 'timeout') ??
    findDefaultTimeout(status, resource, { name: getName(operation), interval: getInterval(operation) });
  if (given !== undefined) return undefined;

  const timeout = findAdvised(advice, operation)?.timeout;
  return parseIntervalOrZero(timeout) > parseIntervalOrZero(DEFAULT_TIMEOUT) ? timeout : undefined;
}

function withTimeout({ id, usedIds }: NewPrimitive, operation: XmlElement, timeout: string): XmlElement {
  const timed = withAttribute(operation, 'timeout', timeout);
  // Another object can refer to an id that the statement has chosen.
  const hasOwnId = !idOf(operation)?.startsWith(`${id}-${getName(operation)}-`);
  return hasOwnId ? timed : markAdvised(timed, { primitive: id, names: ['timeout'], usedIds });
}

function replaceOperations(
  { element: primitive }: NewPrimitive,
  list: XmlElement,
  operations: readonly XmlElement[],
): TimedPrimitive {
  const changed = operations.filter(operation => !list.children.includes(operation));
  if (changed.length === 0) return { element: primitive, timed: [] };

  const others = primitive.children.filter(part => part !== list);
  return {
    element: withChildren(primitive, [...others, withChildren(list, operations)]),
    timed: changed.filter(operation => attribute(operation, 'timeout') !== undefined).map(getName),
  };
}
