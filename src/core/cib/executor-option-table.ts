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
  isAnyOptionOn,
  readExecutorOptions,
} from '../model/executor-options.ts';
import { findBundleId } from '../model/names.ts';
import { attribute, idOf, walk, type XmlElement } from '../xml/element.ts';
import { idIndexOf } from './id-index.ts';
import { readAgent, readResourceMeta } from './resource-meta.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

export interface ConfiguredOptions {
  readonly table: ExecutorOptionTable;
  /** When a rule can change the table. */
  readonly nextChange: Instant | undefined;
}

const NAMES: ReadonlySet<string | undefined> = new Set(EXECUTOR_OPTION_NAMES);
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
  let nextChange: Instant | undefined;
  const read = (xml: XmlElement, ancestors: readonly XmlElement[]): ExecutorOptions => {
    const resource = readResourceMeta(xml, ancestors, { ids, time });
    nextChange = earliest(nextChange, resource.nextChange);
    const { meta, ownMeta, agent } = resource;
    return readExecutorOptions(meta, xml.name === 'primitive' ? { ownMeta, agent } : {});
  };
  const visit = (xml: XmlElement, ancestors: readonly XmlElement[]): void => {
    if (xml.name === 'primitive') options.set(idOf(xml) ?? '', read(xml, ancestors));
    if (xml.name === 'bundle') options.set(formatBundleKey(idOf(xml)), read(xml, ancestors));
    if (PARENTS.has(xml.name)) for (const part of xml.children) visit(part, [xml, ...ancestors]);
  };
  for (const top of tops) visit(top, outermost);
  // Without an entry, a primitive that is named like a part of a bundle would get the options of that bundle.
  const entries = [...options].filter(
    ([id, value]) => isAnyOptionOn(value) || options.has(formatBundleKey(findBundleId(id))),
  );
  return { table: entries.length === 0 ? EMPTY_OPTION_TABLE : Object.fromEntries(entries), nextChange };
}
