/**
 * `pacemakerd` in virtual time: the one place where simulated clusters perform its effects. A subclass adds the cluster layer,
 * the clients and the init system: see `supervisor-process.ts`, `test/support/clusters/small-node.ts` and `test/twin/replay`.
 */
import { milliseconds } from '../../core/base/time.ts';
import type {
  ComputedTransition,
  DevicePlacement,
  SupervisorEffect,
  SupervisorEnv,
  SupervisorEvent,
} from '../../core/daemons/contract.ts';
import * as supervisor from '../../core/daemons/supervisor/supervisor.ts';
import { precedesReset } from '../../core/events/event.ts';
import { assessProblems } from '../../core/health/assessment.ts';
import type { ExecutorReply } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { placeDevices } from '../../core/scheduler/device-placement.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { Process, type Tracing } from '../base/process.ts';
import { ClusterLayer, type ClusterLayerParts } from '../corosync/cluster-layer.ts';
import type { DiskContents } from './disk.ts';
import type { Execd } from './execd.ts';
import type { SimHost } from './host.ts';

export type Of<Kind extends SupervisorEffect['kind']> = Extract<SupervisorEffect, { readonly kind: Kind }>;

/** The effects that take time. */
export type Work =
  'send-to-executor' | 'store-cib' | 'save-events' | 'compute-transition' | 'compute-device-placement';

const ASSESSMENT_DELAY = 20;

export abstract class Pacemakerd {
  readonly process: Process<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>;
  /** Each overtakes the delayed saves of the record before it. */
  #urgentSaves = 0;
  abstract readonly layer: Pick<ClusterLayer, 'connect' | 'multicast' | 'send' | 'leave' | 'end'>;
  readonly #host: SimHost;
  #executor: Execd | undefined;

  constructor(host: SimHost, env: () => SupervisorEnv, tracing?: Tracing<SupervisorEvent, SupervisorEffect>) {
    this.#host = host;
    this.process = new Process<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>(
      { initial: supervisor.initial, step: supervisor.step, deadline: supervisor.deadline },
      {
        ...tracing,
        env,
        tick: { kind: 'tick' },
        perform: effect => this.perform(effect),
        schedule: (delay, run) => host.schedule(delay, run),
      },
    );
  }

  protected abstract answer(effect: Of<'reply' | 'notify'>): void;
  protected abstract exit(effect: Of<'exit' | 'panic'>): void;
  protected abstract killExecutor(): void;
  /** Called at the request. The returned function is called when the scheduler ends. */
  protected abstract startScheduler(effect: Of<'compute-transition'>): () => ComputedTransition;

  protected placeDevices({ cib, now }: Of<'compute-device-placement'>): DevicePlacement {
    return placeDevices({ cib, now, node: this.#host.member.name });
  }

  /** In milliseconds. Requests to the executor must keep their order. */
  protected findDelay(_work: Work): number {
    return 1;
  }

  /** A layer on the simulated Corosync. `receive` returns a message as it arrives. */
  protected createLayer(
    parts: Omit<ClusterLayerParts, 'node' | 'schedule' | 'membership' | 'ringChange' | 'message'>,
    receive: (sent: PeerMessage, from: NodeName) => PeerMessage = sent => sent,
  ): ClusterLayer {
    return new ClusterLayer({
      ...parts,
      node: this.#host.member,
      schedule: (delay, run) => this.#host.schedule(delay, run),
      membership: membership =>
        this.handle({
          kind: 'membership',
          ...membership,
          detectionTime: milliseconds(parts.network.times.detectionTime),
        }),
      ringChange: isPending => this.handle({ kind: 'ring-change', isPending }),
      message: (from, message) => this.handle({ kind: 'message', from, message: receive(message, from) }),
    });
  }

  get executor(): Execd | undefined {
    return this.#executor;
  }

  start(contents: DiskContents): void {
    const { attributes, events, status } = this.#host;
    this.handle({ kind: 'started', ...contents, attributes, events, status: [...status.values()] });
    this.layer.connect();
  }

  handle(event: SupervisorEvent): void {
    this.process.handle(event);
  }

  executorConnected(executor: Execd): void {
    this.#executor = executor;
    this.handle({ kind: 'executor-connected' });
  }

  executorLost(): void {
    if (this.#executor === undefined) return;
    this.#executor = undefined;
    this.handle({ kind: 'executor-disconnected' });
  }

  receiveReply(reply: ExecutorReply, sender: Execd): void {
    if (this.process.isAlive && this.#executor === sender) this.handle({ kind: 'executor-reply', reply });
  }

  end(): void {
    this.process.end();
    this.layer.end();
  }

  /** Schedules a function, which is dropped if this process has ended. */
  schedule(delay: number, run: () => void): void {
    this.#host.schedule(delay, () => {
      if (this.process.isAlive) run();
    });
  }

  protected perform(effect: SupervisorEffect): void {
    (this.#performers[effect.kind] as (effect: SupervisorEffect) => void)(effect);
  }

  readonly #performers: { readonly [Kind in SupervisorEffect['kind']]: (effect: Of<Kind>) => void } = {
    multicast: ({ message }) => this.layer.multicast(message),
    send: ({ to, message }) => this.layer.send(to, message),
    'send-to-executor': ({ kind, request }) => {
      const executor = this.#executor;
      if (executor === undefined) return;
      this.#host.schedule(this.findDelay(kind), () => {
        if (this.#executor === executor && executor.process.isAlive)
          executor.handle({ kind: 'request', request });
      });
    },
    'kill-executor': () => this.killExecutor(),
    reply: effect => this.answer(effect),
    notify: effect => this.answer(effect),
    'store-cib': ({ kind, effect, cib, lineage }) => {
      const { disk } = this.#host;
      disk.startWrite(effect, { cib, lineage });
      this.schedule(this.findDelay(kind), () => {
        const outcome = disk.finishWrite(effect);
        if (outcome === 'durable') this.handle({ kind: 'cib-stored', effect });
        else if (outcome !== 'interrupted') this.handle({ kind: 'cib-not-stored', effect, reason: outcome });
      });
    },
    'save-attributes': ({ attributes }) => {
      this.#host.attributes = attributes;
    },
    'save-status': ({ name, content }) => {
      if (content === undefined) this.#host.status.delete(name);
      else this.#host.status.set(name, content);
    },
    'save-events': ({ kind, added, all }) => {
      const save = (): void => {
        this.#host.events = all;
      };
      if (added.some(precedesReset)) {
        this.#urgentSaves += 1;
        save();
      }
      const urgentSaves = this.#urgentSaves;
      this.schedule(this.findDelay(kind), () => {
        if (urgentSaves === this.#urgentSaves) save();
      });
    },
    'compute-transition': request => {
      const finish = this.startScheduler(request);
      this.schedule(this.findDelay(request.kind), () =>
        this.handle({ kind: 'transition-computed', effect: request.effect, result: finish() }),
      );
    },
    'compute-device-placement': request =>
      this.schedule(this.findDelay(request.kind), () => {
        const placement = this.placeDevices(request);
        this.handle({ kind: 'device-placement-computed', effect: request.effect, placement });
      }),
    'assess-problems': ({ cib, now, request }) =>
      this.schedule(ASSESSMENT_DELAY, () =>
        this.handle({
          kind: 'problems-assessed',
          assessment: assessProblems(readClusterStatus({ cib, now }), request),
        }),
      ),
    log: entry => this.#host.log?.(entry),
    exit: effect => {
      this.#host.events = this.process.state.recorder.record.events;
      if (effect.outcome === 'stopped') this.layer.leave();
      this.exit(effect);
    },
    panic: effect => this.exit(effect),
  };
}
