/** The values `env-NAME` of a recipe. Each becomes the parameter of the same name of its unit, exactly as it is written. */

import { type Failure, failWithAny } from '../../base/failure.ts';
import { isVariableParameter, VARIABLE_PREFIX } from '../../model/unit-variables.ts';
import type { Template } from './definition.ts';
import { TEXT, type Values } from './parameter-types.ts';
import type { TemplateParameter } from './values.ts';

export const isVariableKey = (key: string): boolean => key.startsWith(VARIABLE_PREFIX);

const ANY_VARIABLE: TemplateParameter = {
  type: TEXT,
  help: 'value of the variable NAME for the unit; it is hidden like a password',
  isOptional: true,
};

/** The parameters as the help and the reference list them. */
export const listShownParameters = ({
  parameters,
  takesVariables,
}: Template): readonly (readonly [key: string, parameter: TemplateParameter])[] =>
  Object.entries({ ...parameters, ...(takesVariables && { 'env-NAME': ANY_VARIABLE }) });

/** A recipe without a unit keeps `env-NAME` among the others, where it is an unknown parameter. */
export function splitVariables(
  { takesVariables }: Template,
  written: Values,
): { readonly variables: ReadonlyMap<string, string>; readonly others: Values } {
  const { variables = [], others = [] } = Object.groupBy(Object.entries(written), ([key]) =>
    takesVariables && isVariableKey(key) ? 'variables' : 'others',
  );
  return { variables: new Map(variables), others: Object.fromEntries(others) };
}

/** A refusal never has the value, which can be a secret. */
export const checkVariables = (recipe: string, variables: ReadonlyMap<string, string>): Failure | undefined =>
  failWithAny(
    [...variables].flatMap(([key, value]) => {
      if (!isVariableParameter(key))
        return `${recipe} cannot use ${key}: the name of a variable has letters, digits and "_", and begins with no digit`;
      if (/\p{Cc}/u.test(value))
        return `${recipe} cannot use a line break or another control character in ${key}; leave it out here, and store the value with "cibsecret --whole-input set"`;
      return [];
    }),
  );
