/** Checks that the cluster reaches a stable state after the repair, and that all nodes agree on it. */
import { memoize } from '../../core/base/memoize.ts';
import { instant } from '../../core/base/time.ts';
import type { ClientReply } from '../../core/messages/client.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation, ResourceStatus } from '../../core/status/cluster-status.ts';
import type { TransitionGraph } from '../../core/transition/graph.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { sendToNode } from '../clients.ts';
import { describeCib } from '../world/describe.ts';
import type { World } from '../world/world.ts';

/** Replies of the nodes to the queries, by node index. */
export interface NodeReplies {
  readonly cibs: (XmlElement | undefined)[];
  readonly dcs: (string | undefined)[];
}

/** Caches the formatted text and the scheduler's result, because most CIBs are compared many times. */
export class SettledChecker {
  readonly #world: World;
  readonly #textOf = memoize((cib: XmlElement) => formatXml(cib));
  readonly #earlyFailures = new Set<string>();
  #lastResult:
    | { readonly text: string; readonly status: ClusterStatus; readonly problems: readonly string[] }
    | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  /** Queries the CIB and the DC of all nodes. The replies arrive a moment later. */
  queryNodes(): NodeReplies {
    const replies: NodeReplies = { cibs: [], dcs: [] };
    for (const node of this.#world.nodes) {
      sendToNode(node, { kind: 'cib', operation: 'query', local: true }, reply => {
        replies.cibs[node.index] = outputOf(reply);
      });
      sendToNode(node, { kind: 'controller', operation: 'dc' }, reply => {
        const output = outputOf(reply);
        replies.dcs[node.index] = output && attribute(output, 'dc');
      });
    }
    return replies;
  }

  /** Returns the reasons why the cluster has not settled. Empty if it has. */
  findProblems({ cibs, dcs }: NodeReplies, mayBeOffline?: (node: string) => boolean): readonly string[] {
    const [cib] = cibs;
    const [dc] = dcs;
    if (cib === undefined) return ['n1 did not return its CIB'];
    if (dc === undefined) return ['n1 has no DC'];
    for (const { index, member } of this.#world.nodes) {
      const otherCib = cibs[index];
      if (dcs[index] !== dc) return [`n1 and ${member.name} have different DCs`];
      if (otherCib === undefined) return [`${member.name} did not return its CIB`];
      if (otherCib !== cib && this.#textOf(otherCib) !== this.#textOf(cib)) {
        return [`the CIBs of n1 and ${member.name} differ: ${describeCib(cib)}, ${describeCib(otherCib)}`];
      }
    }
    const { status, problems } = this.#runScheduler(cib);
    const offline = status.nodes
      .filter(({ name, online, unclean }) => unclean || !(online || mayBeOffline?.(name)))
      .map(({ name }) => `${name} is not online`);
    if (offline.length + problems.length > 0) return [...offline, ...problems];
    return [...findRunningActions(this.#world), ...compareWithGroundTruth(this.#world, status)];
  }

  /** Called before the clean-up, with the CIB of each node. */
  noteFailures(cib: XmlElement): void {
    for (const failure of this.#runScheduler(cib).status.failures) this.#earlyFailures.add(keyOf(failure));
  }

  /** Whether a failure lasts (`on-fail=block` or `ignore`) although the clean-up has deleted all failures that preceded it. */
  hasLateFailure(cib: XmlElement): boolean {
    const { failures, resourceById } = this.#runScheduler(cib).status;
    if (failures.some(failure => this.#earlyFailures.has(keyOf(failure)))) return false;
    return [...resourceById.values()].some(({ flags }) => flags.blocked || flags.failureIgnored);
  }

  #runScheduler(cib: XmlElement): { readonly status: ClusterStatus; readonly problems: readonly string[] } {
    const text = this.#textOf(cib);
    if (this.#lastResult?.text === text) return this.#lastResult;
    const now = instant(Math.max(...this.#world.nodes.map(node => node.clock())));
    const { graph, status } = schedule({ cib, now });
    const problems = findPlannedActions(graph);
    this.#lastResult = { text, status, problems };
    return this.#lastResult;
  }
}

export function findPlannedActions({ synapses }: TransitionGraph): readonly string[] {
  // As in Pacemaker, a graph can have pseudo events although there is nothing to do, such as `load_stopped_NODE`.
  const actions = synapses
    .flatMap(synapse => synapse.actions)
    .filter(({ kind }) => kind !== 'pseudo_event')
    .map(({ operationKey, node }) => (node === undefined ? operationKey : `${operationKey} on ${node.name}`));
  return actions.length === 0 ? [] : [`the scheduler plans more actions: ${actions.join(', ')}`];
}

const keyOf = ({ node, record }: FailedOperation): string =>
  `${node.name} ${record.call} ${record.transitionMagic}`;

const outputOf = (reply: ClientReply | 'lost'): XmlElement | undefined =>
  reply !== 'lost' && reply.ok ? reply.output : undefined;

function findRunningActions(world: World): readonly string[] {
  return world.nodes.flatMap(({ member, executor }) =>
    (executor?.running ?? []).flatMap(action =>
      action.endsWith(' monitor') ? [] : [`${member.name} is still running ${action}`],
    ),
  );
}

/** Compares the active resources in the CIB with the services that are actually active. */
export function compareWithGroundTruth(
  world: World,
  status: ClusterStatus,
  isCompared: (service: string) => boolean = () => true,
): readonly string[] {
  const reportedServices = new Map<string, Map<string, string>>();
  const addResource = (resource: ResourceStatus): void => {
    for (const child of resource.children) addResource(child);
    if (resource.kind !== 'primitive' || resource.flags.fenceDevice || resource.flags.remoteConnection)
      return;
    const service = world.serviceOf(resource.id);
    const nodes = reportedServices.get(service) ?? new Map<string, string>();
    reportedServices.set(service, nodes);
    for (const node of resource.activeOn) {
      nodes.set(node.name, resource.role === 'Promoted' ? 'promoted' : 'started');
    }
  };
  for (const resource of status.resources) addResource(resource);
  const formatNodes = (nodes: ReadonlyMap<string, string>) =>
    [...nodes]
      .map(([node, role]) => `${role} on ${node}`)
      .sort()
      .join(', ');
  const services = new Set([...reportedServices.keys(), ...world.truth.services()]);
  return [...services].filter(isCompared).flatMap(service => {
    const reported = formatNodes(reportedServices.get(service) ?? new Map());
    const actual = formatNodes(world.truth.activeOn(service));
    return reported === actual
      ? []
      : [`${service} is ${actual || 'stopped'}, but ${reported || 'stopped'} in the CIB`];
  });
}
