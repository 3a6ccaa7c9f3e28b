/** The cluster of `docs/operating/replicated-database.md`. The last host is a client that writes all the time. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { readParts } from './manual.ts';
import { BINDIR, type Computers, DATA, DatabaseClient, SLOW_MS } from './postgresql.ts';

export const AS_POSTGRES = `cd / && PATH=${BINDIR}:$PATH setpriv --reuid postgres --regid postgres --init-groups`;

export class DatabaseSite {
  readonly hosts: Computers;
  readonly nodes: readonly string[];
  readonly client: DatabaseClient;
  /** The pause between two looks at a host. */
  readonly pauseMs: number;

  constructor(hosts: Computers, pauseMs = 1000) {
    this.hosts = hosts;
    this.nodes = hosts.names.slice(0, -1);
    this.client = new DatabaseClient(hosts, hosts.names.at(-1) ?? '', pauseMs / 1000);
    this.pauseMs = pauseMs;
  }

  async run(host: string, command: string, status = 0): Promise<string> {
    const { stdout, code = 0 } = await this.hosts.execute(host, `exec 2>&1; ${command}`).then(
      stdout => ({ stdout }),
      error => error,
    );
    console.log(`${new Date().toISOString()} ${host}# ${command}\n${stdout}`);
    assert.equal(code, status, `${command}\n${stdout}`);
    return stdout;
  }

  async query(host: string, sql: string): Promise<string> {
    return (await this.run(host, `${AS_POSTGRES} psql -XAtq -c "${sql}"`)).trim();
  }

  /** The status would lack a failure that has healed. */
  async expectNoFailure(): Promise<void> {
    for (const node of this.nodes)
      assert.doesNotMatch(
        await this.hosts.execute(node, 'grep -a failed /var/log/pacemaker/pacemaker.log; [ $? != 2 ]'),
        / of postgresql\S* on \S+ failed/,
      );
  }

  /** Types the commands of a page up to the part with these words. Returns the other commands. */
  async follow(page: string, end: string): Promise<readonly string[]> {
    const parts = readParts(page, this.nodes);
    const rest = parts.splice(parts.findIndex(({ commands }) => commands.join().includes(end)));
    for (const { hosts, commands } of parts) {
      const script = ['set -e', ...commands].join('\n').replaceAll('node2,node3', this.nodes.slice(1).join());
      await Promise.all(hosts.filter(host => this.nodes.includes(host)).map(host => this.run(host, script)));
    }
    return rest.flatMap(({ commands }) => commands);
  }

  /** Returns the state of each node. */
  async waitForStates(
    condition: (states: Record<string, string>) => boolean,
    host = 'node1',
  ): Promise<Record<string, string>> {
    let states: Record<string, string> = {};
    const isReached = async () => {
      const text = await this.hosts
        .execute(host, 'attrd_updater -QA -n postgresql-server-state')
        .catch(() => '');
      states = Object.fromEntries(
        [...text.matchAll(/host="(\w+)" value="(.*)"/g)].map(([, node, state]) => [node, state]),
      );
      return condition(states) || wait(this.pauseMs, false);
    };
    // On a busy machine, the boot of a guest takes several minutes.
    await waitUntil('the states are reached', isReached, 4 * SLOW_MS).catch(() =>
      assert.fail(JSON.stringify(states)),
    );
    return states;
  }

  /** Waits for all copies and for a write, and checks the confirmed rows. Returns the primary, and its synchronous standby. */
  async expectWhole(): Promise<readonly [string, string]> {
    const begin = Date.now();
    const expected = ['primary', ...this.nodes.slice(2).map(() => 'standby'), 'synchronous standby'].join();
    const states = await this.waitForStates(
      states =>
        Object.values(states).sort().join() === expected &&
        (this.client.readWrites().at(-1)?.time ?? 0) > begin + 1000,
    );
    assert.deepEqual(await this.client.listLostWrites(), []);
    const find = (state: string): string => this.nodes.find(node => states[node] === state) ?? '';
    return [find('primary'), find('synchronous standby')];
  }
}

/** A cluster with fencing, and without a database. */
export async function createSite(
  hosts: Hosts,
  packageFile = buildPresentPackage(hosts),
): Promise<DatabaseSite> {
  const site = new DatabaseSite(hosts);
  const servers = hosts.selectFirst(site.nodes.length);
  await servers.allowSsh();
  await servers.executeOnAll(`dpkg -i ${packageFile}`);
  // An overlay cannot rename a folder of the machine.
  await servers.executeOnAll(`cp -a ${DATA} ${DATA}.new && rm -r ${DATA} && mv ${DATA}.new ${DATA}`);
  await site.run('node1', `crm cluster init -y -N ${site.nodes.join(' -N ')}`);
  await new Cluster(hosts, site.nodes.length).enableFencing();
  // The load average is that of all hosts together.
  await site.run('node1', 'crm_attribute -n load-threshold -v 10000%');
  return site;
}
