/** Runs command-line tools inside `pacemakerd`: those that agents and scripts call often. */

import { exitNumber } from '../core/model/exit-code.ts';
import type { LocalClient } from '../host/ipc/client-listener.ts';
import type { Command, CommandOutput, CommandResult, CommandRun } from '../host/ipc/command-listener.ts';
import { tool as attrdUpdater } from '../tools/attrd-updater.ts';
import { tool as cibadmin } from '../tools/cibadmin.ts';
import { tool as crmAttribute } from '../tools/crm-attribute.ts';
import { tool as crmFailcount } from '../tools/crm-failcount.ts';
import { tool as crmMaster } from '../tools/crm-master.ts';
import { tool as crmNode } from '../tools/crm-node.ts';
import { tool as crmResource } from '../tools/crm-resource.ts';
import { tool as crmStandby } from '../tools/crm-standby.ts';
import { xmlTool } from '../tools/monitor/print-xml.ts';
import { type OptionDefinitions, parseCommandLine, UsageError } from '../tools/shared/command-line.ts';
import { type COMMON_OPTIONS, type DaemonServices, executeTool, type Tool } from '../tools/shared/tool.ts';
import { prepareQuery, sharesTimeZone } from './status-queries.ts';

type Run = (command: Command, client: LocalClient) => CommandRun;

/** Options with which a tool uses files or the standard input of its caller, or connects as another user. */
const CALLER_OPTIONS: ReadonlySet<string> = new Set(['output-to', 'xml-file', 'xml-pipe', 'user']);

/** Other commands of `crm_resource` can run agents or the scheduler, or wait for the cluster. */
const SHORT_RESOURCE_OPTIONS: ReadonlySet<string> = new Set([
  'fail',
  'hint',
  'locate',
  'resource',
  'node',
  'quiet',
]);

const isShortResourceCommand = (options: readonly string[]): boolean =>
  options.includes('resource') && options.every(option => SHORT_RESOURCE_OPTIONS.has(option));

/** crmsh requests the providers of each agent by a command of its own: 300 commands to list the agents of one provider. */
const isProviderQuery = (
  [option = '', ...others]: readonly string[],
  { OCF_ROOT = '/usr/lib/ocf' }: Command['environment'],
): boolean =>
  ['list-ocf-providers', 'list-ocf-alternatives'].includes(option) &&
  others.length === 0 &&
  OCF_ROOT === '/usr/lib/ocf';

const PARAMETER_OPTIONS: ReadonlySet<string> = new Set([
  'get-parameter',
  'meta',
  'utilization',
  'resource',
  'quiet',
]);

const isParameterQuery = (options: readonly string[]): boolean =>
  options.includes('get-parameter') && options.every(option => PARAMETER_OPTIONS.has(option));

/** `packaging/run-in-pacemakerd.c` sends no other calls of `crm_mon`. */
const isXmlStatusQuery = ({ args }: Command): boolean =>
  args.every(word => /^(?:-[1rX]+|--(?:one-shot|inactive|as-xml|output-as=xml))$/.test(word)) &&
  args.some(word => /X|xml/.test(word));

type ToolOptions = typeof COMMON_OPTIONS & OptionDefinitions;

const createRun =
  <Options extends ToolOptions>(tool: Tool<Options>): Run =>
  (command, client) => {
    const options = parseOptions(tool, command.args);
    if (options === undefined || options.some(option => CALLER_OPTIONS.has(option))) return undefined;
    return execute(tool, command, client);
  };

function runQuery<Options extends ToolOptions>(
  tool: Tool<Options>,
  command: Command,
  client: LocalClient,
): CommandRun {
  if (!sharesTimeZone(command.environment)) return undefined;
  return prepareQuery(command, client).then(daemon => daemon && execute(tool, command, client, daemon));
}

function execute<Options extends ToolOptions>(
  tool: Tool<Options>,
  { args, environment }: Command,
  client: LocalClient,
  daemon?: DaemonServices,
): Promise<CommandResult> {
  const output: CommandOutput[] = [];
  const invocation = {
    args,
    environment,
    ...(daemon && { daemon }),
    connection: {
      request: client.request,
      close: () => undefined,
      onNotification: () => undefined,
      onClose: () => undefined,
    },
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
}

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

function runResourceCommand(command: Command, client: LocalClient): CommandRun {
  const options = parseOptions(crmResource, command.args) ?? [];
  if (isParameterQuery(options)) return runQuery(crmResource, command, client);
  const isShort = isShortResourceCommand(options) || isProviderQuery(options, command.environment);
  return isShort ? execute(crmResource, command, client) : undefined;
}

const RUNS: ReadonlyMap<string, Run> = new Map<string, Run>([
  ['attrd_updater', createRun(attrdUpdater)],
  ['cibadmin', createRun(cibadmin)],
  ['crm_attribute', createRun(crmAttribute)],
  ['crm_failcount', createRun(crmFailcount)],
  ['crm_master', createRun(crmMaster)],
  [
    'crm_mon',
    (command, client) => (isXmlStatusQuery(command) ? runQuery(xmlTool, command, client) : undefined),
  ],
  ['crm_node', createRun(crmNode)],
  ['crm_resource', runResourceCommand],
  ['crm_standby', createRun(crmStandby)],
]);

export const COMMANDS_IN_PACEMAKERD: ReadonlySet<string> = new Set(RUNS.keys());

/** Returns `undefined` if the tool has to run in a process of its own. */
export const runTool: Run = (command, client) => RUNS.get(command.name)?.(command, client);
