/** `pacemakerd` and its executor on a simulated host. */
import { milliseconds } from '../../../src/core/base/time.ts';
import { PROTOCOL } from '../../../src/core/cluster/protocol.ts';
import type { SupervisorEffect, SupervisorEnv, SupervisorEvent } from '../../../src/core/daemons/contract.ts';
import { formatIncarnation } from '../../../src/core/daemons/incarnations.ts';
import * as supervisor from '../../../src/core/daemons/supervisor/supervisor.ts';
import { describeDecisions } from '../../../src/core/report/simulation/decisions.ts';
import { placeDevices } from '../../../src/core/scheduler/device-placement.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { readHostProperties } from '../../../src/host/host-properties.ts';
import { ClusterLayer } from '../../../src/sim/corosync/cluster-layer.ts';
import type { Process } from '../../../src/sim/world/process.ts';
import { SchemaValidator } from '../../../src/system/schema/schema-validator.ts';
import { Clients } from './clients.ts';
import { Executor } from './executor.ts';
import type { Host } from './host.ts';

const SCHEDULER_MS = 10;
const validator = new SchemaValidator();

export class Pacemakerd {
  readonly clients: Clients;
  readonly #host: Host;
  readonly #process: Process<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>;
  readonly #executor: Executor;
  readonly #layer: ClusterLayer;

  constructor(host: Host) {
    this.#host = host;
    const { world, member: node, index } = host;
    const { network, time } = world;
    const pid = world.countEvent();
    const boot = String(host.boots);
    const random = world.random.fork();
    const properties = {
      ...readHostProperties(host.settings),
      processors: 2,
      measureLoad: () => ({ loadAverage: 0, daemonLoad: 0 }),
      incarnation: formatIncarnation(boot, pid),
      clusterInfrastructure: 'corosync',
      clusterName: 'twin',
      watchdogTimeout: undefined,
      zoneOffset: 0,
    };
    const env = { node, random, host: properties, validate: validator.check.bind(validator) };
    this.#process = host.createProcess(
      supervisor,
      () => env,
      effect => this.#perform(effect),
    );
    const handle = (event: SupervisorEvent) => this.#process.handle(event);
    this.clients = new Clients(time, handle);
    this.#layer = new ClusterLayer({
      ...{ network, index, node, pid, boot, random, protocol: PROTOCOL },
      clock: () => time.now(),
      schedule: (delay, run) => host.schedule(delay, run),
      membership: membership =>
        handle({
          kind: 'membership',
          ...membership,
          detectionTime: milliseconds(network.times.detectionTime),
        }),
      ringChange: isPending => handle({ kind: 'ring-change', isPending }),
      message: (from, message) => handle({ kind: 'message', from, message }),
      note: () => undefined,
      fail: message => {
        throw new Error(message);
      },
    });
    handle({ kind: 'started', ...host.disk, problems: [] });
    this.#executor = new Executor(host, reply => handle({ kind: 'executor-reply', reply }));
    handle({ kind: 'executor-connected' });
    this.#layer.connect();
  }

  shutDown(): void {
    this.#process.handle({ kind: 'shut-down' });
  }

  #perform(effect: SupervisorEffect): void {
    const host = this.#host;
    const answer = (delay: number, event: SupervisorEvent) =>
      host.schedule(delay, () => this.#process.handle(event));
    switch (effect.kind) {
      case 'multicast':
        this.#layer.multicast(effect.message);
        break;
      case 'send':
        this.#layer.send(effect.to, effect.message);
        break;
      case 'send-to-executor':
        host.schedule(1, () => this.#executor.process.handle({ kind: 'request', request: effect.request }));
        break;
      case 'reply':
        this.clients.reply(effect);
        break;
      case 'notify':
        this.clients.notify(effect);
        break;
      case 'save-events':
        host.disk = { ...host.disk, events: effect.all };
        break;
      case 'store-cib':
        host.disk = { ...host.disk, cib: effect.cib, lineage: effect.lineage };
        answer(1, { kind: 'cib-stored', effect: effect.effect });
        break;
      case 'compute-transition': {
        const plan = schedule(effect);
        const result = { graph: plan.graph, problems: plan.problems, decisions: describeDecisions(plan) };
        answer(SCHEDULER_MS, { kind: 'transition-computed', effect: effect.effect, result });
        break;
      }
      case 'compute-device-placement': {
        const placement = placeDevices({ ...effect, node: host.member.name });
        answer(1, { kind: 'device-placement-computed', effect: effect.effect, placement });
        break;
      }
      case 'log':
        host.log(effect.text);
        break;
      case 'exit':
        host.log(`exiting: ${effect.reason}`);
        if (effect.outcome === 'stopped') this.#layer.leave();
        host.endDaemon();
        break;
      case 'panic':
        host.reboot();
        break;
      // Only a restarted daemon would read this, and no replay has one.
      case 'save-attributes':
      case 'save-status':
        break;
      default:
        throw new Error(`the replay cannot perform the effect ${effect.kind}`);
    }
  }

  end(): void {
    this.#process.end();
    this.#layer.end();
    this.#executor.end();
    this.clients.close();
  }
}
