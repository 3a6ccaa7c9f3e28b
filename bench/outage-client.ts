// Requests each URL every 20 ms. Prints the URL and the time of each answer, in milliseconds since 1970.
import { get } from 'node:http';

const INTERVAL_MS = 20;
/** A request to an address that has gone would otherwise get its answer after the outage, and shorten it. */
const TIMEOUT_MS = 500;

function request(url: string): void {
  const sent = get(url, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, response => {
    response.resume();
    if (response.statusCode === 200) process.stdout.write(`${url} ${Date.now()}\n`);
  });
  sent.on('error', () => undefined);
}

for (const url of process.argv.slice(2)) setInterval(request, INTERVAL_MS, url);
