/** The daemon `pacemakerd`: runs the supervisor machine and connects it to disk, clients, executor, bus and scheduler. */

import { randomInt } from 'node:crypto';
import { basename } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import { Random } from '../core/base/random.ts';
import { findLimit } from '../core/cib/access/permissions.ts';
import { listClusterNodes } from '../core/cib/cluster-nodes.ts';
import { formatIncarnation } from '../core/cib/incarnations.ts';
import type {
  ExitOutcome,
  HostProperties,
  SupervisorEffect,
  SupervisorEnv,
  SupervisorEvent,
} from '../core/daemons/contract.ts';
import { hideMissingDc } from '../core/daemons/controller/crash-loop.ts';
import { hasCurrentStatus } from '../core/daemons/controller/current-status.ts';
import { owesPowerOn } from '../core/daemons/fencer/power-on.ts';
import { stepContainingErrors } from '../core/daemons/supervisor/contain-errors.ts';
import { POWER_ON_WAIT } from '../core/daemons/supervisor/delayed-stop.ts';
import * as supervisor from '../core/daemons/supervisor/supervisor.ts';
import { formatPeerMessage, parsePeerMessage } from '../core/messages/peer-codec.ts';
import { classifyRepetition, type Repetition } from '../core/messages/repeatable.ts';
import type { NodeName } from '../core/model/names.ts';
import { waitForDisks } from '../system/blocking-queue.ts';
import { createClockOffsetMeter, localNow, now } from '../system/clock.ts';
import { AttributeStore } from './attribute-store.ts';
import type { Cluster, ClusterLayer } from './cluster-layer.ts';
import { createGroupSwitch } from './corosync/access.ts';
import { NewerFormatError } from './disk/cib-folder.ts';
import { recordInternalErrors } from './error-record.ts';
import { EventStore } from './event-store.ts';
import { ExecutorConnection } from './executor/executor-connection.ts';
import { readHostProperties } from './host-properties.ts';
import { ClientListener, type LocalClient } from './ipc/client-listener.ts';
import { type Command, CommandListener, type CommandRun } from './ipc/command-listener.ts';
import { openFencerService } from './libqb/fencer-service.ts';
import type { Log } from './log.ts';
import { Loop, type Performers } from './loop.ts';
import { enableNativeMd5 } from './native-md5.ts';
import type { NodeConfiguration } from './node-configuration.ts';
import { watchPauses } from './pause-watch.ts';
import type { RecordFolderOptions } from './record-folder.ts';
import { SbdLink } from './sbd/sbd-link.ts';
import { SbdStatus } from './sbd/sbd-status.ts';
import { SchedulerThread } from './scheduler/scheduler-thread.ts';
import type { WorkerProgram } from './scheduler/worker-program.ts';
import { StatusStore } from './status-store.ts';
import { describeWait, WaitReport } from './wait-report.ts';

export interface PacemakerdOptions {
  readonly configuration: NodeConfiguration;
  readonly cluster: Cluster;
  readonly log: Log;
  readonly disk: CibDisk;
  readonly schedulerProgram: WorkerProgram;
  /** Whether another `pacemakerd` has served this node until a moment ago. */
  readonly isRestart: boolean;
  readonly validate: SupervisorEnv['validate'];
  /** Runs a command-line tool. Returns `undefined` if it has to run in a process of its own. */
  readonly runCommand: (command: Command, client: LocalClient) => CommandRun;
  /** Stops all services of this node at once, without running their agents. Returns only if this is impossible. */
  readonly stopServicesAtOnce: () => void;
  /** Called again and again while no executor can be reached. */
  readonly requestExecutor: () => void;
  /** Ends the process after pending replies are sent. */
  readonly exit: (outcome: ExitOutcome) => void;
}

type StoreCib = Extract<SupervisorEffect, { readonly kind: 'store-cib' }>;

interface CibDisk {
  readonly load: () => Omit<Extract<SupervisorEvent, { readonly kind: 'started' }>, 'kind'>;
  /** Resolves when the CIB is durable. */
  readonly store: (
    cib: StoreCib['cib'],
    lineage: StoreCib['lineage'],
    backup: StoreCib['backup'],
  ) => Promise<void>;
}

const SEED_COUNT = 2 ** 32;
const WAIT_CHECK_INTERVAL_MS = 1000;
const CLOCK_CHECK_INTERVAL_MS = 1000;
/** How long a hand-over waits until a new executor has the state of the replaced one. */
const TAKEOVER_TIMEOUT_MS = 20_000;
const TAKEOVER_POLL_MS = 50;

export class Pacemakerd {
  readonly #options: PacemakerdOptions;
  readonly #loop: Loop<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>;
  readonly #clients: ClientListener;
  readonly #commands: CommandListener;
  readonly #scheduler: SchedulerThread;
  readonly #attributes: AttributeStore;
  readonly #status: StatusStore;
  readonly #events: EventStore;
  #executor: ExecutorConnection | undefined;
  #clusterLayer: ClusterLayer | undefined;
  readonly #sbdStatus = new SbdStatus(process.env);
  #sbdLink: SbdLink | undefined;
  #fencerService: { readonly close: () => void } | undefined;
  readonly #pendingStores: StoreCib[] = [];
  readonly #measureClockOffset = createClockOffsetMeter();
  #waitTimer: NodeJS.Timeout | undefined;
  #quorumRules: HostProperties['quorumRules'];
  #hasHadMembership = false;
  #isSbdOverdue = false;
  #isShuttingDown = false;
  #isStoring = false;
  #isHandOverWaitingForDisk = false;
  #handOverRequestedAt: number | undefined;

  constructor(options: PacemakerdOptions) {
    this.#options = options;
    enableNativeMd5();
    const { configuration, cluster, log, validate } = options;
    const { node, infrastructure } = cluster;
    const properties = readHostProperties(process.env);
    const random = new Random(randomInt(SEED_COUNT));
    const incarnation = formatIncarnation(cluster.boot, randomInt(SEED_COUNT));
    const protocolOf = (name: NodeName) => this.#clusterLayer?.protocolOf(name);
    this.#loop = new Loop({
      machine: { ...supervisor, step: stepContainingErrors },
      performers: this.#performers(),
      env: (isReading): SupervisorEnv => {
        // Several nodes on one host cannot share its watchdog.
        const watchdogTimeout =
          infrastructure === 'corosync' ? this.#sbdStatus.readWatchdogTimeout() : undefined;
        const { zoneOffset } = localNow();
        const host = {
          ...properties,
          incarnation,
          clusterInfrastructure: infrastructure,
          clusterName: cluster.name,
          quorumRules: this.#quorumRules,
          watchdogTimeout,
          zoneOffset,
          clockOffset: this.#measureClockOffset(),
        };
        return { now: now(), isReading, node, host, random, validate, protocolOf };
      },
    });
    const { attributeFolder, statusFolder } = configuration.paths;
    this.#attributes = new AttributeStore(describeFolder(attributeFolder, 'the transient attributes', log));
    this.#status = new StatusStore(describeFolder(statusFolder, 'the parts of the status', log));
    this.#events = new EventStore(configuration.paths.eventFolder, (level, text) => log.write(level, text));
    this.#clients = new ClientListener(event => this.#loop.post(event));
    this.#commands = new CommandListener((...call) => this.#runCommand(...call), this.#clients.gate);
    this.#scheduler = new SchedulerThread({
      program: options.schedulerProgram,
      inputFolder: configuration.paths.schedulerInputFolder,
      computed: reply => {
        if (reply.kind === 'transition') this.#loop.post({ ...reply, kind: 'transition-computed' });
        else if (reply.kind === 'assessment') this.#loop.post({ ...reply, kind: 'problems-assessed' });
        else this.#loop.post({ ...reply, kind: 'device-placement-computed' });
      },
      inputSaved: ({ transition, path }) => {
        log.write('info', `Calculated transition ${transition}, saving inputs in ${path}`);
        this.#loop.post({ kind: 'input-saved', transition, file: basename(path) });
      },
      inputNotSaved: ({ transition, error }) =>
        log.write('warning', `cannot save the inputs of transition ${transition}: ${error}`),
      crashed: error => log.write('crit', `the scheduler crashed: ${error}`),
    });
  }

  /** Reads the CIB from disk, and only then opens the sockets, so that no client sees an empty CIB. */
  async start(): Promise<void> {
    const { configuration, cluster, disk } = this.#options;
    const { paths } = configuration;
    const loaded = loadCib(disk);
    const isNewNode = loaded.cib === undefined && loaded.problems.length === 0;
    const status = this.#status.read();
    recordInternalErrors(this.#status, status, () => this.#loop.state.controller);
    this.#loop.post({
      kind: 'started',
      ...loaded,
      attributes: this.#attributes.read(),
      status,
      events: isNewNode ? this.#events.beginAgain() : this.#events.read(),
    });
    this.#watchClock();
    if (this.#options.isRestart)
      this.#clients.gate.holdUntil(() => hasCurrentStatus(this.#loop.state.controller, cluster.node.name));
    await this.#clients.listen(paths.clientSocket);
    await this.#commands.listen(paths.commandSocket);
    // The names of libqb's services belong to the host, like Corosync.
    if (cluster.infrastructure === 'corosync')
      this.#fencerService = await openFencerService(this.#clients, this.#options.log);
    this.#executor = new ExecutorConnection(paths.executorSocket, {
      connected: () => this.#loop.post({ kind: 'executor-connected' }),
      disconnected: () => this.#loop.post({ kind: 'executor-disconnected' }),
      unreachable: this.#options.requestExecutor,
      reply: reply => this.#loop.post({ kind: 'executor-reply', reply }),
      log: (level, text) => this.#options.log.write(level, text),
    });
    // Also resolves while the node still waits for `sbd`: otherwise the init system would restart `pacemakerd` again and again.
    const { promise: overdue, resolve } = Promise.withResolvers<void>();
    const watched = cluster.infrastructure === 'corosync' ? this.#connectToSbd(resolve) : Promise.resolve();
    await Promise.race([watched.then(() => this.#joinCluster()), overdue]);
  }

  #joinCluster(): void {
    const { cluster } = this.#options;
    this.#watchWaits();
    this.#watchLimit();
    watchPauses(duration => this.#loop.post({ kind: 'paused', duration }));
    this.#clusterLayer = cluster.join({
      membership: membership => {
        this.#hasHadMembership = true;
        this.#loop.post({ kind: 'membership', ...membership });
      },
      quorumRules: text => {
        this.#quorumRules = { text };
        this.#loop.post({ kind: 'quorum-rules', text });
      },
      deviceVote: isMissing => this.#loop.post({ kind: 'device-vote', isMissing }),
      downLinks: links => this.#loop.post({ kind: 'down-links', links }),
      delivery: isStalled => this.#loop.post({ kind: 'delivery', isStalled }),
      ringChange: isPending => this.#loop.post({ kind: 'ring-change', isPending }),
      message: (from, payload) => this.#handleMessage(from, payload),
      listKnownNames: () =>
        new Map(listClusterNodes(this.#loop.state.cib.cib).map(({ id, name }) => [id, name])),
      replaced: reason => this.#exit('restart', reason),
    });
  }

  #watchWaits(): void {
    const report = new WaitReport(this.#options.log);
    this.#waitTimer = setInterval(() => {
      const { controller } = this.#loop.state;
      report.update(describeWait(controller));
      if (controller.dc !== undefined && controller.dcState === undefined) this.#scheduler.releaseIfIdle();
      // Such a node has started no service, and no DC can answer its request.
      if (controller.shutdown !== undefined && !this.#hasHadMembership && !this.#options.isRestart)
        this.#exit('stopped', 'this node has not joined the cluster');
    }, WAIT_CHECK_INTERVAL_MS).unref();
  }

  /** As with Pacemaker, the group haclient may connect to Corosync, but only in a cluster without the limit. */
  #watchLimit(): void {
    const gid = process.getgid?.() ?? 0;
    if (this.#options.cluster.infrastructure !== 'corosync' || gid === 0) return;

    const allowGroup = createGroupSwitch(gid);
    setInterval(() => {
      const { cib } = this.#loop.state.cib;
      if (cib !== undefined) allowGroup(findLimit(cib) === undefined);
    }, WAIT_CHECK_INTERVAL_MS).unref();
  }

  /** The supervisor notices a step of the clock at its next event, which an idle node may not have for a while. */
  #watchClock(): void {
    let lastOffset = this.#measureClockOffset();
    setInterval(() => {
      const offset = this.#measureClockOffset();
      if (offset !== lastOffset) this.#loop.post({ kind: 'tick' });
      lastOffset = offset;
    }, CLOCK_CHECK_INTERVAL_MS).unref();
  }

  async #connectToSbd(reportOverdue: () => void): Promise<void> {
    this.#sbdLink = new SbdLink({
      status: this.#sbdStatus,
      log: this.#options.log,
      ended: () => this.shutDown(),
      adaptCib: cib => hideMissingDc(this.#loop.state.controller, cib, this.#options.cluster.node.id),
      overdue: () => {
        this.#isSbdOverdue = true;
        reportOverdue();
        if (this.#isShuttingDown) this.shutDown();
      },
      connect: (name, notify) => this.#clients.connectLocally({ user: 'root', groups: [], name }, notify),
    });
    await this.#sbdLink.start();
    this.#isSbdOverdue = false;
  }

  /** Stops the node's services and leaves the cluster, then ends the process. */
  shutDown(): void {
    this.#executor?.keepExecutor();
    this.#isShuttingDown = true;
    if (this.#isSbdOverdue) this.#exit('stopped', 'this node has not joined the cluster');
    else this.#loop.post({ kind: 'shut-down' });
  }

  /** Precedes a hand-over. A process cannot end while a thread waits for a stalled disk, and the peers would miss its successor. */
  testDisks(): Promise<void> {
    this.#options.log.write('info', 'the hand-over begins when the disks have answered');
    void this.#events.flush();
    return waitForDisks();
  }

  /**
   * Ends only this process, for an upgrade. Services keep running, and the next `pacemakerd` takes over. A shutdown prevails,
   * whether it was requested before or meanwhile: the next `pacemakerd` would not continue it.
   */
  handOver(): void {
    this.#executor?.keepExecutor();
    this.#handOverRequestedAt ??= performance.now();
    this.#isHandOverWaitingForDisk = false;
    const isShuttingDown = () => this.#isShuttingDown || this.#loop.state.controller.shutdown !== undefined;
    if (isShuttingDown()) return;

    const waitedMs = performance.now() - this.#handOverRequestedAt;
    const awaitsTakeover = this.#executor?.isTakeoverPending() && waitedMs <= TAKEOVER_TIMEOUT_MS;
    // The next `pacemakerd` would not switch on a host that this one has switched off for a reboot.
    const awaitsPowerOn =
      owesPowerOn(this.#loop.state.fencer, this.#options.cluster.node.name) && waitedMs <= POWER_ON_WAIT;
    if (awaitsTakeover || awaitsPowerOn) setTimeout(() => this.handOver(), TAKEOVER_POLL_MS);
    else
      this.#clients.gate.holdUntil(
        () => isShuttingDown() || (this.#clients.gate.isIdle && !this.#isStoring),
        () => {
          this.#isHandOverWaitingForDisk = this.#isStoring;
          if (!isShuttingDown() && !this.#isStoring)
            this.#exit('restart', 'another pacemakerd process takes over');
        },
      );
  }

  #runCommand(command: Command, announce: (repetition: Repetition) => void): CommandRun {
    const client = this.#clients.connectLocally(command.identity);
    const request: LocalClient['request'] = body => {
      announce(classifyRepetition(body));
      return client.request(body);
    };
    const result = this.#options.runCommand(command, { ...client, request });
    if (result === undefined) client.close();
    return result?.finally(() => client.close());
  }

  #performers(): Performers<SupervisorEffect> {
    return {
      multicast: ({ message }) => this.#clusterLayer?.multicast(formatPeerMessage(message)),
      send: ({ to, message }) => this.#clusterLayer?.send(to, formatPeerMessage(message)),
      'send-to-executor': ({ request }) => this.#events.whenSaved(() => this.#executor?.send(request)),
      'kill-executor': () => void this.#executor?.killExecutor(),
      reply: ({ client, request, reply }) => this.#clients.reply(client, request, reply),
      notify: ({ client, notification }) => this.#clients.notify(client, notification),
      'store-cib': effect => void this.#store(effect),
      'save-attributes': ({ attributes }) => this.#attributes.save(attributes),
      'save-status': ({ name, content }) => this.#status.save(name, content),
      'save-events': ({ added, all }) => {
        this.#events.save(added, all);
        const { name } = this.#options.cluster.node;
        if (added.some(({ kind, author }) => kind === 'self-fencing' && author === name))
          this.#events.holdActions();
      },
      'compute-transition': effect => this.#scheduler.compute({ ...effect, kind: 'transition' }),
      'assess-problems': effect => this.#scheduler.assess(effect),
      'compute-device-placement': effect =>
        this.#scheduler.compute({
          ...effect,
          kind: 'device-placement',
          node: this.#options.cluster.node.name,
        }),
      log: ({ level, text, fields }) => this.#options.log.write(level, text, fields),
      exit: ({ outcome, reason }) => this.#exit(outcome, reason),
      panic: ({ reason }) => {
        this.#options.log.write('crit', `stopping this node immediately: ${reason}`);
        this.#options.log.flush();
        this.#loop.stop();
        this.#events.whenSaved(() => {
          this.#options.stopServicesAtOnce();
          process.kill(process.pid, 'SIGKILL');
        });
      },
    };
  }

  #handleMessage(from: NodeName, payload: string): void {
    const parsed = parsePeerMessage(payload);
    if (parsed.ok) this.#loop.post({ kind: 'message', from, message: parsed.message });
    else this.#options.log.write('warning', `ignored an invalid message from ${from}: ${parsed.message}`);
  }

  /** Stores one CIB at a time. If several are pending, only the newest is written: it includes the older changes. */
  async #store(effect: StoreCib): Promise<void> {
    this.#pendingStores.push(effect);
    if (this.#isStoring) return;
    this.#isStoring = true;
    for (let newest = this.#pendingStores.at(-1); newest !== undefined; newest = this.#pendingStores.at(-1)) {
      const stored = this.#pendingStores.splice(0);
      let reason: string | undefined;
      try {
        await this.#options.disk.store(newest.cib, newest.lineage, newest.backup);
      } catch (error) {
        reason = describeError(error);
      }
      for (const { effect } of stored) {
        if (reason === undefined) this.#loop.post({ kind: 'cib-stored', effect });
        else this.#loop.post({ kind: 'cib-not-stored', effect, reason });
      }
    }
    this.#isStoring = false;
    if (this.#isHandOverWaitingForDisk) this.handOver();
  }

  #exit(outcome: ExitOutcome, reason: string): void {
    const isPlanned = outcome === 'stopped' || this.#handOverRequestedAt !== undefined;
    this.#options.log.write(isPlanned ? 'notice' : 'err', `exiting: ${reason}`);
    this.#loop.stop();
    clearInterval(this.#waitTimer);
    // The attributes and the status of a node end when it leaves the cluster.
    if (outcome === 'stopped') for (const store of [this.#attributes, this.#status]) store.clear();
    const eventsSaved = this.#events.close();
    this.#scheduler.stop();
    this.#commands.close();
    this.#fencerService?.close();
    if (outcome === 'restart') this.#clients.closeForRestart();
    else this.#clients.close();
    this.#executor?.close();
    if (outcome === 'stopped') this.#clusterLayer?.leave?.();
    this.#clusterLayer?.close();
    const sbdLink = this.#sbdLink;
    const end = async () => {
      if (outcome === 'stopped') await sbdLink?.end();
      sbdLink?.close();
      await eventsSaved;
      this.#options.exit(outcome);
    };
    void end();
  }
}

const describeFolder = (path: string, subject: string, log: Log): RecordFolderOptions => ({
  path,
  reportProblem: reason => {
    if (reason === undefined) log.write('notice', `${subject} are saved again`);
    else log.write('warning', `cannot save ${subject}: ${reason}`);
  },
  reportUnreadable: message => log.write('err', message),
});

/** With an unreadable folder, the node starts without a CIB and gets that of its peers. */
function loadCib(disk: CibDisk): ReturnType<CibDisk['load']> {
  try {
    return disk.load();
  } catch (error) {
    if (error instanceof NewerFormatError) throw error;
    return { problems: [`cannot read the CIB: ${describeError(error)}`] };
  }
}
