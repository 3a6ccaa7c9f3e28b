/** Translates between one statement of a text and its element, for changes that leave the other statements as they are. */

import { listIds } from '../../core/crm-language/assign-ids.ts';
import { createFormatContext } from '../../core/crm-language/format/format-configuration.ts';
import { formatObject, formatXmlStatement } from '../../core/crm-language/format/format-object.ts';
import { parseConfiguration } from '../../core/crm-language/parse/parse-configuration.ts';
import { element, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';

export const isXmlStatement = (text: string): boolean => /^\s*xml\s/im.test(text);

/** Returns nothing unless the text is exactly one valid statement. */
export function parseStatement(text: string): XmlElement | undefined {
  const { statements, problems } = parseConfiguration(text, { nodes: [] });
  const parsed = problems.length === 0 && statements.length === 1 ? statements[0]?.element : undefined;
  if (parsed?.name !== 'alert' || isXmlStatement(text)) return parsed;

  // The parser numbers the recipients, so these ids are only positions.
  const dropId = (part: XmlElement) =>
    part.name === 'recipient' ? withAttribute(part, 'id', undefined) : part;
  return withChildren(parsed, parsed.children.map(dropId));
}

/** A parsed element has only the ids that its statement names, so the new statement names them all. */
export function formatStatement(parsed: XmlElement, { isXml }: { readonly isXml: boolean }): string {
  const context = { ...createFormatContext(element('cib')), referencedIds: new Set(listIds(parsed)) };
  const [set] = parsed.name.endsWith('_defaults') ? parsed.children : [];
  const options = { layout: 'lines', defaultsKeyword: parsed.name } as const;
  const statement = isXml ? undefined : formatObject(set ?? parsed, context, options);
  return `${statement ?? formatXmlStatement(parsed, context, 'lines')}\n`;
}
