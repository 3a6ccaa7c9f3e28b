import type { ExitCode } from '../core/model/exit-code.ts';
import { tool as crmAttribute } from './crm-attribute.ts';
import { defineCommand, type OptionValues } from './shared/command-line.ts';
import { COMMON_OPTIONS, executeTool, type Invocation, main, type Tool, ToolError } from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_standby',
  summary:
    'crm_standby - query and change the standby mode of a node (a node in standby mode runs no resources)',
  groups: {},
  script: { usageExit: 'error' },
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'q', takes: 'nothing', help: 'Print only the value', aliases: ['Q'] },
    query: {
      short: 'G',
      takes: 'nothing',
      help: 'Print whether the node is in standby mode',
      aliases: ['get-value'],
    },
    update: {
      short: 'v',
      takes: 'value',
      help: 'Set the standby mode to on or off',
      aliases: ['attr-value'],
    },
    delete: {
      short: 'D',
      takes: 'nothing',
      help: 'Delete the standby attribute, which ends the standby mode',
      aliases: ['delete-attr'],
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NODE',
      help: 'Node to query or change (default: the local node)',
      aliases: ['U', 'uname'],
    },
    lifetime: {
      short: 'l',
      takes: 'value',
      help: 'Lifetime of the standby mode: reboot (until the node leaves the cluster) or forever (default)',
    },
    id: {
      short: 'i',
      takes: 'value',
      help: '(Advanced) XML id of the attribute',
      aliases: ['attr-id'],
    },
  },
});

type Values = OptionValues<typeof definition.options>;
type Lifetime = 'reboot' | 'forever';

/** Calls `crm_attribute` for the node attribute `standby`, which can be permanent, transient or both. */
export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text'],
  perform: ({ values }, report, caller) => {
    const invocation = { ...caller, writeOutput: (text: string) => report.raw(text) };
    const { lifetime } = values;
    if (lifetime !== undefined && lifetime !== 'reboot' && lifetime !== 'forever') {
      throw new ToolError('usage', `Invalid lifetime: ${lifetime}`);
    }
    if (values.update !== undefined) {
      return runCrmAttribute(values, invocation, lifetime ?? 'forever', ['-v', values.update]);
    }
    if (values.delete) return deleteStandby(values, invocation, lifetime);
    return printStandby(values, invocation, lifetime);
  },
};

async function deleteStandby(
  values: Values,
  invocation: Invocation,
  lifetime: Lifetime | undefined,
): Promise<ExitCode> {
  if (lifetime !== undefined) return runCrmAttribute(values, invocation, lifetime, ['-D']);
  const exits = [
    await runCrmAttribute(values, invocation, 'forever', ['-D']),
    await runCrmAttribute(values, invocation, 'reboot', ['-D']),
  ];
  // Like Pacemaker's script: a node that does not exist is not in standby mode.
  return exits.find(exit => exit !== 'ok' && exit !== 'no-such-object') ?? 'ok';
}

async function printStandby(
  values: Values,
  invocation: Invocation,
  lifetime: Lifetime | undefined,
): Promise<ExitCode> {
  if (lifetime !== undefined) return runCrmAttribute(values, invocation, lifetime, ['-G', '-d', 'off']);
  // The permanent attribute has priority.
  const silentInvocation = { ...invocation, writeError: () => undefined };
  const exit = await runCrmAttribute(values, silentInvocation, 'forever', ['-G']);
  return exit === 'ok' ? 'ok' : runCrmAttribute(values, invocation, 'reboot', ['-G', '-d', 'off']);
}

const runCrmAttribute = (
  { node, id, quiet }: Values,
  invocation: Invocation,
  lifetime: Lifetime,
  command: readonly string[],
): Promise<ExitCode> => {
  const section = lifetime === 'forever' ? 'nodes' : 'status';
  const options = [
    ...(node === undefined ? [] : ['-N', node]),
    ...(id === undefined ? [] : ['-i', id]),
    ...(quiet ? ['-q'] : []),
  ];
  const args = ['-n', 'standby', '-t', section, ...command, ...options];
  return executeTool(crmAttribute, { ...invocation, args });
};

if (import.meta.main) void main(tool);
