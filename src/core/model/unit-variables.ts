/** A parameter `env-NAME` of a systemd unit becomes the *variable* NAME of its program. */
import { encodeUtf8 } from '../base/text.ts';

export const VARIABLE_PREFIX = 'env-';

/** The pattern for the name of such a parameter. */
export const VARIABLE_PARAMETER = String.raw`${VARIABLE_PREFIX}[A-Za-z_]\w*`;

const WHOLE_PARAMETER = new RegExp(`^${VARIABLE_PARAMETER}$`);

export const isVariableParameter = (name: string): boolean => WHOLE_PARAMETER.test(name);

/** The parameter that a user has probably meant, such as `env-DB_PASS` for `DB-PASS`. */
export const toVariableParameter = (name: string): string =>
  `${VARIABLE_PREFIX}${name
    .replace(/^env[-_.]/i, '')
    .replace(/\W/g, '_')
    .replace(/^(?=\d|$)/, '_')}`;

/** The variables of a timer go to its job. The cluster stops no program with any other kind of unit. */
export const takesVariables = (unit: string): boolean => !/\.(?:mount|socket|path)$/.test(unit);

/** Linux starts no program with a longer `NAME=VALUE`. */
const MAX_VARIABLE_BYTES = 128 * 1024 - 1;

/** Returns why no program can get this value. systemd would reject all variables for it, and write the value into the journal. */
export function findVariableFault(parameter: string, value: string): string | undefined {
  if (/[\0\p{Surrogate}\p{Noncharacter_Code_Point}]/u.test(value))
    return `${parameter} has a character that no variable can hold; encode the value, as with base64`;

  const bytes = encodeUtf8(`${parameter.slice(VARIABLE_PREFIX.length)}=${value}`).length;
  return bytes > MAX_VARIABLE_BYTES
    ? `${parameter} is too long for a variable, which holds 128 KiB`
    : undefined;
}
