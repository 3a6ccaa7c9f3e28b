/**
 * How long a client is without its web server after a fault, with either cluster manager. The servers are nginx with
 * Debian's agents, and Corosync has its default timeouts. node1 is the client, and runs no service.
 */
import { Cluster, formatCorosyncConfiguration } from '../test/lab/cluster.ts';
import type { Hosts } from '../test/lab/hosts.ts';
import type { Figures } from './lab-workload.ts';
import { median } from './median.ts';
import {
  CLIENT,
  configureSites,
  formatBan,
  formatPrimitive,
  formatServerConfiguration,
  heartbeat,
  OutageClient,
  waitForPhase,
} from './outage-sites.ts';

/** A shorter gap is no outage. */
const MIN_GAP_MS = 100;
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

const formatAddress = (site: Site): string =>
  formatPrimitive(`${site}-ip`, heartbeat('IPaddr2'), { ip: SITES[site].address });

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
  readonly #client: OutageClient;

  constructor(hosts: Hosts, options: OutageOptions) {
    this.#hosts = hosts;
    this.#cluster = new Cluster(hosts);
    this.#options = options;
    this.#client = new OutageClient(hosts);
  }

  async run(): Promise<Figures> {
    await this.#installServers();
    await this.#startCluster();
    await this.#client.start('GET', Object.values(SITES).map(toUrl));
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
    await configureSites(hosts, CONFIGURATION, { 'early-monitor': String(this.#options.hasEarlyMonitor) });
  }

  /** Returns the longest time between two answers, in milliseconds. */
  async #measureGap({ title, site, inject }: Fault, round: number): Promise<number> {
    await this.#cluster.waitUntilOnline();
    await this.#hosts.execute(CLIENT, 'crm_resource --wait');
    const host = await this.#cluster.findNodeOf(`${site}-server`);
    if (host === undefined) throw new Error(`${site} does not run:\n${await this.#cluster.readStatus()}`);

    await waitForPhase(round, this.#options.rounds);
    const gap = await this.#client.measureGap({
      url: toUrl(SITES[site]),
      inject: () => inject(this.#hosts, host),
      minGapMs: MIN_GAP_MS,
      limitMs: RECOVERY_LIMIT_MS,
    });
    if (gap === Infinity) throw new Error(`no recovery after "${title}"`);
    return gap;
  }
}
