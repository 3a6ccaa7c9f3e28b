/**
 * A new copy travels as one request of HTTP, from the primary to the node that needs it. The end of its chunked body shows that the backup
 * has succeeded. TLS with the key of the database admits only its nodes, in both directions.
 */
import type { SecureContextOptions } from 'node:tls';

export const TLS_OPTIONS: SecureContextOptions = {
  ciphers: 'ECDHE-PSK-CHACHA20-POLY1305',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
};

/** The GTID state of the primary. */
export const STATE_HEADER = 'pacemaker-state';
/** The size of its data, without the binary log. */
export const BYTES_HEADER = 'pacemaker-bytes';
/** A trailer, with the reason if the backup has failed. */
export const ERROR_TRAILER = 'pacemaker-error';

/** A state has 30 bytes for each promotion. */
export const MAX_HEADER_BYTES = 2 ** 20;
export const KEEPALIVE_MS = 10_000;
