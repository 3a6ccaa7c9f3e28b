/** Injects the faults of `--remotes`, repairs the remote hosts, and checks what concerns only them. */
import { Random } from '../../core/base/random.ts';
import { readRemoteStates } from '../../core/cib/remote-states.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { resourceId } from '../../core/model/names.ts';
import { idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { isWorking } from '../checkers/outages.ts';
import type { Clients } from '../clients.ts';
import { drawDelay, pickWeighted } from '../faults.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import { Guests } from '../world/remote/guests.ts';
import { REMOTE_FAULTS, type RemoteSettings, residentOf } from '../world/remote/settings.ts';
import { StatusAge } from '../world/remote/status-age.ts';
import type { World } from '../world/world.ts';
import { REMOTE_INJECTORS, setConnectionRole } from './faults.ts';

/** An administrator switches hosts on again, and after the repair cleans up the connections that stay down. */
const VISIT_INTERVAL_MS = 45_000;
/** The cluster is idle for so long before a harmless fault. */
const CALM_MS = 6000;
const SAMPLE_MS = 500;

export class RemoteScenario extends Checker {
  readonly #world: World;
  readonly #settings: RemoteSettings;
  readonly #clients: Clients;
  readonly #random: Random;
  #busyAt = 0;
  #hasInjected = false;
  /** The last runs by service and node. */
  readonly #lastRuns = new Map<string, number>();

  constructor(world: World, settings: RemoteSettings, clients: Clients) {
    super();
    this.#world = world;
    this.#settings = settings;
    this.#clients = clients;
    this.#random = new Random(world.settings.seed ^ 0x4e3fa17);
    for (const host of this.#remoteHosts) host.powerOn();
    world.addChecker(new StatusAge(world));
    world.addChecker(new Guests(world));
    this.#visitPeriodically();
    if (settings.isHarmless) this.#samplePeriodically();
  }

  get #remoteHosts() {
    return this.#world.remoteHosts.filter(({ launcher }) => launcher === undefined);
  }

  injectFaults(): void {
    const [world, random] = [this.#world, this.#random];
    world.queue.schedule(drawDelay(random, world.settings.faultInterval), () => {
      if (world.isRepaired) return;
      const kind = pickWeighted(random, REMOTE_FAULTS, this.#settings.faults);
      if (kind !== undefined && (!this.#settings.isHarmless || world.now - this.#busyAt > CALM_MS)) {
        const [host, remote] = [random.pick(world.remoteHosts), random.pick(this.#remoteHosts)];
        world.note(`fault ${kind} (${host.name}, ${remote.name})`);
        this.#busyAt = world.now;
        this.#hasInjected = true;
        world.notifyCheckers(checker => checker.remoteFaultInjected());
        REMOTE_INJECTORS[kind]({ world, random, host, remote });
        world.notifyCheckers(checker => checker.hostChanged());
      }
      this.injectFaults();
    });
  }

  #samplePeriodically(): void {
    const world = this.#world;
    const { activeTransition } = findDc(world)?.supervisor?.process.state.controller.dcState ?? {};
    const areResidentsActive = this.#remoteHosts.every(({ name }) =>
      world.truth.roleOn(residentOf(name), name),
    );
    if (
      !world.isComplete ||
      !world.nodes.every(isWorking) ||
      activeTransition !== undefined ||
      !areResidentsActive
    )
      this.#busyAt = world.now;
    world.queue.schedule(SAMPLE_MS, () => this.#samplePeriodically());
  }

  repair(): void {
    for (const host of this.#world.remoteHosts) {
      host.cuts.clear();
      host.frozenUntil = 0;
      host.wrongKeyUntil = 0;
    }
    for (const host of this.#remoteHosts) host.powerOn();
  }

  restoreConfiguration(): void {
    for (const { name } of this.#remoteHosts)
      this.#clients.sendUntilAccepted(setConnectionRole(name, 'Started'));
  }

  /** A start that has failed while the host was down bans the connection from that node. */
  #visitPeriodically(): void {
    const world = this.#world;
    world.queue.schedule(VISIT_INTERVAL_MS, () => {
      const states = readRemoteStates(readCibOfDc(world));
      for (const host of this.#remoteHosts) {
        host.powerOn();
        if (world.settings.selfHeal) continue;
        if (!world.isRepaired || host.daemon === undefined || states.get(host.name)?.isConnected) continue;
        const resource = resourceId(host.name);
        this.#clients.send(
          { kind: 'controller', operation: 'refresh', resource, failuresOnly: true },
          () => {},
        );
      }
      if (world.isRepaired) this.#stopForgottenServices();
      this.#visitPeriodically();
    });
  }

  /** Services that the configuration does not name, and of which no agent has run since the cluster lost its status. */
  #stopForgottenServices(): void {
    const world = this.#world;
    const cib = readCibOfDc(world);
    const ids = new Set([...(cib === undefined ? [] : walk(cib))].map(idOf));
    for (const service of world.truth.services()) {
      if (cib === undefined || !service.startsWith('extra-') || ids.has(service)) continue;
      for (const { name, knownSince } of this.#remoteHosts) {
        const lastRun = this.#lastRuns.get(`${service} ${name}`) ?? 0;
        if (world.truth.roleOn(service, name) === undefined || lastRun > knownSince) continue;
        world.verdicts.excuse('forgotten-service');
        world.truth.set(service, name, undefined);
        world.truth.setPossiblyActive(service, name, undefined);
      }
    }
  }

  /** The differences between the `node_state` of the remote nodes and the truth. */
  findProblems(cib: XmlElement): readonly string[] {
    return this.#world.remoteHosts.flatMap(({ name, daemon }) => {
      const { isConnected = false, holder } = readRemoteStates(cib).get(name) ?? {};
      const connected = daemon?.newestClient?.name;
      const actions = (daemon?.runningActions ?? []).filter(({ action }) => action !== 'monitor');
      return [
        ...(holder === connected && isConnected === (holder !== undefined)
          ? []
          : [
              `${name} is connected to ${connected ?? 'no node'}, but the CIB has in_ccm=${isConnected} and the holder ${holder}`,
            ]),
        ...actions.map(({ service, action }) => `${name} is still running ${service} ${action}`),
        ...((daemon?.unansweredRequests ?? 0) > 1 ? [`tools on ${name} wait for their responses`] : []),
      ];
    });
  }

  override actionEnded({ service, node }: AgentRun): void {
    if (service.startsWith('extra-')) this.#lastRuns.set(`${service} ${node}`, this.#world.now);
  }

  override actionStarted({ node, service, action }: AgentRun): void {
    if (action === 'stop' && service === residentOf(node)) this.#checkOutage(node, `${service} is stopped`);
  }

  override messageSent(from: NodeName, { to, body }: PeerMessage): void {
    if (to === 'fencer' && body.kind === 'request' && body.action !== 'on')
      this.#checkOutage(body.target, `${from} requests the fencing of ${body.target}`);
  }

  #checkOutage(node: NodeName, event: string): void {
    if (this.#settings.isHarmless && this.#hasInjected && this.#settings.remoteNodes.includes(node))
      this.#world.fail('remote-outage', `${event}, although the remote node and its services work`);
  }
}
