/** The form of a recipe, as data: its values, its mistakes and its conditions. */
import { expectDefined } from '../../../core/base/assert.ts';
import { lookUp } from '../../../core/base/table.ts';
import { listInherent } from '../../../core/crm-language/recipes/conditions.ts';
import type { Recipe, RecipeParameter } from '../../../core/crm-language/recipes/definition.ts';
import { ID, TEXT, type Values } from '../../../core/crm-language/recipes/parameter-types.ts';
import { listNotesWithoutValue, TEMPLATES } from '../../../core/crm-language/recipes/templates.ts';
import { readPartialValues } from '../../../core/crm-language/recipes/values.ts';
import { isVariableKey, splitVariables } from '../../../core/crm-language/recipes/variables.ts';

/** The user's choices and input. */
export interface Entries {
  /** The name of a recipe in the list. */
  readonly kind: string;
  /** The answer to the question of that recipe. */
  readonly isAlternative: boolean;
  /** The texts of the fields. A change of the answer keeps them. */
  readonly typed: Values;
}

export interface ServiceForm {
  readonly name: string;
  readonly recipe: Recipe;
  /** The parameters of the recipe, and `id`. */
  readonly fields: Readonly<Record<string, RecipeParameter>>;
  /** The values for the recipe, always with an `id`. */
  readonly values: Values & { readonly id: string };
  /** By field: a sentence about a wrong or missing value. */
  readonly mistakes: ReadonlyMap<string, string>;
  /** The conditions that matter with these values. */
  readonly conditions: readonly string[];
}

const NAME_FIELD: RecipeParameter = {
  type: ID,
  label: 'Name',
  help: 'name of the service in the cluster',
  isOptional: true,
  isUsual: true,
};

const createVariableField = (key: string): readonly [string, RecipeParameter] => [
  key,
  { type: TEXT, label: key.replace('env-', 'Variable '), help: 'its value for the unit', isOptional: true },
];

export const getRecipe = (name: string): Recipe => expectDefined(lookUp(TEMPLATES, name), `recipe ${name}`);

/** The recipes with an entry in the list of kinds. */
export function listKinds(): readonly (readonly [name: string, recipe: Recipe])[] {
  const alternatives = Object.values(TEMPLATES).map(({ alternative }) => alternative?.recipe);
  return Object.entries(TEMPLATES).filter(([name]) => !alternatives.includes(name));
}

export const isRequired = ({ isOptional, default: preset }: RecipeParameter): boolean =>
  !isOptional && preset === undefined;

export function readForm({ kind, isAlternative, typed }: Entries): ServiceForm {
  const name = (isAlternative ? getRecipe(kind).alternative?.recipe : undefined) ?? kind;
  const recipe = getRecipe(name);
  const variables = [...splitVariables(recipe, typed).variables.keys()].map(createVariableField);
  const fields = { ...recipe.parameters, ...Object.fromEntries(variables), id: NAME_FIELD };

  const given = Object.fromEntries(
    Object.entries(typed)
      .map(([key, text]) => [key, isVariableKey(key) ? text : text.trim()] as const)
      .filter(([key, text]) => Object.hasOwn(fields, key) && text !== ''),
  );
  const values = { id: proposeId(recipe, given) ?? name, ...given };
  const partial = readPartialValues(name, recipe.parameters, values);

  const mistakes = Object.entries(fields).flatMap(([key, { type }]): readonly [string, string][] => {
    // A valid value is a mistake only because another one excludes it.
    const mistake = partial.mistakes.get(key);
    if (mistake !== undefined && partial.values.has(key)) return [[key, mistake]];
    if (mistake !== undefined)
      return [
        [key, type.explain?.(given[key] ?? '') ?? `Expected ${type.expected}, such as ${type.example}`],
      ];
    return partial.missing.includes(key) ? [[key, `Needs a value, such as ${type.example}`]] : [];
  });

  const conditions = listInherent(recipe.conditions, partial.values);
  return { name, recipe, fields, values, mistakes: new Map(mistakes), conditions };
}

/** Words the notes of the filled recipe for a user who has the form, and no shell. */
export function rewordNotes(form: ServiceForm, notes: readonly string[]): readonly string[] {
  const { recipe } = form;
  const { values } = readPartialValues(form.name, recipe.parameters, form.values);
  const forShell = listNotesWithoutValue(recipe, values);
  const forForm = Object.entries(recipe.parameters).flatMap(([key, { noteInForm = [] }]) =>
    values.has(key) ? [] : noteInForm,
  );
  return [...forForm, ...notes.filter(note => !forShell.includes(note))];
}

/** `shop` for the unit `shop.service`. */
function proposeId({ parameters }: Recipe, given: Values): string | undefined {
  const [key = '', parameter] = Object.entries(parameters).find(([, { givesName }]) => givesName) ?? [];
  const value = parameter?.type.read(given[key] ?? '', given) ?? '';
  return ID.read(value.replace(/\.service$/, '').replaceAll('@', '-'), {});
}
