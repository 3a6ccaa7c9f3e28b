/** Nodes with real services, and a last host with their clients. All facts come from kernels and clients, none from the cluster's status. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Hosts, waitUntil } from '../hosts.ts';
import type { Service } from './services.ts';

export class Site {
  readonly hosts: Hosts;
  readonly nodes: Hosts;
  readonly #devices = new Map<string, string>();

  constructor(hosts: Hosts) {
    this.hosts = hosts;
    this.nodes = hosts.selectFirst(hosts.names.length - 1);
  }

  /** Services get a link of their own, `front`, so that its faults leave Corosync alone. */
  async prepare(services: readonly Service[]): Promise<void> {
    const { hosts, nodes } = this;
    cpSync(import.meta.dirname, hosts.sharedFolder, { recursive: true });
    await hosts.writeFile(
      '/etc/front-up',
      'ip address add 10.77.9.$(uname -n | tr -dc 0-9)/24 dev front; ip link set front up\n',
    );
    await hosts.executeOnAll(`ln -s ${hosts.sharedFolder} /matrix`);
    await this.runAtBoot(hosts.names, 'front', 'ip link add front link eth0 type macvlan; sh /etc/front-up');
    await this.runAtBoot(nodes.names, 'observer', 'exec nice -n -10 python3 /matrix/observer.py /matrix');
    await nodes.writeFile(
      '/etc/tmpfiles.d/shop.conf',
      'd /run/apache2\nd /run/mysqld - mysql\nd /run/postgresql - postgres\n',
    );
    await nodes.executeOnAll('systemd-tmpfiles --create shop.conf || true');
    for (const { id, disk, files = {}, create, dirty } of services) {
      for (const [path, text] of Object.entries(files)) {
        await nodes.writeFile(path, text);
        if (text.startsWith('#!')) await nodes.executeOnAll(`chmod +x ${path}`);
      }
      if (disk !== undefined) {
        this.#devices.set(
          id,
          await hosts.addSharedDisk(`/var/lib/${id}.disk`, dirty === undefined ? '200M' : '1G'),
        );
        await nodes.executeOnAll(`mkdir -p /srv/${id}`);
        await hosts.execute(
          'node1',
          `mkfs.ext4 -q -m 0 /var/lib/${id}.disk && mount /var/lib/${id}.disk /srv/${id}`,
        );
      }
      if (create !== undefined) await hosts.execute('node1', create);
      if (disk !== undefined) await hosts.execute('node1', `umount /srv/${id}`);
      // The hosts share one kernel, so two mounts are as consistent as those of a cluster file system.
      if (disk === 'shared')
        await this.runAtBoot(nodes.names, `mount-${id}`, `mount /var/lib/${id}.disk /srv/${id}`);
    }
    await nodes.executeOnAll('systemctl daemon-reload');
  }

  async runAtBoot(names: readonly string[], unit: string, command: string): Promise<void> {
    const text = `[Service]\nExecStart=sh -c "${command}"\nRestart=on-failure\nRestartForceExitStatus=TERM\n[Install]\nWantedBy=multi-user.target`;
    const script = `echo '${text}' >/etc/systemd/system/${unit}.service; systemctl enable --no-reload ${unit}; systemctl start ${unit}`;
    await Promise.all(names.map(name => this.hosts.execute(name, script)));
  }

  /** Call it when the service has started. */
  async startClient(service: Service): Promise<void> {
    const { id, client, fill } = service;
    if (fill !== undefined) await this.executeAt(service, fill);
    const commands = new Set(
      this.nodes.names.map(
        node =>
          `/matrix/client ${client.replace('HOST', node.replace('node', '10.77.0.'))} >>/matrix/${id}.answers`,
      ),
    );
    await this.runAtBoot(
      client.startsWith('file') ? this.nodes.names : this.hosts.names.slice(-1),
      `client-${id}`,
      [...commands].join(' & '),
    );
    await waitUntil(`${id} answers`, async () => this.readAnswers(service).length > 0);
  }

  /** The command continues if the test is killed, so that no file system stays frozen. */
  async executeOnDisk({ id }: Service, command: string): Promise<void> {
    const script = `mount ${this.#devices.get(id)} /mnt && cd /mnt && { ${command}; }`;
    const [status] = await once(
      spawn('unshare', ['--mount', 'sh', '-c', script], { detached: true, stdio: 'ignore' }),
      'exit',
    );
    if (status !== 0) throw new Error(`${script} has failed`);
  }

  async executeAt(service: Service, command: string): Promise<string> {
    return this.hosts.execute(await this.findNode(service), command);
  }

  async findNode(service: Service): Promise<string> {
    let nodes: string[] = [];
    const find = async () => {
      nodes = this.listNodes(service);
      return nodes.length > 0;
    };
    await waitUntil(`${service.id} runs`, find, 180_000);
    return nodes[0];
  }

  listNodes({ sign }: Service): string[] {
    return this.nodes.names.filter(node => {
      const { end, names } = JSON.parse(this.readLines(`${node}.copies`).at(-1));
      return end > Date.now() - 3000 && names.includes(sign);
    });
  }

  readLines(name: string): string[] {
    const path = join(this.hosts.sharedFolder, name);
    return existsSync(path) ? readFileSync(path, 'latin1').split('\n').slice(0, -1) : [];
  }

  readAnswers({ id }: Service): { time: number; id: string }[] {
    return this.readLines(`${id}.answers`).map(line => ({
      time: Number(line.slice(0, 13)),
      id: line.slice(17),
    }));
  }

  /** The longest time without an answer, in milliseconds. */
  measureGap(service: Service, since: number): number {
    const times = [
      since,
      ...this.readAnswers(service)
        .map(({ time }) => time)
        .filter(time => time > since),
      Date.now(),
    ];
    return Math.max(...times.slice(1).map((time, i) => time - times[i]));
  }

  /** A copy counts as present between two consecutive samples that have it. */
  hasSecondCopy({ sign, hasWorkers }: Pick<Service, 'sign' | 'hasWorkers'>, since: number): boolean {
    const count = sample => sample.names.filter(name => name === sign).length;
    const periods = this.nodes.names.map(node => {
      const samples = this.readLines(`${node}.copies`)
        .map(line => JSON.parse(line))
        .filter(({ start }) => start > since);
      return samples.slice(1).flatMap((sample, i) => {
        const copies = sample.boot === samples[i].boot ? Math.min(count(sample), count(samples[i])) : 0;
        return copies === 0 ? [] : { from: samples[i].end, to: sample.start, copies };
      });
    });
    if (!hasWorkers && periods.flat().some(({ copies }) => copies > 1)) return true;
    return periods.some((first, i) =>
      periods
        .slice(i + 1)
        .flat()
        .some(b => first.some(a => a.from < b.to && b.from < a.to)),
    );
  }

  async countLostWrites(service: Service, since: number): Promise<number> {
    if (service.listWrites === undefined) return 0;
    const acknowledged = this.readAnswers(service).filter(({ time }) => time > since);
    const stored = new Set((await this.executeAt(service, service.listWrites)).split('\n'));
    return acknowledged.filter(({ id }) => !stored.has(id)).length;
  }
}
