import { hasContent, isCommandLine, listCommandAttributes } from '../../model/command-lines.ts';
import { HIDDEN_VALUE, isMasked } from '../../model/secrets.ts';
import { attribute, withAttribute, type XmlElement } from '../../xml/element.ts';

function listCommandPlaces(element: XmlElement): readonly string[] {
  const isCommandPair = element.name === 'nvpair' && isCommandLine(attribute(element, 'name') ?? '');
  return isCommandPair ? ['value'] : listCommandAttributes(element.name);
}

/** Hides the command lines of a pair or of a bundle's launcher, and not those of its children. Returns the same element if it has none. */
export const hideOwnCommandLines = (element: XmlElement): XmlElement =>
  listCommandPlaces(element)
    .filter(name => hasContent(attribute(element, name) ?? ''))
    .reduce((hidden, name) => withAttribute(hidden, name, HIDDEN_VALUE), element);

/** A person has added words to a hidden command line, as in `run_opts="****** --init"`. If that were stored, the hidden ones would be lost. */
export function hasExtendedMask(element: XmlElement, name: string): boolean {
  const value = attribute(element, name) ?? '';
  return value.includes(HIDDEN_VALUE) && !isMasked(value) && listCommandPlaces(element).includes(name);
}
