/**
 * The top-level resources that a person takes for one service, from the configuration alone.
 *
 * - A group has its address as a member. A clone cannot, so its address is a resource of its own, which a mandatory colocation ties to it.
 * - A *companion* is the watch of a connection, or a gate. It serves no client, so it is no service.
 * - An address that several services share is among the addresses of each. It belongs to none of them more than to the others, so it
 *   is also a service of its own, like an address without any.
 */

import { memoize } from '../base/memoize.ts';
import { isConnectionAgent, nameConnectionAttribute } from '../model/connection-agents.ts';
import { isGateAgent } from '../model/gate-agent.ts';
import { getIpParameter, isServiceAddress } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../xml/element.ts';
import {
  listColocatedTops,
  listConstrainedTops,
  listReadAttributes,
  listResolved,
} from './constraint-subjects.ts';
import { findResourcePart } from './resource-index.ts';
import { readAgent } from './resource-meta.ts';
import { sectionOf } from './sections.ts';

/** All ids of resources are those of top-level ones, and stand for their members, too. */
export interface ServiceParts {
  /** Its main resource. */
  readonly id: string;
  /** The addresses outside the main resource, also the shared addresses. */
  readonly addresses: readonly string[];
  /** The addresses that no other service uses. */
  readonly companions: readonly string[];
  /** The constraints that name only these resources. */
  readonly constraints: readonly string[];
}

/** In the order of the configuration. A fence device counts as a service here. */
export const listServiceParts = (cib: XmlElement): readonly ServiceParts[] => indexServices(cib).services;

/** The service of any resource, member or instance. Absent for an unknown id, and for a companion of no service or of several. */
export const findServiceParts = (cib: XmlElement, id: string): ServiceParts | undefined =>
  indexServices(cib).byTop.get(findTopId(cib, id));

/** The addresses and companions that belong to this service alone. Empty unless the id is that of its main resource. */
export function listOwnParts(cib: XmlElement, id: string): readonly string[] {
  const service = findServiceParts(cib, id);
  if (service?.id !== id) return [];
  return [
    ...service.addresses.filter(address => findServiceParts(cib, address) === service),
    ...service.companions,
  ];
}

/** Also true for a member or an instance of a companion, whether or not any service uses it. */
export const isCompanion = (cib: XmlElement, id: string): boolean =>
  indexServices(cib).companions.has(findTopId(cib, id));

/** The node attributes in which the watches of a top-level resource report. */
export const listWatchAttributes = (cib: XmlElement, top: XmlElement): readonly string[] =>
  listPrimitives(cib, top).flatMap(primitive => {
    const type = primitive.agent?.type;
    return isConnectionAgent(type) ? nameConnectionAttribute(type, readParameters(cib, primitive)) : [];
  });

const getId = (xml: XmlElement | undefined): string => (xml && idOf(xml)) ?? '';

const findTopId = (cib: XmlElement, id: string): string =>
  getId(findResourcePart(cib, stripInstanceNumber(id))?.top);

interface ServiceIndex {
  readonly services: readonly ServiceParts[];
  readonly byTop: ReadonlyMap<string, ServiceParts>;
  readonly companions: ReadonlySet<string>;
}

/** A change of the status keeps the index. */
const indexServices = (cib: XmlElement): ServiceIndex =>
  indexConfiguration(sectionOf(cib, 'configuration') ?? cib);

const indexConfiguration = memoize((configuration: XmlElement): ServiceIndex => {
  const cib: XmlElement = { ...configuration, name: 'cib', children: [configuration] };
  const tops = (sectionOf(cib, 'resources')?.children ?? []).filter(({ name }) => RESOURCE.test(name));
  const kinds = new Map(tops.map(top => [top, classifyTop(cib, top)]));
  const companions = tops.filter(top => kinds.get(top) === 'companion');
  const constraints = (sectionOf(cib, 'constraints')?.children ?? []).map(xml => ({
    xml,
    tops: listConstrainedTops(cib, xml),
  }));

  const { owners, addresses } = assignAddresses(cib, kinds);
  const users = findCompanionUsers(cib, { companions, constraints, owners });
  for (const [companion, [user, secondUser]] of users)
    if (user !== undefined && secondUser === undefined) owners.set(companion, user);

  const companionsByOwner = Map.groupBy(companions, companion => owners.get(companion));
  const constraintsByOwner = Map.groupBy(constraints, constraint => {
    const [owner, ...others] = new Set(constraint.tops.map(top => owners.get(top)));
    return others.length === 0 ? owner : undefined;
  });
  const services = new Map(
    tops
      .filter(top => owners.get(top) === top)
      .map((main): [XmlElement, ServiceParts] => [
        main,
        {
          id: getId(main),
          addresses: (addresses.get(main) ?? []).map(getId),
          companions: (companionsByOwner.get(main) ?? []).map(getId),
          constraints: (constraintsByOwner.get(main) ?? []).map(({ xml }) => getId(xml)),
        },
      ]),
  );

  const byTop = new Map<string, ServiceParts>();
  for (const [top, owner] of owners) {
    const service = services.get(owner);
    if (service !== undefined) byTop.set(getId(top), service);
  }
  return { services: [...services.values()], byTop, companions: new Set(companions.map(getId)) };
});

const RESOURCE = /^(?:primitive|group|clone|master|bundle)$/;

interface Primitive {
  readonly agent: ReturnType<typeof readAgent>;
  /** Its element, and that of its template. */
  readonly sources: readonly XmlElement[];
}

const listPrimitives = (cib: XmlElement, top: XmlElement): readonly Primitive[] =>
  [...walk(top)]
    .filter(({ name }) => name === 'primitive')
    .map(xml => {
      const template = findResourcePart(cib, attribute(xml, 'template'))?.xml;
      return { agent: readAgent(template ?? xml), sources: template ? [xml, template] : [xml] };
    });

/** The first value of each parameter. Rules are left out, because they need a node and a time. */
function readParameters(cib: XmlElement, { sources }: Primitive): ReadonlyMap<string, string> {
  const pairs = sources
    .flatMap(source => childrenNamed(source, 'instance_attributes'))
    .flatMap(set => listResolved(cib, set))
    .filter(({ name }) => name === 'nvpair');
  return new Map(
    pairs.toReversed().map(pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? '']),
  );
}

type TopKind = 'main' | 'address' | 'companion';

function classifyTop(cib: XmlElement, top: XmlElement): TopKind {
  const agents = listPrimitives(cib, top).map(({ agent }) => agent);
  if (top.name === 'bundle' || agents.length === 0) return 'main';
  if (agents.every(agent => agent && isServiceAddress(agent))) return 'address';
  return agents.every(agent => agent && (isGateAgent(agent) || isConnectionAgent(agent.type)))
    ? 'companion'
    : 'main';
}

function append<Key, Item>(lists: Map<Key, Item[]>, key: Key, ...items: readonly Item[]): void {
  lists.getOrInsert(key, []).push(...items);
}

/** `owners` has the main resource of the service of each main resource and address, and `addresses` those of each service. */
function assignAddresses(cib: XmlElement, kinds: ReadonlyMap<XmlElement, TopKind>) {
  const neighbours = new Map<XmlElement, XmlElement[]>();
  for (const constraint of sectionOf(cib, 'constraints')?.children ?? [])
    for (const [dependent, required] of listColocatedTops(cib, constraint)) {
      append(neighbours, dependent, required);
      append(neighbours, required, dependent);
    }
  const listNeighbours = (top: XmlElement, kind: TopKind): readonly XmlElement[] =>
    (neighbours.get(top) ?? []).filter(neighbour => kinds.get(neighbour) === kind);

  const owners = new Map<XmlElement, XmlElement>();
  const addresses = new Map<XmlElement, XmlElement[]>();
  for (const [top, kind] of kinds) {
    if (kind === 'main') owners.set(top, top);
    if (kind !== 'address' || owners.has(top)) continue;

    // A further address can follow the first one.
    const tied = new Set([top]);
    for (const address of tied) for (const further of listNeighbours(address, 'address')) tied.add(further);

    const mains = new Set([...tied].flatMap(address => listNeighbours(address, 'main')));
    const [owner = top] = mains.size === 1 ? mains : [];
    for (const address of tied) owners.set(address, owner);
    for (const main of new Set([owner, ...mains]))
      append(addresses, main, ...[...tied].filter(address => address !== main));
  }
  return { owners, addresses };
}

interface Usage {
  readonly companions: readonly XmlElement[];
  readonly constraints: readonly { readonly xml: XmlElement; readonly tops: readonly XmlElement[] }[];
  readonly owners: ReadonlyMap<XmlElement, XmlElement>;
}

/** A service uses a companion if one constraint names both, if its rule reads the attribute of the watch, or if that watches its address. */
function findCompanionUsers(
  cib: XmlElement,
  { companions, constraints, owners }: Usage,
): ReadonlyMap<XmlElement, ReadonlySet<XmlElement>> {
  const users = new Map(companions.map(companion => [companion, new Set<XmlElement>()]));
  const addUsers = (companion: XmlElement, tops: readonly XmlElement[]): void => {
    for (const owner of tops.flatMap(top => owners.get(top) ?? [])) users.get(companion)?.add(owner);
  };

  const byAttribute = new Map<string, XmlElement[]>();
  const byAddress = new Map<string, XmlElement[]>();
  for (const companion of companions) {
    for (const name of listWatchAttributes(cib, companion)) append(byAttribute, name, companion);
    for (const ip of listIps(cib, companion, ({ type }) => type === 'carrier'))
      append(byAddress, ip, companion);
  }

  for (const { xml, tops } of constraints) {
    const watches = listReadAttributes(cib, xml).flatMap(name => byAttribute.get(name) ?? []);
    for (const companion of [...watches, ...tops.filter(top => users.has(top))]) addUsers(companion, tops);
  }

  // The watch for the address of a primary has no rule: it only reports.
  for (const top of byAddress.size === 0 ? [] : owners.keys())
    for (const watch of listIps(cib, top, isServiceAddress).flatMap(ip => byAddress.get(ip) ?? []))
      addUsers(watch, [top]);
  return users;
}

const listIps = (
  cib: XmlElement,
  top: XmlElement,
  isWanted: (agent: NonNullable<Primitive['agent']>) => boolean,
): readonly string[] =>
  listPrimitives(cib, top).flatMap(primitive => {
    if (primitive.agent === undefined || !isWanted(primitive.agent)) return [];
    const parameters = readParameters(cib, primitive);
    return getIpParameter(parameters) ?? [];
  });
