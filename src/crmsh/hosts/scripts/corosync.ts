/** The running Corosync, and the check and the lock of its configuration. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';

/** A host that joins has no key yet, so the check gets one. */
const CHECK = `command -v corosync >/dev/null || exit 0
folder=$(mktemp -d) && trap 'rm -rf "$folder"' EXIT && cat >"$folder/text" || exit 1
if [ ! -r /etc/corosync/authkey ] && ! grep -Eq '^[[:space:]]*key(file)?[[:space:]]*:' "$folder/text"; then
  head -c 256 /dev/urandom >"$folder/key" && printf '\\ntotem {\\nkeyfile: %s\\n}\\n' "$folder/key" >>"$folder/text"
fi
corosync -t -c "$folder/text" 2>&1`;

const LOCK_FILE = '/run/crm-corosync.lock';

const EXPIRY_SECONDS = 60;

export const STATUS_BUSY = 75;

/** The file has the name of the owner. `flock` protects only the few lines that read and write it. */
const formatLock = (owner: string, action: string): string => `# lock corosync.conf
lock=${LOCK_FILE} owner=${quoteForShell(owner)}
umask 077; exec 9>>"$lock" && flock 9 || exit 1
present=$(cat "$lock")
${action}`;

const TAKE = `age=$(($(date +%s) - $(stat -c %Y "$lock")))
if [ "\${present:-$owner}" != "$owner" ] && [ "\${age#-}" -lt ${EXPIRY_SECONDS} ]; then echo "$present"; exit ${STATUS_BUSY}; fi
echo "$owner" >"$lock"`;

const RENEW = '[ "$present" != "$owner" ] || touch "$lock"';

const RELEASE = '[ "$present" != "$owner" ] || : >"$lock"';

export const COROSYNC_SCRIPTS = {
  'check-corosync': ({ content }: { content: string }) => ({
    script: CHECK,
    input: content,
    timeoutSeconds: 60,
  }),
  'reload-corosync': () => ({ script: 'corosync-cfgtool -R', timeoutSeconds: 120 }),
  'read-votes': () => ({ script: 'corosync-quorumtool -s', timeoutSeconds: 20 }),
  'read-links': () => ({
    script:
      'ip -o addr show || exit\ncorosync-cfgtool -s 2>/dev/null | grep . || ! pidof corosync >/dev/null',
    timeoutSeconds: 30,
  }),
  /** With `STATUS_BUSY`, prints the present owner. */
  lock: ({ verb, owner }: { verb: 'take' | 'renew' | 'release'; owner: string }) => ({
    script: formatLock(owner, { take: TAKE, renew: RENEW, release: RELEASE }[verb]),
    timeoutSeconds: 30,
  }),
};
