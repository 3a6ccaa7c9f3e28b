/** The fields that requests and answers of Pacemaker Remote have in common. All their names start with `lrmd_`. */

import { type Failure, failWith } from '../base/failure.ts';
import { type Duration, milliseconds } from '../base/time.ts';
import { collectOptions, isAnyOptionOn, listActionFields } from '../model/executor-options.ts';
import {
  type AttributeValues,
  attribute,
  attributePairs,
  COMMENT,
  child,
  childrenNamed,
  element,
  type XmlElement,
} from '../xml/element.ts';
import { isXmlName } from '../xml/reader.ts';
import type { RemoteAction, RemoteAgent, RemoteOperation } from './remote.ts';

export type Decoded<T> = { readonly ok: true; readonly value: T } | Failure;

/** The limit for names, ids and versions. */
const MAX_NAME_LENGTH = 1024;

class FieldError extends Error {}

export function refuse(problem: string): never {
  throw new FieldError(problem);
}

/** Runs a function that uses the readers of this file. */
export function decodeWith<T>(read: () => T): Decoded<T> {
  try {
    return { ok: true, value: read() };
  } catch (error) {
    if (!(error instanceof FieldError)) throw error;
    return failWith(error.message);
  }
}

/** Quotes the start of a text from the peer, for a log line. */
export const quoteStart = (text: string): string =>
  JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);

export function readOptionalName(source: XmlElement, name: string): string | undefined {
  const value = attribute(source, name);
  if (value !== undefined && value.length > MAX_NAME_LENGTH)
    refuse(`${name} is longer than ${MAX_NAME_LENGTH} characters`);
  return value;
}

export const readName = (source: XmlElement, name: string): string =>
  readOptionalName(source, name) || refuse(`${source.name} has no ${name}`);

export function readInteger(source: XmlElement, name: string, defaultValue?: number): number {
  const value = attribute(source, name);
  if (value === undefined) return defaultValue ?? refuse(`${source.name} has no ${name}`);
  return /^-?\d{1,15}$/.test(value) ? Number(value) : refuse(`${name} is no integer: ${quoteStart(value)}`);
}

export const readFlag = (source: XmlElement, name: string): true | undefined =>
  attribute(source, name) === 'true' || undefined;

export const readDuration = (source: XmlElement, name: string): Duration =>
  milliseconds(Math.max(0, readInteger(source, name, 0)));

/** The only element in a wrapper such as `lrmd_calldata`. */
export const readWrapped = (source: XmlElement, wrapper: string): XmlElement =>
  child(source, wrapper)?.children.find(({ name }) => name !== COMMENT) ??
  refuse(`${source.name} has nothing in ${wrapper}`);

/** Leaves out the members that are `undefined`. */
export const omitUndefined = <T extends object>(members: T): { [K in keyof T]?: Exclude<T[K], undefined> } =>
  Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined)) as never;

export const encodeAgent = ({ standard, provider, type }: RemoteAgent): AttributeValues => ({
  lrmd_class: standard,
  lrmd_provider: provider,
  lrmd_type: type,
});

export const readAgent = (source: XmlElement): RemoteAgent => ({
  standard: readName(source, 'lrmd_class'),
  ...omitUndefined({ provider: readOptionalName(source, 'lrmd_provider') }),
  type: readName(source, 'lrmd_type'),
});

export const encodeOperation = ({ resource, operation, interval }: RemoteOperation): AttributeValues => ({
  lrmd_rsc_id: resource,
  lrmd_rsc_action: operation,
  lrmd_rsc_interval: interval,
});

export const readOperation = (source: XmlElement): RemoteOperation => ({
  resource: readName(source, 'lrmd_rsc_id'),
  operation: readName(source, 'lrmd_rsc_action'),
  interval: readDuration(source, 'lrmd_rsc_interval'),
});

/** The attributes of an action, without the parameters. */
export const encodeAction = (action: RemoteAction): AttributeValues => ({
  ...encodeOperation(action),
  lrmd_rsc_userdata_str: action.userData,
  lrmd_timeout: action.timeout,
  lrmd_rsc_start_delay: action.startDelay,
  ...(action.options && listActionFields(action.options)),
  lrmd_first_probe: action.isFirstProbe,
  lrmd_unmanaged: action.unmanaged?.join(' '),
  lrmd_volumes: action.volumes?.join(' '),
});

function readOptions(source: XmlElement): RemoteAction['options'] {
  const options = collectOptions(({ field }) => (field === undefined ? undefined : readFlag(source, field)));
  return isAnyOptionOn(options) ? options : undefined;
}

export const readAction = (source: XmlElement): RemoteAction => ({
  ...readOperation(source),
  timeout: readDuration(source, 'lrmd_timeout'),
  startDelay: readDuration(source, 'lrmd_rsc_start_delay'),
  ...omitUndefined({
    userData: readOptionalName(source, 'lrmd_rsc_userdata_str'),
    options: readOptions(source),
    isFirstProbe: readFlag(source, 'lrmd_first_probe'),
    unmanaged: attribute(source, 'lrmd_unmanaged')?.split(' '),
    volumes: attribute(source, 'lrmd_volumes')?.split(' '),
  }),
  parameters: readParameters(source),
});

/** A parameter whose name cannot be that of an attribute is an element `param`. */
export function encodeParameters(parameters: Readonly<Record<string, string>>): XmlElement {
  const attributes: string[] = [];
  const children: XmlElement[] = [];
  for (const [name, value] of Object.entries(parameters)) {
    // libxml2 reads a colon and `xmlns` as parts of a namespace.
    if (isXmlName(name) && !/:|^xmlns$/.test(name)) attributes.push(name, value);
    else children.push(element('param', { name, value }));
  }
  return { name: 'attributes', attributes, children };
}

export function readParameters(source: XmlElement): Readonly<Record<string, string>> {
  const parameters = child(source, 'attributes');
  if (parameters === undefined) return {};
  const others = childrenNamed(parameters, 'param').map(
    entry => [readName(entry, 'name'), attribute(entry, 'value') ?? ''] as const,
  );
  return Object.fromEntries([...attributePairs(parameters), ...others]);
}

export const createProxyMessage = (
  operation: string,
  channel: string | undefined,
  attributes: AttributeValues = {},
  body?: XmlElement,
): XmlElement =>
  element(
    'lrmd_ipc_proxy',
    { lrmd_ipc_op: operation, lrmd_ipc_session: channel, ...attributes },
    body === undefined ? [] : [element('lrmd_ipc_msg', {}, [body])],
  );
