/**
 * Values of resource parameters that are not in the CIB, which many users can read. The CIB has `lrm://` instead, and the
 * value is in a file of this host that only root can read: `FOLDER/RESOURCE/PARAMETER`. Its digest is in `PARAMETER.sign`.
 * Folder and format are those of Pacemaker.
 */

import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { md5Of } from '../../core/cib/digest.ts';
import { formatMissingSecret, SECRET_MARK } from '../../core/model/secrets.ts';
import { replaceFileSync } from '../replace-file.ts';

interface SecretName {
  readonly resource: string;
  readonly parameter: string;
}

export type SecretReading =
  | { readonly ok: true; readonly value: string }
  | {
      readonly ok: false;
      readonly problem: 'missing' | 'no-digest' | 'wrong-digest';
      readonly message: string;
    };

type Parameters = Readonly<Record<string, string>>;

export type ResolvedParameters = { readonly ok: true; readonly parameters: Parameters } | Failure;

export class SecretStore {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  pathOf({ resource, parameter }: SecretName): string {
    return join(this.folder, resource, parameter);
  }

  read(name: SecretName): SecretReading {
    const [value, digest] = this.#listFiles(name).map(readText);
    return checkSecret(this.pathOf(name), { value, digest });
  }

  async #readInThread(name: SecretName): Promise<SecretReading> {
    const texts: (string | undefined)[] = [];
    for (const path of this.#listFiles(name)) texts.push(await readFile(path, 'utf8').catch(() => undefined));
    const [value, digest] = texts;
    return checkSecret(this.pathOf(name), { value, digest });
  }

  #listFiles(name: SecretName): readonly string[] {
    const path = this.pathOf(name);
    return isFileName(name.resource) && isFileName(name.parameter) ? [path, `${path}.sign`] : [];
  }

  write(name: SecretName, value: string): void {
    const path = this.pathOf(name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    replaceFileSync(path, `${value}\n`);
    // At once: a monitor between the two fails.
    replaceFileSync(`${path}.sign`, `${md5Of(value)}\n`, { flush: false });
  }

  delete(name: SecretName): void {
    const path = this.pathOf(name);
    rmSync(path, { force: true });
    rmSync(`${path}.sign`, { force: true });
  }

  /** Replaces each `lrm://` by the value in the store. Instances of a clone (`db:0`) can share the values of `db`. */
  async resolve(resource: string, parameters: Parameters): Promise<ResolvedParameters> {
    const secrets = Object.entries(parameters).filter(([, value]) => value === SECRET_MARK);
    const values: Record<string, string> = { ...parameters };
    for (const [parameter] of secrets) {
      const reading = await this.#readInThread({ resource, parameter });
      const shared = reading.ok
        ? reading
        : await this.#readInThread({ resource: resource.replace(/:\d+$/, ''), parameter });
      if (!shared.ok) return failWith(formatMissingSecret(parameter, shared.message));
      values[parameter] = shared.value;
    }
    return { ok: true, parameters: values };
  }
}

export const hasSecrets = (parameters: Parameters): boolean =>
  Object.values(parameters).includes(SECRET_MARK);

function checkSecret(
  path: string,
  texts: Readonly<Record<'value' | 'digest', string | undefined>>,
): SecretReading {
  const [text, digest] = [texts.value, texts.digest?.trimEnd().toLowerCase()];
  if (text === undefined) return { ok: false, problem: 'missing', message: `${path} cannot be read` };
  if (digest === undefined)
    return { ok: false, problem: 'no-digest', message: `${path}.sign cannot be read` };

  // The file has one line break after the value. Pacemaker ignores all blanks there, so its files can have more.
  const value = [text.replace(/\n$/, ''), text.trimEnd()].find(candidate => md5Of(candidate) === digest);
  return value !== undefined
    ? { ok: true, value }
    : { ok: false, problem: 'wrong-digest', message: `${path} does not fit its digest` };
}

/** Names from the CIB must not lead to other folders. */
const isFileName = (name: string): boolean => !name.includes('/') && name !== '..' && name !== '.';

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
