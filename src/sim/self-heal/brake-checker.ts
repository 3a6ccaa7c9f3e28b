import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { attribute, idOf, walk } from '../../core/xml/element.ts';
import { isFailedResult } from '../checkers/operations.ts';
import { primitivesOf } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker, type ComputedPlan } from '../world/checker.ts';
import type { World } from '../world/world.ts';

const MAX_FENCINGS = 2;

/** A failed stop, or a failure with `on-fail=fence`. */
interface FatalFailure {
  readonly service: string;
  readonly node: NodeName;
  /** Identifies the boot of the node. */
  readonly powerLosses: number;
  /** The transition key of a stop that an agent has failed. A cleanup deletes it, because the record can stay until the fencing. */
  stop: string | undefined;
  /** It follows a second probe in one boot, as each attempt has. */
  readonly isOfAttempt: boolean;
  /** The processes `pacemakerd` whose status has this failure. The status is in their memory only. */
  readonly witnesses: Set<object>;
  isFenced: boolean;
}

/**
 * `fencing-loop`: a service is not started on a node that was fenced twice for its failed stop. The count outlasts other faults.
 * It begins again after a cleanup or a change of the resource, and with the loss of the whole status.
 */
export class BrakeChecker extends Checker {
  readonly #world: World;
  #failures: readonly FatalFailure[] = [];
  /** The number of probes by `SERVICE NODE BOOT`. */
  readonly #probeCounts = new Map<string, number>();
  readonly #hasMissedFirstProbes: boolean;

  constructor(world: World) {
    super();
    this.#world = world;
    this.#hasMissedFirstProbes = world.isComplete;
  }

  /** The resources that may wait for a person: after two fencings of one node, or the fencing that has ended an attempt. */
  listBraked(): readonly string[] {
    const { truth } = this.#world;
    // A watchdog fences without a device.
    const hasCostNode = ({ node, isFenced, powerLosses }: FatalFailure): boolean =>
      isFenced || truth.countPowerLosses(node) > powerLosses;
    const braked = this.#failures
      .filter(hasCostNode)
      .filter(
        ({ service, node, isOfAttempt }) =>
          isOfAttempt || this.#listAt(service, node).filter(hasCostNode).length >= MAX_FENCINGS,
      );
    return [...new Set(braked.map(({ service }) => stripInstanceNumber(service)))];
  }

  release(resource: string): void {
    this.#failures = this.#failures.filter(({ service }) => stripInstanceNumber(service) !== resource);
  }

  #listAt(service: string, node: NodeName): readonly FatalFailure[] {
    return this.#failures.filter(failure => failure.service === service && failure.node === node);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { operation, interval, resource, userData } = result.action;
    const service = this.#world.serviceOf(resource);
    const powerLosses = this.#world.truth.countPowerLosses(node);
    const key = `${service} ${node} ${powerLosses}`;
    const probes = this.#probeCounts.get(key) ?? Number(this.#hasMissedFirstProbes && powerLosses === 0);
    if (operation === 'monitor' && interval === 0) this.#probeCounts.set(key, probes + 1);
    if (!isFailedResult(result) || !this.#isFatal(result)) return;
    if (this.#listAt(service, node).some(failure => failure.powerLosses === powerLosses)) return;
    // A node without its connection is fenced for that.
    const stop = operation === 'stop' && result.status !== EXECUTION.notConnected ? userData : undefined;
    this.#failures = [
      ...this.#failures,
      { service, node, powerLosses, stop, isOfAttempt: probes > 1, witnesses: new Set(), isFenced: false },
    ];
  }

  #isFatal({ action: { operation, resource } }: ExecutorResult): boolean {
    const specs = this.#world.settings.resources.flatMap(primitivesOf);
    const onFail = specs.find(({ id }) => id === stripInstanceNumber(resource))?.onFail;
    return operation === 'stop' || (['monitor', 'demote'].includes(operation) && onFail === 'fence');
  }

  /** A fencing counts if the DC had the failed stop of a member. The DC passes its status on to its peers. */
  override transitionComputed({ cib, membership, graph }: ComputedPlan): void {
    const world = this.#world;
    const peers = this.#listProcesses(membership.peers);
    for (const { node, stop, witnesses, isFenced } of this.#failures) {
      const isCause = (): boolean =>
        graph.synapses.some(({ actions }) =>
          actions.some(action => action.operation === 'stonith' && action.node?.name === node),
        ) &&
        (membership.peers.includes(node) || world.findRemoteHost(node)?.isDisturbed === false) &&
        [...walk(cib)].some(
          xml => attribute(xml, 'transition-key') === stop && idOf(xml)?.endsWith('_last_failure_0'),
        );
      const isKnown = isFenced ? peers.some(peer => witnesses.has(peer)) : stop !== undefined && isCause();
      if (isKnown) for (const peer of peers) witnesses.add(peer);
    }
  }

  /** Nodes that have all restarted can have the quorum among themselves. Their empty status then replaces that of the others. */
  override membershipReported({ quorate, peers }: EventOf<'membership'>): void {
    for (const { witnesses } of this.#failures)
      if (quorate && !this.#listProcesses(peers).some(peer => witnesses.has(peer))) witnesses.clear();
  }

  #listProcesses(peers: readonly NodeName[]): readonly object[] {
    return peers.flatMap(name => this.#world.findNode(name)?.supervisor ?? []);
  }

  /** A guest is fenced by the stop of its machine or container. */
  override actionEnded({ service, action }: AgentRun): void {
    const guest = this.#world.remoteHosts.find(({ launcher }) => launcher === service);
    if (action === 'stop' && guest?.isPowered === false) this.powerSwitchedOff(guest.name);
  }

  override powerSwitchedOff(target: NodeName): void {
    for (const failure of this.#failures) if (failure.node === target) failure.isFenced = true;
  }

  override actionStarted({ service, node, action }: AgentRun): void {
    if (action !== 'start') return;
    const world = this.#world;
    const member = world.findNode(world.findRemoteHost(node)?.daemon?.newestClient?.name ?? node);
    const fencings = this.#listAt(service, node).filter(
      ({ isFenced, witnesses }) => isFenced && witnesses.has(member?.supervisor ?? {}),
    );
    if (fencings.length >= MAX_FENCINGS)
      world.fail('fencing-loop', `${service} is started on ${node}, which was fenced twice for it`);
    if (fencings.length > 0) world.verdicts.judge('fencing-loop');
  }

  /** The cleanup of a member is that of its group or clone. */
  #clears(request: ClientRequest, { service, node }: FatalFailure): boolean {
    if (request.kind !== 'controller' || request.operation !== 'refresh') return false;
    if (request.node !== undefined && request.node !== node) return false;
    const findSpec = (id: string) =>
      this.#world.settings.resources.find(spec =>
        [spec, ...primitivesOf(spec)].some(part => part.id === stripInstanceNumber(id)),
      );
    return request.resource === undefined || findSpec(request.resource) === findSpec(service);
  }

  override clientRequested(request: ClientRequest): void {
    const changed =
      request.kind === 'cib' && request.input !== undefined ? [...walk(request.input)].map(idOf) : [];
    for (const failure of this.#failures) {
      const isCleanup = this.#clears(request, failure);
      if (isCleanup) failure.stop = undefined;
      if (isCleanup || changed.includes(stripInstanceNumber(failure.service))) failure.witnesses.clear();
    }
  }
}
