/** `--hint`: for udev rules and other watchers that notice a failure before the next monitor does. */
import { isTrue } from '../../core/model/boolean.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { resourceId } from '../../core/model/names.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import { type CommandContext, getConfiguredId, getPrimitives, getSelectedResource } from './context.ts';

/** Succeeds for a resource that does not run here, or is unmanaged: the same rule is installed on all hosts. */
export async function sendHint(context: CommandContext): Promise<ExitCode> {
  const { session, values } = context;
  if (values.node !== undefined)
    throw new ToolError('usage', '--hint is for this host: it cannot be used with --node');
  const primitives = getPrimitives(getSelectedResource(context)).filter(({ meta }) =>
    isTrue(meta.get('early-monitor')),
  );
  if (primitives.length === 0)
    throw new ToolError('usage', `${values.resource} needs the meta-attribute early-monitor=true for a hint`);
  if (session.target === 'file') throw operationError('disconnected');
  const ids = primitives.map(primitive =>
    primitive.flags.unique ? primitive.id : getConfiguredId(primitive),
  );
  for (const id of new Set(ids))
    await session.requestOutput({ kind: 'controller', operation: 'hint', resource: resourceId(id) });
  return 'ok';
}
