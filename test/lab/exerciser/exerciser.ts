/** Causes random faults in a cluster on lab hosts. After each, it waits until all services run again, and checks them. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Random } from '../../../src/core/base/random.ts';
import { Cluster } from '../cluster.ts';
import { buildPackage, Hosts, waitUntil } from '../hosts.ts';
import { DAEMON_KINDS, type DaemonKind, installDaemon, installKey } from '../remote-daemons.ts';
import { CHANGES } from './changes.ts';
import type { FaultKind, Target } from './fault.ts';
import { FAULTS } from './faults.ts';
import { PASSING_FAULTS } from './passing-faults.ts';
import { REMOTE_FAULTS } from './remote-faults.ts';
import { SAFETY_FAULTS } from './safety-faults.ts';
import {
  AGENT_PATH,
  findMisplaced,
  formatConfiguration,
  formatUnit,
  readActiveServices,
  type SharedFolders,
} from './services.ts';
import { SYSTEMD_FAULTS } from './systemd-faults.ts';

const RECOVERY_MS = 120_000;
/** After a slower recovery, the logs are kept for a look at the reason. */
const SLOW_RECOVERY_MS = 60_000;
const POLL_MS = 500;
const AGENTS = [AGENT_PATH, '/usr/sbin/fence_cord'];
/** Lines of the log that only a fault in the programs can cause. */
const INTERNAL_ERROR = 'uncaught|assertion|TypeError|RangeError|ReferenceError';
const KINDS: Readonly<Record<string, FaultKind>> = {
  ...FAULTS,
  ...SYSTEMD_FAULTS,
  ...SAFETY_FAULTS,
  ...CHANGES,
  ...REMOTE_FAULTS,
  ...PASSING_FAULTS,
};
/** Without stickiness, the return of one service would move others, which forbids its retry. */
const SELF_HEAL = 'rsc_defaults self-heal=true resource-stickiness=1\n';
/** The default does not cover their agents. */
const RETRIED = ['site', 'search', 'logs', 'databases', 'client'];
export const PASSING_FAULT_NAMES = Object.keys(PASSING_FAULTS);
export const REMOTE_FAULT_NAMES = Object.keys(REMOTE_FAULTS);
/** The faults that need neither a remote node nor `self-heal`. */
export const FAULT_NAMES = Object.keys(KINDS).filter(
  name => !(name in REMOTE_FAULTS || name in PASSING_FAULTS),
);

export class Exerciser implements Target {
  readonly hosts: Hosts;
  readonly remotes: readonly string[];
  /** The members and the remote nodes. */
  readonly allHosts: Hosts;
  readonly packageFiles: readonly string[];
  readonly folders: SharedFolders;
  readonly #cluster: Cluster;

  private constructor(allHosts: Hosts, count: number) {
    const hosts = allHosts.selectFirst(count);
    this.allHosts = allHosts;
    this.hosts = hosts;
    this.remotes = allHosts.names.slice(count);
    this.#cluster = new Cluster(hosts);
    this.folders = {
      services: join(hosts.sharedFolder, 'services'),
      cords: join(hosts.sharedFolder, 'cords'),
    };
    this.packageFiles = ['0.0.1', '0.0.2'].map(version => buildPackage(hosts.sharedFolder, version));
  }

  /** Starts a cluster with all services. The remote nodes have Debian's daemon and ours in turn. */
  static async start(count: number, { remotes = 0, selfHeal = false } = {}): Promise<Exerciser> {
    const hosts = await Hosts.start(count + remotes);
    try {
      const exerciser = new Exerciser(hosts, count);
      await exerciser.#configure(selfHeal ? SELF_HEAL : '');
      for (const id of selfHeal ? RETRIED : [])
        await hosts.execute('node1', `crm_resource -r ${id} --meta -p self-heal -v true`);
      return exerciser;
    } catch (error) {
      await hosts.stop();
      throw error;
    }
  }

  async #configure(defaults: string): Promise<void> {
    const { allHosts: hosts, remotes, folders } = this;
    for (const folder of Object.values(folders)) mkdirSync(folder);
    const configuration = join(hosts.sharedFolder, 'configuration.crm');
    writeFileSync(configuration, formatConfiguration(folders, remotes) + defaults);
    for (const path of AGENTS)
      await hosts.writeFile(path, readFileSync(join(import.meta.dirname, basename(path)), 'utf8'));
    await hosts.executeOnAll(`chmod +x ${AGENTS.join(' ')}`);
    await hosts.writeFile('/etc/systemd/system/exclusive@.service', formatUnit(folders));
    if (remotes.length > 0) await installKey(hosts);
    for (const [i, remote] of remotes.entries())
      await installDaemon(hosts, remote, DAEMON_KINDS[i % DAEMON_KINDS.length] as DaemonKind);
    await this.#cluster.start(this.packageFiles[0] as string);
    await hosts.execute('node1', `/usr/bin/crm configure load update ${configuration}`);
    await this.#waitUntilSettled();
  }

  /** Causes a fault and checks the cluster afterwards. Returns a line for the report. */
  async step(names: readonly string[], random: Random): Promise<string> {
    const kind = random.pick(names);
    const fault = (KINDS[kind] as FaultKind)(this, random);
    const fencedBefore = this.hosts.readFencedHosts().length;
    const preferredHost = readActiveServices(this.folders.services).get('web') as string;
    const start = Date.now();
    let fenced: readonly string[] = [];
    try {
      await fault.cause();
      await this.#waitUntilSettled();
      fenced = [...new Set(this.hosts.readFencedHosts().slice(fencedBefore))];
      if (this.hosts.names.every(host => fenced.includes(host))) throw new Error('all hosts were fenced');
      if (
        ['partition', 'split'].includes(kind) &&
        this.hosts.names.length === 2 &&
        fenced.includes(preferredHost)
      )
        throw new Error(`${preferredHost} was fenced, although its services have the highest priority`);
    } catch (error) {
      throw new Error(`after ${fault.description}: ${error instanceof Error ? error.message : error}`);
    }
    const duration = Date.now() - start;
    const parts = [`${fault.description}: ${(duration / 1000).toFixed(1)} s`];
    if (fenced.length > 0) parts.push(`fenced: ${fenced.join(' ')}`);
    if (duration > SLOW_RECOVERY_MS) parts.push(`logs in ${this.allHosts.copyLogs()}`);
    return parts.join(', ');
  }

  async stop(): Promise<void> {
    await this.allHosts.stop();
  }

  /** Resolves when two consecutive looks find the same CIB everywhere and no problem. */
  async #waitUntilSettled(): Promise<void> {
    let problems: readonly string[] = [];
    let lastDigest: string | undefined;
    const isSettled = async (): Promise<boolean> => {
      await wait(POLL_MS);
      this.#checkForViolations();
      problems = findMisplaced(readActiveServices(this.folders.services), this.hosts.names, this.remotes);
      // Each query is a process on each host, which would slow down the recovery.
      if (problems.length > 0) return false;
      problems = await this.#writeWithoutChange();
      if (problems.length > 0) return false;
      const digests = await this.#readDigests();
      const [digest] = digests.values();
      const isStable = digest === lastDigest;
      lastDigest = digest;
      if (new Set(digests.values()).size > 1) problems = [`the CIBs differ: ${[...digests].join(' ')}`];
      return isStable && problems.length === 0;
    };
    try {
      await waitUntil('all services run', isSettled, RECOVERY_MS);
    } catch (error) {
      throw new Error([error instanceof Error ? error.message : error, ...problems].join('\n  '));
    }
    await this.#checkLogs();
  }

  /**
   * While Corosync forms a ring, the CIB stays unchanged although a fencing may follow. A write waits for the new ring.
   * Returns the error, if any.
   */
  #writeWithoutChange(): Promise<readonly string[]> {
    return this.hosts
      .execute('node1', `cibadmin --modify --scope crm_config --xml-text '<crm_config/>'`)
      .then(
        () => [],
        error => [String(error)],
      );
  }

  /** Digest of the CIB of each host. */
  async #readDigests(): Promise<ReadonlyMap<string, string>> {
    const read = (host: string): Promise<string> =>
      this.hosts
        .execute(host, 'cib=$(cibadmin --query --local) && echo "$cib" | md5sum')
        .catch(() => `${host} does not answer`);
    const digests = await Promise.all(this.hosts.names.map(read));
    return new Map(this.hosts.names.map((host, index) => [host, (digests[index] as string).slice(0, 9)]));
  }

  #checkForViolations(): void {
    const file = join(this.folders.services, 'violations');
    if (existsSync(file)) throw new Error(`a service was active twice:\n${readFileSync(file, 'utf8')}`);
  }

  async #checkLogs(): Promise<void> {
    const command = `grep -E '${INTERNAL_ERROR}' /var/log/pacemaker/pacemaker.log || true`;
    const errors = (await this.allHosts.executeOnAll(command)).join('');
    if (errors !== '') throw new Error(`internal errors in the logs:\n${errors}`);
  }
}
