/** The page of a simulated cluster, whose time advances only when the test runs it. */
import { cpSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { serve } from '@hono/node-server';
import type { Page } from 'playwright-core';
import type { SteeredCluster } from '../../src/sim/steered-cluster.ts';
import { KEY, type SimulatedServer, startServer } from '../support/clusters/simulated-server.ts';
import { createPageFolder, launchBrowser, openPage } from './browsing.ts';

/** Returns the address of the page, with its key. */
export async function servePage(context: TestContext, { app, folder }: SimulatedServer): Promise<string> {
  cpSync(join(await createPageFolder(), 'page'), folder, { recursive: true });

  const { port } = await new Promise<AddressInfo>(resolve => {
    const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 }, resolve);
    context.after(() => void server.close());
  });
  return `http://127.0.0.1:${port}/?key=${KEY}`;
}

export async function openSimulatedPage(context: TestContext, cluster: SteeredCluster): Promise<Page> {
  const server = await startServer(context, cluster);
  const browser = await launchBrowser(context);
  return openPage(browser, await servePage(context, server));
}
