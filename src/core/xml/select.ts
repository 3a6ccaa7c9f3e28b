import { COMMENT, idOf, type XmlElement } from './element.ts';
import { evaluate } from './xpath/evaluate.ts';
import { createDocument, type Node, pathOf } from './xpath/node.ts';
import { parseXPath } from './xpath/parse.ts';
import { type Expression, XPathError, XPathLimitError } from './xpath/syntax.ts';
import { isNodes, type Value } from './xpath/value.ts';
import { startWork } from './xpath/work.ts';

/** Indexes of children from the root element down: `[]` is the root itself. */
export type TreePath = readonly number[];

export interface Match {
  /** The selected element, or the element with the selected attribute or text. */
  readonly element: XmlElement;
  readonly path: TreePath;
  readonly attribute?: { readonly name: string; readonly value: string };
  readonly isText?: true;
}

export type Selection =
  | { readonly ok: true; readonly matches: readonly Match[] }
  /** `isBeyondLimit`: the expression may have matches, so the caller must not report that it has none. */
  | { readonly ok: false; readonly message: string; readonly isBeyondLimit?: true };

/**
 * Selects nodes by an XPath 1.0 expression; the matches are in document order. Not supported: variables, namespaces,
 * the axes following and preceding, id() and lang(). An expression with another result than nodes is an error.
 */
export function select(root: XmlElement, xpath: string): Selection {
  try {
    const value = evaluateXPath(root, xpath);
    if (!isNodes(value)) return { ok: false, message: 'the result of the expression is not a set of nodes' };
    return { ok: true, matches: value.flatMap(toMatch) };
  } catch (error) {
    if (error instanceof XPathLimitError) return { ok: false, message: error.message, isBeyondLimit: true };
    if (error instanceof XPathError) return { ok: false, message: error.message };
    // Deeply nested parentheses exhaust the stack, and very long texts cannot be joined.
    if (error instanceof RangeError)
      return { ok: false, message: 'the expression is too complex', isBeyondLimit: true };
    throw error;
  }
}

const MAX_LENGTH = 100_000;

function evaluateXPath(root: XmlElement, xpath: string): Value {
  if (xpath.length > MAX_LENGTH)
    throw new XPathLimitError(`the expression has ${xpath.length} characters; the limit is ${MAX_LENGTH}`);
  startWork();
  return evaluate(parseCached(xpath), { node: createDocument(root), position: 1, size: 1 });
}

/** Parsed expressions: clients and daemons use the same few again and again. */
const expressionCache = new Map<string, Expression>();
const MAX_CACHED_EXPRESSIONS = 500;

function parseCached(xpath: string): Expression {
  const cachedExpression = expressionCache.get(xpath);
  if (cachedExpression !== undefined) return cachedExpression;
  const expression = parseXPath(xpath);
  if (expressionCache.size >= MAX_CACHED_EXPRESSIONS) expressionCache.clear();
  expressionCache.set(xpath, expression);
  return expression;
}

function toMatch(node: Node): readonly Match[] {
  switch (node.kind) {
    case 'document':
      return [{ element: node.root, path: [] }];
    case 'element':
      return [{ element: node.element, path: pathOf(node) }];
    case 'text':
      return [{ element: node.parent.element, path: pathOf(node.parent), isText: true }];
    default: {
      const { name, value, parent } = node;
      return [{ element: parent.element, path: pathOf(parent), attribute: { name, value } }];
    }
  }
}

/** An XPath expression for the element at the path, with the ids of its ancestors. */
export function formatElementPath(root: XmlElement, path: TreePath): string {
  let text = `/${root.name}`;
  let step = root;
  for (const index of path) {
    step = step.children[index] as XmlElement;
    const id = idOf(step);
    const idTest = id === undefined ? '' : `[@id='${id}']`;
    text += step.name === COMMENT ? '/comment()' : `/${step.name}${idTest}`;
  }
  return text;
}
