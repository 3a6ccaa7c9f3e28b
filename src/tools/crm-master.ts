import { tool as attributeTool } from './crm-attribute.ts';
import { type CommandLine, defineCommand } from './shared/command-line.ts';
import { COMMON_OPTIONS, executeTool, main, OUTPUT_GROUP, type Tool, ToolError } from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_master',
  summary:
    'crm_master - query, set or delete the promotion score of a resource (deprecated: crm_attribute --promotion)',
  groups: {
    ...OUTPUT_GROUP,
    command: { title: 'Commands', helpTopic: 'commands' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'q', takes: 'nothing', help: 'Print only the value', aliases: ['Q'] },
    query: {
      short: 'G',
      takes: 'nothing',
      group: 'command',
      help: 'Print the promotion score',
      aliases: ['get-value'],
    },
    update: {
      short: 'v',
      takes: 'value',
      valueName: 'SCORE',
      group: 'command',
      help: 'Set the promotion score',
      aliases: ['attr-value'],
    },
    delete: {
      short: 'D',
      takes: 'nothing',
      group: 'command',
      help: 'Delete the promotion score',
      aliases: ['delete-attr'],
    },
    resource: {
      short: 'r',
      takes: 'value',
      valueName: 'ID',
      group: 'additional',
      help: 'Id of the resource (default: the one whose agent calls this command)',
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NODE',
      group: 'additional',
      help: 'Node of the score (default: the local node)',
      aliases: ['U', 'uname'],
    },
    lifetime: {
      short: 'l',
      takes: 'value',
      valueName: 'LIFETIME',
      group: 'additional',
      help: 'reboot: until the node restarts; forever (default)',
    },
    id: {
      short: 'i',
      takes: 'value',
      valueName: 'ID',
      group: 'additional',
      help: 'Id of the nvpair',
      aliases: ['attr-id'],
    },
  },
});

type Options = typeof definition.options;

export const tool: Tool<Options> = {
  definition,
  lacksOutputOptions: true,
  perform: (commandLine, _report, invocation) => {
    const resource = commandLine.values.resource ?? invocation.environment.OCF_RESOURCE_INSTANCE ?? '';
    if (resource === '') throw new ToolError('error', 'error: No resource specified', { bare: true });
    return executeTool(attributeTool, {
      ...invocation,
      args: ['--name', `master-${resource}`, ...passOptions(commandLine)],
    });
  },
};

/** The options for `crm_attribute`. */
function passOptions({ values }: CommandLine<Options>): readonly string[] {
  const { lifetime = 'forever', node, id, update } = values;
  const passed: Readonly<Record<string, string | undefined>> = { lifetime, node, id, update };
  return [
    ...Object.entries(passed).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`])),
    ...(['quiet', 'query', 'delete'] as const).flatMap(name => (values[name] ? [`--${name}`] : [])),
  ];
}

if (import.meta.main) void main(tool);
