/** Runs command-line tools inside `pacemakerd`: those that agents, scripts and people call often. */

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
import { tool as crmadmin } from '../tools/crmadmin.ts';
import { tool as crmMon } from '../tools/monitor/print-once.ts';
import {
  type CommandDefinition,
  type CommandLine,
  type OptionDefinitions,
  parseCommandLine,
  UsageError,
} from '../tools/shared/command-line.ts';
import { type COMMON_OPTIONS, type DaemonServices, executeTool, type Tool } from '../tools/shared/tool.ts';
import { tool as stonithAdmin } from '../tools/stonith-admin.ts';
import {
  type FindPlace,
  placeAdminCommand,
  placeCibCommand,
  placeFencerCommand,
  placePlainTool,
  placeResourceCommand,
  placeStatusCommand,
} from './command-places.ts';
import { waitForFirstTurn } from './query-turns.ts';
import { prepareQuery, sharesTimeZone } from './status-queries.ts';

type Run = (command: Command, client: LocalClient) => CommandRun;

type ToolOptions = typeof COMMON_OPTIONS & OptionDefinitions;

function createRun<Options extends ToolOptions>(
  tool: Tool<Options>,
  findPlace: FindPlace = placePlainTool,
): Run {
  return (command, client) => {
    const commandLine = parseValidLine(tool.definition, command.args);
    const place = commandLine === undefined ? 'process' : findPlace(commandLine, command);

    if (place === 'process') return undefined;
    if (place === 'daemon') return execute(tool, command, client);
    if (place === 'daemon-in-turn')
      return waitForFirstTurn(command).then(isWanted =>
        isWanted ? execute(tool, command, client) : undefined,
      );
    if (!sharesTimeZone(command.environment)) return undefined;
    if (place === 'daemon-in-zone') return execute(tool, command, client);

    const prepared = prepareQuery(command, client, { needsSmallCib: place === 'daemon-if-small' });
    return prepared.then(daemon => daemon && execute(tool, command, client, daemon));
  };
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
function parseValidLine(
  definition: CommandDefinition,
  args: readonly string[],
): CommandLine<OptionDefinitions> | undefined {
  try {
    return parseCommandLine(definition, args);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

const RUNS: ReadonlyMap<string, Run> = new Map<string, Run>([
  ['attrd_updater', createRun(attrdUpdater)],
  ['cibadmin', createRun(cibadmin, placeCibCommand)],
  ['crm_attribute', createRun(crmAttribute)],
  ['crm_failcount', createRun(crmFailcount)],
  ['crm_master', createRun(crmMaster)],
  ['crm_mon', createRun(crmMon, placeStatusCommand)],
  ['crm_node', createRun(crmNode)],
  ['crm_resource', createRun(crmResource, placeResourceCommand)],
  ['crm_standby', createRun(crmStandby)],
  ['crmadmin', createRun(crmadmin, placeAdminCommand)],
  ['stonith_admin', createRun(stonithAdmin, placeFencerCommand)],
]);

export const COMMANDS_IN_PACEMAKERD: ReadonlySet<string> = new Set(RUNS.keys());

/** Returns `undefined` if the tool has to run in a process of its own. */
export const runTool: Run = (command, client) => RUNS.get(command.name)?.(command, client);
