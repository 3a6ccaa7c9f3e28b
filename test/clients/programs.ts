/** Runs the programs of other projects against `pacemaker-web` on a simulated cluster, over loopback. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, Server } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { pathsOf } from '../../src/core/model/node-paths.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { startServer } from '../../src/web/server.ts';
import { readFile } from '../manual/pages.ts';
import type { SimulatedServer } from '../support/clusters/simulated-server.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';

export const LOOPBACK = '127.0.0.1';
const TIMEOUT_MS = 120_000;

export const requireProgram = (path: string) => ({ skip: !existsSync(path) && `${path} is not installed` });

/** The first group of the pattern in the guide. */
export const readExample = (pattern: RegExp): string =>
  pattern.exec(readFile('docs/operating/monitoring.md'))?.[1] ?? assert.fail(`the guide lacks ${pattern}`);

export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, LOOPBACK), 'listening');
  return (server.address() as AddressInfo).port;
}

export async function findFreePort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

export async function openPlainPort(context: TestContext, { services }: SimulatedServer): Promise<number> {
  // Before the folder is deleted.
  context.after(() => history.save());
  const folder = createTestFolder(context);
  const { mock } = context.mock.method(Server.prototype, 'listen');
  const { history } = await startServer({
    services,
    paths: pathsOf(folder),
    address: LOOPBACK,
    port: 0,
    plainPort: 0,
    pageFolder: folder,
  });
  const servers = mock.calls.map(call => call.this as Server);
  mock.restore();
  context.after(() => servers.map(server => server.close()));
  return ((servers[1] as Server).address() as AddressInfo).port;
}

/** Returns the variable with which the tools read the present CIB. */
export function saveCib({ services, folder }: SimulatedServer): NodeJS.ProcessEnv {
  const file = join(folder, 'cib.xml');
  writeFileSync(file, formatXml(services.cluster.cib ?? assert.fail('no CIB')));
  return { CIB_file: file };
}

export const runProgram = (program: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}) =>
  new Promise<{ readonly status: unknown; readonly output: string; readonly errors: string }>(resolve =>
    execFile(program, args, { env: { PATH: process.env.PATH, ...variables } }, (error, output, errors) =>
      resolve({ status: error === null ? 0 : error.code, output, errors }),
    ),
  );

/** Runs until the end of the test. */
export function startDaemon(
  context: TestContext,
  [program = '', ...args]: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): void {
  const daemon = spawn(program, args, {
    env: { PATH: process.env.PATH, ...variables },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  context.after(() => daemon.kill('SIGKILL'));
}

/** Repeats the attempt until it does not throw. */
export async function retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (const end = performance.now() + TIMEOUT_MS; performance.now() < end;) {
    try {
      return await attempt();
    } catch {
      await wait(200);
    }
  }
  return attempt();
}
