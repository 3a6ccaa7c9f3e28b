import { hash } from 'node:crypto';
import { replaceMd5 } from '../core/cib/digest.ts';

/**
 * Uses the MD5 of OpenSSL for the digests of this thread, unless a FIPS mode forbids it. The tools keep the portable one: with
 * `node:crypto`, `crm_simulate` needs 83 instead of 72 ms of processor time for a small CIB.
 */
export function enableNativeMd5(): void {
  try {
    hash('md5', '');
  } catch {
    return;
  }
  replaceMd5(text => hash('md5', text));
}
