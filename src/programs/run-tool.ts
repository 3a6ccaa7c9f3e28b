/** Runs command-line tools inside `pacemakerd`: those that agents and scripts call often. */
import { exitNumber } from '../core/model/exit-code.ts';
import type { LocalClient } from '../host/ipc/client-listener.ts';
import type { Command, CommandOutput, CommandResult } from '../host/ipc/command-listener.ts';
import { tool as attrdUpdater } from '../tools/attrd-updater.ts';
import { tool as cibadmin } from '../tools/cibadmin.ts';
import { tool as crmAttribute } from '../tools/crm-attribute.ts';
import { tool as crmFailcount } from '../tools/crm-failcount.ts';
import { tool as crmMaster } from '../tools/crm-master.ts';
import { tool as crmNode } from '../tools/crm-node.ts';
import { tool as crmResource } from '../tools/crm-resource.ts';
import { tool as crmStandby } from '../tools/crm-standby.ts';
import { type OptionDefinitions, parseCommandLine, UsageError } from '../tools/shared/command-line.ts';
import { type COMMON_OPTIONS, executeTool, type Tool } from '../tools/shared/tool.ts';

type Run = (command: Command, client: LocalClient) => Promise<CommandResult> | undefined;

/** Options with which a tool uses files or the standard input of its caller, or connects as another user. */
const CALLER_OPTIONS: ReadonlySet<string> = new Set(['output-to', 'xml-file', 'xml-pipe', 'user']);

type Condition = (options: readonly string[], environment: Command['environment']) => boolean;

/** Other commands of `crm_resource` can run agents or the scheduler, or wait for the cluster. */
const SHORT_RESOURCE_OPTIONS: ReadonlySet<string> = new Set([
  'fail',
  'hint',
  'locate',
  'resource',
  'node',
  'quiet',
]);

const isShortResourceCommand: Condition = options =>
  options.includes('resource') && options.every(option => SHORT_RESOURCE_OPTIONS.has(option));

/** crmsh requests the providers of each agent by a command of its own: 300 commands to list the agents of one provider. */
const isProviderQuery: Condition = ([option = '', ...others], { OCF_ROOT = '/usr/lib/ocf' }) =>
  ['list-ocf-providers', 'list-ocf-alternatives'].includes(option) &&
  others.length === 0 &&
  OCF_ROOT === '/usr/lib/ocf';

const createRun =
  <Options extends typeof COMMON_OPTIONS & OptionDefinitions>(
    tool: Tool<Options>,
    accepts: Condition = () => true,
  ): Run =>
  ({ args, environment }, client) => {
    const options = parseOptions(tool, args);
    if (
      options === undefined ||
      options.some(option => CALLER_OPTIONS.has(option)) ||
      !accepts(options, environment)
    )
      return undefined;
    const output: CommandOutput[] = [];
    const invocation = {
      args,
      environment,
      connection: { ...client, onNotification: () => undefined, onClose: () => undefined },
      writeOutput: (text: string) => void output.push({ stream: 'output', text }),
      writeError: (text: string) => void output.push({ stream: 'error', text }),
    };
    return executeTool(tool, invocation).then(
      exit => ({ output, exitStatus: exitNumber(exit) }),
      (error: unknown) => {
        const text = error instanceof Error ? error.stack : String(error);
        return { output: [{ stream: 'error', text: `${text}\n` }], exitStatus: exitNumber('software') };
      },
    );
  };

/** Returns `undefined` for an invalid command line. */
function parseOptions<Options extends OptionDefinitions>(
  { definition }: Tool<Options>,
  args: readonly string[],
): readonly string[] | undefined {
  try {
    return parseCommandLine(definition, args).givenOptions;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

const RUNS: ReadonlyMap<string, Run> = new Map([
  ['attrd_updater', createRun(attrdUpdater)],
  ['cibadmin', createRun(cibadmin)],
  ['crm_attribute', createRun(crmAttribute)],
  ['crm_failcount', createRun(crmFailcount)],
  ['crm_master', createRun(crmMaster)],
  ['crm_node', createRun(crmNode)],
  [
    'crm_resource',
    createRun(crmResource, (...call) => isShortResourceCommand(...call) || isProviderQuery(...call)),
  ],
  ['crm_standby', createRun(crmStandby)],
]);

export const COMMANDS_IN_PACEMAKERD: ReadonlySet<string> = new Set(RUNS.keys());

/** Returns `undefined` if the tool has to run in a process of its own. */
export const runTool: Run = (command, client) => RUNS.get(command.name)?.(command, client);
