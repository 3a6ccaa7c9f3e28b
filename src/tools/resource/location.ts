/** `--move`, `--ban` and `--clear`: create and delete location constraints whose ids begin with `cli-`. */

import { createMoveConstraint, type MoveConstraint } from '../../core/cib/move-constraint.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { formatBanId, formatPreferId, isMoveId } from '../../core/model/command-ids.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import {
  addToZonedTime,
  formatZonedTime,
  parseCalendarDuration,
  parseDate,
} from '../../core/model/iso8601.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { getActiveNodes } from '../../core/report/status/resource-properties.ts';
import type { NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  idOf,
  walk,
  type XmlElement,
} from '../../core/xml/element.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import {
  type CommandContext,
  getConfiguredId,
  getPrimitives,
  getRootResource,
  getSelectedNode,
  getSelectedResource,
} from './context.ts';

function getEndDate({ values, status, report }: CommandContext): string | undefined {
  const { lifetime } = values;
  if (lifetime === undefined) return undefined;
  const duration = parseCalendarDuration(lifetime);
  if (duration === undefined) {
    throw new ToolError(
      'invalid-parameter',
      `Invalid duration specified: ${lifetime}\nPlease refer to https://en.wikipedia.org/wiki/ISO_8601#Durations for examples of valid durations`,
    );
  }
  const start = { time: status.now, zoneOffset: status.timeZone(status.now) };
  const end = formatZonedTime(addToZonedTime(start, duration));
  report.line(`Migration will take effect until: ${end}`);
  return end;
}

async function preferNode(context: CommandContext, resource: string, node: NodeStatus): Promise<void> {
  const role = getConstraintRole(context);
  await saveConstraint(context, {
    resource,
    node: node.name,
    role,
    score: 'INFINITY',
    end: getEndDate(context),
  });
}

async function banNode(context: CommandContext, resource: string, node: NodeStatus): Promise<void> {
  const role = getConstraintRole(context);
  const end = getEndDate(context);
  if (!context.values.quiet) {
    const id = formatBanId(resource, node.name);
    const verb = role === 'Promoted' ? 'being promoted' : 'running';
    context.report.line(
      [
        `WARNING: Creating rsc_location constraint '${id}' with a score of -INFINITY for resource ${resource} on ${node.name}.`,
        `\tThis will prevent ${resource} from ${verb} on ${node.name} until the constraint is removed using the clear option or by editing the CIB with an appropriate tool`,
        `\tThis will be the case even if ${node.name} is the last node in the cluster`,
      ].join('\n'),
    );
  }
  await saveConstraint(context, { resource, node: node.name, role, score: '-INFINITY', end });
}

const getConstraintRole = ({ values }: CommandContext): MoveConstraint['role'] =>
  values.promoted ? 'Promoted' : 'Started';

/** Ignores `--promoted` for a resource that cannot be promoted. */
function checkPromoted(context: CommandContext, resource: ResourceStatus): CommandContext {
  const { values, report } = context;
  if (!values.promoted || getRootResource(resource).flags.promotable) return context;
  report.line(`Ignoring --promoted option: ${values.resource} is not promotable`);
  return { ...context, values: { ...values, promoted: false } };
}

async function saveConstraint({ cib, session }: CommandContext, constraint: MoveConstraint): Promise<void> {
  const location = createMoveConstraint(constraint);
  const section = sectionOf(cib, 'constraints');
  // Merging a ban that has a lifetime with one that has none would violate the schema.
  if (constraint.score === '-INFINITY' && section && child(section, 'rsc_location', idOf(location))) {
    await session.changeCib({ operation: 'replace', section: 'constraints', input: location });
    return;
  }
  const input = element('constraints', {}, [location]);
  await session.changeCib({ operation: 'modify', section: 'constraints', input, allowCreate: true });
}

/** The node where the resource is active (or promoted); none if this is not exactly one node. */
function getOnlyActiveNode(resource: ResourceStatus, promoted: boolean): NodeStatus | undefined {
  const nodes = promoted ? getPromotedNodes(resource) : getActiveNodes(resource);
  return nodes.length === 1 ? nodes[0] : undefined;
}

const getPromotedNodes = (resource: ResourceStatus): readonly NodeStatus[] =>
  getPrimitives(resource)
    .filter(({ role }) => role === 'Promoted')
    .flatMap(({ activeOn }) => activeOn);

/** The selected resource. Rejects an instance of a clone, because constraints cannot refer to it. */
function getMovableResource(context: CommandContext): ResourceStatus {
  const { resource: id = '' } = context.values;
  const resource = getSelectedResource(context);
  if (!/:\d+$/.test(id) || getRootResource(resource).kind !== 'clone') return resource;
  throw new ToolError(
    'invalid-parameter',
    `Cannot operate on clone resource instance '${id}'\nError performing operation: Invalid parameter`,
  );
}

/** Bans the resource from the selected node or, without `--node`, from the node where it is active. */
export async function banResource(context: CommandContext): Promise<ExitCode> {
  const { values } = context;
  const resource = getMovableResource(context);
  const selectedNode = getSelectedNode(context);
  const promotable = getRootResource(resource).flags.promotable;
  const node =
    selectedNode ??
    getOnlyActiveNode(resource, values.promoted) ??
    (promotable ? getOnlyActiveNode(resource, true) : undefined);
  const id = values.resource ?? getConfiguredId(resource);
  if (node === undefined) throw notMovedError(id, resource, promotable);
  const isPromotedRole = selectedNode === undefined && promotable && getActiveNodes(resource).length !== 1;
  await banNode(isPromotedRole ? { ...context, values: { ...values, promoted: true } } : context, id, node);
  return 'ok';
}

function notMovedError(id: string, resource: ResourceStatus, promotable: boolean): ToolError {
  const count = getActiveNodes(resource).length;
  const promotedText = promotable ? ` (promoted in ${getPromotedNodes(resource).length})` : '';
  const promotedHint = promotable
    ? `\nTo prevent '${id}' from being promoted at a specific location, specify a node and the --promoted option.`
    : '';
  return new ToolError(
    'usage',
    `Resource '${id}' not moved: active in ${count} locations${promotedText}.\nTo prevent '${id}' from running on a specific location, specify a node.${promotedHint}`,
  );
}

/** Creates a constraint that prefers the selected node. Without `--node`, bans the resource from its current node. */
export async function moveResource(givenContext: CommandContext): Promise<ExitCode> {
  const resource = getMovableResource(givenContext);
  const node = getSelectedNode(givenContext);
  if (node === undefined) return banResource(givenContext);
  const context = checkPromoted(givenContext, resource);
  const { values } = context;
  const id = values.resource ?? getConfiguredId(resource);
  const promotable = getRootResource(resource).flags.promotable;
  const currentNodes =
    values.promoted || (promotable && resource.kind === 'clone')
      ? getPromotedNodes(resource)
      : getActiveNodes(resource);
  const isOnNode = currentNodes.length === 1 && currentNodes[0] === node;
  if (isOnNode && !values.force) throw operationError('exists');
  // Earlier constraints for the same resource would contradict the new one.
  const earlierIds = [formatBanId(id, node.name), formatPreferId(id)];
  await removeConstraints(context, constraint => earlierIds.includes(idOf(constraint) ?? ''));
  await preferNode(context, id, node);
  if (values.force && !isOnNode) {
    for (const currentNode of currentNodes) {
      if (currentNode !== node) await banNode(context, id, currentNode);
    }
  }
  return 'ok';
}

/** Deletes the constraints that `--move` and `--ban` have created. */
export async function clearConstraints(context: CommandContext): Promise<ExitCode> {
  const { values, report } = context;
  const id = values.resource;
  if (id === undefined && !values.expired) throw new ToolError('usage', 'Must supply a resource id with -r');
  if (id !== undefined) getMovableResource(context);
  const node = getSelectedNode(context)?.name;
  await removeConstraints(
    context,
    constraint =>
      isMoveId(idOf(constraint) ?? '') &&
      (id === undefined || attribute(constraint, 'rsc') === id) &&
      (node === undefined ||
        mentionsNode(constraint, node) ||
        (values.force && id !== undefined && idOf(constraint) === formatPreferId(id))) &&
      (!values.promoted || attribute(constraint, 'role') === 'Promoted') &&
      (!values.expired || hasExpired(constraint, context)),
    constraintId => {
      if (!values.quiet) report.line(`Removing constraint: ${constraintId}`);
    },
  );
  return 'ok';
}

/** Whether the constraint names the node, in its attribute `node` or in an expression of its rule. */
const mentionsNode = (constraint: XmlElement, node: string): boolean =>
  isSameNodeName(attribute(constraint, 'node'), node) ||
  [...walk(constraint)].some(part => isSameNodeName(attribute(part, 'value'), node));

function hasExpired(constraint: XmlElement, { status }: CommandContext): boolean {
  return [...walk(constraint)].some(part => {
    const text = part.name === 'date_expression' ? attribute(part, 'end') : undefined;
    const end =
      text === undefined
        ? undefined
        : parseDate(text, { time: status.now, zoneOffset: status.timeZone(status.now) });
    return end !== undefined && end < status.now;
  });
}

async function removeConstraints(
  { cib, session }: CommandContext,
  isSelected: (constraint: XmlElement) => boolean,
  onRemove: (id: string) => void = () => undefined,
): Promise<void> {
  const section = sectionOf(cib, 'constraints');
  const constraints = section === undefined ? [] : childrenNamed(section, 'rsc_location').filter(isSelected);
  for (const constraint of constraints) {
    const id = idOf(constraint) ?? '';
    onRemove(id);
    const input = element('rsc_location', { id });
    await session.changeCib({ operation: 'delete', section: 'constraints', input });
  }
}
