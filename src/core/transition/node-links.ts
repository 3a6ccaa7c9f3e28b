/** The links between resources of different families through their nodes: node attributes and capacity. */
import { attribute, child, idOf, type XmlElement } from '../xml/element.ts';
import { type Families, listConstraintIds, listParts, listTopResources } from './families.ts';

/** Stands for all attributes that start with it. */
const HEALTH = '#health';
/** Stands for all families. */
const ALL = '#all';

/** The attributes of agents whose id and parameters do not show the name. */
const DEFAULT_ATTRIBUTES: readonly (readonly [agent: RegExp, attribute: RegExp])[] = [
  [/^pingd?$/, /^pingd$/],
  [/^(?:Health|SysInfo$|storage-mon$)/, /^#health/],
  [/^SysInfo$/, /^(?:arch|os|free_swap|ram_\w+|cpu_\w+|\w+_free)$/],
];

export class NodeLinks {
  /** The attributes that rules and colocations read, by family. */
  readonly #readers = new Map<string, Set<string>>();
  /** The families with a utilization, if the placement strategy counts it. */
  readonly #sized = new Set<string>();
  /** Each primitive with its template, by id. */
  readonly #primitives = new Map<string, readonly XmlElement[]>();

  constructor(configurations: readonly XmlElement[], families: Families) {
    for (const configuration of configurations) {
      this.#addResources(configuration, families);
      this.#addConstraints(configuration, families);
      for (const name of ['rsc_defaults', 'op_defaults']) {
        const defaults = child(configuration, name);
        if (defaults !== undefined) this.#addReaders([ALL], listParts(defaults, configuration));
      }
      if (isOptionChanged(configuration, 'node-health-strategy', 'none')) this.#addReader(ALL, HEALTH);
    }
  }

  usesCapacity(family: string): boolean {
    return this.#sized.has(family);
  }

  listReadAttributes(family: string): readonly string[] {
    return [...(this.#readers.get(family) ?? []), ...(this.#readers.get(ALL) ?? [])];
  }

  /**
   * The attributes, of those that are read, that the agent of a primitive may set. Metadata does not list them. Agents
   * take the name from a parameter or from the id of the resource: `pgsql-status`, `ethmonitor-eth0`.
   */
  listWrittenAttributes(id: string): readonly string[] {
    const parts = this.#primitives.get(id) ?? [];
    const parameters = parts
      .filter(({ name }) => name === 'instance_attributes')
      .flatMap(({ children }) => children);
    const words = [id, ...parameters.flatMap(pair => attribute(pair, 'value') ?? [])].map(toWords);
    const types = parts.flatMap(xml => attribute(xml, 'type') ?? []);
    const defaults = DEFAULT_ATTRIBUTES.filter(([agent]) => types.some(type => agent.test(type)));
    const names = new Set([...this.#readers.values()].flatMap(names => [...names]));
    return [...names].filter(
      name =>
        words.some(word => toWords(name).includes(word)) ||
        defaults.some(([, pattern]) => pattern.test(name)),
    );
  }

  #addResources(configuration: XmlElement, families: Families): void {
    const countsCapacity = isOptionChanged(configuration, 'placement-strategy', 'default');
    for (const top of listTopResources(configuration)) {
      const family = families.of(idOf(top) ?? '');
      const parts = listParts(top, configuration);
      this.#addReaders([family], parts);
      if (countsCapacity && parts.some(({ name }) => name === 'utilization')) this.#sized.add(family);
      for (const xml of parts) {
        if (xml.name !== 'primitive') continue;
        const id = idOf(xml) ?? '';
        this.#primitives.set(id, [...(this.#primitives.get(id) ?? []), ...listParts(xml, configuration)]);
      }
    }
  }

  #addConstraints(configuration: XmlElement, families: Families): void {
    for (const constraint of child(configuration, 'constraints')?.children ?? []) {
      const readers =
        attribute(constraint, 'rsc-pattern') === undefined
          ? families.expand(listConstraintIds(constraint)).map(id => families.of(id))
          : [ALL];
      this.#addReaders(readers, listParts(constraint, configuration));
    }
  }

  #addReaders(families: readonly string[], parts: readonly XmlElement[]): void {
    const names = parts.flatMap(xml =>
      ['attribute', 'score-attribute', 'node-attribute'].flatMap(name => attribute(xml, name) ?? []),
    );
    // No agent sets `#uname` or `#kind`.
    for (const name of names.filter(name => !name.startsWith('#') || name.startsWith(HEALTH)))
      for (const family of families) this.#addReader(family, name);
  }

  #addReader(family: string, name: string): void {
    this.#readers.getOrInsert(family, new Set()).add(name);
  }
}

/** In this form, a text includes another one only as whole words. */
const toWords = (text: string): string => `-${text.toLowerCase().replaceAll('_', '-')}-`;

/** Whether any set has another value for the cluster option, whatever its rules are. */
function isOptionChanged(configuration: XmlElement, name: string, defaultValue: string): boolean {
  const options = child(configuration, 'crm_config');
  return (options === undefined ? [] : listParts(options, configuration)).some(
    pair => attribute(pair, 'name') === name && attribute(pair, 'value') !== defaultValue,
  );
}
