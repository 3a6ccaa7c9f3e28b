/**
 * Limits the time of an evaluation. Expressions come from clients, and one such as `//*[//*[//*]]` would visit the elements
 * of a document billions of times.
 */
import { XPathLimitError } from './syntax.ts';

/** Nodes visited, or 64 characters processed: less than a second. */
const MAX_WORK = 5_000_000;

/** One evaluation runs at a time, and none is interrupted. */
let remainingWork = 0;

export const startWork = (): void => {
  remainingWork = MAX_WORK;
};

/** @throws XPathLimitError if the evaluation takes too long. */
export function countWork(nodes: number, characters = 0): void {
  remainingWork -= nodes + characters / 64;
  if (remainingWork < 0) throw new XPathLimitError('the expression takes too long on this document');
}
