/** A cluster on lab hosts, installed from the package as an administrator does it. */
import { formatTuning } from '../../src/core/corosync/tuning.ts';
import { type Hosts, waitUntil } from './hosts.ts';

export class Cluster {
  readonly hosts: Hosts;
  readonly #nodeCount: number;

  /** `nodeCount`: how many of the hosts belong to the cluster (default: all). */
  constructor(hosts: Hosts, nodeCount = hosts.names.length) {
    this.hosts = hosts;
    this.#nodeCount = nodeCount;
  }

  /**
   * Installs a package on all hosts, or uses the installed one, and starts Corosync and Pacemaker. Resolves when all nodes
   * are online.
   */
  async start(
    packageFile?: string,
    { configuration = formatCorosyncConfiguration(this.hosts.names) } = {},
  ): Promise<void> {
    const { hosts } = this;
    if (packageFile !== undefined) await hosts.executeOnAll(`dpkg -i ${packageFile}`);
    await hosts.writeFile('/etc/corosync/corosync.conf', configuration);
    await hosts.executeOnAll('systemctl enable corosync pacemaker && systemctl restart corosync pacemaker');
    await this.waitUntilOnline();
  }

  async waitUntilOnline(): Promise<void> {
    await waitUntil(
      `${this.#nodeCount} nodes are online`,
      async () => {
        const status = await this.readStatus();
        return (
          (status.match(/<node name=.* online="true".* pending="false"/g) ?? []).length === this.#nodeCount
        );
      },
      240_000,
    );
  }

  /** The output of `crm_mon` in XML, or an empty text if it cannot connect. */
  async readStatus(host = this.hosts.names[0] as string): Promise<string> {
    try {
      return await this.hosts.execute(host, 'crm_mon -1 -r --output-as=xml');
    } catch {
      return '';
    }
  }

  /** The node on which a resource is started, according to the cluster. */
  async findNodeOf(resource: string, host?: string): Promise<string | undefined> {
    const status = await this.readStatus(host);
    const pattern = `<resource id="${resource}"[^>]* role="Started"[^>]*>\\s*<node name="([^"]+)"`;
    return new RegExp(pattern).exec(status)?.[1];
  }

  /** Creates a device that can switch off each host. */
  async enableFencing(): Promise<void> {
    const host = this.hosts.names[0] as string;
    await this.hosts.execute(
      host,
      `cibadmin -o resources -C -X '<primitive id="power" class="stonith" type="fence_lab"/>' &&
       crm_attribute -t crm_config -n stonith-enabled -v true`,
    );
  }
}

/** A shell command that kills the daemons of the units, and ends when systemd has created their next processes. */
export function formatCrash(units: readonly string[]): string {
  const readProcesses = `systemctl show -P MainPID ${units.join(' ')}`;
  // A unit has the process 0 while it restarts, as the executor does after an upgrade.
  return `while old=$(${readProcesses} | grep .); echo "$old" | grep -qx 0; do sleep 0.02; done
    kill -9 $old
    while ${readProcesses} | grep -qxF -e 0 -e "$old"; do sleep 0.02; done`;
}

/** With the settings of `crm cluster init`, except for a shorter token timeout. */
export const formatCorosyncConfiguration = (
  hosts: readonly string[],
  { tokenMs = 1000 } = {},
): string => `totem {
  version: 2
  cluster_name: lab
  token: ${tokenMs}
${formatTuning(hosts.length)}
}
nodelist {
${hosts
  .map(
    (name, index) => `  node {
    name: ${name}
    nodeid: ${index + 1}
    ring0_addr: 10.77.0.${name.slice('node'.length)}
  }
`,
  )
  .join('')}}
quorum {
  provider: corosync_votequorum
  two_node: ${hosts.length === 2 ? 1 : 0}
}
logging {
  to_syslog: yes
}
`;
