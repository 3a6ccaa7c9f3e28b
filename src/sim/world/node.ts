import type { Random } from '../../core/base/random.ts';
import { type Instant, instant } from '../../core/base/time.ts';
import type { Protocol } from '../../core/cluster/process-frames.ts';
import type { Member } from '../../core/daemons/contract.ts';
import type { AttributeState } from '../../core/messages/attributes.ts';
import type { ExecutorAction } from '../../core/messages/executor.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { CorosyncEnd } from '../corosync/network.ts';
import type { Disk } from './disk.ts';
import type { EventQueue, ScheduledEvent } from './event-queue.ts';
import { ExecutorProcess } from './executor-process.ts';
import { SupervisorProcess } from './supervisor-process.ts';
import type { World } from './world.ts';

/** The date at virtual time 0. */
const START_OF_TIME = Date.UTC(2026, 0, 1);
const FIRST_PID = 500;
const CLOCK_CHECK_DELAY = 1000;
export const RELEASED_PROTOCOL: Protocol = { version: 1, oldest: 1 };

export interface NodeParts {
  readonly world: World;
  readonly index: number;
  readonly member: Member;
  readonly disk: Disk;
  readonly queue: EventQueue;
  readonly random: Random;
}

/** A simulated node: power, clock, disk, and the processes `pacemakerd` and `pacemaker-execd`. */
export class SimNode {
  readonly world: World;
  readonly index: number;
  readonly member: Member;
  readonly disk: Disk;
  readonly random: Random;
  readonly #queue: EventQueue;
  #isPowered = false;
  #isFrozen = false;
  /** Records of the executor for its successor. Lost at a power failure, as everything under /run. */
  readonly activeResources = new Map<string, ExecutorAction>();
  /** The attributes that `pacemakerd` has saved for its successor: likewise. */
  attributes: readonly AttributeState[] = [];
  /** Likewise the parts of the status, by name. */
  readonly status = new Map<string, XmlElement>();
  /** Number of power losses. Events that were scheduled before a power loss are dropped. */
  #powerCycles = 0;
  #lastPid = 0;
  #protocol = RELEASED_PROTOCOL;
  #postponed: (() => void)[] = [];
  #clockOffset = 0;
  #failsForksUntil = 0;
  #supervisor: SupervisorProcess | undefined;
  #executor: ExecutorProcess | undefined;
  /** An administrator stopped `pacemakerd`, so the init system does not restart it. */
  #staysStopped = false;
  /** `pacemakerd` left the cluster while services were active, as in maintenance mode. */
  #leftServicesRunning = false;

  constructor({ world, index, member, disk, queue, random }: NodeParts) {
    this.world = world;
    this.index = index;
    this.member = member;
    this.disk = disk;
    this.random = random;
    this.#queue = queue;
  }

  get isPowered(): boolean {
    return this.#isPowered;
  }
  get isFrozen(): boolean {
    return this.#isFrozen;
  }
  /** Differs between any two runs of the operating system. */
  get boots(): number {
    return this.#powerCycles;
  }
  /** Protocol between nodes that the installed release uses. */
  get protocol(): Protocol {
    return this.#protocol;
  }
  get supervisor(): SupervisorProcess | undefined {
    return this.#supervisor;
  }
  get executor(): ExecutorProcess | undefined {
    return this.#executor;
  }

  /** Until this virtual time, the system creates no processes for agents. */
  failForks(until: number): void {
    this.#failsForksUntil = until;
  }
  get canFork(): boolean {
    return this.#queue.now >= this.#failsForksUntil;
  }

  /** An administrator has stopped `pacemakerd`. */
  get isStopped(): boolean {
    return this.#staysStopped;
  }

  /** Services are active that the cluster does not manage, because `pacemakerd` was stopped in maintenance mode. */
  get hasUnmanagedServices(): boolean {
    const membership = this.#supervisor?.process.state.controller.join;
    return this.#leftServicesRunning && membership?.phase !== 'joined';
  }

  /** After each boot, processes get the same ids again. */
  createPid(): number {
    this.#lastPid += 1;
    return this.#lastPid;
  }

  /** Current time of the node's system clock. */
  clock(): Instant {
    return this.clockFromNow()();
  }

  /** Monotonic clock of a process: it starts at the time of the system clock, like `system/clock.ts`. */
  clockFromNow(): () => Instant {
    const origin = START_OF_TIME + this.#clockOffset;
    return () => instant(origin + this.#queue.now);
  }

  /** Sets the system clock to `offset` milliseconds after the virtual time. */
  setClock(offset: number): void {
    this.#clockOffset = offset;
    // A real `pacemakerd` compares the clocks every second.
    this.schedule(CLOCK_CHECK_DELAY, () => {
      if (this.#supervisor?.isStarted) this.#supervisor.handle({ kind: 'tick' });
    });
  }

  /** Schedules a function on the node. It is dropped at a power loss, and postponed while the node is frozen. */
  schedule(delay: number, run: () => void): ScheduledEvent {
    const incarnation = this.#powerCycles;
    const event = this.#queue.schedule(delay, () => {
      if (incarnation !== this.#powerCycles) return;
      if (this.#isFrozen) this.#postponed.push(run);
      else run();
    });
    return event;
  }

  note(line: string): void {
    this.world.note(`${this.member.name} ${line}`);
  }

  powerOn(): void {
    if (this.#isPowered) return;
    this.note('power on');
    this.#isPowered = true;
    this.#lastPid = FIRST_PID;
    this.world.network.startCorosync(this.index);
    this.#staysStopped = false;
    this.schedule(this.random.within(100, 1500), () => this.startExecutor());
    this.schedule(this.random.within(100, 1500), () => this.startSupervisor());
  }

  powerOff(): void {
    if (!this.#isPowered) return;
    this.note('power off');
    this.#isPowered = false;
    this.#isFrozen = false;
    this.#postponed = [];
    this.#powerCycles += 1;
    // The node had left the cluster, so it will not be fenced. But its services have ended, and a probe would show it.
    if (this.hasUnmanagedServices) this.world.truth.confirmAllStopped(this.member.name);
    this.#leftServicesRunning = false;
    this.#supervisor?.end();
    this.#executor?.end();
    this.world.network.endCorosync(this.index, 'killed');
    this.#supervisor = undefined;
    this.#executor = undefined;
    this.activeResources.clear();
    this.attributes = [];
    this.status.clear();
    this.disk.interrupt(this.random);
    this.world.truth.handlePowerLoss(this.member.name);
    this.world.notifyCheckers(checker => checker.nodeLeft(this.member.name));
  }

  freeze(): void {
    if (!this.#isPowered || this.#isFrozen) return;
    this.note('freezes');
    this.#isFrozen = true;
    this.world.network.freeze(this.index);
  }

  thaw(): void {
    if (!this.#isFrozen) return;
    this.note('thaws');
    this.#isFrozen = false;
    const postponed = this.#postponed;
    this.#postponed = [];
    const incarnation = this.#powerCycles;
    for (const run of postponed) {
      if (incarnation === this.#powerCycles) run();
    }
    if (incarnation === this.#powerCycles) this.world.network.thaw(this.index);
  }

  startSupervisor(): void {
    if (!this.#isPowered || this.#supervisor !== undefined) return;
    this.#staysStopped = false;
    this.note('pacemakerd starts');
    const process = new SupervisorProcess(this);
    this.#supervisor = process;
    this.schedule(this.random.within(5, 60), () => {
      if (this.#supervisor !== process) return;
      process.start(this.disk.read());
      this.#connect();
    });
  }

  startExecutor(): void {
    if (!this.#isPowered || this.#executor !== undefined) return;
    this.note('pacemaker-execd starts');
    this.#executor = new ExecutorProcess(this);
    this.#executor.handle({ kind: 'started', activeResources: [...this.activeResources.values()] });
    this.#connect();
  }

  /** Ends `pacemakerd`. The init system restarts it after a while, unless an administrator has stopped it. */
  endSupervisor(staysStopped: boolean): void {
    const process = this.#supervisor;
    if (process === undefined) return;
    this.note('pacemakerd ends');
    process.end();
    this.#supervisor = undefined;
    this.disk.interrupt(this.random);
    const executor = this.#executor;
    if (executor?.connected) {
      this.schedule(1, () => {
        if (this.#executor === executor) executor.disconnect();
        this.#connect();
      });
    }
    this.#staysStopped = staysStopped;
    if (staysStopped) this.#handleCleanLeave();
    if (!staysStopped)
      this.schedule(this.random.within(200, 3000), () => this.#staysStopped || this.startSupervisor());
  }

  #handleCleanLeave(): void {
    this.attributes = [];
    this.status.clear();
    const { truth } = this.world;
    truth.handleCleanLeave(this.member.name);
    this.world.notifyCheckers(checker => checker.nodeLeft(this.member.name));
    this.#leftServicesRunning = truth.isAnythingActiveOn(this.member.name);
  }

  /** Replaces the programs, and restarts `pacemakerd` if they have another protocol. */
  installRelease(protocol: Protocol): void {
    if (protocol.version === this.#protocol.version) return;
    this.note(`a release with protocol version ${protocol.version} is installed`);
    this.#protocol = protocol;
    this.endSupervisor(false);
  }

  /** Ends Corosync, while all other processes continue. The init system restarts it after `duration` milliseconds. */
  restartCorosync(end: CorosyncEnd, duration: number): void {
    const { network } = this.world;
    this.note(`corosync is ${end}`);
    network.endCorosync(this.index, end);
    this.schedule(duration, () => network.startCorosync(this.index));
  }

  /** Ends `pacemaker-execd` and its running agents. Services continue. The init system restarts the executor. */
  endExecutor(): void {
    const process = this.#executor;
    if (process === undefined) return;
    this.note('pacemaker-execd ends');
    process.end();
    this.#executor = undefined;
    const supervisor = this.#supervisor;
    this.schedule(1, () => {
      if (this.#supervisor === supervisor) supervisor?.executorLost();
    });
    this.schedule(this.random.within(200, 3000), () => this.startExecutor());
  }

  /** Switches the power off, and on again after `duration` milliseconds. */
  reset(duration = this.random.within(3000, 20_000)): void {
    this.powerOff();
    this.#queue.schedule(duration, () => {
      if (!this.world.keptPoweredOff.has(this.index)) this.powerOn();
    });
  }

  #connect(): void {
    const supervisor = this.#supervisor;
    const executor = this.#executor;
    if (supervisor === undefined || executor === undefined || !supervisor.isStarted) return;
    if (supervisor.executor !== undefined || executor.connected) return;
    this.schedule(this.random.within(1, 20), () => {
      if (this.#supervisor !== supervisor || this.#executor !== executor) return;
      if (supervisor.executor !== undefined || executor.connected) return;
      executor.connect(supervisor);
      supervisor.executorConnected(executor);
    });
  }
}
