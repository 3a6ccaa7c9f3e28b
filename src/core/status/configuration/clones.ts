import { parseInteger } from '../../base/integer.ts';
import { isTrue } from '../../model/boolean.ts';
import { attribute, withAttribute } from '../../xml/element.ts';
import type { MetaAttributes } from '../cluster-status.ts';
import type { Draft, ReadResource, ResourceDraft } from '../draft.ts';

/** Reads the clone options and creates the instances. Returns whether the clone is valid. */
export function readClone(draft: Draft, clone: ResourceDraft, readResource: ReadResource): boolean {
  const { meta, flags } = clone;
  const child = clone.xml.children.find(({ name }) => name === 'primitive' || name === 'group');
  if (child === undefined) {
    draft.problems.push(`error: ${clone.id} has nothing to clone`);
    return false;
  }
  const nodeMax = readCount(meta, ['clone-node-max'], 1);
  clone.clone = {
    max: readCount(meta, ['clone-max'], Math.max(1, draft.nodes.length)),
    nodeMax: flags.unique ? nodeMax : Math.min(nodeMax, 1),
    promotedMax: flags.promotable ? readCount(meta, ['promoted-max', 'master-max'], 1) : 0,
    promotedNodeMax: flags.promotable ? readCount(meta, ['promoted-node-max', 'master-node-max'], 1) : 0,
    minimum: readCount(meta, ['clone-min'], 0),
    interleave: isTrue(meta.get('interleave')),
    ordered: isTrue(meta.get('ordered')),
    instances: 0,
    child,
  };
  if (!meta.has('resource-stickiness')) meta.set('resource-stickiness', '1');
  meta.set('globally-unique', String(flags.unique));
  const instances = Math.max(clone.clone.max, 1);
  for (let i = 0; i < instances; i += 1) {
    if (addInstance(draft, clone, readResource) === undefined) return false;
  }
  return true;
}

/** Returns the first of these meta-attributes that is set. */
function readCount(meta: MetaAttributes, names: readonly string[], defaultValue: number): number {
  for (const name of names) {
    const value = meta.get(name);
    if (value !== undefined) return Math.max(parseInteger(value) ?? defaultValue, 0);
  }
  return defaultValue;
}

/** Adds an instance to a clone. If the clone has `clone-max` instances already, the new one counts as removed. */
export function addInstance(
  draft: Draft,
  clone: ResourceDraft,
  readResource: ReadResource,
): ResourceDraft | undefined {
  const options = clone.clone;
  if (options === undefined) return undefined;
  const isExtra = options.instances >= options.max;
  const xml = withAttribute(options.child, 'clone', String(options.instances));
  const instance = readResource(draft, xml, clone, clone.children[0]);
  if (instance === undefined) return undefined;
  options.instances += 1;
  clone.children.push(instance);
  if (isExtra) markRemoved(instance);
  instance.meta.set('clone-max', String(options.max));
  return instance;
}

function markRemoved(resource: ResourceDraft): void {
  resource.flags.removed = true;
  for (const child of resource.children) markRemoved(child);
}

/** Finds the resource with this id, without instance number, in an instance of a clone. */
export function findMember(instance: ResourceDraft, id: string): ResourceDraft | undefined {
  if (instance.id === id || attribute(instance.xml, 'id') === id) return instance;
  for (const child of instance.children) {
    const member = findMember(child, id);
    if (member !== undefined) return member;
  }
  return undefined;
}
