/** Keeps passwords out of logs and exit reasons, which more people can read than the parameters of a resource. */

import { basename } from 'node:path';
import { createMasker, isSecret, listSecretValues, SECRET_MARK } from '../../core/model/secrets.ts';

type Parameters = Readonly<Record<string, string>>;
export type SecretFilter = (text: string) => string;

const MAX_COMMAND_LENGTH = 80;

/** `resolved` has the values from the store of secrets, where `configured` has `lrm://`. */
export function listAgentSecrets(configured: Parameters, resolved: Parameters): readonly string[] {
  const parameters = Object.entries(resolved).filter(([name]) => !name.startsWith('CRM_meta_'));
  return listSecretValues(parameters, name => configured[name] === SECRET_MARK || isSecret(name));
}

export const createSecretFilter =
  (configured: Parameters, resolved: Parameters = configured): SecretFilter =>
  text =>
    text && createMasker({ values: listAgentSecrets(configured, resolved) })(text);

/**
 * An agent can also pass a password that is in no parameter. So only the program, a subcommand or number directly after
 * it, and absolute paths are kept: `mount … /dev/sdb /srv`.
 */
export function abbreviateCommand(name: string, [program = '', ...operands]: readonly string[]): string {
  const words = operands.map((word, i) =>
    /^\/[\w./+-]*$/.test(word) || (i === 0 && /^(?:[a-z][a-z-]*|[\d.]+[smhd]?)$/.test(word)) ? word : '…',
  );
  const text = [/^[\w./+-]+$/.test(program) ? basename(program) : name, ...words]
    .join(' ')
    .replace(/…(?: …)+/g, '…');
  return text.length > MAX_COMMAND_LENGTH ? `${text.slice(0, MAX_COMMAND_LENGTH)}…` : text;
}
