import { hostname } from 'node:os';
import { refusalExitCode, refusalMessage } from '../client/refusal.ts';
import { type Duration, instant, seconds } from '../core/base/time.ts';
import { createAgentParameters, readMetadata } from '../core/daemons/fencer/device.ts';
import type { FencerRequest, FencingAction } from '../core/messages/client.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { selectAgentParameters } from '../core/model/fence-parameters.ts';
import { parseInterval } from '../core/model/interval.ts';
import { type NodeName, nodeName } from '../core/model/names.ts';
import {
  fencingElement,
  formatFencingEvent,
  readFencingHistory,
} from '../core/report/status/fencing-history.ts';
import { formatDateTime } from '../core/report/status/operation-text.ts';
import { attribute, element, type XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { localTimeZone } from '../system/clock.ts';
import type { OptionValues } from './shared/command-line.ts';
import { readFenceAgentMetadata } from './shared/fence-agents.ts';
import { listInstalledFenceAgents } from './shared/installed-agents.ts';
import { runAgent } from './shared/run-agent.ts';
import { type Session, withCluster, withDeadline } from './shared/session.ts';
import { type Invocation, main, operationError, type Report, type Tool, ToolError } from './shared/tool.ts';
import { definition } from './stonith-admin-definition.ts';

type Values = OptionValues<typeof definition.options>;

interface CommandContext {
  readonly values: Values;
  readonly report: Report;
  readonly invocation: Invocation;
}

const DEFAULT_TIMEOUT = seconds(120);

/** If several commands are given, the first one in this list is performed. */
const COMMANDS: Readonly<
  Partial<Record<keyof Values, (context: CommandContext) => Promise<ExitCode> | ExitCode>>
> = {
  'list-installed': printInstalledAgents,
  'list-registered': context => printDevices(context, undefined),
  list: context => printDevices(context, nodeName(context.values.list ?? '')),
  'list-targets': printTargets,
  query: context =>
    performRequest(context, {
      operation: 'query-device',
      device: context.values.query ?? '',
      ...readTimeout(context),
    }),
  'power-status': printPowerStatus,
  register: registerDevice,
  deregister: context =>
    performRequest(context, { operation: 'remove-device', device: context.values.deregister ?? '' }),
  'register-level': context => changeLevel(context, 'register-level'),
  'deregister-level': context => changeLevel(context, 'remove-level'),
  metadata: printMetadata,
  validate: validateDevice,
  reboot: context => fenceHost(context, 'reboot', context.values.reboot),
  fence: context => fenceHost(context, 'off', context.values.fence),
  unfence: context => fenceHost(context, 'on', context.values.unfence),
  confirm: confirmFencing,
  history: printHistory,
  last: printLastFencing,
};

const COMMANDS_WITH_AGENT: readonly (keyof Values)[] = ['register', 'metadata', 'validate'];

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values, givenOptions }, report, invocation) => {
    const option = (Object.keys(COMMANDS) as (keyof Values)[]).find(name => givenOptions.includes(name));
    const command = option === undefined ? undefined : COMMANDS[option];
    if (option === undefined || command === undefined) throw new ToolError('usage', 'Must specify a command');
    if (COMMANDS_WITH_AGENT.includes(option) && values.agent === undefined) {
      throw new ToolError('usage', 'Must specify --agent with this command');
    }
    return command({ values, report, invocation });
  },
};

type RequestWithoutKind = FencerRequest extends infer R
  ? R extends FencerRequest
    ? Omit<R, 'kind'>
    : never
  : never;

const requestOutput = (
  context: CommandContext,
  request: RequestWithoutKind,
): Promise<XmlElement | undefined> =>
  withFencer(context, session => session.requestOutput({ kind: 'fencer', ...request } as FencerRequest), {
    runsAgents: 'timeout' in request,
  });

const withFencer = <T>(
  { values, invocation }: CommandContext,
  callback: (session: Session) => Promise<T>,
  { runsAgents = false } = {},
): Promise<T> =>
  withCluster(
    values.tag === undefined ? 'stonith_admin' : `stonith_admin.${values.tag}`,
    // The fencer ends such a request, after the timeouts and delays of the devices.
    runsAgents ? invocation : withDeadline(invocation, values.timeout),
    'fencer',
    callback,
    { restartTimeoutMs: parseInterval(values.timeout ?? '0') || undefined },
  );

function readTimeout({ values }: CommandContext): { readonly timeout?: Duration } {
  if (values.timeout === undefined) return {};
  const timeout = parseInterval(values.timeout);
  if (timeout === undefined) throw new ToolError('usage', `Invalid timeout: ${values.timeout}`);
  return timeout === 0 ? {} : { timeout };
}

async function performRequest(context: CommandContext, request: RequestWithoutKind): Promise<ExitCode> {
  await requestOutput(context, request);
  return 'ok';
}

interface ListDescription {
  readonly name: string;
  readonly itemName: string;
  readonly noun: { readonly singular: string; readonly plural: string };
}

const DEVICE_NOUN = { singular: 'fence device', plural: 'fence devices' };

function printList(
  { report }: CommandContext,
  { name, itemName, noun }: ListDescription,
  items: readonly string[],
): ExitCode {
  const count = items.length;
  for (const item of items) report.line(item);
  report.line(`${count} ${count === 1 ? noun.singular : noun.plural} found`);
  const elements = items.map(item => element('item', { name: itemName }, [], item));
  report.xml(element('list', { name, count }, elements));
  return 'ok';
}

function printInstalledAgents(context: CommandContext): ExitCode {
  return printList(
    context,
    { name: 'Installed fence devices', itemName: 'device', noun: DEVICE_NOUN },
    listInstalledFenceAgents(context.invocation.environment),
  );
}

async function printDevices(context: CommandContext, target: NodeName | undefined): Promise<ExitCode> {
  const reply = await requestOutput(context, {
    operation: 'devices',
    ...(target === undefined ? {} : { target, ...readTimeout(context) }),
  });
  return printList(
    context,
    { name: 'Registered fence devices', itemName: 'device', noun: DEVICE_NOUN },
    (reply?.children ?? []).map(device =>
      target === undefined && context.values.verbose > 0
        ? describeDevice(device)
        : (attribute(device, 'id') ?? ''),
    ),
  );
}

function describeDevice(device: XmlElement): string {
  const [worked, problem] = [attribute(device, 'worked'), attribute(device, 'problem')];
  const results = [
    ...(problem === undefined ? [] : [`FAILED (${problem})`]),
    ...(worked === undefined
      ? []
      : [`last worked at ${formatDateTime(instant(Number(worked)), localTimeZone)}`]),
  ];
  return `${attribute(device, 'id')}: ${results.join(', ') || 'not tested yet'}`;
}

async function printTargets(context: CommandContext): Promise<ExitCode> {
  const device = context.values['list-targets'] ?? '';
  const reply = await requestOutput(context, { operation: 'list-targets', device, ...readTimeout(context) });
  return printList(
    context,
    {
      name: 'Fence Targets',
      itemName: 'target',
      noun: { singular: 'fence target', plural: 'fence targets' },
    },
    (reply?.children ?? []).map(target => attribute(target, 'name') ?? ''),
  );
}

/** Prints `on`, `off`, `failed: REASON` or `untested: REASON`, which `crm cluster health` reads. */
async function printPowerStatus(context: CommandContext): Promise<ExitCode> {
  const { values, report } = context;
  const [device, ...others] = values.device;
  if (device === undefined || others.length > 0)
    throw new ToolError('usage', '--power-status requires one --device');
  const target = nodeName(values['power-status'] ?? '');
  const request = { kind: 'fencer', operation: 'power-status', device, target } as const;
  const power = await withFencer(context, session => session.requestOutput(request), { runsAgents: true });
  const [state, reason] = ['state', 'reason'].map(name => power && attribute(power, name));
  report.line(reason === undefined ? `${state}` : `${state}: ${reason}`);
  report.xml(element('power', { target, device, state, reason }));
  return state === 'on' ? 'ok' : 'error';
}

/** Device parameters from `--option` and `--env-option`. */
function getParameters({ values, invocation }: CommandContext): Readonly<Record<string, string>> {
  const parameters: Record<string, string> = {};
  for (const name of values['env-option']) {
    parameters[name] = invocation.environment[`OCF_RESKEY_${name}`] ?? '';
  }
  for (const option of values.option) {
    const equals = option.indexOf('=');
    if (equals < 1) throw new ToolError('usage', `Invalid option: -o/--option ${option}`);
    parameters[option.slice(0, equals)] = option.slice(equals + 1);
  }
  return parameters;
}

function registerDevice(context: CommandContext): Promise<ExitCode> {
  const { register: id, agent } = context.values;
  const device = element('st_device_id', { id, agent }, [element('attributes', getParameters(context))]);
  return performRequest(context, { operation: 'register-device', device });
}

function changeLevel(
  context: CommandContext,
  operation: 'register-level' | 'remove-level',
): Promise<ExitCode> {
  const { index = 0, device } = context.values;
  const target = context.values['register-level'] ?? context.values['deregister-level'] ?? '';
  // Without an index, or with 0, all levels of the target are removed.
  if (index < (operation === 'remove-level' ? 0 : 1) || index > 9)
    throw new ToolError('usage', '--index must be 1 to 9');
  if (operation === 'register-level' && device.length === 0) {
    throw new ToolError('usage', '--register-level requires at least one --device');
  }
  const devices = device.length === 0 ? undefined : device.join(',');
  const level = element('fencing-level', { index, ...parseTarget(target), devices });
  return performRequest(context, { operation, level });
}

/** Parses the target of a fencing level: `NAME`, `@PATTERN` or `ATTRIBUTE=VALUE`. */
function parseTarget(target: string): Readonly<Record<string, string>> {
  if (target.startsWith('@')) return { 'target-pattern': target.slice(1) };
  const equals = target.indexOf('=');
  if (equals < 1) return { target };
  return { 'target-attribute': target.slice(0, equals), 'target-value': target.slice(equals + 1) };
}

async function printMetadata(context: CommandContext): Promise<ExitCode> {
  const { values, report, invocation } = context;
  const metadata = await readFenceAgentMetadata(
    values.agent ?? '',
    invocation.environment,
    readTimeout(context).timeout,
  );
  if (metadata === undefined) {
    throw new ToolError('no-such-object', `Could not get metadata of ${values.agent}: No such device`);
  }
  report.text(metadata.endsWith('\n') ? metadata : `${metadata}\n`);
  report.xml({ ...element('metadata', {}, [], metadata), isCdata: true });
  return 'ok';
}

/** Lets the agent check the parameters that it would get for the fencing of this host. */
async function validateDevice(context: CommandContext): Promise<ExitCode> {
  const { values, invocation } = context;
  const type = values.agent ?? '';
  const { timeout = DEFAULT_TIMEOUT } = readTimeout(context);
  const metadata = parseXml((await readFenceAgentMetadata(type, invocation.environment, timeout)) ?? '');
  if (!metadata.ok) {
    printValidation(context, { valid: false, output: '', errors: `Agent ${type} not found` });
    return 'no-such-object';
  }
  const device = {
    id: type,
    agent: type,
    parameters: getParameters(context),
    metadata: readMetadata(metadata.root),
  };
  const parameters = selectAgentParameters(createAgentParameters(device, nodeName(hostname())));
  const agent = { standard: 'stonith', type };
  const call = { agent, action: 'validate-all', parameters, timeout, resource: values.device[0] ?? type };
  const outcome = await runAgent(call, invocation.environment);
  const valid = outcome.kind === 'ended' && outcome.status === 0;
  const errors =
    outcome.kind === 'ended'
      ? outcome.stderr
      : outcome.kind === 'timed-out'
        ? 'The agent did not answer in time'
        : outcome.error;
  printValidation(context, { valid, output: outcome.kind === 'ended' ? outcome.stdout : '', errors });
  return valid ? 'ok' : 'error';
}

function printValidation(
  {
    values: {
      agent,
      device: [device],
    },
    report,
  }: CommandContext,
  { valid, output, errors }: { readonly valid: boolean; readonly output: string; readonly errors: string },
): void {
  report.line(
    `Validation of ${agent}${device === undefined ? '' : ` on ${device}`} ${valid ? 'succeeded' : 'failed'}`,
  );
  const texts = Object.entries({ stdout: output, stderr: errors }).filter(([, text]) => text !== '');
  for (const [, text] of texts) report.line(text);
  const outputs = texts.map(([source, text]) => element('output', { source }, [], text));
  const command = element('command', { code: valid ? 0 : FAILED_COMMAND }, outputs);
  report.xml(element('validate', { agent, valid, device }, outputs.length === 0 ? [] : [command]));
}

/** Code of Pacemaker for a failure without a code of its own. */
const FAILED_COMMAND = -201;

async function fenceHost(
  context: CommandContext,
  action: FencingAction,
  host: string | undefined,
): Promise<ExitCode> {
  const { values, report } = context;
  const { timeout = DEFAULT_TIMEOUT } = readTimeout(context);
  const tolerance = values.tolerance === undefined ? undefined : parseInterval(values.tolerance);
  const request = {
    kind: 'fencer',
    operation: 'fence',
    target: nodeName(host ?? ''),
    action,
    timeout,
    delay: seconds(values.delay ?? 0),
    ...(tolerance === undefined ? {} : { tolerance }),
  } as const;
  const reply = await withFencer(context, session => session.request(request), { runsAgents: true });
  if (reply.ok) return 'ok';
  report.error(reply.message, { bare: true });
  const reason = reply.refusal === 'timeout' ? '' : reply.message;
  throw operationError(refusalExitCode(reply.refusal), refusalMessage(reply.refusal, reason));
}

async function confirmFencing(context: CommandContext): Promise<ExitCode> {
  const target = nodeName(context.values.confirm ?? '');
  await requestOutput(context, { operation: 'confirm', target });
  context.report.line(`Node: ${target} confirmed fenced`);
  return 'ok';
}

async function printHistory(context: CommandContext): Promise<ExitCode> {
  const { values, report } = context;
  const node = values.history ?? '*';
  const target = node === '*' || node === '' ? {} : { target: nodeName(node) };
  if (values.cleanup) {
    if (!values.quiet) report.line(`cleaning up fencing-history${node === '' ? '' : ` for node ${node}`}`);
    return performRequest(context, { operation: 'clear-history', ...target });
  }
  const allEvents = readFencingHistory(await requestOutput(context, { operation: 'history', ...target }));
  const lastSuccess = allEvents.find(({ state }) => state === 'success');
  if (values.quiet) {
    report.line(String(Math.floor((lastSuccess?.completed ?? 0) / 1000)));
    return 'ok';
  }
  const events = values.verbose > 0 ? allEvents : lastSuccess === undefined ? [] : [lastSuccess];
  for (const event of events)
    report.line(formatFencingEvent(event, { isComplete: true, timeZone: localTimeZone }));
  report.line(`${events.length} ${events.length === 1 ? 'event' : 'events'} found`);
  const eventElements = fencingElement(events, localTimeZone).children;
  report.xml(element('list', { name: 'Fencing history', count: eventElements.length }, eventElements));
  return 'ok';
}

async function printLastFencing(context: CommandContext): Promise<ExitCode> {
  const { values, report } = context;
  const { last: node = '' } = values;
  const target = values['as-node-id'] ? await findNodeName(context, node) : node;
  const reply = await requestOutput(context, { operation: 'history', target: nodeName(target) });
  const time = readFencingHistory(reply).find(({ state }) => state === 'success')?.completed;
  if (time === undefined) report.line(`Node ${target} has never been fenced`);
  else report.line(`Node ${target} last fenced at: ${formatDateTime(time, localTimeZone)}`);
  report.xml(
    element('last-fenced', {
      target,
      when: time === undefined ? 'never' : formatDateTime(time, localTimeZone),
    }),
  );
  return 'ok';
}

/** Finds the name of a node by its id. Returns the id itself if there is no such node. */
async function findNodeName(context: CommandContext, id: string): Promise<string> {
  const reply = await withFencer(context, session =>
    session.requestOutput({ kind: 'controller', operation: 'members' }),
  );
  const node = reply?.children.find(node => attribute(node, 'id') === id);
  return (node === undefined ? undefined : attribute(node, 'name')) ?? id;
}

if (import.meta.main) void main(tool);
