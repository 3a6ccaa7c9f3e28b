/** Simulated hosts on which `install RELEASE` puts a release of `shop`. They record each start that a deployment must prevent. */
import type { ClusterOperation } from './fake-operations.ts';
import { ProcedureSite } from './procedure-site.ts';

const ADDRESS =
  'primitive shop-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.80 op monitor interval=5s meta resource-stickiness=1';
const formatUnit = (interval: string, meta = ''): string =>
  `primitive shop-unit ocf:pacemaker:Dummy op start timeout=30s op monitor interval=${interval} meta check-url=http://127.0.0.1/ ${meta}`;

/** As the recipes have them. */
const SERVICES = {
  stateless: `${formatUnit('1s', 'check-attribute=shop-serves')}; clone shop shop-unit; ${ADDRESS}
colocation shop-ip-with-unit inf: shop-ip shop; order shop-ip-after-unit Optional: shop shop-ip
location shop-serves-preferred shop-ip rule 1000: shop-serves eq 1`,
  copies: `${formatUnit('5s')}; clone shop shop-unit meta clone-max=2`,
  'one copy': `${formatUnit('5s')}; clone shop shop-unit meta clone-max=1`,
  single: `${formatUnit('5s')}; ${ADDRESS}; group shop shop-ip shop-unit`,
  data: `${formatUnit('5s')}; ${ADDRESS}; primitive shop-files ocf:heartbeat:Filesystem params device=/dev/shared directory=/srv fstype=ext4
group shop shop-files shop-ip shop-unit`,
};
export type ServiceKind = keyof typeof SERVICES;

const BAD_ANSWER = { kind: 'error', text: '127.0.0.1:80 answers with the status 503' } as const;

/** The clients are on b. A release is a number, and `3-errs` or `3-crashes` is a bad one. */
export class DeploySite extends ProcedureSite {
  readonly installed = new Map(this.names.map(name => [name, '1']));
  readonly running = new Map<string, string>();
  /** As in `2 on a`, whenever the address meets another release or another host. */
  readonly served: string[] = [];
  /** The release that `install shipped` puts: a pipeline changes the input of the same command. */
  shipped = '2';
  /** The fewest copies that have run at the same time, of those without a bad release. */
  fewestCopies = Number.POSITIVE_INFINITY;
  /** The newest release that has opened the data. */
  #newest = 1;
  readonly #kind: ServiceKind;

  constructor(kind: ServiceKind, count = 2) {
    super(count);
    this.#kind = kind;
    const { cluster } = this;
    const { programs } = cluster.world;
    const request = programs.request.bind(programs);
    programs.request = (service, node, url) =>
      this.running.get(node)?.endsWith('errs')
        ? [{ delay: 5, deliver: () => BAD_ANSWER }]
        : request(service, node, url);
    cluster.watch({
      // A crash of a host ends its copy without an event.
      actionStarted: ({ service, action, node }) => {
        if (service === 'shop-unit' && action === 'start') this.running.delete(node);
      },
      serviceChanged: () => this.#followService(),
    });

    cluster.configure(
      `${SERVICES[kind]}; location shop-begin ${kind === 'stateless' ? 'shop-ip' : 'shop'} inf: b`,
    );
    cluster.run(10_000);
    cluster.configure('property cluster-name=shop', ['shop-begin']);
    cluster.runs.length = 0;
    this.fewestCopies = this.running.size;
    this.served.splice(0, Number.POSITIVE_INFINITY, '1 on b');
  }

  get holder(): string | undefined {
    return this.cluster.locate(SERVICES[this.#kind].includes(ADDRESS) ? 'shop-ip' : 'shop-unit')[0];
  }

  /** As in `start a`. */
  listActions(): readonly string[] {
    return this.cluster.runs
      .filter(({ service, action }) => service === 'shop-unit' && ['start', 'stop'].includes(action))
      .map(({ action, node }) => `${action} ${node}`);
  }

  /** The hosts on which a command has succeeded, in their order. */
  listCommands(): readonly string[] {
    return this.log.flatMap(line => /^command (.*)/.exec(line)?.[1] ?? []);
  }

  override askCluster(operation: ClusterOperation, host: DeploySite['hosts'][number]) {
    if (operation.kind !== 'command') return super.askCluster(operation, host);

    if (host.exitStatus !== 0) return { status: host.exitStatus, output: '', errors: '' };
    this.installed.set(host.name, operation.command.replace('install ', '').replace('shipped', this.shipped));
    return '';
  }

  #followService(): void {
    const active = this.cluster.locate('shop-unit');
    for (const node of this.running.keys()) if (!active.includes(node)) this.running.delete(node);
    for (const node of active.filter(name => !this.running.has(name))) this.#start(node);
    const mayRunTwice = this.#kind === 'stateless' || this.#kind === 'copies';
    if (!mayRunTwice && active.length > 1) this.unsafeActions.push('shop has run twice');

    const good = [...this.running.values()].filter(release => !release.includes('-'));
    this.fewestCopies = Math.min(this.fewestCopies, good.length);

    const release = this.running.get(this.holder ?? '');
    const serving = `${release} on ${this.holder}`;
    if (release !== undefined && this.served.at(-1) !== serving) this.served.push(serving);
  }

  #start(node: string): void {
    const release = this.installed.get(node) ?? '';
    this.running.set(node, release);
    if (release.endsWith('crashes'))
      this.cluster
        .node(node)
        .schedule(8000, () => this.running.get(node) === release && this.cluster.kill('shop-unit', node));

    const number = Number.parseInt(release, 10);
    if (this.#kind === 'data' && number < this.#newest)
      this.unsafeActions.push(
        `release ${number} has started on ${node}, on the data of release ${this.#newest}`,
      );
    this.#newest = Math.max(this.#newest, number);
  }
}
