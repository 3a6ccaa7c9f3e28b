import { memoize } from '../base/memoize.ts';
import type { XmlElement } from './element.ts';

/** Approximate length of the element's XML text. After a small change it is computed again only on the changed path. */
export const estimateLength = (element: XmlElement): number =>
  element.children.length === 0 ? lengthOfTags(element) : measureBranch(element).length;

/** Number of levels of elements, computed in the same way. */
export const countLevels = (element: XmlElement): number =>
  element.children.length === 0 ? 1 : measureBranch(element).levels;

const measureBranch = memoize((element: XmlElement): { readonly length: number; readonly levels: number } => {
  let length = lengthOfTags(element) + element.name.length + 3;
  let levels = 0;
  for (const child of element.children) {
    length += estimateLength(child);
    levels = Math.max(levels, countLevels(child));
  }
  return { length, levels: levels + 1 };
});

function lengthOfTags({ name, attributes, text }: XmlElement): number {
  let length = name.length + 3 + (text?.length ?? 0);
  for (const part of attributes) length += part.length + 2;
  return length;
}
