/** Checks the values that a user gives to a recipe. */
import { type Failure, failWith, failWithAny } from '../../base/failure.ts';
import { findSimilarName } from '../../base/similar-name.ts';
import { ID, type ParameterType, type Values } from './parameter-types.ts';

export interface TemplateParameter {
  readonly type: ParameterType;
  readonly help: string;
  /** Without a default, the parameter is required, unless it is optional. */
  readonly default?: string;
  readonly isOptional?: true;
  /** Optional parameters that become required with this one. */
  readonly needs?: readonly string[];
  /** Optional parameters that cannot be used with this one. Each reason continues "because". */
  readonly excludes?: Readonly<Record<string, string>>;
  /** The effect of leaving this parameter out. `{name}` stands for a parameter. */
  readonly noteWithoutValue?: string;
}

type Parameters = Readonly<Record<string, TemplateParameter>>;

const ID_PARAMETER: TemplateParameter = { type: ID, help: 'id of the resource', isOptional: true };

export const describeRepetition = (recipe: string, key: string): string =>
  `${recipe} has got ${key} twice, and can use only one value${key === 'ip' ? '; for a further address, run the recipe virtual-ip afterwards' : ''}`;

/** Parses words of the form `NAME=VALUE`. */
export function parseValues(recipe: string, words: readonly string[]): Values | Failure {
  const values = new Map<string, string>();
  for (const word of words) {
    const [key = '', value = ''] = word.split(/=(.*)/s);
    if (values.has(key)) return failWith(describeRepetition(recipe, key));
    values.set(key, value);
  }
  return Object.fromEntries(values);
}

/** Returns the values in the spelling of the agents, with the defaults. */
export function readValues(
  recipe: string,
  ownParameters: Parameters,
  written: Values,
): ReadonlyMap<string, string> | Failure {
  const parameters: Parameters = { id: ID_PARAMETER, ...ownParameters };
  const unknown = Object.keys(written).find(key => !Object.hasOwn(parameters, key));
  if (unknown !== undefined) {
    const similar = findSimilarName(unknown, Object.keys(parameters));
    return failWith(`${recipe} has no parameter ${unknown}${similar ? `; did you mean ${similar}?` : ''}`);
  }

  const { values, mistakes, missing } = readPartialValues(recipe, ownParameters, written);
  const refusal = failWithAny([...mistakes.values()]);
  if (refusal !== undefined) return refusal;
  if (missing.length === 0) return values;
  return failWith(
    `${recipe} needs values for: ${missing.map(key => `${key} (${parameters[key]?.help})`).join(', ')}`,
  );
}

export interface PartialValues {
  /** Only the valid ones. */
  readonly values: ReadonlyMap<string, string>;
  /** The refusal of each wrong value. */
  readonly mistakes: ReadonlyMap<string, string>;
  /** The required parameters without a valid value. */
  readonly missing: readonly string[];
}

/** Also for a form that is not complete yet. */
export function readPartialValues(recipe: string, ownParameters: Parameters, written: Values): PartialValues {
  const parameters: Parameters = { id: ID_PARAMETER, ...ownParameters };
  const texts = dropEmptyValues(parameters, written);
  const values = new Map<string, string>();
  const mistakes = new Map<string, string>();
  const implied: Record<string, string> = {};
  for (const [key, { type, default: preset }] of Object.entries(parameters)) {
    const text = texts[key] ?? implied[key] ?? preset;
    if (text === undefined) continue;
    const value = /\p{Cc}/u.test(text) ? undefined : type.read(text, texts);
    if (value === undefined)
      mistakes.set(
        key,
        type.explain?.(text) ??
          `${recipe} cannot use ${JSON.stringify(text)} for ${key}: expected ${type.expected}, such as ${type.example}`,
      );
    else {
      values.set(key, value);
      Object.assign(implied, type.imply?.(text));
    }
  }

  for (const key of values.keys())
    for (const [other, reason] of Object.entries(parameters[key]?.excludes ?? {}))
      if (values.has(other))
        mistakes.set(key, `${recipe} cannot use ${key} together with ${other}, because ${reason}`);
  return { values, mistakes, missing: listMissing(parameters, values) };
}

/** A script passes `nic=$NIC` also without a value. An empty id is a mistake, which would drop a constraint. */
const dropEmptyValues = (parameters: Parameters, written: Values): Values =>
  Object.fromEntries(
    Object.entries(written)
      .map(([key, text]) => [key, text.trim()] as const)
      .filter(([key, text]) => text !== '' || !parameters[key]?.isOptional || parameters[key].type === ID),
  );

function listMissing(parameters: Parameters, values: ReadonlyMap<string, string>): readonly string[] {
  const needed = [...values.keys()].flatMap(key => parameters[key]?.needs ?? []);
  return Object.entries(parameters)
    .filter(([key, { isOptional }]) => (!isOptional || needed.includes(key)) && !values.has(key))
    .map(([key]) => key);
}
