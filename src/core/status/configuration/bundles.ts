import { parseInteger } from '../../base/integer.ts';
import { MINUS_INFINITY, type Score } from '../../model/score.ts';
import { attribute, child } from '../../xml/element.ts';
import {
  type Draft,
  findResource,
  type NodeDraft,
  type ReadResource,
  type ReplicaDraft,
  type ResourceDraft,
} from '../draft.ts';
import { createNode, setDefaultPreference } from '../nodes.ts';
import { setPreference } from './allowed-nodes.ts';
import {
  type BundleConfiguration,
  createAddressElement,
  createCloneElement,
  createContainerElement,
  REMOTE_PORT,
  type ReplicaSpec,
  readBundleConfiguration,
} from './bundle-elements.ts';
import { createConnectionElement } from './connection-element.ts';

/**
 * Reads a bundle. Each replica has a container and an address. If the bundle contains a resource, the replica is also a
 * guest node that runs one instance of it. Returns whether the configuration is valid.
 */
export function readBundle(draft: Draft, bundle: ResourceDraft, readResource: ReadResource): boolean {
  const launcher = child(bundle.xml, 'docker') ?? child(bundle.xml, 'podman');
  if (launcher === undefined) return false;
  const configuration = readBundleConfiguration(bundle.xml, launcher);
  const { primitive, firstAddress, controlPort, promotedMax, replicasPerHost } = configuration;
  bundle.flags.unique = (parseInteger(attribute(launcher, 'replicas-per-host')) ?? 1) > 1;
  bundle.flags.bundled = true;
  bundle.bundle = { image: attribute(launcher, 'image') ?? '', replicas: [], promotedMax, replicasPerHost };
  if (primitive !== undefined && firstAddress === undefined && controlPort === undefined) {
    draft.problems.push(
      `error: Cannot control ${bundle.id} inside ${attribute(primitive, 'id')} without either ip-range-start or control-port`,
    );
    return false;
  }
  let clone: ResourceDraft | undefined;
  if (primitive !== undefined) {
    clone = readResource(draft, createCloneElement(configuration, primitive), bundle);
    if (clone === undefined) return false;
    copyInstanceSettings(clone, bundle);
  }
  if (!createReplicas(draft, bundle, { configuration, clone, readResource })) return false;
  if (clone !== undefined) bundle.children.push(clone);
  return true;
}

function copyInstanceSettings(clone: ResourceDraft, bundle: ResourceDraft): void {
  for (const instance of clone.children) {
    instance.flags.exclusiveDiscovery = true;
    if (instance.flags.notify) clone.flags.notify = true;
    const target = instance.meta.get('container-attribute-target');
    if (target === undefined) continue;
    bundle.meta.set('container-attribute-target', target);
    clone.meta.set('container-attribute-target', target);
  }
}

interface ReplicaContext {
  readonly configuration: BundleConfiguration;
  readonly clone: ResourceDraft | undefined;
  readonly readResource: ReadResource;
}

function createReplicas(draft: Draft, bundle: ResourceDraft, context: ReplicaContext): boolean {
  const { configuration, clone } = context;
  const count = clone === undefined ? configuration.replicas : clone.children.length;
  const addresses = listAddresses(configuration, count);
  for (let offset = 0; offset < count; offset += 1) {
    const replica = createReplica(draft, bundle, context, { bundle: configuration, offset, addresses });
    if (replica === undefined) return false;
    bundle.bundle?.replicas.push(replica);
  }
  return true;
}

function listAddresses({ firstAddress }: BundleConfiguration, count: number): (string | undefined)[] {
  const addresses: (string | undefined)[] = [];
  let address = firstAddress;
  for (let i = 0; i < count; i += 1) {
    addresses.push(address);
    address = address === undefined ? undefined : getNextAddress(address);
  }
  return addresses;
}

function getNextAddress(address: string): string | undefined {
  const parts = address.split('.').map(Number);
  const [first, second, third = 0, fourth = 0] = parts;
  if (parts.length !== 4 || third > 253) return undefined;
  return fourth > 253 ? `${first}.${second}.${third + 1}.1` : `${first}.${second}.${third}.${fourth + 1}`;
}

function createReplica(
  draft: Draft,
  bundle: ResourceDraft,
  { clone, readResource }: ReplicaContext,
  spec: ReplicaSpec,
): ReplicaDraft | undefined {
  const { offset } = spec;
  const address = spec.addresses[offset];
  const instance = clone?.children[offset];
  const container = readResource(draft, createContainerElement(spec), bundle);
  if (container === undefined) return undefined;
  container.flags.replicaContainer = true;
  bundle.children.push(container);
  const replica: ReplicaDraft = { offset, address, container, child: instance };
  if (address !== undefined) {
    replica.ip = readResource(draft, createAddressElement(spec, address), bundle);
    if (replica.ip === undefined) return undefined;
    bundle.children.push(replica.ip);
  }
  if (instance === undefined) return replica;
  if (!createReplicaNode(draft, bundle, { spec, replica, instance, readResource })) return undefined;
  if (address !== undefined) instance.meta.set('external-ip', address);
  // The container uses the capacity of the host for its instance.
  [container.utilization, instance.utilization] = [instance.utilization, container.utilization];
  return replica;
}

interface ReplicaNodeContext {
  readonly spec: ReplicaSpec;
  readonly replica: ReplicaDraft;
  readonly instance: ResourceDraft;
  readonly readResource: ReadResource;
}

/** Preference of an instance for the node of its own replica. */
const REPLICA_NODE_SCORE = 500 as Score;

/** Creates the guest node of a replica and its connection. Only the replica's instance may run on the node. */
function createReplicaNode(
  draft: Draft,
  bundle: ResourceDraft,
  { spec, replica, instance, readResource }: ReplicaNodeContext,
): boolean {
  const defaultName = `${spec.bundle.id}-${replica.offset}`;
  const isNameUsed = findResource(draft, defaultName) !== undefined;
  const name = isNameUsed ? `pcmk-internal-${instance.id}-remote-${replica.offset}` : defaultName;
  const existingNode = draft.nodeByName.get(name);
  const node = existingNode ?? createNode(draft, { id: name, name, type: 'remote' });
  if (node === undefined) return false;
  setDefaultPreference(draft, node, { score: MINUS_INFINITY, discovery: 'never' });
  if (existingNode !== undefined) for (const resource of draft.resources) banNode(resource, node);
  instance.allowedNodes = new Map([[node.id, { score: REPLICA_NODE_SCORE, discovery: 'exclusive' }]]);
  instance.sharesAllowedNodes = false;
  if (instance.parent !== undefined) {
    setPreference(instance.parent, node, { score: MINUS_INFINITY, discovery: 'exclusive' });
  }
  const connection = readResource(
    draft,
    createConnectionElement({
      name,
      container: replica.container.id,
      server: replica.address ?? '#uname',
      port: spec.bundle.controlPort ?? REMOTE_PORT,
    }),
    bundle,
  );
  if (connection === undefined) return false;
  banRemoteNodes(draft, connection);
  connection.launcher = replica.container;
  connection.flags.nestingAllowed = true;
  node.connection = connection;
  node.kind = 'guest';
  node.attributes.set('#kind', 'container');
  replica.node = node;
  replica.remote = connection;
  bundle.children.push(connection);
  return true;
}

function banNode(resource: ResourceDraft, node: NodeDraft): void {
  if (resource.allowedNodes.has(node.id)) {
    setPreference(resource, node, { score: MINUS_INFINITY, discovery: 'never' });
  }
  for (const child of resource.children) banNode(child, node);
}

function banRemoteNodes(draft: Draft, connection: ResourceDraft): void {
  for (const node of draft.nodes) {
    const preference = node.kind === 'cluster' ? undefined : connection.allowedNodes.get(node.id);
    if (preference !== undefined) setPreference(connection, node, { ...preference, score: MINUS_INFINITY });
  }
}
