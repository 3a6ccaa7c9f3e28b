/**
 * Remote nodes in a cluster that has nodes of a release without them. The DC of such a release would take the services on
 * remote nodes for stopped. So remote nodes are first used when no cluster node has such a release. A node that returns to one
 * afterwards gets no connection, and no probe of a connection.
 */
import { attribute, element, idOf, walk, withChildren, type XmlElement } from '../xml/element.ts';
import { isBundleWithResource, isGuestOption, isRemoteAgent } from './remote-nodes.ts';
import { isRemoteState, readRemoteStates } from './remote-states.ts';
import { sectionOf } from './sections.ts';

/** Value of `features` in the `node_state` of a cluster node whose `pacemakerd` and executor support remote nodes. */
export const REMOTE_FEATURE = 'remote-nodes';

const hasRemoteFeature = (features: string | undefined): boolean =>
  features?.split(' ').includes(REMOTE_FEATURE) === true;

interface Restriction {
  /** The input for the scheduler. */
  readonly cib: XmlElement;
  /** A message for each resource that is restricted. */
  readonly problems: readonly string[];
}

/** Returns the same CIB if all nodes support remote nodes, or if it has none. */
export function restrictRemoteNodes(cib: XmlElement): Restriction {
  const oldNodes = listOldNodes(cib);
  const resources = oldNodes.length === 0 ? undefined : sectionOf(cib, 'resources');
  const definitions = resources === undefined ? [] : [...walk(resources)].filter(definesRemoteNode);
  if (definitions.length === 0) return { cib, problems: [] };
  const remedy = `upgrade Pacemaker on ${oldNodes.join(', ')}`;
  if ([...readRemoteStates(cib).values()].some(({ incarnation }) => incarnation !== undefined)) {
    const problem = `a release without remote nodes cannot run their connections, guests or bundles: ${remedy}`;
    return { cib: addBans(cib, oldNodes), problems: [problem] };
  }
  return {
    cib: removeRemoteNodes(cib) ?? cib,
    problems: definitions.map(xml => `${describe(xml)} is not used until all nodes support it: ${remedy}`),
  };
}

/** The cluster nodes whose last join was without the feature. */
const listOldNodes = (cib: XmlElement): readonly string[] =>
  (sectionOf(cib, 'status')?.children ?? [])
    .filter(state => attribute(state, 'incarnation') !== undefined && !isRemoteState(state))
    .filter(state => !hasRemoteFeature(attribute(state, 'features')))
    .map(state => attribute(state, 'uname') ?? '');

const definesRemoteNode = (xml: XmlElement): boolean =>
  (xml.name === 'primitive' && isRemoteAgent(xml)) || isGuestOption(xml) || isBundleWithResource(xml);

function describe(xml: XmlElement): string {
  if (isGuestOption(xml)) return `the guest node ${attribute(xml, 'value')}`;
  return `the ${xml.name === 'bundle' ? 'bundle' : 'remote node'} ${idOf(xml)}`;
}

const CONTAINERS: ReadonlySet<string> = new Set(['group', 'clone', 'master']);

/** A virtual machine stays as a plain resource. Constraints with a removed resource have no effect. */
function removeRemoteNodes(xml: XmlElement): XmlElement | undefined {
  if (xml.name === 'node_state') return isRemoteState(xml) ? undefined : xml;
  if (definesRemoteNode(xml)) return undefined;
  const children = xml.children.flatMap(child => removeRemoteNodes(child) ?? []);
  if (children.length === xml.children.length && children.every((child, i) => child === xml.children[i]))
    return xml;
  const isEmpty =
    CONTAINERS.has(xml.name) && !children.some(({ name }) => name === 'primitive' || CONTAINERS.has(name));
  return isEmpty ? undefined : withChildren(xml, children);
}

function addBans(cib: XmlElement, nodes: readonly string[]): XmlElement {
  const bans = [...walk(sectionOf(cib, 'resources') ?? cib)].flatMap(listBannedResources).flatMap(rsc =>
    nodes.map(node =>
      element('rsc_location', {
        id: `old-release-${rsc}-on-${node}`,
        rsc,
        node,
        score: '-INFINITY',
        'resource-discovery': 'never',
      }),
    ),
  );
  const addTo = (xml: XmlElement): XmlElement => {
    if (xml.name === 'constraints') return withChildren(xml, [...xml.children, ...bans]);
    return xml === cib || xml.name === 'configuration' ? withChildren(xml, xml.children.map(addTo)) : xml;
  };
  return addTo(cib);
}

/** The connection of a guest node has the name of that node, and takes its virtual machine with it. */
function listBannedResources(xml: XmlElement): readonly string[] {
  if (!definesRemoteNode(xml)) return [];
  return [(isGuestOption(xml) ? attribute(xml, 'value') : idOf(xml)) ?? ''];
}
