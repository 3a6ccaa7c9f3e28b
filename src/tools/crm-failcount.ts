import type { Duration } from '../core/base/time.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { parseInterval } from '../core/model/interval.ts';
import { nodeName, resourceId } from '../core/model/names.ts';
import { addScores, formatScore, parseScore, type Score, ZERO } from '../core/model/score.ts';
import { findNode, findNvpairs } from './shared/attribute-location.ts';
import { defineCommand, type OptionValues } from './shared/command-line.ts';
import { type Session, withCib } from './shared/session.ts';
import { COMMON_OPTIONS, main, type Report, type Tool, ToolError } from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_failcount',
  summary: 'crm_failcount - query and reset the fail count of a resource',
  groups: {},
  script: { usageExit: 'usage' },
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'q', takes: 'nothing', help: 'Print only the fail count', aliases: ['Q'] },
    query: {
      short: 'G',
      takes: 'nothing',
      help: 'Print the fail count',
      aliases: ['get-value'],
    },
    delete: {
      short: 'D',
      takes: 'nothing',
      help: 'Delete the failures from the history of the resource',
      aliases: ['delete-attr'],
    },
    update: {
      short: 'v',
      takes: 'value',
      hidden: true,
      help: '0: same as --delete',
      aliases: ['attr-value'],
    },
    resource: {
      short: 'r',
      takes: 'value',
      help: 'Id of the resource (required)',
      aliases: ['resource-id'],
    },
    operation: {
      short: 'n',
      takes: 'value',
      help: 'Count or delete only failures of this operation',
    },
    interval: {
      short: 'I',
      takes: 'value',
      help: 'Interval of the operation in seconds, or with a unit (default: 0; with -n)',
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NODE',
      help: 'Node of the failures (default: the local node)',
      aliases: ['U', 'uname'],
    },
    id: { short: 'i', takes: 'value', hidden: true, help: 'Ignored', aliases: ['attr-id'] },
    lifetime: { short: 'l', takes: 'value', hidden: true, help: 'Ignored' },
  },
});

type Values = OptionValues<typeof definition.options>;

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text'],
  perform: ({ values }, report, invocation) => {
    const { resource, update } = values;
    const isDelete = values.delete || update === '0';
    if (resource === undefined) throw new ToolError('usage', 'error: resource name required', { bare: true });
    if (!isDelete && !values.query) {
      if (update !== undefined)
        report.error("warning: ignoring deprecated option '-v' with nonzero value", { bare: true });
      throw new ToolError('usage', 'error: must specify a command', { bare: true });
    }
    return withCib('crm_failcount', invocation, async session => {
      const node = await session.findAttributeNode(values.node, invocation);
      const selection = {
        resource,
        node,
        operation: values.operation,
        interval: parseIntervalOption(values),
      };
      return isDelete
        ? deleteFailures(session, selection)
        : printFailCount(session, report, { ...selection, quiet: values.quiet });
    });
  },
};

interface FailureSelection {
  readonly resource: string;
  readonly node: string;
  /** Absent for the failures of all operations. */
  readonly operation: string | undefined;
  readonly interval: Duration;
}

function parseIntervalOption({ interval: text = '0' }: Values): Duration {
  const interval = parseInterval(text);
  if (interval === undefined)
    throw new ToolError('usage', `error: Invalid interval: ${text}`, { bare: true });
  return interval;
}

async function deleteFailures(
  session: Session,
  { resource, node, operation, interval }: FailureSelection,
): Promise<ExitCode> {
  await session.requestOutput({
    kind: 'controller',
    operation: 'refresh',
    failuresOnly: true,
    resource: resourceId(resource),
    node: nodeName(node),
    ...(operation === undefined ? {} : { failedOperation: operation, interval }),
  });
  return 'ok';
}

async function printFailCount(
  session: Session,
  report: Report,
  { resource, node: name, operation, interval, quiet }: FailureSelection & { readonly quiet: boolean },
): Promise<ExitCode> {
  const cib = await session.queryCib();
  const node = findNode(cib, name);
  const resourceAttribute = `fail-count-${resource}`;
  const operationAttribute =
    operation === undefined ? undefined : `${resourceAttribute}#${operation}_${interval}`;
  // Before version 1.1.17, Pacemaker counted the failures of all operations in one attribute.
  const isSelected = (name: string) =>
    operationAttribute === undefined
      ? name === resourceAttribute || name.startsWith(`${resourceAttribute}#`)
      : name === operationAttribute;
  const attributeName = operationAttribute ?? resourceAttribute;
  if (node === undefined) {
    // Like Pacemaker's script, which ignores this error of `crm_attribute`.
    report.error(`Could not map name=${name} to a UUID`);
    report.line(quiet ? '' : `scope=status  name=${attributeName} value=`);
    return 'ok';
  }
  const failCount = findNvpairs(cib, { scope: 'status', node })
    .filter(({ name }) => isSelected(name))
    .reduce((sum: Score, { value }) => addScores(sum, parseScore(value) ?? ZERO), ZERO);
  const text = formatScore(failCount);
  report.line(quiet ? text : `scope=status  name=${attributeName} value=${text}`);
  return 'ok';
}

if (import.meta.main) void main(tool);
