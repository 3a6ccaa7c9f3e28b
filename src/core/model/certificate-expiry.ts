/** The end of a certificate for Pacemaker Remote. It is checked only when a connection opens, so it must be announced. */

/** Node attribute: when the node's certificate expires (ISO 8601). */
export const CERTIFICATE_EXPIRY = '#certificate-expires';

const WARNING_MS = 30 * 24 * 3600 * 1000;

/** `expires within 30 days, at …` or `has expired at …`; `undefined` before that. Both times are those of the host. */
export function describeExpiry(expiry: string, now: number): string | undefined {
  const remainingMs = Date.parse(expiry) - now;
  if (remainingMs <= 0) return `has expired at ${expiry}`;
  return remainingMs <= WARNING_MS ? `expires within 30 days, at ${expiry}` : undefined;
}
