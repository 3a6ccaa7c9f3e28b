/**
 * One request of `check-url`. The URL comes from the CIB, and this process is root. So it goes only to this host, without a name
 * service, a proxy or a redirect, and only the status of the answer is used. HTTP and TLS are loaded by the first request that needs them.
 */
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { formatSeconds } from '../../core/base/duration-text.ts';
import {
  type CheckTarget,
  findCheckMistake,
  parseCheckUrl,
  type UrlAnswer,
  type UrlRequest,
} from '../../core/model/url-check.ts';
import { DeadlineTimer } from '../../system/deadline-timer.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';

/** The executor needs its files for agents. */
export const MAX_CONNECTIONS = 500;
/** The default of Node.js, 16 kB, is less than the cookies and policies of some applications. */
const MAX_HEADER_BYTES = 256 * 1024;
/** A short body is read to its end, within these limits: many servers log a connection that is reset. */
const MAX_BYTES = 2 * MAX_HEADER_BYTES;
const MAX_BODY_MS = 1000;

/** Errors of this host. The service has not seen the request. */
const LOCAL_ERRORS = /^E(?:[MN]FILE|NOBUFS|NOMEM|ACCES|PERM|ADDRNOTAVAIL|AFNOSUPPORT|NETUNREACH)$/;

export interface Surroundings {
  readonly listAddresses: () => readonly string[];
  readonly connect: (place: { readonly host: string; readonly port: number }) => Socket;
}

const THIS_HOST: Surroundings = {
  listAddresses: () =>
    Object.values(process.getBuiltinModule('node:os').networkInterfaces()).flatMap(
      entries => entries?.map(({ address }) => address) ?? [],
    ),
  connect,
};

let connectionCount = 0;
let tlsContext: SecureContext | undefined;

/** One request, from its validation to its end. */
interface Attempt extends Surroundings, Pick<UrlRequest, 'timeoutMs' | 'waitMs'> {
  readonly target: CheckTarget;
  readonly report: (answer: UrlAnswer) => void;
}

/** `isRefused`: nothing listens at the address. */
type Ending = UrlAnswer & { readonly isRefused?: true };

/** Calls `report` for each outcome, and never before it returns. Resolves after the last one, and never rejects. */
export async function requestUrl(
  request: UrlRequest,
  report: (answer: UrlAnswer) => void,
  surroundings: Surroundings = THIS_HOST,
): Promise<void> {
  const { kind, text } = await awaitEnding(request, report, surroundings).catch(
    (error: Error): Ending => ({ kind: 'unsent', text: `the request cannot be sent (${nameError(error)})` }),
  );
  report({ kind, text });
}

async function awaitEnding(
  { url, address, timeoutMs, waitMs }: UrlRequest,
  report: Attempt['report'],
  surroundings: Surroundings,
): Promise<Ending> {
  const target = parseCheckUrl(url);
  if (typeof target === 'string') return { kind: 'unsent', text: `the URL is not valid: ${target}` };
  const mistake = address === undefined ? undefined : findCheckMistake('check-address', address);
  if (mistake !== undefined) return { kind: 'unsent', text: mistake };
  if (connectionCount >= MAX_CONNECTIONS)
    return { kind: 'unsent', text: `${MAX_CONNECTIONS} other checks wait for an answer` };

  const attempt: Attempt = { ...surroundings, target, timeoutMs, waitMs, report };
  const destination = address ?? (target.isAddress ? target.host : undefined);
  if (destination === undefined) return requestFromLoopback(attempt);
  if (!isOwnAddress(destination, surroundings))
    return { kind: 'unsent', text: `${destination} is no address of this host` };
  return requestFrom(destination, attempt);
}

function isOwnAddress(host: string, { listAddresses }: Surroundings): boolean {
  const address = normalizeAddress(host);
  return address.startsWith('127.') || address === '::1' || listAddresses().includes(address);
}

/** A program that listens on `localhost` can have either address. */
async function requestFromLoopback(attempt: Attempt): Promise<Ending> {
  const first = await requestFrom('127.0.0.1', attempt);
  if (!first.isRefused) return first;
  const second = await requestFrom('::1', attempt);
  return second.kind === 'unsent' || second.isRefused ? first : second;
}

const addBrackets = (host: string): string => (host.includes(':') ? `[${host}]` : host);

/** Calls `overdue` after each `timeoutMs` of a longer wait, and `expire` at its end. Returns a function that cancels both. */
function startTimers(
  { timeoutMs, waitMs }: Attempt,
  { overdue, expire }: Readonly<Record<'overdue' | 'expire', () => void>>,
): () => void {
  let timer: DeadlineTimer;
  const waitFrom = (waitedMs: number): void => {
    const stepMs = Math.min(timeoutMs, waitMs - waitedMs);
    timer = new DeadlineTimer(stepMs, () => {
      if (waitMs > timeoutMs && stepMs === timeoutMs) overdue();
      if (waitedMs + stepMs < waitMs) waitFrom(waitedMs + stepMs);
      else expire();
    });
  };
  waitFrom(0);
  return () => timer.cancel();
}

function requestFrom(address: string, attempt: Attempt): Promise<Ending> {
  const { target } = attempt;
  const { port, scheme } = target;
  const addPlace = (ending: Ending): Ending => ({
    ...ending,
    text: `${addBrackets(address)}:${port} ${ending.text}`,
  });

  return new Promise(resolve => {
    const socket = attempt.connect({ host: address, port });
    // The same text for both outcomes, so that the note in the CIB stays the same.
    const text = `does not answer within ${formatSeconds(attempt.timeoutMs)}`;
    const cancelTimers = startTimers(attempt, {
      overdue: () => attempt.report(addPlace({ kind: 'overdue', text })),
      expire: () => end({ kind: 'silent', text }),
    });

    // Only the first ending counts.
    const report = (ending: Ending): void => {
      cancelTimers();
      resolve(addPlace(ending));
    };
    const end = (ending: Ending): void => {
      report(ending);
      socket.destroy();
    };

    connectionCount += 1;
    socket.on('error', error => end(describeError(error)));
    socket.once('close', () => {
      connectionCount -= 1;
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
    .get(
      { path, headers, createConnection, insecureHTTPParser: true, maxHeaderSize: MAX_HEADER_BYTES },
      answer,
    )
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

function describeError(error: Error): Ending {
  const code = nameError(error);
  if (code === 'ECONNREFUSED') return { kind: 'silent', text: 'refuses the connection', isRefused: true };
  if (code === 'ECONNRESET' || code === 'EPIPE') return CLOSED;
  if (code === 'HPE_HEADER_OVERFLOW')
    return { kind: 'error', text: `answers with more than ${MAX_HEADER_BYTES / 1024} kB of headers` };
  if (code.startsWith('HPE_')) return { kind: 'silent', text: 'sends no valid HTTP' };
  if (LOCAL_ERRORS.test(code)) return describeLocalError(error);
  return { kind: 'silent', text: `fails with ${code}` };
}
