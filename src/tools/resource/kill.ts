/** `--force-kill`: the fault of a drill. */

import type { ExitCode } from '../../core/model/exit-code.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import { defaultAgentFolders, findUnit } from '../../host/agents/resolve.ts';
import { ServiceParts } from '../../host/watch/service-parts.ts';
import { findProjectFolder } from '../../system/project-folder.ts';
import { findNodeFolders } from '../shared/node-folders.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import { type CommandContext, getSelectedResource } from './context.ts';

export async function killResource(context: CommandContext): Promise<ExitCode> {
  const { environment } = context.invocation;
  const resource = getSelectedResource(context);
  const { agent } = resource;
  const id = getDisplayId(resource);
  if (resource.kind !== 'primitive' || agent === undefined)
    throw new ToolError('usage', `--force-kill needs a primitive, but ${id} is a ${resource.kind}`);
  // A change of a shadow CIB must not reach a real service.
  if (context.session.target === 'file') throw operationError('disconnected');
  const folder = findNodeFolders(environment)[0] ?? environment[NODE_FOLDER_VARIABLE];
  const services = new ServiceParts({
    stateFolder: pathsOf(folder).agentStateFolder,
    findUnit: () => findUnit(agent, defaultAgentFolders(findProjectFolder(), environment)),
    log: (_, text) => context.report.error(text),
  });
  const { processes, problem } = await services.kill({ resource: id, agent, parameters: {} });
  if (processes.length > 0) context.report.line(`Killed ${processes.join(', ')}`);
  if (problem !== undefined) throw new ToolError('error', problem);
  if (processes.length === 0)
    throw new ToolError('no-such-object', `No process of ${id} was found on this host`);
  return 'ok';
}
