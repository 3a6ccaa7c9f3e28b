/** XML form of the requests to `pacemaker-remoted`. */
import { unreachable } from '../base/assert.ts';
import { DEFAULT_CHECK_TIMEOUT, MIN_CHECK_TIME_MS, type UrlRequest } from '../model/url-check.ts';
import { type AttributeValues, attribute, element, withAttributes, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { decodeJson, encodeAsJson } from './inspection.ts';
import { REMOTE_TASK_KINDS, type RemoteTask, VARIABLES } from './node-tasks.ts';
import type { ChannelOutput, RemoteCommand, RemoteRequest } from './remote.ts';
import {
  createProxyMessage,
  type Decoded,
  decodeWith,
  encodeAction,
  encodeAgent,
  encodeOperation,
  encodeParameters,
  omitUndefined,
  readAction,
  readAgent,
  readDuration,
  readFlag,
  readInteger,
  readName,
  readOperation,
  readOptionalName,
  readParameters,
  readWrapped,
  refuse,
} from './remote-fields.ts';

/** Bits of `lrmd_callopt`. Pacemaker 2.1 needs two bits for `dropsRecurring`, later releases only the lowest. */
const OPTION = { dropsRecurring: 0b11, reportsChangesOnly: 0b100 } as const;

export function encodeRequest(request: RemoteRequest): string {
  const frame = { lrmd_remote_msg_id: request.id, lrmd_remote_msg_type: 'request' };
  return formatXml(withAttributes(encodeCommand(request), frame));
}

const createCommand = (name: string, data: XmlElement, options = 0): XmlElement =>
  element('lrmd_command', { t: 'lrmd', lrmd_op: name, lrmd_timeout: 0, lrmd_callopt: options }, [
    element('lrmd_calldata', {}, [data]),
  ]);

const createResource = (attributes: AttributeValues = {}, ...children: XmlElement[]): XmlElement =>
  element('lrmd_rsc', attributes, children);

function encodeCommand(command: RemoteCommand): XmlElement {
  switch (command.kind) {
    case 'register':
      return element('lrmd_command', {
        t: 'lrmd',
        lrmd_op: 'register',
        lrmd_clientname: command.clientName,
        lrmd_protocol_version: command.version,
        lrmd_is_ipc_provider: command.providesChannels || undefined,
        lrmd_keeps_results: command.keepsResults,
        lrmd_resumes: command.resumes,
      });
    case 'acknowledge':
      return createCommand('lrmd_result_ack', createResource({ lrmd_result_id: command.resultId }));
    case 'register-resource':
      return createCommand(
        'lrmd_rsc_register',
        createResource({ lrmd_rsc_id: command.resource, ...encodeAgent(command.agent) }),
        command.dropsRecurring ? OPTION.dropsRecurring : 0,
      );
    case 'unregister-resource':
      return createCommand('lrmd_rsc_unregister', createResource({ lrmd_rsc_id: command.resource }));
    case 'resource-info':
      return createCommand('lrmd_rsc_info', createResource({ lrmd_rsc_id: command.resource }));
    case 'execute':
      return createCommand(
        'lrmd_rsc_exec',
        createResource(encodeAction(command.action), encodeParameters(command.action.parameters)),
        command.reportsChangesOnly ? OPTION.reportsChangesOnly : 0,
      );
    case 'cancel':
      return createCommand('lrmd_rsc_cancel', createResource(encodeOperation(command)));
    case 'list-recurring':
      return createCommand('lrmd_get_recurring', createResource({ lrmd_rsc_id: command.resource }));
    case 'poke':
      return createCommand('lrmd_rsc_poke', createResource());
    case 'request-url':
      return createCommand('lrmd_request_url', createResource(encodeUrlRequest(command.request)));
    case 'run-task':
      return createCommand('lrmd_run_task', encodeTask(command.task));
    case 'check':
      return createCommand('lrmd_check', element('lrmd_op', { lrmd_watchdog: command.watchdogTimeout }));
    case 'alert': {
      const { alert, path, timeout, environment } = command;
      const attributes = { lrmd_alert_id: alert, lrmd_alert_path: path, lrmd_timeout: timeout };
      return createCommand(
        'lrmd_alert_exec',
        element('lrmd_alert', attributes, [encodeParameters(environment)]),
      );
    }
    case 'channel':
      return encodeChannelOutput(command.message);
    case 'shutdown-answer':
      return createProxyMessage(command.isAccepted ? 'shutdown_ack' : 'shutdown_nack', undefined, FORWARD);
    case 'unknown':
      return createCommand(command.name, createResource());
    default:
      return unreachable(command);
  }
}

const FORWARD = { lrmd_op: 'ipc_fwd' };

const encodeChannelOutput = (message: ChannelOutput): XmlElement =>
  createProxyMessage(
    message.kind,
    message.channel,
    message.kind === 'response' ? { lrmd_ipc_msg_id: message.id, ...FORWARD } : FORWARD,
    message.kind === 'destroy' ? undefined : message.body,
  );

export const decodeRequest = (text: string): Decoded<RemoteRequest> =>
  decodeWith(() => {
    const parsed = parseXml(text);
    if (!parsed.ok) return refuse(`the request is no XML: ${parsed.message}`);
    return { id: readInteger(parsed.root, 'lrmd_remote_msg_id'), ...readCommand(parsed.root) };
  });

function readCommand(root: XmlElement): RemoteCommand {
  const name = readName(root, 'lrmd_op');
  const options = readInteger(root, 'lrmd_callopt', 0);
  const readData = () => readWrapped(root, 'lrmd_calldata');
  switch (name) {
    case 'register':
      return {
        kind: 'register',
        clientName: readOptionalName(root, 'lrmd_clientname') ?? '',
        version: readOptionalName(root, 'lrmd_protocol_version') ?? '1.0',
        providesChannels: attribute(root, 'lrmd_is_ipc_provider') === 'true',
        ...omitUndefined({
          keepsResults: readFlag(root, 'lrmd_keeps_results'),
          resumes: readOptionalName(root, 'lrmd_resumes'),
        }),
      };
    case 'lrmd_result_ack':
      return { kind: 'acknowledge', resultId: readInteger(readData(), 'lrmd_result_id') };
    case 'lrmd_rsc_register':
      return {
        kind: 'register-resource',
        resource: readName(readData(), 'lrmd_rsc_id'),
        agent: readAgent(readData()),
        dropsRecurring: (options & 1) !== 0,
      };
    case 'lrmd_rsc_unregister':
      return { kind: 'unregister-resource', resource: readName(readData(), 'lrmd_rsc_id') };
    case 'lrmd_rsc_info':
      return { kind: 'resource-info', resource: readName(readData(), 'lrmd_rsc_id') };
    case 'lrmd_rsc_exec': {
      const reportsChangesOnly = (options & OPTION.reportsChangesOnly) !== 0;
      return { kind: 'execute', action: readAction(readData()), reportsChangesOnly };
    }
    case 'lrmd_rsc_cancel':
      return { kind: 'cancel', ...readOperation(readData()) };
    case 'lrmd_get_recurring': {
      const data = root.children[0]?.children[0];
      const resource = data && readOptionalName(data, 'lrmd_rsc_id');
      return { kind: 'list-recurring', ...omitUndefined({ resource }) };
    }
    case 'lrmd_rsc_poke':
      return { kind: 'poke' };
    case 'lrmd_request_url':
      return { kind: 'request-url', request: readUrlRequest(readData()) };
    case 'lrmd_run_task':
      return { kind: 'run-task', task: readTask(readData()) };
    case 'lrmd_check':
      return {
        kind: 'check',
        ...omitUndefined({ watchdogTimeout: readOptionalName(readData(), 'lrmd_watchdog') }),
      };
    case 'lrmd_alert_exec':
      return readAlert(readData());
    case 'ipc_fwd':
      return readForwarded(root);
    default:
      return { kind: 'unknown', name };
  }
}

function encodeTask(task: RemoteTask): XmlElement {
  if (task.kind === 'check') return createResource({ lrmd_task: task.kind });
  return createResource(
    { lrmd_task: task.kind, lrmd_rsc_id: task.resource, ...(task.agent && encodeAgent(task.agent)) },
    ...(task.variables ? [encodeAsJson('variables', task.variables)] : []),
  );
}

function readTask(data: XmlElement): RemoteTask {
  const kind =
    REMOTE_TASK_KINDS.find(known => known === attribute(data, 'lrmd_task')) ?? refuse('the task is unknown');
  if (kind === 'check') return { kind };

  const resource = readName(data, 'lrmd_rsc_id');
  if (attribute(data, 'lrmd_class') === undefined) return { kind, resource };

  const variables = decodeJson(data, 'variables', VARIABLES);
  return { kind, resource, agent: readAgent(data), ...(variables && { variables }) };
}

const readAlert = (data: XmlElement): RemoteCommand => ({
  kind: 'alert',
  alert: readName(data, 'lrmd_alert_id'),
  path: readName(data, 'lrmd_alert_path'),
  timeout: readDuration(data, 'lrmd_timeout'),
  environment: readParameters(data),
});

function readForwarded(root: XmlElement): RemoteCommand {
  const kind = readName(root, 'lrmd_ipc_op');
  if (kind === 'shutdown_ack' || kind === 'shutdown_nack')
    return { kind: 'shutdown-answer', isAccepted: kind === 'shutdown_ack' };
  if (kind !== 'destroy' && kind !== 'event' && kind !== 'response') return { kind: 'unknown', name: kind };
  const channel = readName(root, 'lrmd_ipc_session');
  if (kind === 'destroy') return { kind: 'channel', message: { kind, channel } };
  const body = readWrapped(root, 'lrmd_ipc_msg');
  if (kind === 'event') return { kind: 'channel', message: { kind, channel, body } };
  return { kind: 'channel', message: { kind, channel, id: readInteger(root, 'lrmd_ipc_msg_id'), body } };
}

const encodeUrlRequest = ({ url, address, timeoutMs, waitMs }: UrlRequest) => ({
  lrmd_url: url,
  lrmd_url_address: address,
  lrmd_url_timeout: timeoutMs,
  lrmd_url_wait: waitMs,
});

function readUrlRequest(data: XmlElement): UrlRequest {
  const timeoutMs = Math.max(MIN_CHECK_TIME_MS, readInteger(data, 'lrmd_url_timeout', DEFAULT_CHECK_TIMEOUT));
  return {
    url: readName(data, 'lrmd_url'),
    ...omitUndefined({ address: readOptionalName(data, 'lrmd_url_address') }),
    timeoutMs,
    waitMs: Math.max(timeoutMs, readInteger(data, 'lrmd_url_wait', 0)),
  };
}
