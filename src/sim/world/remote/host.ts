import type { Random } from '../../../core/base/random.ts';
import type { ExecutorAction } from '../../../core/messages/executor.ts';
import { type NodeName, nodeName } from '../../../core/model/names.ts';
import type { ScheduledEvent } from '../../base/event-queue.ts';
import type { SimNode } from '../node.ts';
import { Orphans } from '../orphans.ts';
import type { World } from '../world.ts';
import type { HostSpec } from './configuration.ts';
import type { RemoteDaemon } from './daemon.ts';
import { OwnDaemon } from './own-daemon.ts';
import { PacemakerDaemon } from './pacemaker-daemon.ts';

const THAW_CHECK_MS = 200;

/** A simulated remote host, virtual machine or container, with its `pacemaker-remoted`. */
export class RemoteHost {
  readonly world: World;
  readonly random: Random;
  readonly name: NodeName;
  readonly address: string;
  readonly launcher: string | undefined;
  readonly orphans = new Orphans(this);
  /** Each of these faults lasts until its virtual time. */
  frozenUntil = 0;
  wrongKeyUntil = 0;
  /** No status of the cluster has the events of this host before this time; see `status-age.ts`. */
  knownSince = 0;
  /** Until when the host is cut from a cluster node, by its index. */
  readonly cuts = new Map<number, number>();
  /** The records of our daemon's executor under `/run`. */
  activeResources: ReadonlyMap<string, ExecutorAction> = new Map();
  #boots = 0;
  #isPowered = false;
  #daemon: RemoteDaemon | undefined;

  constructor(world: World, { name, address, launcher }: HostSpec, random: Random) {
    this.world = world;
    this.random = random;
    this.name = nodeName(name);
    this.address = address;
    this.launcher = launcher;
  }

  get boots(): number {
    return this.#boots;
  }
  get isPowered(): boolean {
    return this.#isPowered;
  }
  get daemon(): RemoteDaemon | undefined {
    return this.#daemon;
  }
  get isFrozen(): boolean {
    return this.frozenUntil > this.world.now || this.#carrier?.isFrozen === true;
  }

  /** Whether a fault keeps a cluster node from using the host now. */
  get isDisturbed(): boolean {
    const { now } = this.world;
    const isCut = [...this.cuts.values()].some(end => end > now);
    return this.#daemon?.isShuttingDown !== false || this.isFrozen || isCut || this.wrongKeyUntil > now;
  }

  /** The host that runs this guest. */
  get #carrier(): SimNode | RemoteHost | undefined {
    const [name] = this.launcher === undefined ? [] : this.world.truth.activeOn(this.launcher).keys();
    return name === undefined ? undefined : this.world.findHost(name);
  }

  /** A partition of the cluster does not separate a node from the remote hosts, but from the guests of the other side. */
  isReachableFrom(node: SimNode): boolean {
    if (!this.#isPowered || this.isFrozen || (this.cuts.get(node.index) ?? 0) > this.world.now) return false;
    const carrier = this.#carrier;
    if (carrier === undefined || carrier === node) return true;
    return carrier instanceof RemoteHost
      ? carrier.isReachableFrom(node)
      : this.world.network.areConnected(node.index, carrier.index);
  }

  /** Schedules a function on the host. It is dropped at a power loss, and postponed while the host is frozen. */
  schedule(delay: number, run: () => void): ScheduledEvent {
    const boots = this.#boots;
    const attempt = () => {
      if (boots !== this.#boots) return;
      if (this.isFrozen) this.world.queue.schedule(THAW_CHECK_MS, attempt);
      else run();
    };
    return this.world.queue.schedule(delay, attempt);
  }

  note(line: string): void {
    this.world.note(`${this.name} ${line}`);
  }

  powerOn(): void {
    if (this.#isPowered) return;
    this.note('power on');
    this.#isPowered = true;
    this.startDaemonLater();
  }

  powerOff(): void {
    if (!this.#isPowered) return;
    this.note('power off');
    this.#isPowered = false;
    this.#boots += 1;
    this.frozenUntil = 0;
    this.activeResources = new Map();
    this.#daemon?.end({ leavesAgents: false });
    this.#daemon = undefined;
    this.world.truth.handlePowerLoss(this.name);
    this.world.notifyCheckers(checker => checker.hostChanged());
  }

  reset(duration = this.random.within(3000, 20_000)): void {
    this.powerOff();
    this.world.queue.schedule(duration, () => this.powerOn());
  }

  /** A guest has power while its launcher is active. */
  followLauncher(): void {
    if (this.launcher === undefined) return;
    if (this.#carrier === undefined) this.powerOff();
    else this.powerOn();
  }

  startDaemonLater(delay = this.random.within(300, 4000)): void {
    this.schedule(delay, () => {
      if (this.#daemon !== undefined) return;
      this.note('pacemaker-remoted starts');
      this.orphans.killAgents();
      this.#daemon =
        this.world.settings.remotes?.release === 'own' ? new OwnDaemon(this) : new PacemakerDaemon(this);
    });
  }

  /** The services continue. The daemon is started again after a while. */
  endDaemon(restartDelay?: number): void {
    if (this.#daemon === undefined) return;
    this.note('pacemaker-remoted ends');
    this.#daemon.end({ leavesAgents: true });
    this.#daemon = undefined;
    this.startDaemonLater(restartDelay);
  }
}
