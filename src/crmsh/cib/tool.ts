import { type ExitCode, exitNumber } from '../../core/model/exit-code.ts';
import { executeTool, type Invocation } from '../../tools/shared/tool.ts';
import type { Session } from '../session/session.ts';
import { admitCommand, type ShellConsent } from './admit.ts';

type ToolRunner = (invocation: Invocation) => Promise<ExitCode>;

/** Pacemaker's command-line tools, executed in the process of the shell. Each is loaded when it is first used. */
const TOOLS = {
  attrd_updater: async call => executeTool((await import('../../tools/attrd-updater.ts')).tool, call),
  cibsecret: async call => executeTool((await import('../../tools/cibsecret.ts')).tool, call),
  crm_attribute: async call => executeTool((await import('../../tools/crm-attribute.ts')).tool, call),
  crm_mon: async call => executeTool((await import('../../tools/crm-mon.ts')).tool, call),
  crm_node: async call => executeTool((await import('../../tools/crm-node.ts')).tool, call),
  crm_resource: async call => executeTool((await import('../../tools/crm-resource.ts')).tool, call),
  crm_report: async call => executeTool((await import('../../tools/crm-report.ts')).tool, call),
  crm_simulate: async call => executeTool((await import('../../tools/crm-simulate.ts')).tool, call),
  crm_ticket: async call => executeTool((await import('../../tools/crm-ticket.ts')).tool, call),
  stonith_admin: async call => executeTool((await import('../../tools/stonith-admin.ts')).tool, call),
} as const satisfies Readonly<Record<string, ToolRunner>>;

type ToolName = keyof typeof TOOLS;

/** Executes a tool in the shell's environment. Returns whether its exit status is 0. */
export async function runTool(session: Session, name: ToolName, args: readonly string[]): Promise<boolean> {
  const { environment, writeOutput, writeError } = session.io;
  return exitNumber(await TOOLS[name]({ args, environment, writeOutput, writeError })) === 0;
}

/** The same for a call that changes the CIB, after the admission of its result. */
export const runChange = async (
  session: Session,
  name: ToolName,
  args: readonly string[],
  consent: ShellConsent = {},
): Promise<boolean> =>
  (await admitCommand(session, copy => runTool(copy, name, args), consent)) && runTool(session, name, args);

/** With the option `wait`, waits until the cluster has no pending actions. A CIB file or a shadow CIB has none. */
export async function waitIfRequested(session: Session): Promise<boolean> {
  return !session.options.wait || session.usesCibFile || runTool(session, 'crm_resource', ['--wait']);
}
