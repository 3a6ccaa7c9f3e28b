import { readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { REMOTE_KEY_FILE } from '../../core/model/node-paths.ts';
import { BlockingQueue, diskOf, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { TlsSetupError } from './gnutls.ts';

/** TLS has two bytes for the length of a shared key. */
const MAX_KEY_BYTES = 65_535;
const MAX_CERTIFICATE_BYTES = 16 * 1024 * 1024;
const PATIENCE_MS = 1000;
const TIMEOUT_MS = 10_000;

export interface SecretFile {
  readonly path: string;
  readonly content: Buffer;
}

export type TlsSettings = { readonly priorities: string } & (
  | { readonly kind: 'shared-key'; readonly key: SecretFile }
  | {
      readonly kind: 'certificate';
      readonly authorities: SecretFile;
      readonly certificate: SecretFile;
      readonly key: SecretFile;
      readonly revocations: SecretFile | undefined;
    }
);

export const usesCertificates = (
  environment: NodeJS.ProcessEnv,
): environment is NodeJS.ProcessEnv & Record<`PCMK_${'ca' | 'cert' | 'key'}_file`, string> =>
  Boolean(environment.PCMK_ca_file && environment.PCMK_cert_file && environment.PCMK_key_file);

/** Reads the files again, so that a new key needs no restart. Rejects with a `TlsSetupError` that names the file. */
export async function readTlsSettings(environment: NodeJS.ProcessEnv): Promise<TlsSettings> {
  const { PCMK_crl_file, PCMK_tls_priorities } = environment;
  if (usesCertificates(environment)) {
    const { PCMK_ca_file, PCMK_cert_file, PCMK_key_file } = environment;
    const read = (path: string, subject: string) => readSecretFile(path, subject, MAX_CERTIFICATE_BYTES);
    return {
      kind: 'certificate',
      priorities: PCMK_tls_priorities || 'NORMAL',
      authorities: await read(PCMK_ca_file, 'the certificate authority'),
      certificate: await read(PCMK_cert_file, 'the certificate'),
      key: await read(PCMK_key_file, 'the private key'),
      revocations: PCMK_crl_file ? await read(PCMK_crl_file, 'the revocation list') : undefined,
    };
  }
  return {
    kind: 'shared-key',
    // Pacemaker offers no ECDHE. Where the system's policy forbids finite-field DH, only plain PSK connects to it.
    priorities: `${PCMK_tls_priorities || 'NORMAL:+ECDHE-PSK'}:+DHE-PSK:+PSK`,
    key: await readSecretFile(environment.PCMK_authkey_location || REMOTE_KEY_FILE, 'the key', MAX_KEY_BYTES),
  };
}

/** The settings to check if the peer ends the connection before its first message. */
export const formatAuthenticationAdvice = (settings: TlsSettings): string =>
  settings.kind === 'shared-key'
    ? `check that both hosts have the same key in ${settings.key.path}`
    : `check the certificate ${settings.certificate.path} and the authority ${settings.authorities.path} on both hosts`;

const disk = new BlockingQueue();
const reads = new SharedReads<SecretFile>();
const lastFiles = new Map<string, SecretFile>();

/** With a stalled disk, the content of the last read: a remote node that cannot be connected is fenced. */
async function readSecretFile(path: string, subject: string, maxBytes: number): Promise<SecretFile> {
  const reading = reads.read(path, () =>
    disk.run(() => readFromDisk(path, subject, maxBytes), diskOf(dirname(path))),
  );
  reading.then(
    file => lastFiles.set(path, file),
    () => lastFiles.delete(path),
  );
  const file =
    (await waitAtMost(reading, lastFiles.has(path) ? PATIENCE_MS : TIMEOUT_MS)) ?? lastFiles.get(path);
  if (file === undefined) throw new TlsSetupError(`cannot read ${subject} ${path}: its disk does not answer`);
  return file;
}

async function readFromDisk(path: string, subject: string, maxBytes: number): Promise<SecretFile> {
  let problem: string;
  try {
    const status = await stat(path);
    if (!status.isFile()) problem = 'it is not a regular file';
    else if (status.size === 0) problem = 'the file is empty';
    else if (status.size > maxBytes) problem = `the file has more than ${maxBytes} bytes`;
    else return { path, content: await readFile(path) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    problem =
      code === 'ENOENT' ? 'the file does not exist' : code === 'EACCES' ? 'permission denied' : message;
  }
  throw new TlsSetupError(`cannot read ${subject} ${path}: ${problem}`);
}
