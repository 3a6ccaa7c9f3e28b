/** Selection of resources and nodes for the commands of `crm_resource`. */
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { Session } from '../shared/session.ts';
import { type Invocation, type Report, ToolError } from '../shared/tool.ts';
import type { Values } from './definition.ts';

/** The context for commands that only concern this host. */
export interface HostContext {
  readonly report: Report;
  readonly values: Values;
  readonly invocation: Invocation;
}

export interface CommandContext extends HostContext {
  readonly session: Session;
  readonly cib: XmlElement;
  readonly status: ClusterStatus;
}

/** The resource of `--resource`. The id of an anonymous clone's primitive selects the first instance. */
export function getSelectedResource({
  values,
  status,
}: Pick<CommandContext, 'values' | 'status'>): ResourceStatus {
  const { resource: id } = values;
  if (id === undefined) throw new ToolError('usage', 'Must supply a resource id with -r');
  const resource = status.resourceById.get(id) ?? status.resourceById.get(`${id}:0`);
  if (resource === undefined) throw notFoundError('Resource', id);
  return resource;
}

/** The node of `--node`. */
export function getSelectedNode({
  values,
  status,
}: Pick<CommandContext, 'values' | 'status'>): NodeStatus | undefined {
  if (values.node === undefined) return undefined;
  const node = status.nodeByName.get(values.node);
  if (node === undefined) throw notFoundError('Node', values.node);
  return node;
}

const notFoundError = (type: 'Resource' | 'Node', name: string): ToolError =>
  new ToolError('no-such-object', `${type} '${name}' not found\nError performing operation: No such object`);

/** The resource itself if it is a primitive, otherwise all primitives in it. */
export const getPrimitives = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'primitive' ? [resource] : resource.children.flatMap(getPrimitives);

/** The id in the configuration, without the number of a clone instance. */
export const getConfiguredId = (resource: ResourceStatus): string => resource.id.replace(/:\d+$/, '');

/** The outermost group, clone or bundle that contains the resource, or the resource itself. */
export function getRootResource(resource: ResourceStatus): ResourceStatus {
  let root = resource;
  while (root.parent !== undefined) root = root.parent;
  return root;
}
