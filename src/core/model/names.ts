import type { Brand } from '../base/brand.ts';
import { isDigit } from '../base/integer.ts';
import { equalsIgnoringCase } from '../base/text.ts';

/** Name of a cluster node or remote node (`uname`). */
export type NodeName = Brand<string, 'NodeName'>;
/** Id of a node, as in `node_state`: the Corosync node id in decimal, or the name of a remote node. */
export type NodeId = Brand<string, 'NodeId'>;
/** Id of a resource; the id of a clone instance ends in its number (`web:1`). */
export type ResourceId = Brand<string, 'ResourceId'>;

export const nodeName = (text: string): NodeName => text as NodeName;
export const nodeId = (text: string): NodeId => text as NodeId;
export const resourceId = (text: string): ResourceId => text as ResourceId;

/** Node names are host names, so their case does not matter. Returns the form of a name for keys of maps and sets. */
export const nodeNameKey = (name: string): string => name.toLowerCase();

/** Compares node names without regard to case. An absent name equals no name. */
export const isSameNodeName = (left: string | undefined, right: string | undefined): boolean =>
  right !== undefined && equalsIgnoringCase(left, right);

/** Finds a node by a name from the configuration, a user or an agent. The exact spelling is preferred. */
export const findNodeByName = <Node extends { readonly name: string }>(
  nodes: readonly Node[],
  name: string | undefined,
): Node | undefined =>
  nodes.find(node => node.name === name) ?? nodes.find(node => isSameNodeName(node.name, name));

/** Returns the spelling that `names` has for a name from outside, or the name itself if it is not among them. */
export function resolveNodeName(names: readonly NodeName[], name: string): NodeName {
  if (names.includes(nodeName(name))) return nodeName(name);
  return names.find(candidate => isSameNodeName(candidate, name)) ?? nodeName(name);
}

/** A map whose `get` and `has` ignore the case of node names. The exact spelling is preferred. */
export class NodeNameMap<Value> extends Map<string, Value> {
  readonly #byKey = new Map<string, Value>();

  constructor(entries: readonly (readonly [string, Value])[] = []) {
    super();
    for (const [name, value] of entries) this.set(name, value);
  }

  override set(name: string, value: Value): this {
    this.#byKey.set(nodeNameKey(name), value);
    return super.set(name, value);
  }

  override get(name: string): Value | undefined {
    return super.get(name) ?? this.#byKey.get(nodeNameKey(name));
  }

  override has(name: string): boolean {
    return this.get(name) !== undefined;
  }
}

/** Removes the instance number from a resource id: `web:1` → `web`. */
export function stripInstanceNumber(id: string): string {
  let end = id.length;
  while (end > 0 && isDigit(id.charCodeAt(end - 1))) end -= 1;
  const isNumbered = end > 0 && end < id.length && id.charCodeAt(end - 1) === COLON;
  return isNumbered ? id.slice(0, end - 1) : id;
}

const COLON = 58;

/** The bundle for which the scheduler would create a container, an address or a connection with this id. */
export const findBundleId = (id: string): string | undefined =>
  /^(.+?)-(?:(?:docker-|podman-)?\d+|ip-.+)$/.exec(id)?.[1];
