/** The keys and the accounts with which the hosts reach each other. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { USERS_FILE } from '../../../system/ssh/logins.ts';

/** Prints the public key of the account, and creates a pair if there is none. It never replaces a private key. */
const PUBLIC_KEY_SCRIPT = `umask 077; mkdir -p ~/.ssh
for key in ~/.ssh/id_ed25519 ~/.ssh/id_ecdsa ~/.ssh/id_rsa; do [ ! -f $key.pub ] || break; done
[ -f $key.pub ] || key=~/.ssh/id_ed25519
if [ ! -f $key.pub ] && [ -f $key ]; then public=$(ssh-keygen -y -P '' -f $key) && echo "$public" >$key.pub
elif [ ! -f $key.pub ]; then ssh-keygen -q -t ed25519 -N '' -f $key; fi
awk '{ print "authorized_keys", $0 }' $key.pub`;

const HOST_KEYS_SCRIPT = `awk '{ print "host", $1, $2 }' /etc/ssh/ssh_host_*_key.pub`;

/** Appends the lines of its input that the files do not have yet. The last line of a file can lack its end. */
const MERGE_SCRIPT = `umask 077; mkdir -p ~/.ssh && cd ~/.ssh || exit
while read -r file line; do
  grep -qsxF -- "$line" $file || { [ -z "$(tail -c 1 $file)" ] || echo; printf '%s\\n' "$line"; } >>$file || exit
done`;

/** Without `account`, as that of the login. Root must not write to a folder whose owner could redirect it with a link. */
const runAs = (account: string | undefined, script: string): string =>
  `account=${account === undefined ? '$CRM_LOGIN' : quoteForShell(account)}; set -- sh -c ${quoteForShell(script)}
if [ "\${account:-root}" = root ]; then "$@"; else runuser -u "$account" -- "$@"; fi`;

const ACCESS_SCRIPT = `[ "$(id -u)" = 0 ] || { echo "$CRM_LOGIN needs sudo without a password there, and this command needs sudo here" >&2; exit 1; }`;

export const SSH_SCRIPTS = {
  'log-in': () => ({ script: 'true' }),
  'check-access': () => ({ script: ACCESS_SCRIPT, timeoutSeconds: 30 }),
  /** Prints the account of the login; nothing on this host. */
  'read-login': () => ({ script: 'echo "$CRM_LOGIN"' }),
  'provide-key': ({ account }: { account: string }) => ({ script: runAs(account, PUBLIC_KEY_SCRIPT) }),
  'collect-keys': ({ account, usesAgent }: { account: string; usesAgent: boolean }) => ({
    script: runAs(account, `${usesAgent ? '' : PUBLIC_KEY_SCRIPT}\n${HOST_KEYS_SCRIPT}`),
  }),
  /** Without `account`, for a login that has no sudo. */
  'merge-keys': ({ account, lines }: { account?: string; lines: string }) => ({
    script: account === undefined ? MERGE_SCRIPT : runAs(account, MERGE_SCRIPT),
    input: lines,
  }),
  'forward-keys': ({ destination, lines }: { destination: string; lines: string }) => {
    const merge = quoteForShell(`sh -c ${quoteForShell(MERGE_SCRIPT)}`);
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
    script: `file=${USERS_FILE}; mkdir -p "\${file%/*}"
while read -r line; do grep -qsxF -- "$line" $file || printf '%s\\n' "$line" >>$file || exit; done; sync $file`,
    input: `${destinations.join('\n')}\n`,
  }),
};
