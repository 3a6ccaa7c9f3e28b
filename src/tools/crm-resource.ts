import { REFUSAL_TEXTS } from '../core/cib/call.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { hostTime } from '../system/clock.ts';
import {
  printAgents,
  printMetadata,
  printProviders,
  printProvidersOfAgent,
  printStandards,
} from './resource/agents.ts';
import { cleanUp, reportFailure } from './resource/cleanup.ts';
import { printConstraints } from './resource/constraints.ts';
import { type CommandContext, getSelectedNode, type HostContext } from './resource/context.ts';
import { definition, type Options } from './resource/definition.ts';
import { printDigests } from './resource/digests.ts';
import {
  type ForcedAction,
  forceAgentAction,
  forceResourceAction,
  parseParameters,
} from './resource/force.ts';
import { sendHint } from './resource/hint.ts';
import { banResource, clearConstraints, moveResource } from './resource/location.ts';
import { printOperations } from './resource/operations.ts';
import { deleteParameter, deleteResource, setParameter } from './resource/parameter.ts';
import {
  printActiveNodes,
  printConfiguration,
  printParameter,
  printResourceIds,
  printResources,
} from './resource/query.ts';
import { restartResource } from './resource/restart.ts';
import { waitUntilSettled } from './resource/wait.ts';
import { explainAction, explainResources } from './resource/why.ts';
import { JSON_NOT_SUPPORTED } from './shared/explanation.ts';
import { printOptionList } from './shared/print-option-list.ts';
import { ConnectionError, RefusalError, withCib, withDeadline } from './shared/session.ts';
import { main, OperationError, operationError, type Tool, ToolError } from './shared/tool.ts';

type Command = (context: CommandContext) => ExitCode | Promise<ExitCode>;
/** A command whose operands replace parameters of the resource (`NAME=VALUE`). */
type CommandWithOverrides = (
  context: CommandContext,
  overrides: Readonly<Record<string, string>>,
) => ExitCode | Promise<ExitCode>;

const COMMANDS: Readonly<Partial<Record<keyof Options, Command>>> = {
  list: printResources,
  'list-raw': printResourceIds,
  'list-operations': context => printOperations(context, { all: false }),
  'list-all-operations': context => printOperations(context, { all: true }),
  locate: printActiveNodes,
  'query-xml': context => printConfiguration(context, { raw: false }),
  'query-xml-raw': context => printConfiguration(context, { raw: true }),
  'get-parameter': printParameter,
  constraints: context => printConstraints(context, { recursive: context.values.recursive }),
  stack: context => printConstraints(context, { recursive: true }),
  why: explainResources,
  'why-action': explainAction,
  'set-parameter': setParameter,
  'delete-parameter': deleteParameter,
  move: moveResource,
  ban: banResource,
  clear: clearConstraints,
  cleanup: context => cleanUp(context, { failuresOnly: true }),
  refresh: context => cleanUp(context, { failuresOnly: false }),
  delete: deleteResource,
  fail: reportFailure,
  hint: sendHint,
  'force-kill': async context => (await import('./resource/kill.ts')).killResource(context),
  restart: restartResource,
  wait: waitUntilSettled,
};

/** The agent's action for each option that runs an agent on this host. */
const FORCED_ACTIONS: Readonly<Partial<Record<keyof Options, ForcedAction>>> = {
  validate: 'validate-all',
  'force-start': 'start',
  'force-stop': 'stop',
  'force-promote': 'promote',
  'force-demote': 'demote',
  'force-check': 'monitor',
};

function getCommandWithOverrides(option: keyof Options): CommandWithOverrides | undefined {
  const action = FORCED_ACTIONS[option];
  if (option === 'digests') return printDigests;
  return action === undefined
    ? undefined
    : (context, overrides) => forceResourceAction(context, action, overrides);
}

/** Commands that do not need the CIB. */
const HOST_COMMANDS = {
  'list-standards': printStandards,
  'list-ocf-providers': printProviders,
  'list-ocf-alternatives': printProvidersOfAgent,
  'list-agents': printAgents,
  'show-metadata': printMetadata,
  'list-options': ({ report, values }: HostContext) =>
    printOptionList(report, values['list-options'] ?? '', {
      names: ['primitive', 'fencing'],
      all: values.all,
    }),
} as const;

const isHostCommand = (option: string): option is keyof typeof HOST_COMMANDS => option in HOST_COMMANDS;

export const tool: Tool<Options> = {
  definition,
  printsSecrets: true,
  formats: ['text', 'xml', 'json', 'none'],
  perform: async (commandLine, report, invocation) => {
    try {
      return await performCommand(commandLine, report, invocation);
    } catch (error) {
      throw withExitMessage(error);
    }
  },
};

/** The last line of an error is the description of the exit status, as in Pacemaker. */
function withExitMessage(error: unknown): unknown {
  // The description of its status, "Internal software bug", would hide the reason, such as a limit.
  if (error instanceof RefusalError && error.kind === 'invalid') return error;
  // The reason of such a denial has the command that grants more.
  if (error instanceof RefusalError && error.kind === 'denied' && error.reason !== REFUSAL_TEXTS.denied)
    return operationError(error.exit, undefined, [error.reason]);
  if (error instanceof OperationError) return operationError(error.exit, undefined, error.details);
  if (!(error instanceof ConnectionError)) return error;
  return new ToolError(error.exit, `${error.message}\n${operationError(error.exit).message}`);
}

const performCommand: Tool<Options>['perform'] = ({ values, givenOptions, operands }, report, invocation) => {
  const isCommand = (option: keyof Options) =>
    COMMANDS[option] !== undefined || getCommandWithOverrides(option) !== undefined || isHostCommand(option);
  // If several commands are given, the last one is performed.
  const option = givenOptions.findLast(isCommand) ?? 'list';
  if (report.format === 'json' && option !== 'why' && option !== 'why-action') throw JSON_NOT_SUPPORTED;
  const commandWithOverrides = getCommandWithOverrides(option);
  if (commandWithOverrides === undefined) rejectOperands(operands);
  const overrides = commandWithOverrides === undefined ? {} : parseParameters(operands);
  const hostContext = { report, values, invocation };
  if (values.class !== undefined || values.provider !== undefined || values.agent !== undefined) {
    return performForAgent(hostContext, option, overrides);
  }
  if (isHostCommand(option)) return HOST_COMMANDS[option](hostContext);
  const limited = withDeadline(invocation, values.timeout);
  return withCib('crm_resource', limited, async session => {
    const cib = await session.queryCib();
    const status = (invocation.daemon?.readStatus ?? readClusterStatus)({ cib, ...hostTime() });
    const context = { ...hostContext, invocation: limited, session, cib, status };
    // A misspelled node must not look like a node without resources. An invalid resource is reported first.
    if (!CHECKS_RESOURCE_FIRST.has(option)) getSelectedNode(context);
    return commandWithOverrides === undefined
      ? (COMMANDS[option] ?? printResources)(context)
      : commandWithOverrides(context, overrides);
  });
};

const CHECKS_RESOURCE_FIRST: ReadonlySet<string> = new Set(['move', 'ban', 'clear']);

function rejectOperands(operands: readonly string[]): void {
  if (operands.length === 0) return;
  const lines = operands.map((operand, index) => `[${index + 1} of ${operands.length}] ${operand}\n`);
  throw new ToolError('usage', `non-option ARGV-elements:\n${lines.join('')}`);
}

/** Performs a command for the agent of `--class`, `--provider` and `--agent`, instead of a resource. */
function performForAgent(
  context: HostContext,
  option: keyof Options,
  overrides: Readonly<Record<string, string>>,
): Promise<ExitCode> {
  if (context.values.resource !== undefined) {
    throw new ToolError('usage', '--resource cannot be used with --class, --agent, and --provider');
  }
  const action = FORCED_ACTIONS[option];
  if (action === undefined) {
    throw new ToolError(
      'usage',
      '--class, --agent, and --provider can only be used with --validate and --force-*',
    );
  }
  return forceAgentAction(context, action, overrides);
}

if (import.meta.main) void main(tool);
