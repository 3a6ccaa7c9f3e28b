/**
 * Values of resource parameters that are not in the CIB, which many users can read. The CIB has `lrm://` instead, and the
 * value is in a file of this host that only root can read: `FOLDER/RESOURCE/PARAMETER`. Its digest is in `PARAMETER.sign`.
 * Folder and format are those of Pacemaker.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { md5Of } from '../../core/cib/digest.ts';

/** The value in the CIB of a parameter whose value is in the store. */
export const SECRET_MARK = 'lrm://';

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

export type ResolvedParameters =
  | { readonly ok: true; readonly parameters: Parameters }
  | { readonly ok: false; readonly error: string };

export class SecretStore {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  pathOf({ resource, parameter }: SecretName): string {
    return join(this.folder, resource, parameter);
  }

  read(name: SecretName): SecretReading {
    const path = this.pathOf(name);
    const value = isFileName(name.resource) && isFileName(name.parameter) ? readLine(path) : undefined;
    if (value === undefined) return { ok: false, problem: 'missing', message: `${path} cannot be read` };
    const digest = readLine(`${path}.sign`);
    if (digest === undefined)
      return { ok: false, problem: 'no-digest', message: `${path}.sign cannot be read` };
    return digest.toLowerCase() === md5Of(value)
      ? { ok: true, value }
      : { ok: false, problem: 'wrong-digest', message: `${path} does not fit its digest` };
  }

  write(name: SecretName, value: string): void {
    const path = this.pathOf(name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, `${value}\n`, { mode: 0o600 });
    writeFileSync(`${path}.sign`, `${md5Of(value)}\n`, { mode: 0o600 });
  }

  delete(name: SecretName): void {
    const path = this.pathOf(name);
    rmSync(path, { force: true });
    rmSync(`${path}.sign`, { force: true });
  }

  /** Replaces each `lrm://` by the value in the store. Instances of a clone (`db:0`) can share the values of `db`. */
  resolve(resource: string, parameters: Parameters): ResolvedParameters {
    const secrets = Object.entries(parameters).filter(([, value]) => value === SECRET_MARK);
    if (secrets.length === 0) return { ok: true, parameters };
    const values: Record<string, string> = { ...parameters };
    for (const [parameter] of secrets) {
      const reading = this.read({ resource, parameter });
      const shared = reading.ok ? reading : this.read({ resource: resource.replace(/:\d+$/, ''), parameter });
      if (!shared.ok)
        return {
          ok: false,
          error: `Secret value of parameter ${parameter} is not available: ${shared.message}`,
        };
      values[parameter] = shared.value;
    }
    return { ok: true, parameters: values };
  }
}

/** Names from the CIB must not lead to other folders. */
const isFileName = (name: string): boolean => !name.includes('/') && name !== '..' && name !== '.';

function readLine(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trimEnd();
  } catch {
    return undefined;
  }
}
