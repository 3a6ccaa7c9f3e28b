/** Keeps passwords out of logs and exit reasons, which more people can read than the parameters of a resource. */
import { basename } from 'node:path';
import {
  HIDDEN_VALUE,
  hideEmbedded,
  isSecret,
  listSecrets,
} from '../../core/crm-language/format/hidden-values.ts';
import { SECRET_MARK } from '../../system/secrets/secret-store.ts';

type Parameters = Readonly<Record<string, string>>;
export type SecretFilter = (text: string) => string;

/** A shorter value is hidden only as a whole word. */
const MIN_DISTINCT_LENGTH = 6;
const MAX_COMMAND_LENGTH = 80;

/** `resolved` has the values from the store of secrets, where `configured` has `lrm://`. */
export function createSecretFilter(configured: Parameters, resolved: Parameters = configured): SecretFilter {
  return text => {
    if (text === '') return text;
    const patterns = Object.entries(resolved)
      .filter(([name]) => !name.startsWith('CRM_meta_'))
      .flatMap(([name, value]) =>
        configured[name] === SECRET_MARK || isSecret(name) ? [value] : listSecrets(value),
      )
      .filter(value => value.trim() !== '')
      .sort((left, right) => right.length - left.length)
      .map(toPattern);
    // The prefix of an exit reason stays, whatever the password is.
    const pattern = new RegExp(['(ocf-exit-reason:)', ...patterns].join('|'), 'g');
    return hideEmbedded(text.replace(pattern, (_, prefix?: string) => prefix ?? HIDDEN_VALUE));
  };
}

function toPattern(value: string): string {
  const escaped = value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return value.length < MIN_DISTINCT_LENGTH ? `(?<!\\w)${escaped}(?!\\w)` : escaped;
}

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
