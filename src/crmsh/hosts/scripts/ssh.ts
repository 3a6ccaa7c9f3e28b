/** The keys and the accounts with which the hosts reach each other. */

import type { ConnectedHost } from '../../../planning/procedures/setup/actions.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { USERS_FILE } from '../../../system/ssh/logins.ts';
import { callScript, readScript } from './script-files.ts';

/** In the order of preference. A host under a FIPS policy refuses Ed25519, and some others accept nothing else. */
export const KEY_TYPES = ['rsa', 'ecdsa', 'ed25519'] as const;
export type KeyType = (typeof KEY_TYPES)[number];

const formatPublicKey = (type: KeyType | undefined): string => callScript('provide-key', type ?? '');

const HOST_KEYS_SCRIPT = `awk '{ print "host", $1, $2 }' /etc/ssh/ssh_host_*_key.pub`;

/** Without `account`, as that of the login. */
const runAs = (account: string | undefined, script: string): string =>
  callScript('run-as', account ?? '-', script);

const ACCESS_SCRIPT = `[ "$(id -u)" = 0 ] || { echo "$CRM_LOGIN needs sudo without a password there, and this command needs sudo here" >&2; exit 1; }`;

/** A host, and its account for the logins in both directions. */
export type Party = ConnectedHost & { readonly account: string };

export const SSH_SCRIPTS = {
  'log-in': () => ({ script: 'true' }),
  'check-access': () => ({ script: ACCESS_SCRIPT, timeoutSeconds: 30 }),
  /** Prints the account of the login; nothing on this host. */
  'read-login': () => ({ script: 'echo "$CRM_LOGIN"' }),
  'provide-key': ({ account, type }: { account: string; type: KeyType | undefined }) => ({
    script: runAs(account, formatPublicKey(type)),
  }),
  'test-logins': ({ account, targets }: { account: string; targets: readonly Party[] }) => ({
    script: runAs(account, readScript('test-logins')),
    input: targets
      .map(({ account: user, name, addresses }) => `${user} ${name} ${addresses[0] ?? name}\n`)
      .join(''),
    timeoutSeconds: 60 * (targets.length + 1),
  }),
  'collect-keys': ({ account, usesAgent }: { account: string; usesAgent: boolean }) => ({
    script: runAs(account, `${usesAgent ? '' : formatPublicKey(undefined)}\n${HOST_KEYS_SCRIPT}`),
  }),
  /** Without `account`, for a login that has no sudo. */
  'merge-keys': ({ account, lines }: { account?: string; lines: string }) => ({
    script: account === undefined ? readScript('merge-keys') : runAs(account, readScript('merge-keys')),
    input: lines,
  }),
  'forward-keys': ({ destination, lines }: { destination: string; lines: string }) => {
    const merge = quoteForShell(`sh -c ${quoteForShell(readScript('merge-keys'))}`);
    return {
      script: runAs(
        undefined,
        `ssh -oBatchMode=yes -oConnectTimeout=10 -- ${quoteForShell(destination)} ${merge}`,
      ),
      input: lines,
      timeoutSeconds: 30,
    };
  },
  'record-users': ({ destinations }: { destinations: readonly string[] }) => ({
    script: callScript('record-users', USERS_FILE),
    input: `${destinations.join('\n')}\n`,
  }),
};
