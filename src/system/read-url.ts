/** Without `fetch`, which needs executable memory for WebAssembly, and refuses some ports as a browser does. */
import type { IncomingMessage } from 'node:http';
import { describeError } from '../core/base/failure.ts';
import { type InputText, readInputStream } from './input-file.ts';

const REDIRECTIONS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const MAX_REDIRECTIONS = 20;
const CONNECT_TIMEOUT_MS = 10_000;
const MAX_SILENCE_MS = 300_000;

const fail = (message: string): InputText => ({ ok: false, line: 0, message });

export async function readUrl(address: string): Promise<InputText> {
  try {
    let url = new URL(address);
    for (let i = 0; i <= MAX_REDIRECTIONS; i++) {
      const response = await sendRequest(url);
      const { statusCode = 0, statusMessage, headers } = response;
      if (statusCode >= 200 && statusCode < 300 && statusCode !== 204) return await readInputStream(response);
      response.destroy();
      if (!REDIRECTIONS.has(statusCode) || headers.location === undefined)
        return fail(`HTTP status ${statusCode} ${statusMessage}`);
      url = new URL(headers.location, url);
    }
    return fail(`more than ${MAX_REDIRECTIONS} redirections`);
  } catch (error) {
    // A host with several addresses has an error for each.
    const causes: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
    return fail(`fetch failed: ${causes.map(describeError).join(', ')}`);
  }
}

function sendRequest(url: URL): Promise<IncomingMessage> {
  const headers = { accept: '*/*', 'user-agent': 'crm' };
  const options = { agent: false, timeout: CONNECT_TIMEOUT_MS, headers };
  const request =
    url.protocol === 'https:'
      ? process.getBuiltinModule('node:https').get(url, { ...options, ca: listAuthorities() })
      : process.getBuiltinModule('node:http').get(url, options);
  request.setTimeout(MAX_SILENCE_MS, () => request.destroy(new Error('timeout')));
  return new Promise((resolve, reject) => request.on('response', resolve).on('error', reject));
}

/** The certificate authorities of the host, as for curl. The list inside Node.js counts only on a host without any. */
function listAuthorities(): string[] {
  const { getCACertificates } = process.getBuiltinModule('node:tls');
  const authorities = getCACertificates('system');
  return authorities.length > 0 ? authorities : getCACertificates('bundled');
}
