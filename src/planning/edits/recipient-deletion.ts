/** Deletes one recipient of an alert. The page's text cannot say that: two hidden URLs on one host are equal there. */

import { formatConfiguration } from '../../core/crm-language/format/format-configuration.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { childrenNamed, idOf, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { formatStatement, isXmlStatement, parseStatement } from '../base/statement-elements.ts';

/** The statement of the alert with its other recipients, and with their secrets. Returns nothing if there is no such recipient. */
export function formatWithoutRecipient(
  cib: XmlElement,
  { id, recipientId }: { readonly id: string; readonly recipientId: string },
): string | undefined {
  const alert = listObjects(cib).find(object => object.kind === 'alert' && object.id === id);
  const text = formatConfiguration(cib, { isIncluded: object => object.element === alert?.element });
  const parsed = parseStatement(text);
  if (alert === undefined || parsed === undefined) return undefined;

  const position = childrenNamed(alert.element, 'recipient').findIndex(part => idOf(part) === recipientId);
  const deleted = childrenNamed(parsed, 'recipient')[position];
  const others = parsed.children.filter(part => part !== deleted);
  return deleted && formatStatement(withChildren(parsed, others), { isXml: isXmlStatement(text) });
}
