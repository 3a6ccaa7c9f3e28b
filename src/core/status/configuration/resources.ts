import { parseBoolean } from '../../model/boolean.ts';
import { attribute, element, withAttribute, type XmlElement } from '../../xml/element.ts';
import { type Draft, findResource, getTopResource, ResourceDraft } from '../draft.ts';
import { isGuestNode } from '../fencing.ts';
import { createNode } from '../nodes.ts';
import { allowAllNodes, allowNodesForConnection } from './allowed-nodes.ts';
import { readBundle } from './bundles.ts';
import { readClone } from './clones.ts';
import { readResourceConfiguration } from './resource-configuration.ts';
import { expandTemplate } from './templates.ts';

const RESOURCE_ELEMENTS: ReadonlySet<string> = new Set(['primitive', 'group', 'clone', 'bundle']);

/** Reads the configured resources and the connections of guest nodes. */
export function readResources(
  draft: Draft,
  section: XmlElement | undefined,
  guestConnections: readonly XmlElement[],
): void {
  for (const child of [...(section?.children ?? []), ...guestConnections]) {
    if (attribute(child, 'id') === undefined) continue;
    const xml = child.name === 'master' ? convertToClone(child) : child;
    if (xml.name === 'template') {
      const id = attribute(xml, 'id') ?? '';
      if (!draft.templates.has(id)) draft.templates.set(id, []);
      continue;
    }
    if (!RESOURCE_ELEMENTS.has(xml.name)) continue;
    const resource = readResource(draft, xml, undefined);
    if (resource !== undefined) draft.resources.push(resource);
  }
  for (const resource of draft.resources) {
    linkLaunchers(draft, resource);
    linkConnection(draft, resource);
  }
  draft.resources.sort((first, second) => second.priority - first.priority);
}

/** Before schema 3.0, a promotable clone was an element `master`. */
function convertToClone(master: XmlElement): XmlElement {
  const id = `${attribute(master, 'id')}-promotable`;
  const promotable = element('meta_attributes', { id }, [
    element('nvpair', { id: `${id}-pair`, name: 'promotable', value: true }),
  ]);
  return { ...master, name: 'clone', children: [promotable, ...master.children] };
}

/** Links resources with the container that they run in (meta-attribute `container`). */
function linkLaunchers(draft: Draft, resource: ResourceDraft): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) linkLaunchers(draft, child);
    return;
  }
  const id = resource.meta.get('container');
  if (id === undefined || id === resource.id) return;
  const launcher = findResource(draft, id);
  if (launcher === undefined) {
    draft.problems.push(`error: Resource ${resource.id}: Unknown container ${id}`);
    return;
  }
  resource.launcher = launcher;
  launcher.launched.push(resource);
}

/** Links a connection resource with its remote or guest node. */
function linkConnection(draft: Draft, resource: ResourceDraft): void {
  if (!resource.flags.remoteConnection) return;
  const node = draft.nodeByName.get(resource.id);
  if (node === undefined) return;
  node.connection = resource;
  if (resource.launcher === undefined) {
    node.unclean = draft.options.startupFencing;
    return;
  }
  if (isGuestNode(node)) node.kind = 'guest';
  node.attributes.set('#kind', 'container');
}

/**
 * Reads a resource and its children. Returns `undefined` if the configuration is invalid. `sibling` is another instance
 * of the same resource: the configuration is read once for all instances.
 */
export function readResource(
  draft: Draft,
  original: XmlElement,
  parent: ResourceDraft | undefined,
  sibling?: ResourceDraft,
): ResourceDraft | undefined {
  const xml = expandTemplate(original, draft.resourceSection);
  if (xml === undefined) {
    draft.problems.push(`error: No template named '${attribute(original, 'template')}'`);
    return undefined;
  }
  const resource = new ResourceDraft(
    xml,
    parent,
    sibling?.configuration ?? readResourceConfiguration(draft, xml, parent),
  );
  if (!readChildren(draft, resource, sibling)) return undefined;
  if (!draft.resourceById.has(resource.id)) draft.resourceById.set(resource.id, resource);
  if (draft.options.symmetric) allowAllNodes(draft, resource);
  else if (resource.flags.remoteConnection && resource.meta.has('container'))
    allowNodesForConnection(draft, resource);
  const template = attribute(original, 'template');
  if (template !== undefined) addTemplateUser(draft, template, attribute(original, 'id') ?? '');
  return resource;
}

function addTemplateUser({ templates }: Draft, template: string, id: string): void {
  const users = templates.get(template);
  if (users === undefined) templates.set(template, [id]);
  else if (!users.includes(id)) users.push(id);
}

/** Returns whether the configuration is valid. */
function readChildren(draft: Draft, resource: ResourceDraft, sibling?: ResourceDraft): boolean {
  switch (resource.kind) {
    case 'primitive':
      return checkPrimitive(draft, resource);
    case 'group':
      return readGroup(draft, resource, sibling);
    case 'clone':
      return readClone(draft, resource, readResource);
    case 'bundle':
      return readBundle(draft, resource, readResource);
  }
}

/** Only OCF and fence agents can run as instances of a unique clone, and only OCF agents can be promoted. */
function checkPrimitive(draft: Draft, resource: ResourceDraft): boolean {
  const top = getTopResource(resource);
  const standard = resource.agent?.standard.toLowerCase();
  if (resource.flags.unique && top.kind === 'clone' && standard !== 'ocf' && standard !== 'stonith') {
    if (top.clone !== undefined) {
      top.clone.nodeMax = 1;
      top.clone.max = Math.min(top.clone.max, draft.nodes.length);
    }
    clearUnique(top);
    clearUnique(resource);
  }
  if (standard !== 'ocf' && top.flags.promotable) {
    draft.problems.push(
      `error: Resource ${resource.id} is of type ${resource.agent?.standard} and therefore cannot be used as a promotable clone resource`,
    );
    return false;
  }
  return true;
}

function clearUnique(resource: ResourceDraft): void {
  resource.flags.unique = false;
  resource.meta.set('globally-unique', 'false');
  for (const child of resource.children) clearUnique(child);
}

function readGroup(draft: Draft, group: ResourceDraft, sibling?: ResourceDraft): boolean {
  group.group = {
    ordered: parseBoolean(group.meta.get('ordered')) !== false,
    colocated: parseBoolean(group.meta.get('collocated')) !== false,
  };
  const instance = attribute(group.xml, 'clone');
  for (const xml of group.xml.children) {
    if (xml.name !== 'primitive') continue;
    const member = readResource(
      draft,
      instance === undefined ? xml : withAttribute(xml, 'clone', instance),
      group,
      sibling?.children[group.children.length],
    );
    if (member !== undefined) group.children.push(member);
  }
  return group.children.length > 0;
}

/** Creates a resource that is no longer configured from its `lrm_resource` element. */
export function createRemovedResource(draft: Draft, history: XmlElement): ResourceDraft | undefined {
  const id = attribute(history, 'id') ?? '';
  const resource = readResource(
    draft,
    { name: 'primitive', attributes: history.attributes, children: [] },
    undefined,
  );
  if (resource === undefined) return undefined;
  if (resource.flags.remoteConnection) {
    const node = draft.nodeByName.get(id) ?? createNode(draft, { id, name: id, type: 'remote' });
    linkConnection(draft, resource);
    if (node !== undefined) node.shutdown = true;
  }
  if (attribute(history, 'container') !== undefined) resource.flags.removedLaunched = true;
  resource.flags.removed = true;
  draft.resources.push(resource);
  return resource;
}
