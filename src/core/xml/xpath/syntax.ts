/** Thrown for errors in an expression; `select` returns them as a result. */
export class XPathError extends Error {}

/** The expression may be valid and have matches, but it is beyond a limit or uses a part of XPath that is not supported. */
export class XPathLimitError extends XPathError {}

/** Syntax tree of an XPath 1.0 expression. */
export type Expression =
  | { readonly kind: 'literal'; readonly value: string | number }
  | {
      readonly kind: 'binary';
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
    }
  | { readonly kind: 'negate'; readonly of: Expression }
  | { readonly kind: 'call'; readonly name: string; readonly parameters: readonly Expression[] }
  | { readonly kind: 'path'; readonly from: PathStart; readonly steps: readonly Step[] };

export type BinaryOperator =
  'or' | 'and' | '=' | '!=' | '<' | '<=' | '>' | '>=' | '+' | '-' | '*' | 'div' | 'mod' | '|';

/** Start of a path: the root, the context node, or the nodes selected by an expression. */
export type PathStart =
  | { readonly kind: 'root' }
  | { readonly kind: 'context' }
  | {
      readonly kind: 'filter';
      readonly expression: Expression;
      readonly predicates: readonly Expression[];
    };

export interface Step {
  readonly axis: Axis;
  readonly test: NodeTest;
  readonly predicates: readonly Expression[];
}

export const AXES = [
  'child',
  'descendant',
  'descendant-or-self',
  'self',
  'parent',
  'ancestor',
  'ancestor-or-self',
  'following-sibling',
  'preceding-sibling',
  'attribute',
] as const;

export type Axis = (typeof AXES)[number];

export type NodeTest =
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'any-name' }
  | { readonly kind: 'node' }
  | { readonly kind: 'comment' }
  | { readonly kind: 'text' };
