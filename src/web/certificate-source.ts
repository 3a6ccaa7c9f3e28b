/** The certificate of the server. It changes when its file is renewed, or when the host gets a new address. */
import { readFile } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { createSecureContext, type SecureContextOptions, type Server } from 'node:tls';
import type { Certificate } from './authority.ts';

const CHECK_INTERVAL_MS = 1000;
const DAY_MS = 86_400_000;

/** Returns the same object as long as the certificate is unchanged. Rejects if there is no usable one. */
export type CertificateSource = () => Promise<Certificate>;

/** `file` contains the certificate and its private key. */
export function watchCertificateFile(file: string): CertificateSource {
  let current: Certificate | undefined;
  return async () => {
    try {
      const pem = await readFile(file, 'utf8');
      if (pem === current?.cert) return current;
      // An empty text would count as a server without a certificate.
      if (pem === '') throw new Error('the file is empty');
      createSecureContext({ cert: pem, key: pem });
      current = { cert: pem, key: pem };
      return current;
    } catch (error) {
      throw new Error(`Cannot use the certificate ${file}: ${(error as Error).message}`);
    }
  };
}

export function listHostNames(): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap(
    list => list?.map(({ address }) => address) ?? [],
  );
  return [hostname(), 'localhost', ...addresses];
}

/** Issues a certificate when the names change, and on each day of the host's clock, which can be set. */
export function issueCertificates(secret: Buffer, listNames: () => readonly string[]): CertificateSource {
  let current: { readonly key: string; readonly certificate: Certificate } | undefined;
  return async () => {
    const names = [...new Set(listNames())];
    const key = [Math.floor(Date.now() / DAY_MS), ...names].join(' ');
    if (key !== current?.key) {
      const { issueCertificate } = await import('./authority.ts');
      current = { key, certificate: await issueCertificate(secret, names) };
    }
    return current.certificate;
  };
}

interface RenewalOptions {
  readonly source: CertificateSource;
  readonly first: Certificate;
  /** The TLS settings of the server. A new certificate would reset them to the defaults of Node.js. */
  readonly settings?: SecureContextOptions;
  readonly reportProblem: (text: string) => void;
}

/** Gives new connections the latest usable certificate. A problem is reported once. */
export function renewCertificate(
  server: Server,
  { source, first, settings, reportProblem }: RenewalOptions,
): void {
  let current = first;
  let lastProblem: string | undefined;
  const check = async (): Promise<void> => {
    try {
      const latest = await source();
      if (latest !== current) server.setSecureContext({ ...latest, ...settings });
      current = latest;
      lastProblem = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastProblem) reportProblem(`${message}; the previous certificate stays in use`);
      lastProblem = message;
    }
    timer.refresh();
  };
  const timer = setTimeout(check, CHECK_INTERVAL_MS).unref();
}
