/** The keys and the accounts with which the hosts reach each other. */

import type { ConnectedHost } from '../../../planning/procedures/setup/actions.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { USERS_FILE } from '../../../system/ssh/logins.ts';

/** In the order of preference. A host under a FIPS policy refuses Ed25519, and some others accept nothing else. */
export const KEY_TYPES = ['rsa', 'ecdsa', 'ed25519'] as const;
export type KeyType = (typeof KEY_TYPES)[number];

/**
 * Playbooks and fence devices name id_ed25519. So an account without keys also gets that one, unless FIPS forbids it, and the key of
 * the newest type is always authorized.
 */
const NEWEST_KEY_SCRIPT = `[ -n "$usable$locked" ] || [ -f ~/.ssh/id_ed25519 ] || ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 2>/dev/null
for newest in ${KEY_TYPES.toReversed().join(' ')}; do [ ! -f ~/.ssh/id_$newest.pub ] || break; done
[ $newest = $type ] || print_key ~/.ssh/id_$newest`;

/**
 * Prints a public key of the account: that of `type`, or else the first that works without a passphrase, or else one for an agent.
 * Creates a missing pair, but none beside a key with a passphrase, whose owner wants no login without it. It never replaces a private key.
 */
const formatPublicKey = (
  type: KeyType | undefined,
): string => `umask 077; mkdir -p ~/.ssh; usable= locked= unused=
for type in ${KEY_TYPES.join(' ')}; do
  key=~/.ssh/id_$type
  if public=$(ssh-keygen -y -P '' -f $key 2>/dev/null); then usable="$usable $type"; [ -f $key.pub ] || echo "$public" >$key.pub
  elif [ ! -f $key.pub ]; then [ -f $key ] || unused="$unused $type"
  elif [ ! -f $key ] || ssh-keygen -y -P '' -f $key 2>&1 | grep -q passphrase; then locked="$locked $type"; fi
done
set -- ${type ?? '$usable $locked $unused'}; type=\${1:?no key in ~/.ssh can be read}
key=~/.ssh/id_$type
[ -f $key ] || [ -f $key.pub ] || [ -n "$locked" ] || ssh-keygen -q -t $type -N '' -f $key
print_key() { [ ! -f "$1.pub" ] || awk '{ print "authorized_keys", $0 }' "$1.pub"; }
print_key $key
${type === undefined ? NEWEST_KEY_SCRIPT : ''}`;

/**
 * Reads lines `USER NAME ADDRESS`, and prints `NAME REASON` for each failed login. Like later commands, it prefers the name. Those can
 * count neither on an agent nor on an open connection. The key of root on a cloud image logs in, but runs another command.
 */
const LOGIN_SCRIPT = `unset SSH_AUTH_SOCK
while read -r user name address; do
  ! getent hosts "$name" >/dev/null || address=$name
  reply=$(timeout 60 ssh -nT -oBatchMode=yes -oConnectTimeout=10 -oControlPath=none -oStrictHostKeyChecking=accept-new -oLogLevel=ERROR -l "$user" -- "$address" echo crm-login 2>&1)
  case $reply in *crm-login*) ;; *) echo "$name $(echo "\${reply:-no answer}" | tr -d '\\r' | grep . | tail -n 1)" ;; esac
done`;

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
    script: runAs(account, LOGIN_SCRIPT),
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
