/**
 * The work of a cluster on lab hosts, with either cluster manager. Each figure is taken from outside: from the
 * files of an agent that does nothing else, from the standard tools, and from the kernel.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster, formatCorosyncConfiguration } from '../test/lab/cluster.ts';
import type { Hosts } from '../test/lab/hosts.ts';
import { median } from './median.ts';
import { addStoppedNodes } from './stopped-nodes.ts';

/** By title, which ends with the unit. */
export type Figures = ReadonlyMap<string, number>;

const LIMIT_MS = 900_000;
const POLL_MS = 20;
/** The compiler, the garbage collector and the comparison of the CIBs work for a while after the last start. A node also checks itself after two minutes. */
const REST_SECONDS = 150;
const IDLE_SECONDS = 20;
const SLOW_START_SECONDS = 30;
const CRASHES = 3;
const SERIES = 3;
const CHANGES_PER_SERIES = 3;
/** Within this time, the daemons have collected the garbage of earlier work, which is no cost of a change. */
const COLLECTION_SECONDS = 11;
const LARGE_CIB_MB = 9;
const WRITES = 80;
const AGENT = '/usr/lib/ocf/resource.d/lab/Marker';
/** The units of both cluster managers. Their agents count, too. */
export const MANAGER_UNITS = '/sys/fs/cgroup/system.slice/pacemaker*.service';
const COROSYNC_UNIT = '/sys/fs/cgroup/system.slice/corosync.service';
export const READ_PRIVATE_MEMORY = `for pid in $(cat ${MANAGER_UNITS}/cgroup.procs); do cat /proc/$pid/status; done 2>/dev/null |
  awk '/^RssAnon:/ {n += $2} END {print n / 1024}'`;

/** The file under /run is the service. The shared one names its host. */
const formatAgent = (folder: string): string => `#!/bin/sh
name=$OCF_RESOURCE_INSTANCE
case $1 in
  start)
    [ $name != slow ] || { : >${folder}/slow-start; sleep ${SLOW_START_SECONDS}; }
    : >/run/marker-$name
    read -r host </etc/hostname
    printf $host >${folder}/active/$name ;;
  stop) rm -f /run/marker-$name ${folder}/active/$name ;;
  monitor) [ -e /run/marker-$name ] || exit 7 ;;
  meta-data) echo '<resource-agent name="Marker"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
esac
`;

const formatPrimitive = (id: string, interval = '1h'): string =>
  `<primitive id="${id}" class="ocf" provider="lab" type="Marker"><operations>
    <op id="${id}-monitor" name="monitor" interval="${interval}"/></operations></primitive>`;

/** Many Corosyncs with real-time priority would starve the machine. A lost host is noticed after 11 s. */
export const formatCrowdedConfiguration = (hosts: readonly string[]): string =>
  `${formatCorosyncConfiguration(hosts)
    .replace('token: 1000', 'token: 5000')
    .replace(/token_coefficient: \d+/, 'token_coefficient: 0')}system {\n  sched_rr: no\n}\n`;

const formatUsageQuery = (units: string): string =>
  `awk '/^usage_usec/ {n += $2} END {print n / 1e6}' ${units}/cpu.stat`;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

async function waitFor(title: string, isDone: () => boolean): Promise<void> {
  for (const end = Date.now() + LIMIT_MS; !isDone(); await wait(POLL_MS)) {
    if (Date.now() > end) throw new Error(`timeout: ${title}`);
  }
}

async function countSeconds(action: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await action();
  return (performance.now() - start) / 1000;
}

export class LabWorkload {
  readonly #hosts: Hosts;
  readonly #cluster: Cluster;
  readonly #resources: readonly string[];
  readonly #activeFolder: string;
  readonly #figures = new Map<string, number>();

  constructor(hosts: Hosts, resourceCount: number) {
    this.#hosts = hosts;
    this.#cluster = new Cluster(hosts);
    this.#resources = Array.from({ length: resourceCount }, (_, i) => `r${i + 1}`);
    this.#activeFolder = join(hosts.sharedFolder, 'active');
  }

  async run(): Promise<Figures> {
    await this.#startCluster();
    await this.#measureStart();
    await this.#measureIdleCluster();
    await this.#measureCommands();
    await this.#measureCrashes();
    await this.#measureMoves();
    return this.#figures;
  }

  /** The processor time of a start. It leaves the hosts without a cluster, for the next round. */
  async runStart(): Promise<Figures> {
    await this.#startCluster();
    await this.#measureStart();
    await this.#execute('crm_attribute -n maintenance-mode -v true');
    await this.#hosts.executeOnAll('systemctl stop pacemaker pacemaker-execd');
    await this.#hosts.executeOnAll('find /var/lib/pacemaker /run/crm -type f -delete; rm -f /run/marker-*');
    rmSync(this.#activeFolder, { recursive: true });
    return this.#figures;
  }

  /** The processor time of a start, and of small changes. */
  async runCosts(): Promise<Figures> {
    await this.#startCluster();
    await this.#measureStart();
    await wait(COLLECTION_SECONDS * 1000);
    await this.#measureChange('an option', 'crm_attribute -n cluster-delay -v 6', 1.5);
    await addStoppedNodes(this.#hosts, this.#resources, LARGE_CIB_MB * 1e6);
    await this.#settle();
    this.#figures.set('enlarged CIB [MB]', Number(await this.#execute('cibadmin -Q | wc -c')) / 1e6);
    await wait(COLLECTION_SECONDS * 1000);
    await this.#measureChange('an attribute in that CIB', 'attrd_updater -n weather -U ', 3);
    return this.#figures;
  }

  /** The command gets a number appended. In the pause, each change causes all its work. */
  async #measureChange(title: string, command: string, pauseSeconds: number): Promise<void> {
    const dc = this.#hosts.names.indexOf(await this.#findDc());
    const read = () => this.#readOnAll(formatUsageQuery(MANAGER_UNITS));
    const series: number[][] = [];
    while (series.length < SERIES) {
      const before = await read();
      await this.#execute(
        `for i in $(seq ${CHANGES_PER_SERIES}); do ${command}$i || exit; sleep ${pauseSeconds}; done`,
      );
      series.push((await read()).map((seconds, i) => (1000 * (seconds - before[i])) / CHANGES_PER_SERIES));
    }
    this.#figures
      .set(`processor time for ${title}, all hosts [ms]`, median(series.map(sum)))
      .set(`processor time for ${title}, the DC [ms]`, median(series.map(times => times[dc])));
  }

  async #findDc(): Promise<string> {
    return (await this.#execute('crmadmin -qD 2>&1')).trim();
  }

  #execute(command: string): Promise<string> {
    return this.#hosts.execute('node1', command);
  }

  #settle(): Promise<string> {
    return this.#execute('crm_resource --wait');
  }

  async #time(title: string, action: () => Promise<unknown>): Promise<void> {
    this.#figures.set(`${title} [s]`, await countSeconds(action));
  }

  async #startCluster(): Promise<void> {
    const hosts = this.#hosts;
    mkdirSync(this.#activeFolder);
    await hosts.writeFile(AGENT, formatAgent(hosts.sharedFolder));
    await hosts.executeOnAll(`chmod +x ${AGENT}`);
    await this.#cluster.start(undefined, { configuration: formatCrowdedConfiguration(hosts.names) });
    await this.#cluster.enableFencing();
    // All hosts have the load of the machine, by which both managers would throttle themselves.
    await this.#execute(`crm_attribute -n load-threshold -v 10000% && crm_attribute -n cluster-ipc-limit -v 100000 &&
      crm_attribute -t rsc_defaults -n resource-stickiness -v 100 && crm_attribute -t op_defaults -n timeout -v 120s`);
    await this.#settle();
  }

  async #readOnAll(command: string): Promise<readonly number[]> {
    return (await this.#hosts.executeOnAll(command)).map(Number);
  }

  async #readProcessorSeconds(units: string): Promise<number> {
    return sum(await this.#readOnAll(formatUsageQuery(units)));
  }

  /** Of the manager with its agents, of Corosync, and of the children of the executor that have ended. */
  async #readProcessorTimes(): Promise<readonly number[]> {
    return [
      await this.#readProcessorSeconds(MANAGER_UNITS),
      await this.#readProcessorSeconds(COROSYNC_UNIT),
      sum(
        await this.#readOnAll(
          `awk '{print ($16 + $17) / 100}' /proc/$(pgrep -of '^[^ ]*pacemaker-execd')/stat`,
        ),
      ),
    ];
  }

  async #measureStart(): Promise<void> {
    const title = 'create, probe and start all resources';
    const file = join(this.#hosts.sharedFolder, 'resources.xml');
    writeFileSync(file, `<resources>${this.#resources.map(id => formatPrimitive(id)).join('')}</resources>`);
    const before = await this.#readProcessorTimes();
    await this.#time(title, async () => {
      await this.#execute(`cibadmin --modify --allow-create --scope resources --xml-file ${file}`);
      await waitFor(title, () => readdirSync(this.#activeFolder).length === this.#resources.length);
    });
    // Waiting by a tool would add the work of its queries.
    await wait(2000);
    const [manager, corosync, agents] = (await this.#readProcessorTimes()).map(
      (seconds, i) => seconds - before[i],
    );
    this.#figures
      .set('processor time of the manager and its agents, all hosts [s]', manager)
      .set('processor time of Corosync, all hosts [s]', corosync)
      .set('processor time of the agents alone [s]', agents)
      .set('all that processor time, against that of the agents [times]', (manager + corosync) / agents);
    await this.#measurePrivateMemory('right after that');
    await this.#settle();
  }

  async #measurePrivateMemory(moment: string): Promise<void> {
    const memory = await this.#readOnAll(READ_PRIVATE_MEMORY);
    this.#figures.set(`private memory of the median host ${moment} [MiB]`, median(memory));
    this.#figures.set(`private memory of the largest host ${moment} [MiB]`, Math.max(...memory));
  }

  async #measureIdleCluster(): Promise<void> {
    await wait(REST_SECONDS * 1000);
    await this.#measurePrivateMemory('at rest');
    const before = await this.#readProcessorSeconds(MANAGER_UNITS);
    await wait(IDLE_SECONDS * 1000);
    const seconds = ((await this.#readProcessorSeconds(MANAGER_UNITS)) - before) / this.#hosts.names.length;
    this.#figures.set('processor time of the idle manager on a host [ms/s]', (1000 * seconds) / IDLE_SECONDS);
  }

  async #measureCommands(): Promise<void> {
    await this.#time('crm_mon -1', () => this.#execute('crm_mon -1 >/dev/null'));
    await this.#time('five changes of an option, until the cluster is idle', () =>
      this.#execute(
        'for i in 1 2 3 4 5; do crm_attribute -n cluster-delay -v 6$i; done; crm_resource --wait',
      ),
    );
    for (const clients of [1, 8]) {
      const write = `cibadmin -o crm_config -M --allow-create -X "<cluster_property_set id='lab'>
        <nvpair id='lab-$1' name='lab-$1' value='${clients}-$i'/></cluster_property_set>" || exit 255`;
      await this.#hosts.writeFile('/tmp/write', `for i in $(seq ${WRITES / clients}); do ${write}; done`);
      const seconds = await countSeconds(() =>
        this.#execute(`seq ${clients} | xargs -n 1 -P ${clients} sh /tmp/write`),
      );
      this.#figures.set(`writes with cibadmin, ${clients} at once [/s]`, WRITES / seconds);
      await this.#settle();
    }
  }

  #findHost(resource: string): string {
    try {
      return readFileSync(join(this.#activeFolder, resource), 'utf8');
    } catch {
      return '';
    }
  }

  /** Returns the seconds until the service runs again. */
  async #crashService(): Promise<number> {
    const host = this.#findHost('quick');
    rmSync(join(this.#activeFolder, 'quick'));
    await this.#hosts.execute(host, 'rm /run/marker-quick');
    return countSeconds(() => waitFor('the restart', () => this.#findHost('quick') !== ''));
  }

  async #measureCrashes(): Promise<void> {
    const create = (xml: string) => this.#execute(`cibadmin --create --scope resources --xml-text '${xml}'`);
    await create(formatPrimitive('quick', '1s'));
    const times: number[] = [];
    while (times.length < CRASHES) {
      await this.#settle();
      times.push(await this.#crashService());
    }
    this.#figures.set('restart of a crashed service with a monitor every second [s]', median(times));
    await this.#settle();
    await create(formatPrimitive('slow'));
    await waitFor('the slow start', () => existsSync(join(this.#hosts.sharedFolder, 'slow-start')));
    this.#figures.set(
      `the same during an unrelated start of ${SLOW_START_SECONDS} s [s]`,
      await this.#crashService(),
    );
    await this.#settle();
    await this.#execute('crm_resource -r slow --meta -p target-role -v Stopped && crm_resource --wait');
  }

  /** Measures until all resources of the host run elsewhere. */
  async #timeEvacuation(title: string, host: string, cause: () => Promise<unknown>): Promise<void> {
    const resources = this.#resources.filter(id => this.#findHost(id) === host);
    if (resources.length === 0) throw new Error(`${host} runs no resource`);
    await this.#time(title, async () => {
      await cause();
      await waitFor(title, () => resources.every(id => ![host, ''].includes(this.#findHost(id))));
    });
  }

  async #measureMoves(): Promise<void> {
    const dc = await this.#findDc();
    const [emptied = '', lost = ''] = [dc, ...this.#hosts.names.slice(1).filter(name => name !== dc)];
    const setStandby = (value: string) => this.#execute(`crm_attribute -N ${emptied} -n standby -v ${value}`);
    await this.#timeEvacuation('standby of a host', emptied, () => setStandby('on'));
    await setStandby('off');
    await this.#settle();
    await this.#timeEvacuation('failover after a lost host, with 11 s to notice it', lost, () =>
      this.#hosts.control('kill', lost),
    );
    await this.#time('from then until it has booted, joined and probed', async () => {
      await this.#cluster.waitUntilOnline();
      await this.#settle();
    });
    const fencings = this.#hosts.readFencedHosts().length;
    this.#figures.set('fencings in the whole run, of which one is needed [count]', fencings);
    if (fencings > 1) console.error(this.#hosts.saveLogs());
  }
}
