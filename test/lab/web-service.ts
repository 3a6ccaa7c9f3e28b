/** A web server as a resource of the cluster, and a client that requests it every 50 ms from another host. */
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';

const PORT = 8080;
const SERVER = `require('node:http').createServer((request, response) => response.end('ok')).listen(${PORT})`;
const RESOURCE =
  '<primitive id="web" class="systemd" type="web"><operations><op id="web-monitor" name="monitor" interval="1s"/></operations></primitive>';

interface RequestCounts {
  readonly requests: number;
  readonly failures: number;
}

/** Creates the web server as a systemd unit and as the resource `web`. */
export async function createWebService(cluster: Cluster): Promise<void> {
  const { hosts } = cluster;
  copyFileSync(process.execPath, join(hosts.sharedFolder, 'node'));
  copyFileSync(join(import.meta.dirname, 'web-client.ts'), join(hosts.sharedFolder, 'web-client.ts'));
  const unit = `[Service]\nExecStart=${hosts.sharedFolder}/node -e "${SERVER}"\n`;
  await hosts.writeFile('/etc/systemd/system/web.service', unit);
  await hosts.executeOnAll('systemctl daemon-reload');
  await hosts.execute('node1', `cibadmin -o resources -C -X '${RESOURCE}'`);
  await waitUntil('the web server runs', async () => (await cluster.findNodeOf('web')) !== undefined);
}

/** Returns a function that ends the client and returns the counts. Default `host`: one without the server. */
export async function startWebClient(cluster: Cluster, host?: string): Promise<() => Promise<RequestCounts>> {
  const { hosts } = cluster;
  const server = (await cluster.findNodeOf('web')) as string;
  const client = host ?? (hosts.names.find(name => name !== server) as string);
  const stopFile = join(hosts.sharedFolder, 'stop');
  rmSync(stopFile, { force: true });
  const url = `http://10.77.0.${server.slice(4)}:${PORT}/`;
  const output = hosts.execute(client, `cd ${hosts.sharedFolder} && ./node web-client.ts ${url} ${stopFile}`);
  // After a failure, the client ends together with the hosts.
  output.catch(() => undefined);
  return async () => {
    writeFileSync(stopFile, '');
    return JSON.parse(await output);
  };
}
