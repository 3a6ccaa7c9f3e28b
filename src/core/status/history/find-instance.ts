import { stripInstanceNumber } from '../../model/names.ts';
import { addInstance, findMember } from '../configuration/clones.ts';
import { readResource } from '../configuration/resources.ts';
import type { Draft, NodeDraft, ResourceDraft } from '../draft.ts';
import { isGuestNode } from '../fencing.ts';

interface HistoryOfClone {
  readonly clone: ResourceDraft;
  readonly node: NodeDraft;
  /** Id of the resource in the node's history. */
  readonly id: string;
}

/**
 * Finds the instance of an anonymous clone that a node's history belongs to: the instance that is active there, or an
 * inactive one, or a new one beyond `clone-max`.
 */
export function findInstance(draft: Draft, history: HistoryOfClone): ResourceDraft | undefined {
  const { clone, node, id } = history;
  if (clone.parent?.kind === 'bundle') {
    return clone.parent.bundle?.replicas.find(replica => replica.node === node)?.child;
  }
  const memberId = stripInstanceNumber(id);
  const member = findExistingInstance(history, memberId);
  // The instance could start on another node without fencing of this one. So this node's state needs its own instance.
  const mayMove =
    member !== undefined &&
    !member.flags.needsFencing &&
    (!node.online || node.unclean) &&
    !isGuestNode(node) &&
    !hasInstanceForEachNode(draft, clone);
  if (member !== undefined && !mayMove) return member;
  const instance = addInstance(draft, clone, readResource);
  return instance === undefined ? undefined : findMember(instance, memberId);
}

function findExistingInstance({ clone, node }: HistoryOfClone, memberId: string): ResourceDraft | undefined {
  let inactive: ResourceDraft | undefined;
  let skipInactive = false;
  for (let i = 0; i < clone.children.length; i += 1) {
    const instance = clone.children[i] as ResourceDraft;
    const instanceNode = findNodeOfInstance(instance);
    if (instanceNode === node) {
      const member = findMember(instance, memberId);
      if (member !== undefined && member.activeOn.length === 0) return member;
      if (member !== undefined) skipInactive = true;
    } else if (
      instanceNode === undefined &&
      !skipInactive &&
      inactive === undefined &&
      !instance.flags.blocked
    ) {
      const member = findMember(instance, memberId);
      const isPendingElsewhere = member?.pendingNode !== undefined && member.pendingNode !== node;
      inactive = isPendingElsewhere ? undefined : member;
    }
  }
  return skipInactive ? undefined : inactive;
}

/** Returns the node on which an instance is active or has a pending operation. */
function findNodeOfInstance(instance: ResourceDraft): NodeDraft | undefined {
  const { children } = instance;
  if (children.length === 0) return instance.activeOn[0] ?? instance.pendingNode;
  for (let i = 0; i < children.length; i += 1) {
    const node = findNodeOfInstance(children[i] as ResourceDraft);
    if (node !== undefined) return node;
  }
  return undefined;
}

const hasInstanceForEachNode = (draft: Draft, { clone }: ResourceDraft): boolean =>
  clone?.max === draft.nodes.length;
