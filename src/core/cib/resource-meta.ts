/** Reads a resource for a daemon, which has no cluster status: its template, its agent and its meta attributes. */

import { earliest, type Instant } from '../base/time.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { IdIndex } from './id-index.ts';
import { addNvpairs } from './nvpairs.ts';
import type { RuleContext } from './rules/context.ts';

export interface ResourceMeta {
  /** The element with the children of its template before its own. */
  readonly expanded: XmlElement;
  readonly agent: RuleContext['agent'];
  /** The attributes of the element and its template. */
  readonly ownMeta: ReadonlyMap<string, string>;
  /** These include the inherited ones. */
  readonly meta: ReadonlyMap<string, string>;
  /** When a rule can change them. */
  readonly nextChange: Instant | undefined;
}

/** `ancestors`: the parents from the innermost one, and then `rsc_defaults`. */
export function readResourceMeta(
  xml: XmlElement,
  ancestors: readonly XmlElement[],
  { ids, time }: { readonly ids: IdIndex; readonly time: RuleContext },
): ResourceMeta {
  const reference = attribute(xml, 'template');
  const template = reference === undefined ? undefined : ids.get(reference);
  const expanded =
    template === undefined ? xml : { ...template, children: [...template.children, ...xml.children] };

  const agent = readAgent(expanded);
  const options = { setName: 'meta_attributes', context: { ...time, ...(agent && { agent }) }, ids } as const;

  const meta = new Map<string, string>();
  let nextChange = addNvpairs(meta, expanded, options);
  const ownMeta = new Map(meta);
  for (const ancestor of ancestors) nextChange = earliest(nextChange, addNvpairs(meta, ancestor, options));

  return { expanded, agent, ownMeta, meta, nextChange };
}

export function readAgent(xml: XmlElement): RuleContext['agent'] {
  const [standard, provider, type] = ['class', 'provider', 'type'].map(name => attribute(xml, name));
  if (standard === undefined || type === undefined) return undefined;
  return { standard, type, ...(provider !== undefined && { provider }) };
}
