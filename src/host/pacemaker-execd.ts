/** The daemon `pacemaker-execd`: runs the executor machine and connects it to agents, remote nodes, `pacemakerd` and the disk. */

import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { ExecutorEffect, ExecutorEvent } from '../core/daemons/contract.ts';
import * as executor from '../core/daemons/executor/executor.ts';
import type { JobReport } from '../core/events/job-report.ts';
import { createClockOffsetMeter, now } from '../system/clock.ts';
import type { AgentEvent, AgentRunner } from './agents/agent-runner.ts';
import type { AlertRunner } from './agents/alert-runner.ts';
import { ActiveResourceStore } from './executor/active-resource-store.ts';
import { ExecutorListener } from './executor/executor-listener.ts';
import { RemoteLinks } from './executor/remote-links.ts';
import { requestUrl } from './executor/request-url.ts';
import { BusClient } from './local-bus/bus-client.ts';
import type { Log } from './log.ts';
import { Loop, type Performers } from './loop.ts';
import type { NodeConfiguration } from './node-configuration.ts';
import { readRemotePort } from './remote-port.ts';
import { CertificateWatch } from './tls/certificate-watch.ts';
import { ConnectionReset } from './watch/connection-reset.ts';
import { thawBeforeStop } from './watch/frozen-volume.ts';
import { JobWatch } from './watch/job-watch.ts';
import { ServiceParts, type ServicePartsOptions } from './watch/service-parts.ts';
import { type Hint, ServiceWatch } from './watch/service-watch.ts';
import { WriteTests } from './watch/write-tests.ts';

const LEFTOVER_POLL_MS = 50;
const ROUNDS_BEFORE_WARNING = 40;

type Listener = Pick<ExecutorListener, 'listen' | 'reply' | 'killClient' | 'close'>;

export interface PacemakerExecdOptions {
  readonly configuration: NodeConfiguration;
  readonly log: Log;
  /** Account of `pacemakerd`, if it is not that of this process. */
  readonly clientAccount?: { readonly uid: number; readonly gid: number };
  readonly agents: (post: (event: AgentEvent) => void) => AgentRunner;
  readonly alerts: (post: (event: ExecutorEvent) => void) => AlertRunner;
  /** Replaces the socket for `pacemakerd`: `pacemaker-remoted` has its executor in the same process. */
  readonly createListener?: (post: (event: ExecutorEvent) => void) => Listener;
  /** Gets the hints in the place of the machine: in `pacemaker-remoted`, they are for the holder. */
  readonly passHint?: (hint: Hint) => void;
  /** Ends the process. */
  readonly exit: () => void;
}

export class PacemakerExecd {
  readonly #configuration: NodeConfiguration;
  readonly #clientAccount: PacemakerExecdOptions['clientAccount'];
  readonly #listener: Listener;
  readonly #agents: AgentRunner;
  readonly #alerts: AlertRunner;
  readonly #parts: ServiceParts;
  readonly #resets: ConnectionReset;
  readonly #writeTests: WriteTests;
  readonly #services: ServiceWatch;
  readonly #jobs: JobWatch;
  readonly #links = new RemoteLinks(process.env, event => {
    if (event.kind === 'link-opened') void this.#certificates.check();
    this.#loop.post(event);
  });
  readonly #certificates: CertificateWatch;
  readonly #log: Log;
  readonly #activeResources: ActiveResourceStore;
  readonly #measureClockOffset = createClockOffsetMeter();
  readonly #loop: Loop<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>;
  #bus: BusClient | undefined;

  constructor({
    configuration,
    log,
    clientAccount,
    agents,
    alerts,
    createListener,
    passHint,
    exit,
  }: PacemakerExecdOptions) {
    this.#configuration = configuration;
    this.#clientAccount = clientAccount;
    this.#log = log;
    this.#certificates = new CertificateWatch({
      environment: process.env,
      log,
      listPeers: () => this.#links.listExpiries(),
      report: expiries => {
        if (this.#loop.state.isListed) this.#listener.reply({ kind: 'certificates', expiries });
      },
    });
    const remotePort = readRemotePort(process.env, log);
    const performers: Performers<ExecutorEffect> = {
      reply: ({ reply }) => {
        this.#listener.reply(reply);
        if (reply.kind === 'listed') this.#jobs.repeatReports();
      },
      spawn: effect => {
        this.#writeTests.beginAction(effect);
        void this.#agents.spawn(
          effect,
          create => this.#parts.runAgent(effect, create),
          async () => {
            await this.#jobs.beforeAgent(effect);
            await this.#parts.beforeAgent(effect);
            await thawBeforeStop(effect, log);
            await this.#resets.beforeAgent(effect);
          },
        );
      },
      watch: ({ pids, ...service }) => this.#services.watch(service, pids),
      unwatch: ({ resource }) => this.#services.unwatch(resource),
      'kill-service': ({ effect, ...service }) =>
        void this.#parts
          .kill(service)
          .then(kill => this.#loop.post({ kind: 'service-killed', effect, ...kill })),
      'request-url': ({ effect, resource, request }) =>
        void requestUrl(request, answer =>
          this.#loop.post({ kind: 'url-answered', effect, resource, answer }),
        ),
      'run-task': ({ id, task }) => {
        const running =
          task.kind === 'run-job' ? this.#jobs.startRun(task.resource) : this.#agents.runTask(task);
        void running.then(answer => this.#loop.post({ kind: 'task-ended', id, answer }));
      },
      'save-active-resource': ({ resource, action }) => this.#activeResources.save(resource, action),
      'spawn-alert': effect => void this.#alerts.spawn(effect),
      'kill-group': ({ effect, signal, isTimeout }) => {
        if (isTimeout) this.#agents.signalAfterRecord(effect, signal);
        else this.#agents.signal(effect, signal);
        this.#alerts.signal(effect, signal);
      },
      'open-link': effect => void this.#links.open(effect),
      'send-on-link': effect => this.#links.send(effect),
      'close-link': effect => this.#links.close(effect),
      'kill-client': () => this.#listener.killClient(),
      log: ({ level, text, fields }) => log.write(level, text, fields),
      exit: () => {
        this.#loop.stop();
        this.#listener.close();
        this.#links.closeAll();
        this.#bus?.close();
        exit();
      },
    };
    this.#activeResources = new ActiveResourceStore({
      path: join(configuration.paths.agentStateFolder, 'begun'),
      reportProblem: reason => {
        if (reason === undefined) log.write('notice', 'the active resources are recorded again');
        else log.write('crit', `cannot record which resources are active, services continue: ${reason}`);
      },
      reportUnreadable: message => log.write('err', message),
    });
    this.#loop = new Loop({
      machine: executor,
      performers,
      isReading: () => this.#agents.isReading || this.#alerts.isReading || this.#parts.isListing,
      env: (isReading): executor.Env => ({
        now: now(),
        isReading,
        clockOffset: this.#measureClockOffset(),
        remotePort,
      }),
    });
    this.#listener =
      createListener?.(event => this.#loop.post(event)) ??
      new ExecutorListener(event => this.#loop.post(event));
    const services: ServicePartsOptions = {
      stateFolder: configuration.paths.agentStateFolder,
      findUnit: agent => this.#agents.findUnit(agent),
      log: (level, text) => log.write(level, text),
    };
    const post = (event: ExecutorEvent) => this.#loop.post(event);
    this.#parts = new ServiceParts(services);
    this.#writeTests = new WriteTests(this.#parts.records);
    this.#services = new ServiceWatch({ ...services, parts: this.#parts, hint: passHint ?? post });
    this.#resets = new ConnectionReset(services);
    this.#jobs = new JobWatch({
      send: report => this.#sendJobReport(report),
      warn: text => log.write('warning', text),
    });
    this.#agents = agents(event => {
      void this.#resets.afterAgent(event);
      this.#jobs.afterAgent(event);
      this.#writeTests.passEvent(event, tested => this.#parts.passEvent(tested, post));
    });
    this.#alerts = alerts(event => this.#loop.post(event));
  }

  /**
   * Opens the socket for `pacemakerd`, and connects to the local bus, so that the node stays a member of the cluster
   * while `pacemakerd` restarts.
   */
  async start(): Promise<void> {
    const { paths, localBus } = this.#configuration;
    await this.#endLeftovers();
    void this.#resets.deleteLeftTables();
    const activeResources = this.#activeResources.read();
    this.#loop.post({ kind: 'started', activeResources });
    for (const action of activeResources) this.#jobs.watch(action);
    await this.#listener.listen(paths.executorSocket, this.#clientAccount);
    this.#certificates.start();
    // Corosync itself keeps the node a member.
    if (localBus === undefined) return;
    this.#bus = new BusClient({
      path: localBus.socket,
      node: localBus.node,
      role: 'presence',
      log: (level, text) => this.#log.write(level, text),
      handlers: { membership: () => undefined, message: () => undefined },
    });
  }

  #sendJobReport(report: JobReport): boolean {
    const { isListed } = this.#loop.state;
    if (isListed) this.#listener.reply({ kind: 'job', report });
    return isListed;
  }

  /** A killed process can still complete a system call, such as a mount. So no action starts before it has ended. */
  async #endLeftovers(): Promise<void> {
    const killLeftovers = () => this.#agents.killLeftovers(message => this.#log.write('err', message));
    const killed = killLeftovers();
    if (killed === 0) return;
    this.#log.write('warning', `killed ${killed} agents left over from the previous executor`);
    for (let round = 1; killLeftovers() > 0; round += 1) {
      if (round === ROUNDS_BEFORE_WARNING)
        this.#log.write('crit', 'the kernel blocks a killed agent: no action starts until it has ended');
      await wait(LEFTOVER_POLL_MS);
    }
  }

  /** Ends the process as soon as the running alert agents have ended. */
  stop(): void {
    this.#loop.post({ kind: 'shut-down' });
  }
}
