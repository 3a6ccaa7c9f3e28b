/** A *recipe line* of a file, such as `script application id=shop …`, has the operands of `crm script run`. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import type { Statement, SyntaxProblem } from '../../core/crm-language/parse/statement.ts';
import type { Template } from '../../core/crm-language/recipes/definition.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { TEMPLATES } from '../../core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../core/crm-language/recipes/terminal-recipes.ts';
import { parseValues } from '../../core/crm-language/recipes/values.ts';
import { isVariableKey } from '../../core/crm-language/recipes/variables.ts';
import { quote, quoteIfNeeded } from '../../core/crm-language/words.ts';
import { HIDDEN_VALUE, hideInText, hideValue } from '../../core/model/secrets.ts';

export interface RecipeLine {
  readonly line: number;
  readonly name: string;
  readonly template: Template;
  readonly values: Values;
}

const RECIPES: Readonly<Record<string, Template>> = { ...TEMPLATES, ...TERMINAL_RECIPES };

export const isRecipeLine = ({ words }: Statement): boolean => words[0]?.text.toLowerCase() === 'script';

export function parseRecipeLine({ words, line }: Statement): RecipeLine | SyntaxProblem {
  const [, name = '', ...operands] = words.map(({ text }) => text);
  const template = lookUp(RECIPES, name);
  if (template === undefined)
    return { line, message: `"script" needs the name of a recipe: ${Object.keys(RECIPES).join(', ')}` };

  const word = operands.find(operand => !/^[\w-]+=/.test(operand));
  if (word !== undefined) return { line, word, message: 'expected PARAMETER=VALUE' };

  const values = parseValues(name, operands);
  return isExpectedFailure(values) ? { line, message: values.message } : { line, name, template, values };
}

const listOperands = ({ values }: RecipeLine): readonly string[] =>
  Object.entries(values).map(
    ([key, value]) => `${key}=${quoteIfNeeded(isVariableKey(key) ? HIDDEN_VALUE : hideValue(key, value))}`,
  );

/** The same for two lines that differ only in their layout, in the order of their values, or in a secret. */
export const identifyLine = (recipe: RecipeLine): string =>
  [recipe.name, ...listOperands(recipe).toSorted()].join(' ');

export const formatRunCommand = (recipe: RecipeLine): string =>
  ['crm script run', recipe.name, ...listOperands(recipe)].join(' ');

const formatPlaceholder = (key: string): string => `"${HIDDEN_VALUE}{${key}}"`;

const ASSIGNMENT = /([\w-]+)=(?:"(?:[^"\\]|\\.)*"|[^\s"]+)/g;

/**
 * Each account can read the record. So its statements only name a value with a secret, and the line supplies it.
 * A variable is found by its name: a value such as `true` also stands in other places of the statements.
 */
export function withoutSecrets(text: string, { values }: RecipeLine): string {
  let hidden = text.replace(ASSIGNMENT, (whole, key: string) =>
    isVariableKey(key) ? `${key}=${formatPlaceholder(key)}` : whole,
  );
  for (const [key, written] of Object.entries(values)) {
    const value = written.trim();
    if (isVariableKey(key) || hideValue(key, value) === value) continue;
    for (const spelling of [quote(value), value])
      hidden = hidden.replaceAll(`=${spelling}`, `=${formatPlaceholder(key)}`);
  }
  return hideInText(hidden);
}

export const withSecrets = (text: string, { values }: RecipeLine): string =>
  Object.entries(values).reduce(
    (filled, [key, value]) =>
      filled.replaceAll(formatPlaceholder(key), () => quote(isVariableKey(key) ? value : value.trim())),
    text,
  );
