/**
 * A family consists of the resources that a group, clone, bundle, container, ordering or colocation connects, directly or
 * through others. Scores, roles and kinds of constraints do not matter: an optional one connects, too.
 */
import { memoize } from '../base/memoize.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../xml/element.ts';

const RESOURCE_ELEMENTS: ReadonlySet<string> = new Set(['primitive', 'group', 'clone', 'master', 'bundle']);
/** Meta-attributes whose value is the id of another resource. */
const LINKING_ATTRIBUTES: ReadonlySet<string> = new Set(['container', 'remote-node']);
const CONSTRAINT_ENDS = ['first', 'then', 'rsc', 'with-rsc'];
/** The ids of the addresses, containers and connections of a bundle start with its id. */
const REPLICA_SUFFIX = /-(?:ip-[\d._a-f]+|(?:docker-|podman-|rkt-)?\d+)$/i;
/** The constraints of deleted resources are unknown, so they are one family. No XML id has this form. */
const DELETED = '#deleted';

export class Families {
  /** A forest: the root of an id names its family. */
  readonly #parents = new Map<string, string>();
  /** The resources of each tag and template. */
  readonly #members = new Map<string, Set<string>>();
  readonly #bundles = new Set<string>();

  /** Resources are connected if they are so in any of these `configuration` elements. */
  constructor(configurations: readonly XmlElement[]) {
    for (const configuration of configurations) this.#addResources(configuration);
    for (const configuration of configurations) {
      for (const constraint of child(configuration, 'constraints')?.children ?? []) {
        if (constraint.name === 'rsc_order' || constraint.name === 'rsc_colocation')
          this.#connect(this.expand(listConstraintIds(constraint)));
      }
    }
  }

  /** The same text for all resources of a family. `resource` can be an instance or a part of a bundle. */
  of(resource: string): string {
    const id = stripInstanceNumber(resource);
    if (this.#parents.has(id)) return this.#findRoot(id);
    const bundle = id.replace(REPLICA_SUFFIX, '');
    return this.#bundles.has(bundle) ? this.#findRoot(bundle) : DELETED;
  }

  has(resource: string): boolean {
    return this.of(resource) !== DELETED;
  }

  /** Replaces tags and templates by their resources. */
  expand(ids: readonly string[]): readonly string[] {
    const expanded = new Set(ids);
    // The loop also visits the ids that it adds.
    for (const id of expanded) for (const member of this.#members.get(id) ?? []) expanded.add(member);
    return [...expanded].filter(id => this.has(id));
  }

  #addResources(configuration: XmlElement): void {
    for (const top of listTopResources(configuration)) {
      const ids = listLinkedIds(top, configuration);
      for (const id of ids) if (!this.#parents.has(id)) this.#parents.set(id, id);
      this.#connect(ids);
      if (top.name === 'bundle') this.#bundles.add(idOf(top) ?? '');
      for (const xml of walk(top)) this.#addMember(attribute(xml, 'template'), idOf(xml));
    }
    for (const tag of child(configuration, 'tags')?.children ?? [])
      for (const reference of tag.children) this.#addMember(idOf(tag), idOf(reference));
  }

  #addMember(set: string | undefined, member: string | undefined): void {
    if (set !== undefined && member !== undefined) this.#members.getOrInsert(set, new Set()).add(member);
  }

  #connect(ids: readonly string[]): void {
    const [first, ...others] = ids.map(id => this.of(id));
    if (first === undefined) return;
    for (const other of others) this.#parents.set(other, first);
  }

  #findRoot(id: string): string {
    const path: string[] = [];
    let root = id;
    for (
      let parent = this.#parents.get(id) ?? id;
      parent !== root;
      parent = this.#parents.get(root) ?? root
    ) {
      path.push(root);
      root = parent;
    }
    for (const member of path) this.#parents.set(member, root);
    return root;
  }
}

const createFamilies = memoize((configuration: XmlElement) => new Families([configuration]));

export const readFamilies = (cib: XmlElement): Families => createFamilies(child(cib, 'configuration') ?? cib);

/** References have the id of their target. */
const indexElements = memoize(
  (configuration: XmlElement): ReadonlyMap<string | undefined, XmlElement> =>
    new Map(
      [...walk(configuration)].filter(({ name }) => !name.endsWith('_ref')).map(xml => [idOf(xml), xml]),
    ),
);

/** The element and all below it, with the elements that they refer to by `id-ref` or `template`. */
export function listParts(xml: XmlElement, configuration: XmlElement): readonly XmlElement[] {
  const parts = new Set(walk(xml));
  // The loop also visits the elements that it adds.
  for (const part of parts) {
    const id = attribute(part, 'id-ref') ?? attribute(part, 'template');
    const referenced = id === undefined ? undefined : indexElements(configuration).get(id);
    if (referenced !== undefined) for (const other of walk(referenced)) parts.add(other);
  }
  return [...parts];
}

/** The ids of a resource and its members, of their containers, and of the guest nodes that they provide. */
const listLinkedIds = (top: XmlElement, configuration: XmlElement): readonly string[] =>
  listParts(top, configuration).flatMap(xml => {
    if (RESOURCE_ELEMENTS.has(xml.name)) return idOf(xml) ?? [];
    const isLink = xml.name === 'nvpair' && LINKING_ATTRIBUTES.has(attribute(xml, 'name') ?? '');
    return isLink ? (attribute(xml, 'value') ?? []) : [];
  });

export const listTopResources = (configuration: XmlElement): readonly XmlElement[] =>
  (child(configuration, 'resources')?.children ?? []).filter(({ name }) => RESOURCE_ELEMENTS.has(name));

/** The ids of resources, templates and tags that a constraint names. */
export const listConstraintIds = (constraint: XmlElement): readonly string[] => [
  ...CONSTRAINT_ENDS.flatMap(name => attribute(constraint, name) ?? []),
  ...[...walk(constraint)].flatMap(xml => (xml.name === 'resource_ref' ? (idOf(xml) ?? []) : [])),
];
