/** Watches when the certificates of this host and of its connected peers expire. */
import { X509Certificate } from 'node:crypto';
import type { CertificateExpiry } from '../../core/messages/executor-remote.ts';
import { describeExpiry } from '../../core/model/certificate-expiry.ts';
import type { Log } from '../log.ts';
import { readTlsSettings, type SecretFile, usesCertificates } from './tls-settings.ts';

const CHECK_INTERVAL_MS = 60_000;
const REPEAT_MS = 24 * 3600 * 1000;

export interface CertificateWatchOptions {
  readonly environment: NodeJS.ProcessEnv;
  readonly log: Pick<Log, 'write'>;
  readonly listPeers: () => readonly CertificateExpiry[];
  /** Called at each check, so that the receiver needs no state. */
  readonly report: (expiries: readonly CertificateExpiry[]) => void;
}

export const formatExpiry = (time: Date): string => time.toISOString().replace('.000', '');

export class CertificateWatch {
  readonly #options: CertificateWatchOptions;
  /** When each warning was last logged. */
  #loggedAt = new Map<string, number>();

  constructor(options: CertificateWatchOptions) {
    this.#options = options;
  }

  start(): void {
    if (!usesCertificates(this.#options.environment)) return;
    void this.check();
    setInterval(() => void this.check(), CHECK_INTERVAL_MS).unref();
  }

  /** Reads the files again, so that a renewal ends the warning. Each warning is logged once a day. */
  async check(now = Date.now()): Promise<void> {
    const { environment, log, listPeers, report } = this.#options;
    if (!usesCertificates(environment)) return;
    const own = await findFirstExpiry(environment);
    const peers = listPeers();
    const subjects = [
      ...(own === undefined ? [] : [{ name: own.path, expiry: own.expiry }]),
      ...peers.map(({ node, expiry }) => ({ name: `of the node ${node}`, expiry })),
    ];
    const previous = this.#loggedAt;
    this.#loggedAt = new Map();
    for (const { name, expiry } of subjects) {
      const description = describeExpiry(expiry, now);
      if (description === undefined) continue;
      const text = `the certificate ${name} ${description}`;
      const last = previous.get(text) ?? Number.NEGATIVE_INFINITY;
      const isDue = Math.abs(now - last) >= REPEAT_MS;
      if (isDue) log.write('warning', text);
      this.#loggedAt.set(text, isDue ? now : last);
    }
    report([...(own === undefined ? [] : [{ expiry: own.expiry }]), ...peers]);
  }
}

/** The first end in the host's chain, or the last one among the authorities: an old authority can stay beside its successor. */
async function findFirstExpiry(
  environment: NodeJS.ProcessEnv,
): Promise<{ readonly path: string; readonly expiry: string } | undefined> {
  try {
    const settings = await readTlsSettings(environment);
    if (settings.kind !== 'certificate') return undefined;
    const { certificate, authorities } = settings;
    const own = Math.min(...readEndTimes(certificate));
    const first = Math.min(own, Math.max(...readEndTimes(authorities)));
    return { path: (first === own ? certificate : authorities).path, expiry: formatExpiry(new Date(first)) };
  } catch {
    // The next connection reports the file that cannot be used.
    return undefined;
  }
}

const readEndTimes = ({ content }: SecretFile): readonly number[] =>
  (content.toString('latin1').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    text => new X509Certificate(text).validToDate.getTime(),
  );
