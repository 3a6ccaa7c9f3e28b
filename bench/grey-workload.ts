/**
 * Faults that are less clean than a crash, with either cluster manager. The client stores a file on a shared disk, through nginx.
 * The hosts are fenced by `fence_ipmilan`, through boards that take their time.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { formatDocument, parseDocument } from '../src/core/corosync/document.ts';
import { addPings } from '../src/core/corosync/pings.ts';
import { Cluster, formatCorosyncConfiguration } from '../test/lab/cluster.ts';
import { type Hosts, SHARED_DISK, waitUntil } from '../test/lab/hosts.ts';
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
import { formatBoardDevice, installBoards, setPowerOnTime, USUAL_ON_SECONDS } from './simulated-board.ts';

const SITE = { address: '10.77.0.110', root: '/srv/shop' };
const ORDER_URL = `http://${SITE.address}/orders/last`;
/** Each of these faults costs seconds, and a loaded machine causes shorter gaps by itself. */
const MIN_GAP_MS = 1000;
/** A fault without an end in this time has the figure `Infinity`, and no further round. */
const LIMIT_MS = 90_000;
const PAUSE_MS = 6000;
/** A fencing because of a pause has switched the host off by then. */
const FENCING_MS = 10_000;

const DROP_LARGE_PACKETS = `nft 'add table inet path; add chain inet path input { type filter hook prerouting priority -450; }
add rule inet path input iifname "eth0" meta length > 1200 drop'`;

const formatConfiguration = (hosts: readonly string[]): string => `<configuration><resources>
  ${hosts.map(formatBoardDevice).join('')}
  <group id="shop">
    ${formatPrimitive('shop-files', heartbeat('Filesystem'), { device: SHARED_DISK, directory: SITE.root, fstype: 'ext4' })}
    ${formatPrimitive('shop-ip', heartbeat('IPaddr2'), { ip: SITE.address })}
    ${formatPrimitive('shop-server', heartbeat('nginx'), { configfile: '/etc/nginx/shop.conf' })}
  </group>
</resources><constraints>${formatBan('shop')}</constraints></configuration>`;

/** Those of `crm cluster init` and of the recipes. Pacemaker ignores them. */
const DEFAULTS = { 'early-monitor': 'true', 'self-heal': 'true', 'verify-writes': 'true' };

export interface GreyOptions {
  /** How often each fault is injected. */
  readonly rounds: number;
  /** Corosync has the pings that `crm cluster init` of this project writes, and otherwise its defaults. */
  readonly hasShortPings: boolean;
}

export class GreyWorkload {
  readonly #hosts: Hosts;
  readonly #cluster: Cluster;
  readonly #client: OutageClient;
  readonly #options: GreyOptions;

  constructor(hosts: Hosts, options: GreyOptions) {
    this.#hosts = hosts;
    this.#cluster = new Cluster(hosts);
    this.#client = new OutageClient(hosts);
    this.#options = options;
  }

  async run(): Promise<Figures> {
    await this.#installServers();
    await this.#startCluster();
    await this.#client.start('PUT', [ORDER_URL]);

    const faults: Readonly<Record<string, (host: string) => Promise<number>>> = {
      'the host is off [s]': host => this.#loseHost(host, 'kill', USUAL_ON_SECONDS),
      'the host hangs [s]': host => this.#loseHost(host, 'freeze', USUAL_ON_SECONDS),
      'the host hangs, and its board needs 45 s to switch it on [s]': host =>
        this.#loseHost(host, 'freeze', 45),
      'the host is off, and its board cannot switch it on [s]': host => this.#loseHost(host, 'kill', 'never'),
      'the volume turns read-only [s]': host => this.#abortVolume(host),
      'the host pauses for 6 s [fencings]': host => this.#pauseHost(host),
    };
    const figures = new Map<string, number>();
    for (const [title, measure] of Object.entries(faults))
      figures.set(title, await this.#repeat(title, this.#options.rounds, measure));

    // The cluster is of no use afterwards, so this fault is the last, and has one round.
    const title = 'large packets are lost: until crm_mon -s warns [s]';
    return figures.set(title, await this.#repeat(title, 1, host => this.#dropLargePackets(host)));
  }

  async #installServers(): Promise<void> {
    const hosts = this.#hosts;
    await installBoards(hosts);
    await hosts.writeFile(
      '/etc/nginx/shop.conf',
      formatServerConfiguration('shop', SITE, 'dav_methods PUT;'),
    );
    execFileSync('mkfs.ext4', ['-q', '-e', 'remount-ro', await hosts.addSharedDisk()]);
    await hosts.executeOnAll(`mkdir ${SITE.root}`);
    await hosts.execute(
      CLIENT,
      `mount ${SHARED_DISK} ${SITE.root} && install -d -o nobody ${SITE.root}/orders && umount ${SITE.root}`,
    );
  }

  async #startCluster(): Promise<void> {
    const hosts = this.#hosts;
    await hosts.writeFile('/etc/corosync/authkey', randomBytes(128).toString('hex'));
    // Both `pcs` and `crm` encrypt. Without that, Corosync finds a smaller MTU much sooner.
    const text = formatCorosyncConfiguration(hosts.names).replace(
      'token: 1000',
      'crypto_cipher: aes256\n  crypto_hash: sha256',
    );
    const configuration = this.#options.hasShortPings
      ? formatDocument(addPings(parseDocument(text).document))
      : text;

    await this.#cluster.start(undefined, { configuration });
    await configureSites(hosts, formatConfiguration(hosts.names), DEFAULTS);
  }

  /** Returns the median. `measure` gets the host of the service. */
  async #repeat(title: string, rounds: number, measure: (host: string) => Promise<number>): Promise<number> {
    const values: number[] = [];
    while (values.length < rounds && !values.includes(Infinity)) {
      await this.#cluster.waitUntilOnline();
      await this.#hosts.execute(CLIENT, 'crm_resource --wait');
      const host = await this.#cluster.findNodeOf('shop-server');
      if (host === undefined) throw new Error(`shop does not run:\n${await this.#cluster.readStatus()}`);

      await waitForPhase(values.length, rounds);
      values.push(await measure(host));
    }
    console.error(`${title}: ${values.join(' ')}`);
    return median(values);
  }

  async #measureGap(inject: () => Promise<unknown>): Promise<number> {
    return (
      (await this.#client.measureGap({ url: ORDER_URL, inject, minGapMs: MIN_GAP_MS, limitMs: LIMIT_MS })) /
      1000
    );
  }

  async #loseHost(host: string, fault: 'kill' | 'freeze', onSeconds: number | 'never'): Promise<number> {
    setPowerOnTime(this.#hosts, onSeconds);
    const gap = await this.#measureGap(() => this.#hosts.control(fault, host));

    setPowerOnTime(this.#hosts, USUAL_ON_SECONDS);
    if (onSeconds === 'never') await this.#hosts.control('boot', host);
    return gap;
  }

  async #abortVolume(host: string): Promise<number> {
    const gap = await this.#measureGap(() =>
      this.#hosts.execute(host, `mount -o remount,abort ${SITE.root}`),
    );
    if (gap === Infinity) await this.#hosts.execute(CLIENT, 'crm_resource --restart --resource shop');
    return gap;
  }

  async #pauseHost(host: string): Promise<number> {
    const earlierCount = this.#hosts.readFencedHosts().length;
    await this.#hosts.control('freeze', host);
    await wait(PAUSE_MS);
    await this.#hosts.control('thaw', host);
    await wait(FENCING_MS);
    return this.#hosts.readFencedHosts().length - earlierCount;
  }

  async #dropLargePackets(host: string): Promise<number> {
    const hosts = this.#hosts;
    const readLines = () => hosts.executeOnAll('timeout 5 crm_mon -s || true');
    await waitUntil('Corosync has measured its links', () =>
      hosts.succeeds(
        CLIENT,
        `test "$(corosync-cfgtool -n | grep -cE 'mtu: 1[34][0-9]{2}')" = ${hosts.names.length - 1}`,
      ),
    );
    const earlierLines = await readLines();

    const begin = Date.now();
    await hosts.execute(host, DROP_LARGE_PACKETS);
    await hosts.succeeds(CLIENT, `timeout 5 crm_attribute -n remark -v ${randomBytes(1500).toString('hex')}`);
    for (; Date.now() - begin < LIMIT_MS; await wait(1000)) {
      const warning = (await readLines()).find(
        (line, i) => line.includes('WARN') && line !== earlierLines[i],
      );
      if (warning === undefined) continue;

      console.error(warning.trim());
      return (Date.now() - begin) / 1000;
    }
    return Infinity;
  }
}
