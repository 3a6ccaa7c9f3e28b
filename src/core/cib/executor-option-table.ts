/** Reads the options for the executor from a CIB. A primitive inherits them as it does all meta-attributes, except those of the URL check. */

import { memoize } from '../base/memoize.ts';
import { earliest, type Instant } from '../base/time.ts';
import {
  EMPTY_OPTION_TABLE,
  EXECUTOR_OPTION_NAMES,
  type ExecutorOptions,
  type ExecutorOptionTable,
  formatBundleKey,
  isAnyOptionOn,
  readExecutorOptions,
} from '../model/executor-options.ts';
import { findBundleId } from '../model/names.ts';
import { attribute, idOf, walk, type XmlElement } from '../xml/element.ts';
import { idIndexOf } from './id-index.ts';
import { addNvpairs } from './nvpairs.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

export interface ConfiguredOptions {
  readonly table: ExecutorOptionTable;
  /** When a rule can change the table. */
  readonly nextChange: Instant | undefined;
}

const NAMES: ReadonlySet<string | undefined> = new Set(EXECUTOR_OPTION_NAMES);
const PARENTS: ReadonlySet<string> = new Set(['group', 'clone', 'master', 'bundle']);

const hasOption = memoize((xml: XmlElement): boolean =>
  [...walk(xml)].some(part => part.name === 'nvpair' && NAMES.has(attribute(part, 'name'))),
);

export function readOptionTable(cib: XmlElement, time: RuleContext): ConfiguredOptions {
  const tops = sectionOf(cib, 'resources')?.children ?? [];
  const defaults = sectionOf(cib, 'rsc_defaults');
  const outermost = defaults === undefined ? [] : [defaults];
  if (![...outermost, ...tops].some(hasOption)) return { table: EMPTY_OPTION_TABLE, nextChange: undefined };
  const ids = idIndexOf(cib);
  const options = new Map<string, ExecutorOptions>();
  let nextChange: Instant | undefined;
  const read = (xml: XmlElement, ancestors: readonly XmlElement[]): ExecutorOptions => {
    const reference = attribute(xml, 'template');
    const template = reference === undefined ? undefined : ids.get(reference);
    const own =
      template === undefined ? xml : { ...template, children: [...template.children, ...xml.children] };
    const context = { ...time, ...describeAgent(own) };
    const meta = new Map<string, string>();
    const addMeta = (source: XmlElement): void => {
      nextChange = earliest(
        nextChange,
        addNvpairs(meta, source, { setName: 'meta_attributes', context, ids }),
      );
    };
    addMeta(own);
    const ownMeta = new Map(xml.name === 'primitive' ? meta : []);
    for (const ancestor of ancestors) addMeta(ancestor);
    return readExecutorOptions(meta, { ownMeta, agent: context.agent });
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

function describeAgent(xml: XmlElement): Pick<RuleContext, 'agent'> {
  const [standard, provider, type] = ['class', 'provider', 'type'].map(name => attribute(xml, name));
  if (standard === undefined || type === undefined) return {};
  return { agent: { standard, type, ...(provider !== undefined && { provider }) } };
}
