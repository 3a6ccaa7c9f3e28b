/**
 * How long a client is without its web server after a fault, with either cluster manager. The servers are nginx with
 * Debian's agents, and Corosync has its default timeouts. node1 is the client, and runs no service.
 */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster, formatCorosyncConfiguration } from '../test/lab/cluster.ts';
import { type Hosts, waitUntil } from '../test/lab/hosts.ts';
import type { Figures } from './lab-workload.ts';
import { median } from './median.ts';

const CLIENT = 'node1';
const MONITOR_MS = 10_000;
/** A shorter gap is no outage. */
const MIN_GAP_MS = 100;
/** A recovery can have several gaps. It has ended when the server has answered for this time. */
const STEADY_MS = 3000;
const RECOVERY_LIMIT_MS = 120_000;

/** `by-agent` is a group of a file system, an address and an OCF service; `by-unit` of an address and a systemd unit. */
const SITES = {
  'by-agent': { address: '10.77.0.110', root: '/mnt/pages' },
  'by-unit': { address: '10.77.0.120', root: '/srv/pages' },
};
type Site = keyof typeof SITES;

interface Fault {
  readonly title: string;
  readonly site: Site;
  readonly inject: (hosts: Hosts, host: string) => Promise<unknown>;
}

const run =
  (command: string): Fault['inject'] =>
  (hosts, host) =>
    hosts.execute(host, command);

/** systemd can end the workers before the signal reaches them. */
const killServer = (site: Site): Fault['inject'] =>
  run(`read -r master </run/${site}.pid && workers=$(ps -o pid= --ppid $master) &&
    kill -KILL $master && { kill -KILL $workers || :; }`);

const FAULTS: readonly Fault[] = [
  { title: 'the processes of an OCF service are killed', site: 'by-agent', inject: killServer('by-agent') },
  { title: 'the processes of a systemd unit are killed', site: 'by-unit', inject: killServer('by-unit') },
  {
    title: 'the address is removed',
    site: 'by-agent',
    inject: run(`ip address flush to ${SITES['by-agent'].address}/32`),
  },
  {
    title: 'the file system is unmounted',
    site: 'by-agent',
    inject: run(`umount --lazy ${SITES['by-agent'].root}`),
  },
  {
    title: 'the host loses its power',
    site: 'by-agent',
    inject: (hosts, host) => hosts.control('kill', host),
  },
];

function formatPrimitive(
  id: string,
  agent: string,
  parameters: Readonly<Record<string, string>> = {},
): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" ${agent}><instance_attributes id="${id}-parameters">${pairs.join('')}</instance_attributes>
    <operations><op id="${id}-monitor" name="monitor" interval="${MONITOR_MS}ms" timeout="30s"/></operations></primitive>`;
}

const heartbeat = (type: string): string => `class="ocf" provider="heartbeat" type="${type}"`;
const formatAddress = (site: Site): string =>
  formatPrimitive(`${site}-ip`, heartbeat('IPaddr2'), { ip: SITES[site].address });
const formatBan = (site: string): string =>
  `<rsc_location id="${site}-ban" rsc="${site}" node="${CLIENT}" score="-INFINITY"/>`;

const CONFIGURATION = `<configuration><resources>
  <group id="by-agent">
    ${formatPrimitive('pages', heartbeat('Filesystem'), { device: SITES['by-unit'].root, directory: SITES['by-agent'].root, fstype: 'none', options: 'bind' })}
    ${formatAddress('by-agent')}
    ${formatPrimitive('by-agent-server', heartbeat('nginx'), { configfile: '/etc/nginx/by-agent.conf' })}
  </group>
  <group id="by-unit">
    ${formatAddress('by-unit')}
    ${formatPrimitive('by-unit-server', 'class="systemd" type="by-unit"')}
  </group>
</resources><constraints>${Object.keys(SITES).map(formatBan).join('')}</constraints></configuration>`;

const formatServerConfiguration = (site: string, { address, root }: (typeof SITES)[Site]): string => `
error_log /var/log/${site}.log;
pid /run/${site}.pid;
events {}
http {
  access_log off;
  server {
    listen ${address}:80;
    root ${root};
  }
}
`;

const UNIT = `[Service]
Type=forking
ExecStart=/usr/sbin/nginx -c /etc/nginx/by-unit.conf
PIDFile=/run/by-unit.pid
`;

const toUrl = ({ address }: (typeof SITES)[Site]): string => `http://${address}/`;

export interface OutageOptions {
  /** How often each fault is injected. */
  readonly rounds: number;
  readonly hasEarlyMonitor: boolean;
}

export class OutageWorkload {
  readonly #hosts: Hosts;
  readonly #cluster: Cluster;
  readonly #options: OutageOptions;
  readonly #answerFile: string;

  constructor(hosts: Hosts, options: OutageOptions) {
    this.#hosts = hosts;
    this.#cluster = new Cluster(hosts);
    this.#options = options;
    this.#answerFile = join(hosts.sharedFolder, 'answers');
  }

  async run(): Promise<Figures> {
    await this.#installServers();
    await this.#startCluster();
    await this.#startClient();
    const figures = new Map<string, number>();
    for (const fault of FAULTS) {
      const gaps: number[] = [];
      while (gaps.length < this.#options.rounds) gaps.push(await this.#measureGap(fault, gaps.length));
      console.error(`${fault.title}: ${gaps.join(' ')} ms`);
      figures.set(`${fault.title} [s]`, median(gaps) / 1000);
    }
    return figures;
  }

  async #installServers(): Promise<void> {
    const hosts = this.#hosts;
    for (const [site, settings] of Object.entries(SITES))
      await hosts.writeFile(`/etc/nginx/${site}.conf`, formatServerConfiguration(site, settings));
    await hosts.writeFile('/etc/systemd/system/by-unit.service', UNIT);
    await hosts.writeFile(`${SITES['by-unit'].root}/index.html`, 'a page\n');
    await hosts.executeOnAll(`mkdir -p ${SITES['by-agent'].root} && systemctl daemon-reload`);
  }

  async #startCluster(): Promise<void> {
    const hosts = this.#hosts;
    await this.#cluster.start(undefined, {
      configuration: formatCorosyncConfiguration(hosts.names).replace('  token: 1000\n', ''),
    });
    await this.#cluster.enableFencing();
    const file = join(hosts.sharedFolder, 'sites.xml');
    writeFileSync(file, CONFIGURATION);
    // All hosts have the load of the machine, by which both managers would throttle themselves.
    await hosts.execute(
      CLIENT,
      `crm_attribute -n load-threshold -v 10000% && crm_attribute -t rsc_defaults -n resource-stickiness -v 100 &&
       crm_attribute -t rsc_defaults -n early-monitor -v ${this.#options.hasEarlyMonitor} &&
       cibadmin --modify --allow-create --scope configuration --xml-file ${file}`,
    );
  }

  async #startClient(): Promise<void> {
    const { sharedFolder } = this.#hosts;
    copyFileSync(process.execPath, join(sharedFolder, 'node'));
    copyFileSync(join(import.meta.dirname, 'outage-client.ts'), join(sharedFolder, 'client.ts'));
    writeFileSync(this.#answerFile, '');
    const command = `${sharedFolder}/node ${sharedFolder}/client.ts ${Object.values(SITES).map(toUrl).join(' ')}`;
    await this.#hosts.execute(CLIENT, `systemd-run -p StandardOutput=append:${this.#answerFile} ${command}`);
  }

  /** The times of the answers of a site. */
  #readAnswers(site: Site): readonly number[] {
    const prefix = `${toUrl(SITES[site])} `;
    const lines = readFileSync(this.#answerFile, 'utf8').split('\n').slice(0, -1);
    return lines.filter(line => line.startsWith(prefix)).map(line => Number(line.slice(prefix.length)));
  }

  /** Returns the longest time between two answers, in milliseconds. */
  async #measureGap({ title, site, inject }: Fault, round: number): Promise<number> {
    await this.#cluster.waitUntilOnline();
    await this.#hosts.execute(CLIENT, 'crm_resource --wait');
    const host = await this.#cluster.findNodeOf(`${site}-server`);
    if (host === undefined) throw new Error(`${site} does not run:\n${await this.#cluster.readStatus()}`);
    // The recovery has started the monitor again. So each round hits another part of its interval.
    await wait((MONITOR_MS * (round + 0.5)) / this.#options.rounds);
    writeFileSync(this.#answerFile, '');
    await waitUntil(`${site} answers`, async () => this.#readAnswers(site).length > 0);
    await inject(this.#hosts, host);
    const listGaps = () =>
      this.#readAnswers(site).map((end, i, times) => ({ end, length: end - (times[i - 1] ?? end) }));
    const hasRecovered = async () => {
      const gaps = listGaps();
      const outage = gaps.findLast(({ length }) => length > MIN_GAP_MS);
      return outage !== undefined && (gaps.at(-1)?.end ?? 0) - outage.end > STEADY_MS;
    };
    await waitUntil(`the recovery after "${title}"`, hasRecovered, RECOVERY_LIMIT_MS);
    return Math.max(...listGaps().map(({ length }) => length));
  }
}
