/**
 * A restart is a request in the configuration that stops a resource. The DC deletes it when the resource has stopped, so
 * the restart ends whichever client or node dies meanwhile. A request consists of ordinary elements, which every version
 * of the scheduler obeys, and differs from the administrator's settings only by its id:
 *
 * - for a whole resource, a set of meta-attributes with a target role, in the resource and in each of its members
 * - for the instances of a clone or bundle on one node, a ban
 */
import { elementAt, findPath, updateElementAt } from '../xml/edit.ts';
import { attribute, element, idOf, type XmlElement } from '../xml/element.ts';
import type { CibCall } from './call.ts';
import { type IdIndex, idIndexOf } from './id-index.ts';
import { requireConfiguration } from './patchset/apply.ts';
import { createPatchset } from './patchset/create.ts';
import { performCall } from './perform-call.ts';
import { sectionOf } from './sections.ts';
import { createTemporarySet, deleteTemporarySet, OVERRIDES } from './temporary-sets.ts';

export interface RestartTarget {
  /** Id in the configuration. */
  readonly resource: string;
  /** Restricts the restart of a clone or bundle to its instances on this node. */
  readonly node?: string | undefined;
}

export interface RestartRequest extends RestartTarget {
  /** Id of the set or the ban. */
  readonly id: string;
}

const PREFIX = 'cli-restart-';

const MULTIPLE_INSTANCES: ReadonlySet<string> = new Set(['clone', 'master', 'bundle']);

export const listMembers = (parent: XmlElement): readonly XmlElement[] =>
  parent.children.filter(
    ({ name }) => name === 'primitive' || name === 'group' || MULTIPLE_INSTANCES.has(name),
  );

/** The resource with this id, after the resources that contain it. Empty if there is none. */
function findLineage(parent: XmlElement, id: string): readonly XmlElement[] {
  for (const member of listMembers(parent)) {
    if (idOf(member) === id) return [member];
    const lineage = findLineage(member, id);
    if (lineage.length > 0) return [member, ...lineage];
  }
  return [];
}

const getResources = (cib: XmlElement): XmlElement => sectionOf(cib, 'resources') ?? element('resources');

/** The resource that a restart of `target` stops. As in Pacemaker, that is the whole bundle, and on one node the whole clone. */
export function widenRestart(cib: XmlElement, { resource, node }: RestartTarget): RestartTarget {
  const [root] = findLineage(getResources(cib), resource);
  if (root === undefined || !MULTIPLE_INSTANCES.has(root.name)) return { resource };
  const isWhole =
    node !== undefined ||
    root.name === 'bundle' ||
    listMembers(root).some(member => idOf(member) === resource);
  return { resource: isWhole ? (idOf(root) ?? resource) : resource, node };
}

/** The write that requests a restart. Nothing if the resource does not exist. */
export function createRestartCall(cib: XmlElement, target: RestartTarget): CibCall | undefined {
  const { resource, node } = widenRestart(cib, target);
  const xml = findLineage(getResources(cib), resource).at(-1);
  if (xml === undefined) return undefined;
  if (node === undefined)
    return { operation: 'modify', section: 'resources', input: createStop(xml, idIndexOf(cib)) };
  const ban = { id: `${PREFIX}${resource}-on-${node}`, rsc: resource, node, score: '-INFINITY' };
  const input = element('constraints', {}, [element('rsc_location', ban)]);
  return { operation: 'modify', section: 'constraints', input };
}

/** The CIB with the request for a restart. */
export function assumeRestart(cib: XmlElement, target: RestartTarget): XmlElement {
  const call = createRestartCall(cib, target);
  const outcome = call && performCall(cib, call, { validate: () => [] });
  return outcome?.ok ? outcome.cib : cib;
}

/** Members get a set, too: their own target role would take precedence. */
function createStop(resource: XmlElement, ids: IdIndex): XmlElement {
  const id = `${PREFIX}${idOf(resource)}`;
  return element(resource.name, { id: idOf(resource) }, [
    ...listMembers(resource).map(member => createStop(member, ids)),
    createTemporarySet(resource, ids, { id, name: 'target-role' }),
  ]);
}

export function listRestartRequests(cib: XmlElement): readonly RestartRequest[] {
  const bans = (sectionOf(cib, 'constraints')?.children ?? []).flatMap(ban => {
    const [id, resource, node] = [idOf(ban), attribute(ban, 'rsc'), attribute(ban, 'node')];
    return resource !== undefined && id === `${PREFIX}${resource}-on-${node}` ? [{ id, resource, node }] : [];
  });
  return [...listStops(getResources(cib)), ...bans];
}

/** An XPath for the pairs or the ban by which a request stops a widened target. Their deletion needs no further permission. */
export function selectRestartStops(cib: XmlElement, { resource, node }: RestartTarget): string {
  if (node !== undefined) return `//rsc_location[@id='${PREFIX}${resource}-on-${node}']`;
  const tag = findLineage(getResources(cib), resource).at(-1)?.name ?? '*';
  return `//resources//${tag}[@id='${resource}']//nvpair[starts-with(@id,'${PREFIX}') and @value='${OVERRIDES['target-role']}']`;
}

const listStops = (parent: XmlElement): readonly RestartRequest[] =>
  listMembers(parent).flatMap(member => {
    const resource = idOf(member) ?? '';
    const id = `${PREFIX}${resource}`;
    const isRequested = member.children.some(set => set.name === 'meta_attributes' && idOf(set) === id);
    return [...(isRequested ? [{ id, resource }] : []), ...listStops(member)];
  });

/** The write that deletes requests. The CIB manager refuses it if the configuration is no longer that of `cib`. */
export function createRestartEnd(cib: XmlElement, requests: readonly RestartRequest[]): CibCall | undefined {
  const patchset = createPatchset(cib, requests.reduce(deleteRequest, cib), { withoutVersions: true });
  return patchset && { operation: 'patch', input: requireConfiguration(patchset, cib) };
}

function deleteRequest(cib: XmlElement, { id }: RestartRequest): XmlElement {
  const isRequest = (xml: XmlElement): boolean =>
    idOf(xml) === id && (xml.name === 'meta_attributes' || xml.name === 'rsc_location');
  const path = findPath(cib, isRequest);
  if (path === undefined) return cib;
  return updateElementAt(cib, path.slice(0, -1), parent => deleteTemporarySet(parent, elementAt(cib, path)));
}
