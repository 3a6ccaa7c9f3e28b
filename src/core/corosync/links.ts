/** The links in corosync.conf: the address `ringN_addr` of each node, and the options in a section `totem.interface`. */
import { readNodes } from './configuration.ts';
import {
  appendSubsection,
  changeSections,
  changeSetting,
  createSection,
  findSections,
  findValue,
  type Section,
} from './document.ts';

/** Corosync supports eight. */
export const MAX_LINKS = 8;

export const listLinks = (document: Section): readonly number[] =>
  [...new Set(readNodes(document).flatMap(({ addresses }) => [...addresses.keys()]))].sort();

/** `ringnumber` is the name of Corosync 2, which is still accepted. */
const isInterfaceOf = (section: Section, link: number): boolean =>
  Number(findValue(section, 'linknumber') ?? findValue(section, 'ringnumber') ?? 0) === link;

const findInterface = (document: Section, link: number): Section | undefined =>
  findSections(document, 'totem.interface').findLast(section => isInterfaceOf(section, link));

export const readLinkOptions = (document: Section, link: number): ReadonlyMap<string, string> =>
  new Map(
    findInterface(document, link)?.items.flatMap(item =>
      item.kind === 'setting' && !/^(?:link|ring)number$/.test(item.key)
        ? [[item.key, item.value] as const]
        : [],
    ),
  );

export interface LinkChange {
  /** The addresses by the index of the node in the result of `readNodes`. */
  readonly addresses: ReadonlyMap<number, string>;
  /** An empty value removes the option. */
  readonly options: ReadonlyMap<string, string>;
}

/** Changes the addresses and options of a link, or adds that link. */
export function changeLink(document: Section, link: number, { addresses, options }: LinkChange): Section {
  const changed = changeSections(document, 'nodelist.node', (node, index) =>
    addresses.has(index) ? changeSetting(node, `ring${link}_addr`, addresses.get(index)) : node,
  );
  const needsSection = findInterface(document, link) === undefined && options.values().some(Boolean);
  const createInterface = (indentation: string): Section =>
    changeSetting(createSection('interface', [], indentation), 'linknumber', String(link));
  const base = changeSections(changed, 'totem', (totem, index) =>
    needsSection && index === 0 ? appendSubsection(totem, 'interface', createInterface) : totem,
  );
  return changeSections(base, 'totem.interface', section =>
    isInterfaceOf(section, link)
      ? [...options].reduce(
          (result, [name, value]) => changeSetting(result, name, value || undefined),
          section,
        )
      : section,
  );
}

/** The other links keep their numbers, and thus their ports. */
export const removeLink = (document: Section, link: number): Section =>
  changeSections(
    changeSections(document, 'nodelist.node', node => changeSetting(node, `ring${link}_addr`, undefined)),
    'totem.interface',
    section => (isInterfaceOf(section, link) ? undefined : section),
  );

const FIRST_PORT = 5405;

export const readLinkPort = (document: Section, link: number): string =>
  readLinkOptions(document, link).get('mcastport') ?? String(FIRST_PORT + link);
