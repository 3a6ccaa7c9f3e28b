import type { Random } from '../../core/base/random.ts';
import { type Instant, instant } from '../../core/base/time.ts';
import type { Protocol } from '../../core/cluster/process-frames.ts';
import type { ScheduledEvent } from '../base/event-queue.ts';
import type { CorosyncEnd } from '../corosync/network.ts';
import { ExecutorProcess } from './executor-process.ts';
import { type HostParts, SimHost } from './host.ts';
import { Orphans } from './orphans.ts';
import { SupervisorProcess } from './supervisor-process.ts';
import type { World } from './world.ts';

/** The date at virtual time 0. */
const START_OF_TIME = Date.UTC(2026, 0, 1);
const FIRST_PID = 500;
const CLOCK_CHECK_DELAY = 1000;
export const RELEASED_PROTOCOL: Protocol = { version: 1, oldest: 1 };

/** `crash-loop`: each `pacemakerd` ends when it has entered the membership. `no-executor`: no executor can start. */
export type LastingFault = 'crash-loop' | 'no-executor';

export interface NodeParts extends HostParts {
  readonly world: World;
  readonly index: number;
  readonly random: Random;
}

/** A simulated node: power, clock, disk, and the processes `pacemakerd` and `pacemaker-execd`. */
export class SimNode extends SimHost {
  readonly world: World;
  readonly index: number;
  readonly random: Random;
  readonly orphans = new Orphans(this);
  /** False while the host is removed from the cluster. It cannot be switched on then. */
  isInstalled = true;
  /** A reboot does not end it. */
  lastingFault: LastingFault | undefined;
  /** A fence device has switched the power off, or has cut off this run of the operating system. */
  #isFenced = false;
  #isCutOff = false;
  #corosyncEnd: 'announced' | 'unannounced' | undefined;
  #isPowered = false;
  #frozenAt: number | undefined;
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

  constructor({ world, index, random, ...parts }: NodeParts) {
    super(parts);
    this.world = world;
    this.index = index;
    this.random = random;
  }

  get isPowered(): boolean {
    return this.#isPowered;
  }
  get isFrozen(): boolean {
    return this.#frozenAt !== undefined;
  }

  get frozenAt(): number | undefined {
    return this.#frozenAt;
  }
  get isFenced(): boolean {
    return this.#isFenced;
  }
  /** The node has no access to its storage, so that no service can run on it. */
  get isCutOff(): boolean {
    return this.#isCutOff;
  }
  /** How Corosync has ended, while it is not running on a running host. */
  get corosyncEnd(): 'announced' | 'unannounced' | undefined {
    return this.#corosyncEnd;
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
    return this.queue.now >= this.#failsForksUntil;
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
    return () => instant(origin + this.queue.now);
  }

  get clockOffset(): number {
    return this.#clockOffset;
  }

  /** Sets the system clock to `offset` milliseconds after the virtual time. */
  setClock(offset: number): void {
    this.#clockOffset = offset;
    // A real `pacemakerd` compares the clocks every second.
    this.schedule(CLOCK_CHECK_DELAY, () => {
      if (this.#supervisor?.isStarted) this.#supervisor.handle({ kind: 'tick' });
    });
  }

  /** The function is postponed while the node is frozen. */
  override schedule(delay: number, run: () => void): ScheduledEvent {
    return super.schedule(delay, () => {
      if (this.isFrozen) this.#postponed.push(run);
      else run();
    });
  }

  note(line: string): void {
    this.world.note(`${this.member.name} ${line}`);
  }

  powerOn(): void {
    if (this.#isPowered || !this.isInstalled) return;
    this.note('power on');
    this.#isFenced = false;
    this.#isPowered = true;
    this.#lastPid = FIRST_PID;
    this.world.network.startCorosync(this.index);
    this.#staysStopped = false;
    this.schedule(this.random.within(100, 1500), () => this.startExecutor());
    this.schedule(this.random.within(100, 1500), () => this.startSupervisor());
  }

  /** Records that the next loss of power is the work of a fence device. */
  markAsFenced(): void {
    this.#isFenced ||= this.#isPowered;
  }

  unmarkAsFenced(): void {
    this.#isFenced = false;
    this.world.notifyCheckers(checker => checker.hostChanged());
  }

  /** Fabric fencing: the services end, while the host and its daemons continue. */
  cutOff(): void {
    this.note('is cut off from its storage');
    this.markAsFenced();
    this.#isCutOff = true;
    this.world.truth.handlePowerLoss(this.member.name);
    this.world.notifyCheckers(checker => checker.hostChanged());
  }

  unfence(): void {
    this.#isCutOff = false;
  }

  /** Reports that a daemon or Corosync ends or begins to hang. */
  reportInterruption(): void {
    this.world.notifyCheckers(checker => checker.daemonInterrupted(this.index));
  }

  powerOff(): void {
    if (!this.#isPowered) return;
    this.note('power off');
    this.#corosyncEnd = undefined;
    this.#isPowered = false;
    this.#frozenAt = undefined;
    this.#postponed = [];
    this.boots += 1;
    // The node had left the cluster, so it will not be fenced. But its services have ended, and a probe would show it.
    if (this.hasUnmanagedServices) {
      this.world.truth.confirmAllStopped(this.member.name);
      this.world.verdicts.excuse('leave-after-power-loss');
    }
    this.#leftServicesRunning = false;
    this.#supervisor?.end();
    this.#executor?.end();
    this.world.network.endCorosync(this.index, 'killed');
    this.#supervisor = undefined;
    this.#executor = undefined;
    this.clearRunFolder();
    this.disk.interrupt(this.random);
    this.world.truth.handlePowerLoss(this.member.name);
    this.world.notifyCheckers(checker => checker.nodeLeft(this.member.name));
    this.world.notifyCheckers(checker => checker.hostChanged());
  }

  freeze(): void {
    if (!this.#isPowered || this.isFrozen) return;
    this.note('freezes');
    this.#frozenAt = this.world.now;
    this.world.network.freeze(this.index);
  }

  thaw(): void {
    if (!this.isFrozen) return;
    this.note('thaws');
    this.#frozenAt = undefined;
    const postponed = this.#postponed;
    this.#postponed = [];
    const incarnation = this.boots;
    for (const run of postponed) {
      if (incarnation === this.boots) run();
    }
    if (incarnation === this.boots) this.world.network.thaw(this.index);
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
    if (!this.#isPowered || this.#executor !== undefined || this.lastingFault === 'no-executor') return;
    this.note('pacemaker-execd starts');
    this.orphans.killAgents();
    this.#executor = new ExecutorProcess(this);
    this.#executor.start();
    this.#connect();
  }

  /** Ends `pacemakerd`. The init system restarts it after a while, unless an administrator has stopped it. */
  endSupervisor(staysStopped: boolean): void {
    if (this.#supervisor === undefined) return;
    this.endSupervisorForGood();
    this.#staysStopped = staysStopped;
    if (staysStopped) this.#handleCleanLeave();
    else this.schedule(this.random.within(200, 3000), () => this.#staysStopped || this.startSupervisor());
  }

  /** Ends `pacemakerd` without an orderly leave. The init system does not restart it. */
  endSupervisorForGood(): void {
    const process = this.#supervisor;
    if (process === undefined) return;
    this.note('pacemakerd ends');
    this.reportInterruption();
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
  }

  #handleCleanLeave(): void {
    this.attributes = [];
    this.status.clear();
    const { truth } = this.world;
    if (truth.handleCleanLeave(this.member.name) > 0) this.world.verdicts.excuse('leave-after-power-loss');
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
    this.reportInterruption();
    if (network.isCorosyncRunning(this.index))
      this.#corosyncEnd = network.endCorosync(this.index, end) ? 'announced' : 'unannounced';
    this.world.notifyCheckers(checker => checker.hostChanged());
    this.schedule(duration, () => {
      this.#corosyncEnd = undefined;
      network.startCorosync(this.index);
    });
  }

  /** Ends `pacemaker-execd`. Services continue. The init system restarts the executor. */
  endExecutor(options?: { readonly leavesAgents: boolean }): void {
    const process = this.#executor;
    if (process === undefined) return;
    this.note('pacemaker-execd ends');
    this.reportInterruption();
    process.end(options);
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
    this.queue.schedule(duration, () => {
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
