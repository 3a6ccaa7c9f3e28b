/** The meta attribute `check-url` and its companions, which ask whether a running service serves. */

import { lookUp } from '../base/table.ts';
import { isMisreadDuration, parseInterval, parseIntervalOrZero } from './interval.ts';
import { isAddress as isIpAddress, isIpv4, isIpv6 } from './ip-addresses.ts';
import { findOption } from './options/registry.ts';

/** Without `check-timeout`. */
export const DEFAULT_CHECK_TIMEOUT = parseIntervalOrZero(findOption('resource', 'check-timeout')?.default);
/** So many in a row make a service "not serving". */
export const MAX_BAD_OUTCOMES = 3;

export interface UrlRequest {
  readonly url: string;
  /** `check-address` */
  readonly address?: string;
  /** The time for a good outcome. */
  readonly timeoutMs: number;
  /** The request ends after this time. If that is longer than `timeoutMs`, each `timeoutMs` until then has the outcome `overdue`. */
  readonly waitMs: number;
}

/**
 * `error`: an HTTP status other than 2xx and 3xx. `silent`: no status until the end of the request, also after a refusal or an error of TLS.
 * `unsent`: the host has not sent the request, so the service is not to blame. `overdue`: no status yet; the request continues.
 */
export const ANSWER_KINDS = ['serves', 'error', 'silent', 'unsent', 'overdue'] as const;

/** The outcome of one request. */
export interface UrlAnswer {
  readonly kind: (typeof ANSWER_KINDS)[number];
  /** With the address, and without the path, which can have a secret: `127.0.0.1:8080 answers with the status 503`. */
  readonly text: string;
}

/** `starting`: the service has neither served yet, nor had three bad outcomes that count. */
export const CHECK_STATES = ['starting', 'serves', 'not-serving'] as const;

/** The state of the check of one resource on one node. */
export interface CheckNote {
  readonly state: (typeof CHECK_STATES)[number];
  /** For `serves`: the call of the recurring monitor during which the service has last served. */
  readonly call?: number;
  /** For `not-serving`: the text of the last outcome, and the time of the first bad one in seconds since 1970. */
  readonly reason?: string;
  readonly since?: number;
  /**
   * The time without a good answer when the note got its state: since the last good answer, or else since the end of the start.
   * Absent if the service has served from the begin of its check, as after a cleanup.
   */
  readonly awayMs?: number;
  /** For `serves`: an address has just arrived, or an overload has just caused a timeout. So an outage may not be over. */
  readonly isUnsteady?: true;
}

const NOTE_FIELDS = ['state', 'call', 'reason', 'since', 'awayMs', 'isUnsteady'] as const;

export const isSameNote = (left: CheckNote | undefined, right: CheckNote | undefined): boolean =>
  NOTE_FIELDS.every(field => left?.[field] === right?.[field]);

/** The value that the `check-attribute` of one resource should have on one node. */
export interface CheckVerdict {
  readonly attribute: string;
  readonly serves: boolean;
  /** The CIB gets the value when no node has changed the attribute for this long. */
  readonly dampeningMs: number;
}

/** A parameter of a start: the `check-attribute` that is 0 on the node that the resource has left. */
export const FOLLOWED_CHECK = 'CRM_meta_followed_check';

export interface CheckTarget {
  readonly scheme: 'http' | 'https' | 'tcp';
  /** A name, or an address without brackets. */
  readonly host: string;
  readonly isAddress: boolean;
  readonly port: number;
  /** The path with the query; empty for `tcp`. */
  readonly path: string;
}

const MAX_URL_LENGTH = 1000;
const DEFAULT_PORTS = { http: 80, https: 443, tcp: undefined } as const;
const ANY_ADDRESS = /^[0.:]+$/;
const EXAMPLE = 'as in http://127.0.0.1:8080/health';

/** Returns the target, or the reason why the text is no URL of a check. */
export function parseCheckUrl(text: string): CheckTarget | string {
  if (text.length > MAX_URL_LENGTH) return `it is longer than ${MAX_URL_LENGTH} characters`;
  if (/[^!-~]/.test(text)) return 'it has a space or a character outside of ASCII; write a space as %20';
  const [, prefix, authority = '', rest = ''] = /^(https?|tcp):\/\/([^/?#]*)([^#]*)/i.exec(text) ?? [];
  if (prefix === undefined) return `it must begin with http://, https:// or tcp://, ${EXAMPLE}`;
  const scheme = prefix.toLowerCase() as CheckTarget['scheme'];
  if (authority.includes('@')) return 'the check sends no user and no password';
  const [, bracketed, plain, portText] = /^(?:\[(.*)\]|([^:]*))(?::([^:]*))?$/.exec(authority) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined) return 'an IPv6 address needs brackets, as in http://[::1]:8080/';
  if (host === '') return `it names no host, ${EXAMPLE}`;
  const isAddress = bracketed !== undefined || /(?:^|\.)\d+\.?$/.test(host);
  if (bracketed !== undefined && !isIpv6(host)) return `${host} is no IPv6 address`;
  if (bracketed === undefined && isAddress && !isIpv4(host)) return `${host} is no IPv4 address`;
  if (!isAddress && !/^[\w-]+(?:\.[\w-]+)*\.?$/.test(host)) return `${host} is no host name`;
  if (ANY_ADDRESS.test(host)) return `${host} is no address of a host; use 127.0.0.1 or [::1]`;
  const port = portText === undefined ? DEFAULT_PORTS[scheme] : Number(/^\d+$/.exec(portText)?.[0]);
  if (port === undefined) return 'tcp:// needs a port, as in tcp://127.0.0.1:5432';
  if (!(port >= 1 && port <= 65_535)) return 'its port must be a number from 1 to 65535';
  if (scheme !== 'tcp') return { scheme, host, isAddress, port, path: rest.replace(/^\/?/, '/') };
  return rest === '' || rest === '/' ? { scheme, host, isAddress, port, path: '' } : 'tcp:// takes no path';
}

export const MIN_CHECK_TIME_MS = 100;

function examineTime(text: string, { mayBeZero }: { readonly mayBeZero: boolean }): string | undefined {
  const time = isMisreadDuration(text) ? undefined : parseInterval(text);
  const zeroNote = mayBeZero ? '; 0 turns it off' : '';
  if (time === undefined)
    return `it must be a duration with one whole number and the unit ms, s, min or h, such as 90s${zeroNote}`;

  const isOff = mayBeZero && !/[1-9]/.test(text);
  return time >= MIN_CHECK_TIME_MS || isOff
    ? undefined
    : `it must be at least ${MIN_CHECK_TIME_MS}ms${zeroNote}`;
}

function examineUrl(text: string): string | undefined {
  const target = parseCheckUrl(text);
  return typeof target === 'string' ? target : undefined;
}

function examineAddress(text: string): string | undefined {
  if (!isIpAddress(text))
    return 'it must be an IP address without a port or brackets, such as 10.0.0.5 or fd00::5';
  return ANY_ADDRESS.test(text) ? `${text} is no address of a host` : undefined;
}

/** With the value 1, these would stop, fence or promote something. */
const CLUSTER_ATTRIBUTES =
  /^(?:standby|maintenance|shutdown|terminate|site-name|probe_complete|resource-discovery-enabled|pacemaker-web|(?:fail-count|last-failure|master)-.*)$/;

function examineAttribute(text: string): string | undefined {
  if (!/^[a-z_][\w.-]{0,199}$/i.test(text))
    return 'it must be a name of letters, digits and the signs - _ . such as shop-serves';
  return CLUSTER_ATTRIBUTES.test(text) ? `the cluster itself uses the node attribute ${text}` : undefined;
}

/** Each function returns the reason why a value is wrong. */
const EXAMINERS: Readonly<Record<string, (text: string) => string | undefined>> = {
  'check-url': examineUrl,
  'check-restart': text => examineTime(text, { mayBeZero: true }),
  'check-timeout': text => examineTime(text, { mayBeZero: false }),
  'check-address': examineAddress,
  'check-attribute': examineAttribute,
};

export const CHECK_OPTION_NAMES: readonly string[] = Object.keys(EXAMINERS);

/** A sentence on a wrong value of an option of the check. It does not repeat a URL, which can have a password. */
export function findCheckMistake(name: string, value: string): string | undefined {
  const reason = lookUp(EXAMINERS, name)?.(value);
  return reason && `${name} is not valid: ${reason}`;
}

/** The key, among the past durations, of the time from the end of a start to the first good answer of its `check-url`. */
export const nameWarmUp = (resource: string): string => `${resource} warm-up`;
