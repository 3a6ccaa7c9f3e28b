/** The meta attributes `check-url` and `check-restart`, which ask whether a running service serves. */

import { seconds } from '../base/time.ts';
import { parseInterval } from './interval.ts';
import { isIpv4, isIpv6 } from './ip-addresses.ts';

export const CHECK_OPTION_NAMES: readonly string[] = ['check-url', 'check-restart'];

export const REQUEST_TIMEOUT = seconds(10);
/** So many in a row make a service "not serving". */
export const MAX_BAD_OUTCOMES = 3;

/**
 * `error`: an HTTP status other than 2xx and 3xx. `silent`: no status in time, also after a refusal or an error of TLS.
 * `unsent`: the host has not sent the request, so the service is not to blame.
 */
export const ANSWER_KINDS = ['serves', 'error', 'silent', 'unsent'] as const;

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
}

export const isSameNote = (left: CheckNote | undefined, right: CheckNote | undefined): boolean =>
  (['state', 'call', 'reason', 'since'] as const).every(field => left?.[field] === right?.[field]);

export interface CheckTarget {
  readonly scheme: 'http' | 'https' | 'tcp';
  /** A name, or an address without brackets. */
  readonly host: string;
  readonly isAddress: boolean;
  readonly port: number;
  /** With the query; empty for `tcp`. */
  readonly path: string;
}

const MAX_URL_LENGTH = 1000;
const DEFAULT_PORTS = { http: 80, https: 443, tcp: undefined } as const;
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
  if (/^[0.:]+$/.test(host)) return `${host} is no address of a host; use 127.0.0.1 or [::1]`;
  const port = portText === undefined ? DEFAULT_PORTS[scheme] : Number(/^\d+$/.exec(portText)?.[0]);
  if (port === undefined) return 'tcp:// needs a port, as in tcp://127.0.0.1:5432';
  if (!(port >= 1 && port <= 65_535)) return 'its port must be a number from 1 to 65535';
  if (scheme !== 'tcp') return { scheme, host, isAddress, port, path: rest.replace(/^\/?/, '/') };
  return rest === '' || rest === '/' ? { scheme, host, isAddress, port, path: '' } : 'tcp:// takes no path';
}

/** `parseInterval` alone would read `1.5min` as one second. */
const isWholeDuration = (text: string): boolean =>
  /^\s*(?:P.*|\d+\s*[a-z]*)\s*$/i.test(text) && parseInterval(text) !== undefined;

function findReason(name: string, value: string): string | undefined {
  if (name === 'check-restart' && !isWholeDuration(value))
    return 'it must be a duration with one whole number, such as 90s or 2min; 0 turns it off';
  const target = name === 'check-url' ? parseCheckUrl(value) : undefined;
  return typeof target === 'string' ? target : undefined;
}

/** A sentence on a wrong value of `check-url` or `check-restart`. It does not repeat the value, which can have a password. */
export function findCheckMistake(name: string, value: string): string | undefined {
  const reason = findReason(name, value);
  return reason && `${name} is not valid: ${reason}`;
}
