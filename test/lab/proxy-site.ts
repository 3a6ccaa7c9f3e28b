/** HAProxy on node1 and node2 under one address, for the cluster or keepalived. node3 has the client, and a backend that both proxies share. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import type { Outcome } from './proxy-client.ts';

export const SERVERS = ['node1', 'node2'];
export const WITNESS = 'node3';
export const PROXY_FILES = [
  '/usr/sbin/haproxy',
  '/usr/sbin/sbd',
  '/usr/bin/corosync-qnetd',
  '/usr/sbin/corosync-qdevice',
];

const PATIENCE_MS = 240_000;
const POLL_MS = 20;
/** A server has the clients when it has answered this many quick requests in a row. */
const STEADY_REQUESTS = 100;

/** `/shared` needs the backend. While the list `refused` has an entry, each answer is an error. */
const PROXY_CONFIGURATION = `global
  stats socket ipv4@127.0.0.1:9999 level admin
defaults
  mode http
  timeout connect 1s
  timeout client 10s
  timeout server 10s
  timeout tarpit 5s
  retries 0
frontend site
  bind :::80 v4v6
  http-request return status 500 if { str(all) -m str -f /etc/haproxy/refused }
  http-request tarpit deny_status 200 if { path /slow }
  http-request return status 200 content-type text/plain lf-string %H unless { path /shared }
  default_backend shared
backend shared
  http-request set-path /alive
  server ${WITNESS} 10.77.0.3:80
`;

/** From this time on, these servers have the address. */
export interface Holding {
  readonly since: number;
  readonly servers: readonly string[];
}

export class ProxySite {
  readonly hosts: Hosts;
  readonly servers: Hosts;
  readonly address: string;
  /** Their address does not count, because no client reaches it. */
  readonly unplugged = new Set<string>();
  /** Changes since the last `beginRecord`. They are read from outside of the hosts. */
  holdings: Holding[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** An IPv6 address needs all its 32 digits, as the kernel prints them. */
  constructor(hosts: Hosts, address = '10.77.0.190') {
    this.hosts = hosts;
    this.servers = hosts.selectFirst(SERVERS.length);
    this.address = address;
  }

  async installProxies(): Promise<void> {
    const { hosts } = this;
    await hosts.writeFile('/etc/haproxy/haproxy.cfg', PROXY_CONFIGURATION);
    await hosts.writeFile('/etc/haproxy/refused', '');
    await hosts.execute(WITNESS, 'systemctl restart haproxy');

    copyFileSync(process.execPath, join(hosts.sharedFolder, 'node'));
    copyFileSync(join(import.meta.dirname, 'proxy-client.ts'), join(hosts.sharedFolder, 'client.ts'));
    writeFileSync(this.#outcomeFile, '');
  }

  /** Types the first command of the guide. The hosts have no watchdog, so `sbd` resets them itself. */
  async createCluster(): Promise<void> {
    await this.hosts.allowSsh();
    await this.servers.executeOnAll(`dpkg -i ${buildPresentPackage(this.hosts)}`);
    await this.hosts.execute(
      'node1',
      `crm cluster init -y -N node1 -N node2 --qnetd-hostname ${WITNESS} -S -w /dev/null --fast </dev/null`,
    );
  }

  /** Returns the output of the recipe. */
  runRecipe({ id = 'proxy', path = '/alive' } = {}): Promise<string> {
    const values = `id=${id} unit=haproxy ip=${this.address} check-url=http://127.0.0.1${path}`;
    return this.hosts.execute('node1', `crm script run stateless ${values} 2>&1 && crm_resource --wait`);
  }

  /** Sends a command to the running HAProxy. */
  async commandProxy(server: string, command: string): Promise<void> {
    await this.hosts.execute(
      server,
      `bash -c 'exec 3<>/dev/tcp/127.0.0.1/9999 && echo ${command} >&3 && cat <&3'`,
    );
  }

  setErrors(server: string, hasErrors: boolean): Promise<void> {
    return this.commandProxy(server, `${hasErrors ? 'add' : 'del'} acl /etc/haproxy/refused all`);
  }

  /** `unit` is the name under which `systemctl stop` ends it on the witness. */
  async startClient({ unit = 'client', count = '' } = {}): Promise<void> {
    const folder = this.hosts.sharedFolder;
    const command = `${folder}/node ${folder}/client.ts ${this.address} ${count}`;
    await this.hosts.execute(
      WITNESS,
      `systemd-run -u ${unit} -p StandardOutput=append:${this.#outcomeFile} ${command}`,
    );
    this.#timer ??= setInterval(() => this.#recordHolders(), POLL_MS).unref();
  }

  stopWatching(): void {
    clearInterval(this.#timer);
  }

  /** Drops the earlier outcomes and holdings. */
  beginRecord(): void {
    writeFileSync(this.#outcomeFile, '');
    this.holdings = [];
    this.#recordHolders();
  }

  /** In the order of their ends. */
  readOutcomes(): readonly Outcome[] {
    const lines = readFileSync(this.#outcomeFile, 'utf8').split('\n');
    return lines.slice(0, -1).map(line => JSON.parse(line));
  }

  /** The server that has given all the last answers. */
  findServer(): string | undefined {
    const last = this.readOutcomes()
      .filter(({ kind }) => kind === 'quick')
      .slice(-STEADY_REQUESTS);
    const isSteady =
      last.length === STEADY_REQUESTS && last.every(({ server }) => server === last[0]?.server);
    return isSteady ? last[0]?.server : undefined;
  }

  /** Waits for that server, or for any. */
  async waitUntilServed(server?: string): Promise<void> {
    const isServed = async (): Promise<boolean> => {
      const found = this.findServer();
      return found !== undefined && found === (server ?? found);
    };
    await waitUntil(`${server ?? 'a server'} answers the client`, isServed, PATIENCE_MS);
  }

  /** Waits until the command succeeds on both servers. */
  async waitOnServers(command: string): Promise<void> {
    for (const server of SERVERS)
      await waitUntil(`${server}: ${command}`, () => this.hosts.succeeds(server, command), PATIENCE_MS);
  }

  /** Waits until both nodes have all votes, and can take the address. */
  waitForCluster(id = 'proxy'): Promise<void> {
    return this.waitOnServers(`corosync-quorumtool | grep -q '^Total votes: *3' &&
      crm_attribute -l reboot -n ${id}-serves -G -q | grep -qx 1 && timeout 5 crm_resource --wait`);
  }

  /** How often the address has appeared on a server since `beginRecord`. */
  countMoves(): number {
    const hasNewServer = ({ servers }: Holding, i: number): boolean =>
      servers.some(server => !this.holdings[i]?.servers.includes(server));
    return this.holdings.slice(1).filter(hasNewServer).length;
  }

  get #outcomeFile(): string {
    return join(this.hosts.sharedFolder, 'outcomes');
  }

  #recordHolders(): void {
    const servers = SERVERS.filter(server => !this.unplugged.has(server) && this.#hasAddress(server));
    if (servers.join() !== this.holdings.at(-1)?.servers.join())
      this.holdings.push({ since: Date.now(), servers });
  }

  #hasAddress(server: string): boolean {
    const table = this.address.includes(':') ? 'if_inet6' : 'fib_trie';
    try {
      const group = join(this.hosts.findUnitGroup(server, 'any'), '../../init.scope');
      const [pid] = readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n');
      return (
        pid !== '' &&
        readFileSync(`/proc/${pid}/net/${table}`, 'utf8').includes(this.address.replaceAll(':', ''))
      );
    } catch {
      // The host is off.
      return false;
    }
  }
}

/** The longest time without a good answer to a quick request, in milliseconds. */
export function findLongestGap(outcomes: readonly Outcome[], { from, to }: Period): number {
  const answers = outcomes.filter(({ kind, result }) => kind === 'quick' && result === '200');
  const times = [from, ...answers.map(({ endedAt }) => endedAt).filter(time => time > from && time < to), to];
  return times.reduce((longest, time, i) => Math.max(longest, time - (times[i - 1] ?? time)), 0);
}

export interface Period {
  readonly from: number;
  readonly to: number;
}
