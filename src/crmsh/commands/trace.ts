/** The commands `trace` and `untrace`: agents write the shell's trace of an operation to a file. */

import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { type ChangeResult, getMemberIds, listObjects } from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { parseInterval } from '../../core/model/interval.ts';
import { findPath, updateElementAt } from '../../core/xml/edit.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  idOf,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { formatAgent } from '../../planning/agents/metadata-checks.ts';
import { listPrimitives } from '../../planning/agents/primitives.ts';
import { findTraceObstacle } from '../../tools/shared/installed-agents.ts';
import { changeConfiguration } from '../cib/commit.ts';
import { listResources } from '../cib/list-ids.ts';
import type { Command } from '../session/command.ts';
import type { Session } from '../session/session.ts';

interface TraceSelection {
  readonly resource: string;
  /** Absent for all operations. */
  readonly operation?: string;
  readonly interval?: string;
  /** Folder for the trace files. */
  readonly folder?: string;
}

/** Reads `RSC [OPERATION] [INTERVAL] [FOLDER]`: a folder begins with `/`, an interval with a digit. */
function readSelection(operands: readonly string[]): TraceSelection | undefined {
  const [resource, ...others] = operands;
  if (resource === undefined || others.length > 3) return undefined;
  const folder = others.find(word => word.startsWith('/'));
  const interval = others.find(word => /^\d/.test(word));
  const operation = others.find(word => word !== folder && word !== interval);
  if ([folder, interval, operation].filter(word => word !== undefined).length < others.length)
    return undefined;
  const selection = { resource, ...(folder === undefined ? {} : { folder }) };
  if (operation === 'probe') return { ...selection, operation: 'monitor', interval: interval ?? '0' };
  return {
    ...selection,
    ...(operation === undefined ? {} : { operation }),
    ...(interval === undefined ? {} : { interval }),
  };
}

const intervalOf = (operation: XmlElement): number =>
  parseInterval(attribute(operation, 'interval') ?? '0') ?? 0;

function isSelected(operation: XmlElement, { operation: name, interval }: TraceSelection): boolean {
  if (name !== undefined && attribute(operation, 'name') !== name) return false;
  return interval === undefined || intervalOf(operation) === (parseInterval(interval) ?? 0);
}

const TRACE_PARAMETERS = ['trace_ra', 'trace_dir'];

/** Replaces the parameters for traces in an operation. */
function setTrace(operation: XmlElement, values: Readonly<Record<string, string>>): XmlElement {
  const id = `${idOf(operation)}-instance_attributes`;
  const set = child(operation, 'instance_attributes') ?? element('instance_attributes', { id });
  const remaining = set.children.filter(pair => !TRACE_PARAMETERS.includes(attribute(pair, 'name') ?? ''));
  const added = Object.entries(values).map(([name, value]) =>
    element('nvpair', { id: `${idOf(set)}-${name}`, name, value }),
  );
  const pairs = [...remaining, ...added];
  const others = operation.children.filter(child => child !== set);
  return withChildren(operation, pairs.length === 0 ? others : [...others, withChildren(set, pairs)]);
}

/** Operations that every agent has. They get a definition to carry the parameter. */
const BASIC_OPERATIONS = ['start', 'stop'];
const PROMOTABLE_OPERATIONS = ['promote', 'demote'];

function addTrace(cib: XmlElement, selection: TraceSelection): ChangeResult {
  const { operation: name, interval = '0', folder } = selection;
  const values = { trace_ra: '1', ...(folder === undefined ? {} : { trace_dir: folder }) };
  return changeOperations(cib, selection, operations => {
    const neededNames =
      name === undefined
        ? [
            ...BASIC_OPERATIONS,
            ...(isInPromotableClone(cib, selection.resource) ? PROMOTABLE_OPERATIONS : []),
          ]
        : [name];
    const missing = neededNames
      .filter(
        needed => !operations.some(operation => isSelected(operation, { ...selection, operation: needed })),
      )
      .map(needed => {
        const id = `${selection.resource}-${needed}-${interval}`;
        return element('op', { id, name: needed, interval });
      });
    if (name === 'monitor' && missing.length > 0 && (parseInterval(interval) ?? 0) > 0)
      return failWith(`${selection.resource} has no monitor with the interval ${interval}`);
    return [...operations, ...missing].map(operation =>
      isSelected(operation, selection) ? setTrace(operation, values) : operation,
    );
  });
}

const removeTrace = (cib: XmlElement, selection: TraceSelection): ChangeResult =>
  changeOperations(cib, selection, operations =>
    operations.flatMap(operation => {
      if (!isSelected(operation, selection)) return operation;
      const changed = setTrace(operation, {});
      const isEmpty =
        changed.children.length === 0 && changed.attributes.length === 6 && intervalOf(changed) === 0;
      // Such a definition was only needed for the trace.
      return isEmpty && operation.children.length > 0 ? [] : changed;
    }),
  );

/** Replaces the operations of a primitive. */
function changeOperations(
  cib: XmlElement,
  { resource }: TraceSelection,
  change: (operations: readonly XmlElement[]) => readonly XmlElement[] | Failure,
): ChangeResult {
  const path = findPath(cib, found => found.name === 'primitive' && idOf(found) === resource);
  if (path === undefined) return failWith(`primitive ${resource} does not exist`);
  let failure: Failure | undefined;
  const changed = updateElementAt(cib, path, primitive => {
    const section = child(primitive, 'operations') ?? element('operations');
    const operations = change(childrenNamed(section, 'op'));
    if (isExpectedFailure(operations)) {
      failure = operations;
      return primitive;
    }
    const others = primitive.children.filter(child => child !== section);
    return withChildren(
      primitive,
      operations.length === 0 ? others : [...others, withChildren(section, operations)],
    );
  });
  return failure ?? { cib: changed };
}

function isInPromotableClone(cib: XmlElement, resource: string): boolean {
  const objects = listObjects(cib);
  const clone = objects.find(object => getMemberIds(object).includes(resource));
  return (
    clone !== undefined &&
    (clone.kind === 'ms' || isTrue(getAttributeValue(clone.element, 'meta_attributes', 'promotable')))
  );
}

function explainMissingTrace(
  session: Session,
  cib: XmlElement,
  { resource }: TraceSelection,
): string | undefined {
  const agent = listPrimitives(cib).find(({ id }) => id === resource)?.agent;
  if (agent === undefined) return undefined;
  const obstacle = findTraceObstacle(session.environment, agent);
  return (
    obstacle &&
    `${formatAgent(agent)} cannot write a trace: ${obstacle}; "resource untrace ${resource}" undoes the change`
  );
}

const USAGE = 'RSC [OPERATION] [INTERVAL]';

export const TRACE_COMMANDS: Readonly<Record<string, Command>> = {
  trace: {
    usage: `${USAGE} [FOLDER]`,
    summary: 'let the agent of a resource write traces of its operations',
    effect: 'on-hosts',
    hasPlan: true,
    disturbsProcedures: false,
    help: 'Without OPERATION, all operations are traced. The files are in FOLDER (default: /var/lib/heartbeat/trace_ra/TYPE).',
    run: async (session, { words: [command, ...operands] }) => {
      const selection = readSelection(operands);
      if (selection === undefined) return session.error(`usage: ${command} ${USAGE} [FOLDER]`);
      let warning: string | undefined;
      const isChanged = await changeConfiguration(session, cib => {
        warning = explainMissingTrace(session, cib, selection);
        return addTrace(cib, selection);
      });
      if (!isChanged) return false;
      if (warning !== undefined) session.warn(warning);
      else session.info(`"resource restart ${selection.resource}" runs all operations once, with traces`);
      return true;
    },
    complete: listResources,
  },
  untrace: {
    usage: USAGE,
    summary: 'end the traces of a resource',
    effect: 'on-hosts',
    hasPlan: true,
    disturbsProcedures: false,
    run: async (session, { words: [command, ...operands] }) => {
      const selection = readSelection(operands);
      if (selection === undefined) return session.error(`usage: ${command} ${USAGE}`);
      return changeConfiguration(session, cib => removeTrace(cib, selection));
    },
    complete: listResources,
  },
};
