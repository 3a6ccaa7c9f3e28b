import { hasContent, isCommandLine, listCommandAttributes } from '../../model/command-lines.ts';
import { HIDDEN_VALUE } from '../../model/secrets.ts';
import { attribute, withAttribute, type XmlElement } from '../../xml/element.ts';

/** Hides the command lines of a pair or of a bundle's launcher, and not those of its children. Returns the same element if it has none. */
export function hideOwnCommandLines(element: XmlElement): XmlElement {
  const isCommandPair = element.name === 'nvpair' && isCommandLine(attribute(element, 'name') ?? '');
  const names = isCommandPair ? ['value'] : listCommandAttributes(element.name);
  return names
    .filter(name => hasContent(attribute(element, name) ?? ''))
    .reduce((hidden, name) => withAttribute(hidden, name, HIDDEN_VALUE), element);
}
