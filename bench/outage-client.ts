// outage-client.ts METHOD URL...: requests each URL every 20 ms. Prints the URL and the time of each success, in milliseconds since 1970.
import { request } from 'node:http';

const INTERVAL_MS = 20;
/** A request to an address that has gone would otherwise get its answer after the outage, and shorten it. */
const TIMEOUT_MS = 500;
const [method, ...urls] = process.argv.slice(2);

function sendRequest(url: string): void {
  const sent = request(url, { method, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, response => {
    response.resume();
    if (Number(response.statusCode) < 300) process.stdout.write(`${url} ${Date.now()}\n`);
  });
  sent.on('error', () => undefined);
  sent.end(method === 'PUT' ? 'an order\n' : undefined);
}

for (const url of urls) setInterval(sendRequest, INTERVAL_MS, url);
