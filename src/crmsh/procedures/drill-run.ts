/** Observes the facts of a drill, and performs its actions. `planning/procedures/drill/steps.ts` decides. */
import {
  createMoveSteps,
  type Downtime,
  type ProcedureClient,
  performWrite,
  queryDowntimes,
  queryEvents,
} from '../../client/procedure.ts';
import { ObservationError, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { findReachablePorts, verifyReachablePorts } from '../../client/reachable-ports.ts';
import { expectDefined, unreachable } from '../../core/base/assert.ts';
import { isCompanion } from '../../core/cib/service-parts.ts';
import { formatPassedDrill } from '../../core/events/drills.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { describeUnmeasuredWrites, listServices } from '../../planning/procedures/copies.ts';
import { type ActionResult, OK, type Past } from '../../planning/procedures/decision.ts';
import {
  describeFault,
  formatPhases,
  listUnmovedServices,
  measurePhases,
} from '../../planning/procedures/drill/drill.ts';
import {
  awaitsDeviceVote,
  type DrillAction,
  type DrillFacts,
  type DrillGoal,
  decideDrill,
  giveDrillBack,
} from '../../planning/procedures/drill/steps.ts';
import { listAddressesOn, type ReachablePorts } from '../../planning/procedures/reachability.ts';
import type { SwitchoverRequest } from '../../planning/procedures/stage.ts';
import { reportResult, toActionResult } from '../cib/client.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { type Operation, type RunOptions, runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import { queryDeviceVote, queryVotes } from './votes.ts';

export interface DrillSetting extends DrillGoal {
  readonly session: Session;
  readonly client: ProcedureClient;
  /** Absent if the node has no host of its own. */
  readonly host: ClusterHost | undefined;
}

/** This interval also leaves a host the time to start the cluster by itself. */
const HOST_POLL_MS = 10_000;

interface Recovery {
  readonly downtimes: readonly Downtime[] | undefined;
  readonly events: readonly ClusterEvent[];
}

export class DrillRun {
  readonly #setting: DrillSetting;
  /** The last event before the fault. */
  #lastOrder = 0;
  /** In milliseconds since 1970. */
  #faultAt = 0;
  #hostPolledAt = 0;
  #recovery: Recovery | undefined;
  /** Before the fault. */
  #reachable: readonly ReachablePorts[] = [];

  constructor(setting: DrillSetting) {
    this.#setting = setting;
  }

  async run(): Promise<RunResult> {
    const setting = this.#setting;
    const status = readClusterStatus(await setting.client.readInput());
    this.#reachable = await findReachablePorts(setting.client, listAddressesOn(status, setting.drill.node));

    return runSteps<DrillFacts, DrillAction>(
      setting.client,
      {
        observe: past => this.#observe(past),
        decide: (facts, past) => decideDrill(facts, setting, past),
        perform: action => this.#perform(action),
        giveBack: (facts, past) => giveDrillBack(facts, setting, past),
        advice: 'the drill has not restored the cluster; "crm cluster health" shows what is left',
      },
      setting,
    );
  }

  async #readEvents(): Promise<readonly ClusterEvent[]> {
    const events = await queryEvents(this.#setting.client, this.#lastOrder + 1);
    if (events === undefined) throw new ObservationError('cannot read the history');
    return events;
  }

  async #observe(past: Past<DrillAction>): Promise<DrillFacts> {
    const { session, client, drill } = this.#setting;
    const isFirst = past.attempts.length === 0;
    const hasDeviceVote = (isFirst || awaitsDeviceVote(past)) && (await queryDeviceVote(session, drill.node));
    const keepsQuorum = isFirst ? await queryVotes(session) : () => undefined;
    const startsAtBoot = isFirst ? undefined : await this.#pollHost();
    const events = await this.#readEvents();
    if (isFirst) this.#lastOrder = events.at(-1)?.order ?? 0;
    // The CIB is read last, so that it has the effects of these events.
    return { keepsQuorum, hasDeviceVote, startsAtBoot, events, input: await client.readInput() };
  }

  async #pollHost(): Promise<boolean | undefined> {
    const { session, client, drill, host } = this.#setting;
    if (host?.host === undefined || client.elapsedMs() < this.#hostPolledAt + HOST_POLL_MS) return undefined;
    const node = readClusterStatus(await client.readInput()).nodeByName.get(drill.node);
    const isOffline = node?.kind === 'cluster' && !node.unclean && (!node.online || node.pending);

    const state = isOffline ? (await runOperation(session, host, { kind: 'read-boot-setting' })).output : '';
    this.#hostPolledAt = client.elapsedMs();
    return state === '' ? undefined : state.startsWith('enabled');
  }

  async #perform(action: DrillAction): Promise<ActionResult> {
    const { client, drill, timeoutMs } = this.#setting;
    const { kind, node, subject } = drill;
    switch (action.kind) {
      case 'write':
        return performWrite(client, action);
      case 'fault':
        return this.#causeFault(action);
      case 'end-fault':
        return this.#runOnHost({ kind: 'end-fault' }, `end the fault on ${node}`);
      case 'connect':
        return this.#testAddresses();
      case 'measure':
        return this.#measure().then(() => OK);
      case 'report':
        return this.#report();
      case 'cleanup': {
        const scope = { resource: resourceId(subject ?? ''), node: nodeName(node), failuresOnly: true };
        return this.#request({ kind: 'controller', operation: 'refresh', ...scope }, `clean up ${subject}`);
      }
      case 'start':
        return this.#runOnHost({ kind: 'start-cluster' }, `start the cluster on ${node}`, {
          timeoutSeconds: timeoutMs / 1000,
        });
      case 'switchover':
        return this.#moveBack(action);
      case 'record': {
        const subjects = [subject ?? [], node].flat();
        const entry = { text: formatPassedDrill([kind, ...subjects]), details: '', subjects };
        return this.#request({ kind: 'events', operation: 'add-request', ...entry }, 'record the drill');
      }
      default:
        return unreachable(action);
    }
  }

  async #request(request: ClientRequest, purpose: string): Promise<ActionResult> {
    const reply = await this.#setting.client.request(request);
    return reply.ok ? OK : { kind: 'failed', lines: [`cannot ${purpose}: ${reply.message}`] };
  }

  async #runOnHost(operation: Operation, purpose: string, limits?: RunOptions): Promise<ActionResult> {
    const { session, host } = this.#setting;
    const result = await runOperation(session, expectDefined(host, 'a host'), operation, limits);
    return toActionResult(result, purpose);
  }

  async #causeFault({ time, fencingAction: action }: DrillAction & { kind: 'fault' }): Promise<ActionResult> {
    const { client, drill, timeoutMs } = this.#setting;
    const purpose = describeFault(drill);
    const result = await (drill.kind === 'fence'
      ? this.#request({ kind: 'fencer', operation: 'fence', target: nodeName(drill.node), action }, purpose)
      : this.#runOnHost({ kind: 'cause-fault', drill, timeoutMs }, purpose));
    this.#faultAt = Number(result.kind === 'ok' && result.output?.trim().split('\n').at(-1)) || time;
    this.#hostPolledAt = client.elapsedMs();
    return result;
  }

  async #measure(): Promise<Recovery> {
    this.#recovery ??= {
      downtimes: await queryDowntimes(this.#setting.client, this.#lastOrder),
      events: await this.#readEvents(),
    };
    return this.#recovery;
  }

  async #testAddresses(): Promise<ActionResult> {
    const { client } = this.#setting;
    // The test can take a minute, in which the lost node returns.
    if (this.#reachable.length > 0) await this.#measure();

    const { outcome, lines } = await verifyReachablePorts(client, this.#reachable);
    if (outcome !== 'done') return { kind: 'failed', lines: ['the drill has failed', ...lines] };
    for (const line of lines) client.report(line);
    return OK;
  }

  async #report(): Promise<ActionResult> {
    const { session, drill } = this.#setting;
    const { downtimes, events } = await this.#measure();
    const table = formatPhases(measurePhases(drill, events, this.#faultAt), drill);
    reportResult(session, { outcome: 'done', lines: ['The drill has passed.', ...table], downtimes });
    // The node was empty, or has returned before the end of its fencing.
    const hasMoved = events.some(
      event =>
        event.kind === 'result' && event.outcome === 'ok' && event.isAvailable && event.node !== drill.node,
    );
    const input = await this.#setting.client.readInput();
    // The record has no return of a companion, which would so count as unmoved.
    const services = listServices(readClusterStatus(input)).filter(({ id }) => !isCompanion(input.cib, id));
    if (events.some(({ kind }) => kind === 'fencing'))
      for (const line of describeUnmeasuredWrites(services)) session.writeLine(line);
    const unmoved = listUnmovedServices(drill, services, events);
    if (!hasMoved && events.some(({ kind }) => kind === 'fencing'))
      session.warn('no service has started on another node: this has proven the fencing, but no failover');
    else if (unmoved.length > 0)
      session.warn(
        `this has proven no failover of ${unmoved.join(', ')}: ${drill.node} was back before a start on another node`,
      );
    return OK;
  }

  async #moveBack(request: SwitchoverRequest): Promise<ActionResult> {
    const { client, timeoutMs } = this.#setting;
    const { outcome, lines } = await runSteps(client, createMoveSteps(client, { request, timeoutMs }), {
      timeoutMs,
    });
    if (outcome !== 'done')
      return { kind: 'failed', lines: [`cannot move ${request.resource} back to ${request.node}`, ...lines] };
    for (const line of lines) client.report(line);
    return OK;
  }
}
