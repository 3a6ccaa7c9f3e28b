import type { EffectOf, EventOf } from '../../core/daemons/daemon-messages.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { createOverview } from '../../core/health/overview.ts';
import { selectFailures } from '../../core/health/problems.ts';
import { listDownServices } from '../../core/health/summary.ts';
import type { ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { findPlacedResource, getServiceId } from '../../core/status/healing-settings.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { FaultKind } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { CopyLimit } from '../world/ground-truth.ts';
import type { SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';
import { judgeStatement, RECOVERED_MS, type Statement } from './client-judge.ts';
import { isFailedResult } from './operations.ts';
import { isWorking } from './outages.ts';

const SAMPLE_MS = 1000;
/** A service that has returned gets one sample in the minute of a crash loop, and one after two minutes. */
const FIRST_REST_MS = 5000;
const LAST_SAMPLE_MS = 130_000;

/** A service from a failed monitor on, and the node that was the DC then. */
interface Watch {
  readonly reader: SimNode;
  readonly failures: number[];
  readonly starts: number[];
  readonly served: { readonly begin: number; end: number }[];
  sampledCib: XmlElement | undefined;
}

/**
 * The health and the alerts agree with a client (`client-judge.ts`), for each service with one copy or one primary. Reading the health
 * is slow, so only services with a recent failure are watched.
 */
export class ClientViewChecker extends Checker {
  readonly #world: World;
  readonly #limits: ReadonlyMap<string, CopyLimit>;
  readonly #watches = new Map<string, Watch>();
  /** By service: the node on which it has served last, and whether a monitor there has found it dead. */
  readonly #providers = new Map<string, { readonly node: string; hasFailed: boolean }>();
  readonly #peers = new Map<NodeName, readonly NodeName[]>();

  constructor(world: World, limits: ReadonlyMap<string, CopyLimit>) {
    super();
    this.#world = world;
    this.#limits = limits;
  }

  #findProvider(service: string): string | undefined {
    const { copies = 0, promoted = 0 } = this.#limits.get(service) ?? {};
    if (copies !== 1 && promoted !== 1) return undefined;
    return [...this.#world.truth.activeOn(service)].find(
      ([, role]) => promoted === 0 || role === 'promoted',
    )?.[0];
  }

  override serviceChanged(service: string): void {
    const node = this.#findProvider(service);
    if (node !== undefined) this.#providers.set(service, { node, hasFailed: false });
    const { served = [] } = this.#watches.get(service) ?? {};
    const open = served.find(({ end }) => end === Number.POSITIVE_INFINITY);
    if (node === undefined && open !== undefined) open.end = this.#world.now;
    if (node !== undefined && open === undefined)
      served.push({ begin: this.#world.now, end: Number.POSITIVE_INFINITY });
  }

  override actionStarted({ service, action, node }: AgentRun): void {
    // A failure that arrives after this is that of a service which the cluster was ending anyway.
    if (/^(?:stop|demote|migrate_to)$/.test(action) && this.#providers.get(service)?.node === node)
      this.#providers.delete(service);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource, operation, interval } = result.action;
    const service = this.#world.serviceOf(resource);
    this.serviceChanged(service);
    const provider = this.#providers.get(service);
    if (provider?.node !== node) return;
    if (!isFailedResult(result)) {
      if (operation === 'start' || operation === 'promote')
        this.#watches.get(service)?.starts.push(this.#world.now);
    } else if (this.#findProvider(service) !== undefined) {
      // The agent contradicts the client, and the cluster can only believe the agent.
      this.#watches.delete(service);
    } else if (interval > 0) provider.hasFailed = true;
  }

  /** A node logs a failure in the step in which its CIB gets it. */
  override logged(name: NodeName, { level, text }: EffectOf<'log'>): void {
    const [, service = '', node] = (level === 'warning' && FAILED_MONITOR.exec(text)) || [];
    const provider = this.#providers.get(service);
    const reader = this.#world.findNode(name);
    if (!provider?.hasFailed || provider.node !== node || reader === undefined) return;
    const known = this.#watches.get(service);
    if (
      known === undefined
        ? reader.supervisor?.process.state.controller.dcState === undefined
        : known.reader !== reader
    )
      return;
    const watch = known ?? { reader, failures: [], starts: [], served: [], sampledCib: undefined };
    watch.failures.push(this.#world.now);
    this.#watches.set(service, watch);
    if (known === undefined) this.#sampleLater(service, watch);
  }

  override executorRequested(node: number, request: ExecutorRequest): void {
    if (request.kind !== 'alert') return;
    const { CRM_alert_incident_state: state, CRM_alert_desc: text = '' } = request.alert.environment;
    const [, service = ''] = FAILED_MONITOR.exec(text) ?? [];
    const watch = this.#watches.get(service);
    if (state === 'resolved' && watch?.reader.index === node) this.#judge(service, watch, 'an alert', 'well');
  }

  /** The CIB of a new peer can replace the one that has the failure. */
  override membershipReported({ peers }: EventOf<'membership'>, node: NodeName): void {
    if (peers.some(peer => !this.#peers.get(node)?.includes(peer))) this.nodeLeft(node);
    this.#peers.set(node, peers);
  }

  override nodeLeft(node: NodeName): void {
    for (const [service, { reader }] of this.#watches)
      if (reader.member.name === node) this.#watches.delete(service);
  }

  override daemonInterrupted(node: number): void {
    this.nodeLeft(this.#world.node(node).member.name);
  }

  /** The minute of a crash loop is one of the DC's clock. */
  override faultInjected(kind: FaultKind): void {
    if (kind.startsWith('step-clock')) this.#watches.clear();
  }

  #sampleLater(service: string, watch: Watch): void {
    this.#world.queue.schedule(SAMPLE_MS, () => {
      if (this.#watches.get(service) !== watch) return;
      this.serviceChanged(service);
      const { now } = this.#world;
      const servedMs = now - (watch.served.find(({ end }) => end > now)?.begin ?? now);
      if (servedMs < FIRST_REST_MS || servedMs > LAST_SAMPLE_MS)
        this.#sample(service, watch, { isLast: servedMs > LAST_SAMPLE_MS });
      this.#sampleLater(service, watch);
    });
  }

  #sample(service: string, watch: Watch, { isLast }: { readonly isLast: boolean }): void {
    const cib = watch.reader.supervisor?.process.state.cib.cib;
    if (cib === undefined || !isWorking(watch.reader) || (cib === watch.sampledCib && !isLast)) return;
    watch.sampledCib = cib;
    const status = readClusterStatus({ cib, now: watch.reader.clock() });
    const overview = createOverview(status);
    const resource = findPlacedResource(status, service);
    const top = resource && overview.resources.find(({ id }) => id === getServiceId(resource));
    // A person can stop one member of a group, too.
    const isStopped = resource !== undefined && isStoppedOnPurpose(resource);
    const isWanted = top?.service !== undefined && top.service.state !== 'off' && !isStopped;
    if (isLast || !isWanted) this.#watches.delete(service);
    if (!isWanted) return;
    this.#world.verdicts.judge('client-view');
    if (selectFailures(overview.problems).length === 0) this.#judge(service, watch, 'the health', 'well');
    const listed = listDownServices(overview).find(({ parts }) => parts.includes(service));
    // A start can hang long after its program has begun to serve. The two minutes count from its success.
    const startedAt = watch.starts.at(-1) ?? 0;
    const isStartOld = startedAt > (watch.failures.at(-1) ?? 0) && this.#world.now - startedAt > RECOVERED_MS;
    if (listed === undefined || (listed.state !== 'unknown' && isStartOld))
      this.#judge(service, watch, 'the list of outages', listed ? 'down' : 'well');
  }

  #judge(service: string, watch: Watch, reader: string, verdict: Statement['verdict']): void {
    const { now } = this.#world;
    const reason = judgeStatement(watch, { reader, verdict, begin: now, end: now });
    if (reason !== undefined)
      this.#world.fail(
        'client-view',
        `${reader} of ${watch.reader.member.name} has ${service} as ${verdict}, but ${reason}`,
      );
  }
}

const FAILED_MONITOR = /^monitor of (\S+) on (\S+) failed/;
