import { describeError } from '../core/base/failure.ts';
import { type InputText, readInputStream } from './input-file.ts';

/** Trusts the certificate authorities of the host, as curl does. The list inside Node.js counts only on a host without any. */
export async function readUrl(url: string): Promise<InputText> {
  try {
    const { getCACertificates, setDefaultCACertificates } = process.getBuiltinModule('node:tls');
    const authorities = getCACertificates('system');
    if (authorities.length > 0) setDefaultCACertificates(authorities);
    const { ok, body, status, statusText } = await fetch(url);
    if (ok && body !== null) return await readInputStream(body);
    return { ok: false, line: 0, message: `HTTP status ${status} ${statusText}` };
  } catch (error) {
    // The message of `fetch` is the same for all causes.
    const causes = [error, (error as Error).cause].filter(Boolean);
    return { ok: false, line: 0, message: causes.map(describeError).join(': ') };
  }
}
