/**
 * Fencing rules: whether the cluster can fence a node, and the effect on a node that must be fenced. They apply to the
 * nodes of the status while it is read, and to the nodes of the scheduler.
 */
import type { ClusterStatus, NodeStatus, ResourceFlags } from './cluster-status.ts';
import type { Draft, NodeDraft, ResourceDraft } from './draft.ts';

interface Recoverable {
  readonly flags: { -readonly [Flag in keyof ResourceFlags]: ResourceFlags[Flag] };
}

/** The parts of a node that fencing depends on. */
interface FencingTarget<Node> {
  readonly kind: NodeStatus['kind'];
  readonly online: boolean;
  unclean: boolean;
  remoteReset: boolean;
  /** Connection of a remote or guest node. A guest node also has a launcher: the resource that it runs in. */
  readonly connection?:
    | (Recoverable & {
        readonly launcher?: (Recoverable & { readonly activeOn: readonly Node[] }) | undefined;
      })
    | undefined;
}

export const isGuestNode = <Node>({ kind, connection }: FencingTarget<Node>): boolean =>
  kind !== 'cluster' && connection?.launcher !== undefined;

/**
 * Whether the cluster can fence a node: by a device, or for a guest node by recovering its launcher. `hasOfflineHost`
 * tells whether an offline node may run the connection of a remote node. `visited` are guest nodes that were checked
 * before: a faulty history can show a guest as running on itself.
 */
export function canFence<Node extends FencingTarget<Node>>(
  status: Pick<ClusterStatus, 'options' | 'quorate'>,
  node: Node,
  hasOfflineHost: (node: Node) => boolean,
  visited: readonly Node[] = [],
): boolean {
  if (isGuestNode(node)) {
    const visitedNodes = [...visited, node];
    const hosts = node.connection?.launcher?.activeOn ?? [];
    // A guest ends by a stop on its host, or by the fencing of that host.
    return hosts.every(
      host =>
        host.online || (!visitedNodes.includes(host) && canFence(status, host, hasOfflineHost, visitedNodes)),
    );
  }
  const { options, quorate } = status;
  if (!options.fencingEnabled || !options.haveFencing) return false;
  if (quorate || options.noQuorumPolicy === 'ignore') return true;
  // Without quorum, an absent node may belong to the partition that has it.
  if (!node.online) return false;
  // The partition with quorum may also have connected to a remote node, and run services there.
  return node.kind === 'cluster' || options.fenceRemoteWithoutQuorum || !hasOfflineHost(node);
}

/**
 * Marks a node as unclean, so that its resources start elsewhere only after it was fenced. Returns whether that needs a
 * fencing operation. A guest node is fenced by recovering its launcher.
 */
export function markForFencing<Node>(node: FencingTarget<Node>): boolean {
  const { connection } = node;
  if (isGuestNode(node)) {
    const launcher = connection?.launcher;
    if (launcher === undefined || launcher.flags.failed || !launcher.flags.managed) return false;
    node.remoteReset = true;
    markFailed(launcher);
    return false;
  }
  if (node.kind !== 'cluster') {
    if (connection?.flags.removedLaunched === true) {
      markFailed(connection);
      return false;
    }
    if (connection?.flags.managed !== false) node.remoteReset = true;
  } else if (node.unclean) {
    return false;
  }
  node.unclean = true;
  return true;
}

/** Whether no operation can run on the node. On an offline guest node, stops still complete, unless it was reset. */
export const isUnreachable = <Node>(node: FencingTarget<Node>): boolean =>
  !node.online && (!isGuestNode(node) || node.remoteReset);

export function markFailed({ flags }: Recoverable): void {
  flags.failed = true;
  flags.stopIfFailed = true;
}

/** Marks a node for fencing, and adds the finding by which the scheduler fences it. */
export function fenceNode(
  draft: Draft,
  node: NodeDraft,
  reason: string,
  { delay = false }: { readonly delay?: boolean } = {},
): void {
  if (!markForFencing(node)) return;
  draft.findings.push({ kind: 'fence', node, reason, delay: delay && node.kind === 'cluster' });
}

export const canFenceNode = (draft: Draft, node: NodeDraft): boolean =>
  canFence(draft, node, ({ connection }) =>
    [...(connection?.allowedNodes.keys() ?? [])].some(id => draft.nodeById.get(id)?.online === false),
  );

/** Adds the finding that a resource must stop. An unreachable node must be fenced for it, even after a clean shutdown. */
export function addStop(draft: Draft, resource: ResourceDraft, node: NodeDraft): void {
  draft.resourcesToStop.add(resource);
  draft.findings.push({ kind: 'stop', resource, node });
  if (isUnreachable(node) && resource.flags.managed && !node.unclean) {
    fenceNode(draft, node, 'stop is unrunnable');
  }
}
