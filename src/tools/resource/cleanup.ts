/** `--cleanup`, `--refresh` and `--fail`: delete operations from the history of resources, or add a failure. */
import type { ControllerRequest } from '../../core/messages/client.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { parseInterval } from '../../core/model/interval.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import { checkResource } from './checks.ts';
import {
  type CommandContext,
  getConfiguredId,
  getPrimitives,
  getRootResource,
  getSelectedNode,
  getSelectedResource,
} from './context.ts';

/** Deletes the history of one or all resources, or only their failures. The cluster then probes the resources again. */
export async function cleanUp(
  context: CommandContext,
  { failuresOnly }: { readonly failuresOnly: boolean },
): Promise<ExitCode> {
  const { session, report, values } = context;
  const selected = values.resource === undefined ? undefined : getSelectedResource(context);
  const resource = selected === undefined || values.force ? selected : getRootResource(selected);
  const node = getSelectedNode(context);
  const interval = values.interval === undefined ? undefined : parseInterval(values.interval);
  if (values.interval !== undefined && interval === undefined) {
    throw new ToolError('usage', `Invalid interval: ${values.interval}`);
  }
  const request: ControllerRequest = {
    kind: 'controller',
    operation: 'refresh',
    failuresOnly,
    ...(resource === undefined ? {} : { resource: resourceId(getConfiguredId(resource)) }),
    ...(node === undefined ? {} : { node: nodeName(node.name) }),
    ...(values.operation === undefined ? {} : { failedOperation: values.operation }),
    ...(interval === undefined ? {} : { interval }),
  };
  const resourceText = resource === undefined ? 'all resources' : getConfiguredId(resource);
  if (session.target === 'file') {
    const nodeText = node === undefined ? '' : ` on ${node.name}`;
    const subject = resource === undefined ? (node?.name ?? 'all nodes') : `${resourceText}${nodeText}`;
    report.line(`Dry run: skipping clean-up of ${subject} due to CIB_file`);
    return 'ok';
  }
  await session.requestOutput(request);
  if (!values.quiet) printCleanedResources(context, resource);
  return 'ok';
}

function printCleanedResources(context: CommandContext, resource: ResourceStatus | undefined): void {
  const { report, status } = context;
  const node = getSelectedNode(context);
  if (resource === undefined) {
    report.line(`Cleaned up all resources on ${node?.name ?? 'all nodes'}`);
    return;
  }
  const nodes = node === undefined ? status.nodes.filter(({ online }) => online) : [node];
  for (const id of new Set(getPrimitives(resource).map(getConfiguredId)))
    for (const { name } of nodes) report.line(`Cleaned up ${id} on ${name}`);
  // The administrator expects the resource to start now.
  const { lines, xml } = checkResource(status, resource, node);
  for (const line of lines) report.line(line);
  report.xml(xml);
}

export async function reportFailure(context: CommandContext): Promise<ExitCode> {
  const { session, values } = context;
  if (values.resource === undefined) throw new ToolError('usage', 'Must supply a resource id with -r');
  const node = getSelectedNode(context);
  if (node === undefined) throw new ToolError('usage', 'Must supply a node name with -N');
  if (session.target === 'file') throw operationError('disconnected');
  const resource = getSelectedResource(context);
  if (resource.kind !== 'primitive') {
    context.report.error(`We can only process primitive resources, not ${values.resource}`, { bare: true });
    throw operationError('software');
  }
  await session.requestOutput({
    kind: 'controller',
    operation: 'fail',
    // The history has the instances of a unique clone with their numbers.
    resource: resourceId(resource.flags.unique ? resource.id : getConfiguredId(resource)),
    node: nodeName(node.name),
  });
  return 'ok';
}
