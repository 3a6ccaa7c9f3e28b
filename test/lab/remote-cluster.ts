/** A cluster on lab hosts with remote nodes, guests or bundles, and the record of its services and fencings. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, type Release } from './releases.ts';
import {
  type DaemonKind,
  describeDaemon,
  findDaemonObstacle,
  installDaemon,
  installKey,
} from './remote-daemons.ts';
import { ScriptedServices } from './scripted-services.ts';

const TIMEOUT_MS = 180_000;

interface Layout {
  readonly kind: DaemonKind;
  /** The first hosts are the members, the others get the daemon. */
  readonly members: number;
  readonly remotes: number;
  /** Of the members. Default: this tree. */
  readonly release?: Release;
  readonly obstacle?: string | undefined;
}

export interface Events {
  readonly fenced: readonly string[];
  /** Probes, starts and stops, as `RESOURCE ACTION HOST`. */
  readonly operations: readonly string[];
}

export function testWithRemotes(
  title: string,
  layout: Layout,
  body: (cluster: RemoteCluster, context: TestContext) => Promise<void>,
): void {
  const fullTitle = `${title}, with ${describeDaemon(layout.kind)}`;
  const obstacle = layout.obstacle ?? findDaemonObstacle(layout.kind);
  if (obstacle !== undefined) test(fullTitle, { skip: obstacle });
  else
    testOnHosts(fullTitle, layout.members + layout.remotes, async (hosts, context) =>
      body(await RemoteCluster.start(hosts, layout), context),
    );
}

export class RemoteCluster extends Cluster {
  readonly members: readonly string[];
  readonly services: ScriptedServices;
  readonly serviceFolder: string;

  private constructor(hosts: Hosts, members: readonly string[], services: ScriptedServices) {
    super(hosts);
    this.members = members;
    this.services = services;
    this.serviceFolder = join(hosts.sharedFolder, 'services');
  }

  /** The members are online and have fencing. The remote hosts are not configured yet. */
  static async start(hosts: Hosts, { kind, members: count, release }: Layout): Promise<RemoteCluster> {
    const members = hosts.names.slice(0, count);
    const packageFile = release
      ? sharePackage(hosts, buildReleasedPackage(release))
      : buildPresentPackage(hosts);
    await installKey(hosts);
    // The hosts have little processor time while they install packages and start containers.
    const configuration = formatCorosyncConfiguration(members).replace('token: 1000', 'token: 3000');
    await hosts.writeFile('/etc/corosync/corosync.conf', configuration);
    const units = 'corosync pacemaker';
    const installation = `dpkg -i ${packageFile} && systemctl enable ${units} && systemctl restart ${units}`;
    await Promise.all(
      hosts.names.map(host =>
        members.includes(host) ? hosts.execute(host, installation) : installDaemon(hosts, host, kind),
      ),
    );
    const cluster = new RemoteCluster(hosts, members, await ScriptedServices.install(hosts));
    await cluster.waitForNodes(...members);
    await cluster.enableFencing();
    // Each host sees the load of the whole machine, and would run one action at a time.
    await cluster.run('crm_attribute -n load-threshold -v 10000%');
    return cluster;
  }

  /** Runs a command on the first member on which it succeeds. */
  async run(command: string): Promise<string> {
    const errors: unknown[] = [];
    for (const member of this.members) {
      try {
        return await this.hosts.execute(member, command);
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors[0];
  }

  override readStatus(): Promise<string> {
    return this.run('crm_mon -1 -r --output-as=xml').catch(() => '');
  }

  /** Adds a text in crm syntax to the configuration. */
  async configure(text: string): Promise<void> {
    const file = join(this.hosts.sharedFolder, 'configuration.crm');
    writeFileSync(file, `${text}\n`);
    await this.run(`crm --force configure load update ${file}`);
  }

  /** A `ScriptedService` that prefers a node, in crm syntax. */
  formatService(name: string, node: string): string {
    return `primitive ${name} ocf:lab:ScriptedService params folder=${this.serviceFolder} op monitor interval=2s
location ${name}-location ${name} 100: ${node}`;
  }

  /** Polls slowly, because each poll starts programs on a host. */
  waitFor(description: string, condition: () => Promise<boolean>): Promise<void> {
    const isMet = async () => {
      this.services.checkExclusion();
      if (await condition()) return true;
      await new Promise(resolve => setTimeout(resolve, 400));
      return false;
    };
    return waitUntil(description, isMet, TIMEOUT_MS);
  }

  async isOnline(...nodes: readonly string[]): Promise<boolean> {
    const status = await this.readStatus();
    return nodes.every(node =>
      new RegExp(`<node name="${node}"[^>]* online="true"[^>]* pending="false" unclean="false"`).test(status),
    );
  }

  waitForNodes(...nodes: readonly string[]): Promise<void> {
    return this.waitFor(`${nodes.join(' and ')} online`, () => this.isOnline(...nodes));
  }

  waitForFencing(host: string, events: () => Events): Promise<void> {
    return this.waitFor(`${host} is fenced`, async () => events().fenced.includes(host));
  }

  async settle(): Promise<void> {
    await this.run('crm_resource --wait --timeout 120s');
  }

  /** The failed actions, as `OPERATION_KEY NODE`. */
  async readFailures(): Promise<readonly string[]> {
    const failures = (await this.readStatus()).matchAll(/<failure op_key="([^"]+)" node="([^"]+)"/g);
    return [...failures].map(([, key, node]) => `${key} ${node}`);
  }

  /** Returns a function that lists the events since this call. */
  watch(): () => Events {
    const fencedCount = this.hosts.readFencedHosts().length;
    const operationCount = this.services.readOperations().length;
    return () => ({
      fenced: this.hosts.readFencedHosts().slice(fencedCount),
      operations: this.services.readOperations().slice(operationCount),
    });
  }

  /** A subtest that keeps the logs if it fails. */
  async check(context: TestContext, title: string, body: () => Promise<void>): Promise<void> {
    await context.test(title, async subtest => {
      try {
        await body();
        this.services.checkExclusion();
      } catch (error) {
        subtest.diagnostic(`The logs of all hosts are in ${this.hosts.copyLogs()}`);
        subtest.diagnostic(await this.run('crm_mon -1 -rf').catch(String));
        throw error;
      }
    });
  }
}
