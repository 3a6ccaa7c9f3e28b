/** `IPaddr2` finds its link by a route. A link that is down has none, so the stop succeeds and leaves the address. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Log } from '../log.ts';
import { countBits, readNetwork } from './host-objects.ts';

const TIMEOUT_MS = 2000;

/** `keys`: see `HostObject`. A failure is only logged: the address then stays a part of its service. */
export async function deleteAddresses(keys: readonly string[], log: Log['write']): Promise<void> {
  for (const { key, name, link, mask } of readNetwork().addresses) {
    if (!keys.includes(key) || link === undefined || mask === undefined) continue;
    const words = ['address', 'delete', `${name}/${countBits(mask)}`, 'dev', link];
    await promisify(execFile)('ip', words, { timeout: TIMEOUT_MS }).then(
      () => log('notice', `has deleted the ${key}`),
      (error: Error) => log('warning', `cannot delete the ${key}: ${error.message.trim()}`),
    );
  }
}
