/**
 * Before a change deletes running resources, its client adds a request to the old configuration: a temporary set in each
 * resource concerned. Nothing else is altered, so anybody can take the request back. The write of the change deletes it.
 *
 * 1. A *shield* leaves a resource unmanaged, so that it continues while the deleted resources below it stop.
 * 2. A request is taken back in two steps: first its stops, and the rest when these resources run again.
 * 3. The DC does so if the client does not go on, and ends the shields if the cluster gets other work: `controller/dc/deletions.ts`.
 */
import { memoize } from '../base/memoize.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { updateElementAt } from '../xml/edit.ts';
import {
  attribute,
  child,
  childrenNamed,
  idOf,
  walk,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';
import { md5Of } from './digest.ts';
import { idIndexOf } from './id-index.ts';
import { listMembers } from './restart-request.ts';
import { pathOfSection, sectionOf } from './sections.ts';
import { createTemporarySet, deleteTemporarySet, findOverride, type Override } from './temporary-sets.ts';

/** The lists have ids of primitives and bundles. */
export interface DeletionRequest {
  /** Separates the requests of concurrent changes. */
  readonly key: string;
  readonly stopped: readonly string[];
  readonly shielded: readonly string[];
  /** Further resources that may have actions meanwhile. */
  readonly affected: readonly string[];
}

export interface StoredRequest extends DeletionRequest {
  /** The result of `digestSituation` when the request was made. */
  readonly situation: string;
}

export const DELETION_PREFIX = 'cli-delete-';
const SITUATION_LENGTH = 6;
const SET_ID = new RegExp(`^${DELETION_PREFIX}(\\w+)-([\\da-f]{${SITUATION_LENGTH}})-`);

const listResources = (parent: XmlElement | undefined): readonly XmlElement[] =>
  parent === undefined ? [] : listMembers(parent).flatMap(member => [member, ...listResources(member)]);

const listSets = (resource: XmlElement) =>
  childrenNamed(resource, 'meta_attributes').flatMap(set => {
    const [, key, situation = ''] = SET_ID.exec(idOf(set) ?? '') ?? [];
    return key === undefined ? [] : { key, situation, set, resource: idOf(resource) ?? '' };
  });

/** Also if only a member has one. */
export const hasShield = memoize((resource: XmlElement): boolean =>
  [resource, ...listResources(resource)].flatMap(listSets).some(({ set }) => findOverride(set, 'is-managed')),
);

const readRequests = memoize((resources: XmlElement): readonly StoredRequest[] =>
  [...Map.groupBy(listResources(resources).flatMap(listSets), ({ key }) => key)].map(([key, sets]) => {
    const select = (name: Override) =>
      sets.flatMap(({ set, resource }) => (findOverride(set, name) ? resource : []));
    const [stopped, shielded] = [select('target-role'), select('is-managed')];
    const affected = sets
      .map(({ resource }) => resource)
      .filter(id => !stopped.includes(id) && !shielded.includes(id));
    return { key, situation: sets[0]?.situation ?? '', stopped, shielded, affected };
  }),
);

export function listDeletionRequests(cib: XmlElement): readonly StoredRequest[] {
  const resources = sectionOf(cib, 'resources');
  return resources === undefined ? [] : readRequests(resources);
}

/** A digest of the causes for which a service must stop, but an unmanaged one would not: the quorum, tickets and shutdowns. */
export function digestSituation(cib: XmlElement): string {
  const status = sectionOf(cib, 'status') ?? cib;
  const tickets = (child(status, 'tickets')?.children ?? []).filter(
    ticket => attribute(ticket, 'granted') === 'true' && attribute(ticket, 'standby') !== 'true',
  );
  const shutdowns = status.children
    .flatMap(node => childrenNamed(node, 'transient_attributes').flatMap(sets => [...walk(sets)]))
    .filter(pair => attribute(pair, 'name') === 'shutdown' && attribute(pair, 'value') !== '0');
  const ids = [...tickets, ...shutdowns].map(idOf).sort();
  return md5Of([attribute(cib, 'have-quorum'), ...ids].join()).slice(0, SITUATION_LENGTH);
}

/** Unchanged elements keep their identity. */
function mapResources(cib: XmlElement, change: (resource: XmlElement) => XmlElement): XmlElement {
  const visit = (parent: XmlElement): XmlElement => {
    const members = new Set(listMembers(parent));
    const parts = parent.children.map(part => (members.has(part) ? change(visit(part)) : part));
    return parts.every((part, i) => part === parent.children[i]) ? parent : withChildren(parent, parts);
  };
  const path = pathOfSection(cib, 'resources');
  return path === undefined ? cib : updateElementAt(cib, path, visit);
}

/** Replaces a request with the same key. */
export function addDeletionRequest(
  cib: XmlElement,
  { key, stopped, shielded, affected }: DeletionRequest,
): XmlElement {
  const prefix = `${DELETION_PREFIX}${key}-${digestSituation(cib)}-`;
  const overrides = new Map<string | undefined, Override | undefined>([
    ...affected.map(id => [id, undefined] as const),
    ...shielded.map(id => [id, 'is-managed'] as const),
    ...stopped.map(id => [id, 'target-role'] as const),
  ]);
  return mapResources(withoutDeletionRequests(cib, key), resource => {
    const [id, parts] = [idOf(resource), resource.children];
    if (!overrides.has(id)) return resource;
    const set = createTemporarySet(resource, idIndexOf(cib), {
      id: `${prefix}${id}`,
      name: overrides.get(id),
    });
    // The primitive of a bundle is its last part.
    return withChildren(
      resource,
      parts.toSpliced(parts.at(-1)?.name === 'primitive' ? -1 : parts.length, 0, set),
    );
  });
}

function editSets(
  cib: XmlElement,
  key: string | undefined,
  edit: (resource: XmlElement, set: XmlElement) => XmlElement,
): XmlElement {
  if (listDeletionRequests(cib).length === 0) return cib;
  return mapResources(cib, resource =>
    listSets(resource)
      .flatMap(entry => (entry.key === (key ?? entry.key) ? entry.set : []))
      .reduce(edit, resource),
  );
}

/** Deletes one request, or all. */
export const withoutDeletionRequests = (cib: XmlElement, key?: string): XmlElement =>
  editSets(cib, key, deleteTemporarySet);

/** Ends the stops or the shields of one request, or of all. Their resources then count as affected. */
export const withoutOverrides = (cib: XmlElement, name: Override, key?: string): XmlElement =>
  editSets(cib, key, (resource, set) => {
    const rest = withChildren(
      set,
      set.children.filter(pair => pair !== findOverride(set, name)),
    );
    return withChildren(resource, resource.children.with(resource.children.indexOf(set), rest));
  });

/** The function finds the configured resource for that of an action: also for a part of a bundle, and the connection of a guest. */
export function createOwnerLookup(cib: XmlElement): (resource: string) => string | undefined {
  const owners = new Map<string | undefined, string | undefined>();
  for (const resource of listResources(sectionOf(cib, 'resources'))) {
    owners.set(idOf(resource), idOf(resource));
    for (const pair of childrenNamed(resource, 'meta_attributes').flatMap(set => set.children))
      if (attribute(pair, 'name') === 'remote-node') owners.set(attribute(pair, 'value'), idOf(resource));
  }
  return resource =>
    owners.get(stripInstanceNumber(resource)) ??
    owners.get(resource.replace(/-(?:(?:docker-|podman-|rkt-)?\d+|ip-[\da-f.:]+)$/i, ''));
}
