/**
 * `proxy-client.ts ADDRESS` sends a quick request every 20 ms, and always has a slow one in flight. Each has its own connection.
 * `proxy-client.ts ADDRESS COUNT` is a load instead: it keeps that many requests in flight.
 * Prints each outcome as a line of JSON. It runs on a lab host, so it imports nothing of the project.
 */
import { connect } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

export interface Outcome {
  readonly kind: 'quick' | 'slow' | 'load';
  /** In milliseconds since 1970. */
  readonly sentAt: number;
  readonly endedAt: number;
  /** The status of the answer, the code of an error, `timeout` or `closed`. */
  readonly result: string;
  readonly wasConnected: boolean;
  /** The host that has answered a quick request. */
  readonly server: string | undefined;
}

const INTERVAL_MS = 20;
const CONNECT_TIMEOUT_MS = 2000;
/** The server answers a slow request after 5 s. */
const TIMEOUTS_MS = { quick: 2000, slow: 8000, load: 8000 };
const PAUSE_AFTER_FAILURE_MS = 100;

const [host = '', count] = process.argv.slice(2);

function request(kind: Outcome['kind']): Promise<Outcome> {
  const sentAt = Date.now();
  let answer = '';
  let error = 'closed';
  let wasConnected = false;

  const socket = connect(80, host);
  const giveUp = (): void => {
    error = 'timeout';
    socket.destroy();
  };
  let timer = setTimeout(giveUp, CONNECT_TIMEOUT_MS);

  socket.on('connect', () => {
    wasConnected = true;
    clearTimeout(timer);
    timer = setTimeout(giveUp, sentAt + TIMEOUTS_MS[kind] - Date.now());
    socket.write(`GET /${kind} HTTP/1.0\r\n\r\n`);
  });
  socket.on('data', data => {
    answer += data;
  });
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => {
    error = code;
  });

  return new Promise(resolve =>
    socket.on('close', () => {
      clearTimeout(timer);
      const result = /^HTTP\S+ (\d+)/.exec(answer)?.[1] ?? error;
      const outcome = {
        kind,
        sentAt,
        endedAt: Date.now(),
        result,
        wasConnected,
        server: /node\d$/.exec(answer)?.[0],
      };
      console.log(JSON.stringify(outcome));
      resolve(outcome);
    }),
  );
}

async function repeat(kind: Outcome['kind']): Promise<never> {
  for (;;) {
    const { result } = await request(kind);
    if (result !== '200') await wait(PAUSE_AFTER_FAILURE_MS);
  }
}

if (count === undefined) {
  setInterval(request, INTERVAL_MS, 'quick');
  await repeat('slow');
}
await Promise.all(Array.from({ length: Number(count) }, () => repeat('load')));
