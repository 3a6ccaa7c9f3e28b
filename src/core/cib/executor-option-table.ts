/** Reads the options for the executor from a CIB. A primitive inherits them as it does all meta-attributes, except those of the URL check. */

import { memoize } from '../base/memoize.ts';
import { earliest, type Instant } from '../base/time.ts';
import {
  EMPTY_OPTION_TABLE,
  EXECUTOR_OPTION_NAMES,
  type ExecutorOptions,
  type ExecutorOptionTable,
  formatBundleKey,
  hasDefaultOption,
  holdsData,
  isAnyOptionOn,
  isManaged,
  readExecutorOptions,
} from '../model/executor-options.ts';
import { findBundleId } from '../model/names.ts';
import { attribute, idOf, walk, type XmlElement } from '../xml/element.ts';
import { idIndexOf } from './id-index.ts';
import { findNeededVolumes } from './needed-volumes.ts';
import { readAgent, readResourceMeta } from './resource-meta.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

export interface ConfiguredOptions {
  readonly table: ExecutorOptionTable;
  /** When a rule can change the table. */
  readonly nextChange: Instant | undefined;
}

const NAMES: ReadonlySet<string | undefined> = new Set([
  ...EXECUTOR_OPTION_NAMES,
  'is-managed',
  'maintenance',
]);
const PARENTS: ReadonlySet<string> = new Set(['group', 'clone', 'master', 'bundle']);

function turnsOptionOn(xml: XmlElement): boolean {
  if (xml.name === 'nvpair') return NAMES.has(attribute(xml, 'name'));
  const agent = readAgent(xml);
  return agent !== undefined && hasDefaultOption(agent);
}

const hasOption = memoize((xml: XmlElement): boolean => [...walk(xml)].some(turnsOptionOn));

export function readOptionTable(cib: XmlElement, time: RuleContext): ConfiguredOptions {
  const tops = sectionOf(cib, 'resources')?.children ?? [];
  const defaults = sectionOf(cib, 'rsc_defaults');
  const outermost = defaults === undefined ? [] : [defaults];
  if (![...outermost, ...tops].some(hasOption)) return { table: EMPTY_OPTION_TABLE, nextChange: undefined };
  const ids = idIndexOf(cib);
  const options = new Map<string, ExecutorOptions>();
  const unmanaged: string[] = [];
  const dataHolders = new Set<string>();
  let nextChange: Instant | undefined;
  const read = (key: string, xml: XmlElement, ancestors: readonly XmlElement[]): void => {
    const resource = readResourceMeta(xml, ancestors, { ids, time });
    nextChange = earliest(nextChange, resource.nextChange);
    const { meta, ownMeta, agent } = resource;
    options.set(key, readExecutorOptions(meta, xml.name === 'primitive' ? { ownMeta, agent } : {}));
    if (!isManaged(meta)) unmanaged.push(key);
    if (agent !== undefined && holdsData(agent)) dataHolders.add(key);
  };
  const visit = (xml: XmlElement, ancestors: readonly XmlElement[]): void => {
    if (xml.name === 'primitive') read(idOf(xml) ?? '', xml, ancestors);
    if (xml.name === 'bundle') read(formatBundleKey(idOf(xml)), xml, ancestors);
    if (PARENTS.has(xml.name)) for (const part of xml.children) visit(part, [xml, ...ancestors]);
  };
  for (const top of tops) visit(top, outermost);

  // The stop of a file system ends the containers that keep its disk, but no unmanaged one. That file system can be a removed one.
  for (const key of unmanaged) options.set(key, { ...options.get(key), isUnmanaged: true });

  for (const [id, volumes] of findNeededVolumes(cib))
    options.set(id, { ...options.get(id), neededVolumes: volumes.join(' ') });

  // Without an entry, a primitive that is named like a part of a bundle would get the options of that bundle,
  // and a file system with `verify-stop=false` would count as removed.
  const entries = [...options].filter(
    ([id, value]) =>
      isAnyOptionOn(value) || dataHolders.has(id) || options.has(formatBundleKey(findBundleId(id))),
  );
  return { table: entries.length === 0 ? EMPTY_OPTION_TABLE : Object.fromEntries(entries), nextChange };
}
