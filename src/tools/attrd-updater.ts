import { refusalExitCode, refusalMessage } from '../client/refusal.ts';
import type { AttributeRequest } from '../core/messages/client.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { parseInterval } from '../core/model/interval.ts';
import { nodeName } from '../core/model/names.ts';
import { attribute, element } from '../core/xml/element.ts';
import { defineCommand, findLastOption, type OptionValues } from './shared/command-line.ts';
import { type Session, withCluster } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  main,
  OUTPUT_GROUP,
  operationError,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';

const definition = defineCommand({
  name: 'attrd_updater',
  summary: 'attrd_updater - query and change transient node attributes',
  groups: {
    ...OUTPUT_GROUP,
    required: { title: 'Required Arguments', helpTopic: 'required arguments' },
    command: { title: 'Command', helpTopic: 'command options (one at a time)' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    name: { short: 'n', takes: 'value', valueName: 'NAME', group: 'required', help: 'Name of the attribute' },
    pattern: {
      short: 'P',
      takes: 'value',
      valueName: 'PATTERN',
      group: 'required',
      help: 'Use all attributes whose names match this regular expression (with -U, -B, -Y or -D)',
    },
    update: {
      short: 'U',
      takes: 'value',
      valueName: 'VALUE',
      group: 'command',
      help: 'Set the value, and write it to the CIB if it has changed',
      aliases: ['v'],
    },
    'update-both': {
      short: 'B',
      takes: 'value',
      valueName: 'VALUE',
      group: 'command',
      help: 'Set the value and the delay before it is written to the CIB (requires --delay)',
    },
    'update-delay': {
      short: 'Y',
      takes: 'nothing',
      group: 'command',
      help: 'Set the delay before a changed value is written to the CIB (requires --delay)',
    },
    query: { short: 'Q', takes: 'nothing', group: 'command', help: 'Print the value' },
    delete: { short: 'D', takes: 'nothing', group: 'command', help: 'Delete the value' },
    refresh: {
      short: 'R',
      takes: 'nothing',
      group: 'command',
      help: '(Advanced) Write all current values to the CIB again',
    },
    delay: {
      short: 'd',
      takes: 'value',
      valueName: 'SECONDS',
      group: 'additional',
      help: 'Delay in seconds before a changed value is written to the CIB, so that several changes cause one write',
    },
    set: {
      short: 's',
      takes: 'value',
      valueName: 'SET',
      group: 'additional',
      help: '(Advanced) XML id of the set in which a new attribute is created',
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NODE',
      group: 'additional',
      help: 'Node of the attribute (default: the local node)',
      aliases: ['h'],
    },
    all: {
      short: 'A',
      takes: 'nothing',
      group: 'additional',
      help: 'Print the values of all nodes (with -Q)',
    },
    lifetime: {
      short: 'l',
      takes: 'value',
      valueName: 'SECTION',
      group: 'additional',
      help: 'Ignored',
      aliases: ['S'],
    },
    private: {
      short: 'p',
      takes: 'nothing',
      group: 'additional',
      help: 'Never write a new attribute to the CIB',
    },
    utilization: {
      short: 'z',
      takes: 'nothing',
      group: 'additional',
      help: 'Create a new attribute as a utilization attribute',
    },
    wait: {
      short: 'W',
      takes: 'value',
      valueName: 'UNTIL',
      group: 'additional',
      help: 'Ignored: the tool always waits until all nodes have the new value',
    },
    quiet: { short: 'q', takes: 'nothing', hidden: true, help: 'Ignored' },
  },
});

type Values = OptionValues<typeof definition.options>;

const COMMANDS = ['update', 'update-both', 'update-delay', 'query', 'delete', 'refresh'] as const;
type Command = (typeof COMMANDS)[number];

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values, givenOptions }, report, invocation) => {
    const command = findLastOption(givenOptions, COMMANDS) ?? 'query';
    if (values.name === undefined && values.pattern === undefined && command !== 'refresh') {
      throw new ToolError('usage', 'Command requires --name argument');
    }
    if (
      values.pattern !== undefined &&
      (values.name !== undefined || command === 'query' || command === 'refresh')
    ) {
      throw new ToolError('usage', '--pattern can only be used with -U, -B, -Y and -D, and without --name');
    }
    if ((command === 'update-both' || command === 'update-delay') && values.delay === undefined) {
      throw new ToolError('usage', `--${command} requires --delay`);
    }
    const selection = createRequest(command, values);
    return withCluster('attrd_updater', invocation, 'attrd', async session => {
      const isForAll = values.all && command === 'query';
      const node = isForAll ? 'all' : nodeName(await session.findAttributeNode(values.node, invocation));
      const request: AttributeRequest = { ...selection, node };
      return command === 'query'
        ? printValues(session, report, request)
        : changeAttribute(session, report, request);
    });
  },
};

function createRequest(operation: Command, values: Values): AttributeRequest {
  const { name, pattern, delay, set } = values;
  const value = values['update-both'] ?? values.update;
  const dampening = delay === undefined ? undefined : parseInterval(delay);
  if (delay !== undefined && dampening === undefined) throw new ToolError('usage', `Invalid delay: ${delay}`);
  return {
    kind: 'attribute',
    operation,
    ...(name === undefined ? {} : { name }),
    ...(pattern === undefined ? {} : { pattern }),
    ...(value === undefined ? {} : { value }),
    ...(dampening === undefined ? {} : { dampening }),
    ...(set === undefined ? {} : { set }),
    ...(values.private ? { private: true } : {}),
    ...(values.utilization ? { utilization: true } : {}),
  };
}

async function changeAttribute(
  session: Session,
  report: Report,
  request: AttributeRequest,
): Promise<ExitCode> {
  const reply = await session.request(request);
  // As in Pacemaker, a new delay for an attribute that does not exist is no error.
  if (!reply.ok && reply.refusal === 'no-such-object') report.note(`Warning: ${reply.message}`);
  else if (!reply.ok)
    throw operationError(refusalExitCode(reply.refusal), refusalMessage(reply.refusal, reply.message));
  return 'ok';
}

async function printValues(session: Session, report: Report, request: AttributeRequest): Promise<ExitCode> {
  const reply = await session.request(request);
  if (!reply.ok && reply.refusal === 'no-such-object') {
    throw new ToolError('config', `Could not query value of ${request.name}: attribute does not exist`);
  }
  if (!reply.ok)
    throw operationError(refusalExitCode(reply.refusal), refusalMessage(reply.refusal, reply.message));
  for (const attributeElement of reply.output?.children ?? []) {
    const name = attribute(attributeElement, 'name');
    const host = attribute(attributeElement, 'host');
    const value = attribute(attributeElement, 'value') ?? '';
    report.line(`name="${name}" host="${host}" value="${value}"`);
    report.xml(element('attribute', { name, value, host }));
  }
  return 'ok';
}

if (import.meta.main) void main(tool);
