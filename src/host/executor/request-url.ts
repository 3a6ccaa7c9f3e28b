/**
 * One request of `check-url`. The URL comes from the CIB, and this process is root. So it goes only to this host, without a name
 * service, a proxy or a redirect, and only the status of the answer is used. HTTP and TLS are loaded by the first request that needs them.
 */
import type { IncomingMessage } from 'node:http';
import { connect, isIPv6, type Socket, SocketAddress } from 'node:net';
import type { SecureContext } from 'node:tls';
import { formatSeconds } from '../../core/base/duration-text.ts';
import {
  type CheckTarget,
  parseCheckUrl,
  REQUEST_TIMEOUT,
  type UrlAnswer,
} from '../../core/model/url-check.ts';
import { DeadlineTimer } from '../../system/deadline-timer.ts';

/** The executor needs its files for agents. */
export const MAX_CONNECTIONS = 500;
/** A short body is read to its end, within these limits: many servers log a connection that is reset. */
const MAX_BYTES = 256 * 1024;
const MAX_BODY_MS = 1000;

/** Errors of this host. The service has not seen the request. */
const LOCAL_ERRORS = /^E(?:[MN]FILE|NOBUFS|NOMEM|ACCES|PERM|ADDRNOTAVAIL|AFNOSUPPORT|NETUNREACH)$/;

export interface Surroundings {
  readonly timeoutMs: number;
  readonly listAddresses: () => readonly string[];
  readonly connect: (place: { readonly host: string; readonly port: number }) => Socket;
}

const THIS_HOST: Surroundings = {
  timeoutMs: REQUEST_TIMEOUT,
  listAddresses: () =>
    Object.values(process.getBuiltinModule('node:os').networkInterfaces()).flatMap(
      entries => entries?.map(({ address }) => address) ?? [],
    ),
  connect,
};

let connectionCount = 0;
let tlsContext: SecureContext | undefined;

/** Never rejects. */
export async function requestUrl(url: string, changes: Partial<Surroundings> = {}): Promise<UrlAnswer> {
  const target = parseCheckUrl(url);
  if (typeof target === 'string') return { kind: 'unsent', text: `the URL is not valid: ${target}` };
  if (connectionCount >= MAX_CONNECTIONS)
    return { kind: 'unsent', text: `${MAX_CONNECTIONS} other checks wait for an answer` };
  const surroundings = { ...THIS_HOST, ...changes };
  try {
    if (!target.isAddress) return await requestFromLoopback(target, surroundings);
    if (!isOwnAddress(target.host, surroundings))
      return { kind: 'unsent', text: `${target.host} is no address of this host` };
    return await requestFrom(target.host, target, surroundings);
  } catch (error) {
    return { kind: 'unsent', text: `the request cannot be sent (${nameError(error as Error)})` };
  }
}

function isOwnAddress(host: string, { listAddresses }: Surroundings): boolean {
  const address = isIPv6(host) ? new SocketAddress({ address: host, family: 'ipv6' }).address : host;
  return address.startsWith('127.') || address === '::1' || listAddresses().includes(address);
}

const REFUSAL = 'refuses the connection';

/** A program that listens on `localhost` can have either address. */
async function requestFromLoopback(target: CheckTarget, surroundings: Surroundings): Promise<UrlAnswer> {
  const first = await requestFrom('127.0.0.1', target, surroundings);
  if (!first.text.endsWith(REFUSAL)) return first;
  const second = await requestFrom('::1', target, surroundings);
  return second.kind === 'unsent' || second.text.endsWith(REFUSAL) ? first : second;
}

const addBrackets = (host: string): string => (host.includes(':') ? `[${host}]` : host);

function requestFrom(address: string, target: CheckTarget, surroundings: Surroundings): Promise<UrlAnswer> {
  const { port, scheme } = target;
  const { timeoutMs } = surroundings;
  return new Promise(resolve => {
    const socket = surroundings.connect({ host: address, port });
    // Only the first outcome counts.
    const report = ({ kind, text }: UrlAnswer): void =>
      resolve({ kind, text: `${addBrackets(address)}:${port} ${text}` });
    const end = (answer: UrlAnswer): void => {
      report(answer);
      socket.destroy();
    };
    const timer = new DeadlineTimer(timeoutMs, () =>
      end({ kind: 'silent', text: `does not answer within ${formatSeconds(timeoutMs)}` }),
    );
    connectionCount += 1;
    socket.on('error', error => end(describeError(error)));
    socket.once('close', () => {
      connectionCount -= 1;
      timer.cancel();
      // The errors of HTTP and TLS follow the end of the socket.
      setImmediate(() => report(CLOSED));
    });
    const answer = (response: IncomingMessage): void => {
      report(judgeStatus(response.statusCode ?? 0));
      discardBody(response, socket);
    };
    socket.once('connect', () => {
      try {
        if (scheme === 'tcp') end({ kind: 'serves', text: 'accepts the connection' });
        else sendRequest(socket, target, { answer, fail: error => end(describeError(error)) });
      } catch (error) {
        end(describeLocalError(error as Error));
      }
    });
  });
}

interface Handlers {
  readonly answer: (response: IncomingMessage) => void;
  readonly fail: (error: Error) => void;
}

function sendRequest(socket: Socket, target: CheckTarget, { answer, fail }: Handlers): void {
  const { scheme, host, port, path } = target;
  const isDefaultPort = port === (scheme === 'https' ? 443 : 80);
  const headers = {
    Host: isDefaultPort ? addBrackets(host) : `${addBrackets(host)}:${port}`,
    'User-Agent': 'pacemaker-check',
    Accept: '*/*',
  };
  const stream = scheme === 'https' ? startTls(socket, target) : socket;
  const createConnection = (): Socket => stream;
  process
    .getBuiltinModule('node:http')
    // An odd header does not keep an application from serving, and no header is used.
    .get({ path, headers, createConnection, insecureHTTPParser: true }, answer)
    .on('error', fail)
    // The parser limits neither the body, nor the number of interim answers or of empty lines.
    .on('socket', () =>
      stream.on('data', () => {
        if (stream.bytesRead > MAX_BYTES) fail(Object.assign(new Error('too long'), { code: 'HPE_LENGTH' }));
      }),
    );
}

/** The peer is on this host, and its certificate is for the name of the service: an expired one is no reason for a restart. */
function startTls(socket: Socket, { host, isAddress }: CheckTarget): Socket {
  const tls = process.getBuiltinModule('node:tls');
  // Without a list of its own, the context would load all root certificates.
  tlsContext ??= tls.createSecureContext({ ca: [] });
  const name = isAddress ? {} : { servername: host.replace(/\.$/, '') };
  return tls.connect({ socket, secureContext: tlsContext, rejectUnauthorized: false, ...name });
}

const judgeStatus = (status: number): UrlAnswer => ({
  kind: status >= 200 && status < 400 ? 'serves' : 'error',
  text: `answers with the status ${status}`,
});

function discardBody(response: IncomingMessage, socket: Socket): void {
  const timer = setTimeout(() => socket.destroy(), MAX_BODY_MS);
  response.resume().once('close', () => {
    clearTimeout(timer);
    socket.destroy();
  });
}

const CLOSED: UrlAnswer = { kind: 'silent', text: 'closes the connection without an answer' };

/** A message can have a text of the peer, or change with each request. */
const nameError = ({ code, name }: NodeJS.ErrnoException): string => code ?? name;

const describeLocalError = (error: Error): UrlAnswer => ({
  kind: 'unsent',
  text: `cannot be requested (${nameError(error)})`,
});

function describeError(error: Error): UrlAnswer {
  const code = nameError(error);
  if (code === 'ECONNREFUSED') return { kind: 'silent', text: REFUSAL };
  if (code === 'ECONNRESET' || code === 'EPIPE') return CLOSED;
  if (code.startsWith('HPE_')) return { kind: 'silent', text: 'sends no valid HTTP' };
  if (LOCAL_ERRORS.test(code)) return describeLocalError(error);
  return { kind: 'silent', text: `fails with ${code}` };
}
