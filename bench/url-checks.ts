/**
 * Measures the executor of a demo node with 100 services: without a URL check, with `http://` and with `https://`. It needs `openssl`.
 *
 *   node bench/url-checks.ts [SECONDS (default 60)]
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { RunningDemo } from '../test/end-to-end/running-demo.ts';
import { readMemory, readProcessorMs } from '../test/support/hosts/process-use.ts';

const SECONDS = Number(process.argv[2] ?? 60);
const SERVICES = 100;
/** Two monitors, so that all code is loaded. */
const WARM_UP_MS = 20_000;

let requests = 0;
const answer: RequestListener = (_request, response) => {
  requests += 1;
  response.end('ok');
};

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

async function measure(title: string, meta: string): Promise<void> {
  const demo = await RunningDemo.start({ nodes: 1 });
  try {
    const file = join(demo.folder, 'services.crm');
    const formatService = (_: unknown, index: number): string =>
      `primitive s${index} ocf:pacemaker:Dummy op monitor interval=10s ${meta}\n`;
    writeFileSync(file, Array.from({ length: SERVICES }, formatService).join(''));
    await demo.runTool('crm', ['configure', 'load', 'update', file]);
    await demo.runTool('crm_resource', ['--wait']);
    await wait(WARM_UP_MS);
    const pid = demo.findDaemon(demo.nodes[0] ?? '', 'pacemaker-execd');
    if (pid === undefined) throw new Error('pacemaker-execd is not running');
    const before = readProcessorMs(pid);
    requests = 0;
    await wait(SECONDS * 1000);
    const used = (readProcessorMs(pid) - before) / SECONDS;
    process.stdout.write(
      `${title.padEnd(10)}${used.toFixed(1)} ms/s  ${readMemory(pid).toFixed(0)} MiB  ${requests} requests\n`,
    );
  } finally {
    await demo.stop();
    demo.remove();
  }
}

const pem = execFileSync(
  'openssl',
  'req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=bench'.split(' '),
  {
    stdio: ['ignore', 'pipe', 'ignore'],
  },
);
const port = await listen(createServer(answer));
const tlsPort = await listen(createTlsServer({ key: pem, cert: pem }, answer));
await measure('no check', '');
await measure('http', `meta check-url=http://127.0.0.1:${port}/`);
await measure('https', `meta check-url=https://127.0.0.1:${tlsPort}/`);
