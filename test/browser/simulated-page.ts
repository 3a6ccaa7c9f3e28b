/** The page of a simulated cluster, whose time advances only when the test runs it. */
import { cpSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { serve } from '@hono/node-server';
import type { Page } from 'playwright-core';
import type { SteeredCluster } from '../../src/sim/steered-cluster.ts';
import { KEY, startServer } from '../support/clusters/simulated-server.ts';
import { createPageFolder, launchBrowser, openPage } from './browsing.ts';

export async function openSimulatedPage(context: TestContext, cluster: SteeredCluster): Promise<Page> {
  const { app, folder } = await startServer(context, cluster);
  cpSync(join(await createPageFolder(), 'page'), folder, { recursive: true });

  const browser = await launchBrowser(context);
  const { port } = await new Promise<AddressInfo>(resolve => {
    const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 }, resolve);
    context.after(() => void server.close());
  });
  return openPage(browser, `http://127.0.0.1:${port}/?key=${KEY}`);
}
