/** Lets Corosync check the text of a corosync.conf before it is written. */
import { describeFailure, isUnknownResult } from '../../system/ssh/host-command.ts';
import type { Session } from '../shell/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';
import { runOnHosts } from './run-on-hosts.ts';

/** A host that joins has no key yet, so the check gets one. */
const SCRIPT = `command -v corosync >/dev/null || exit 0
folder=$(mktemp -d) && trap 'rm -rf "$folder"' EXIT && cat >"$folder/text" || exit 1
if [ ! -r /etc/corosync/authkey ] && ! grep -Eq '^[[:space:]]*key(file)?[[:space:]]*:' "$folder/text"; then
  head -c 256 /dev/urandom >"$folder/key" && printf '\\ntotem {\\nkeyfile: %s\\n}\\n' "$folder/key" >>"$folder/text"
fi
corosync -t -c "$folder/text" 2>&1`;

/**
 * Runs `corosync -t` on each host, because each must find itself in the node list. Prints the errors. A host that cannot be
 * reached does not count.
 */
export async function checkCorosyncConfiguration(
  session: Session,
  hosts: readonly ClusterHost[],
  content: string,
): Promise<boolean> {
  const results = await runOnHosts(session, hosts, { script: SCRIPT, input: content, timeoutSeconds: 60 });
  let ok = true;
  for (const [index, result] of results.entries()) {
    if (result.status === 0 || isUnknownResult(result)) continue;
    const reason = result.output.split('\n').find(line => /error/i.test(line)) ?? describeFailure(result);
    ok = session.error(
      `corosync.conf was not changed, because Corosync on ${hosts[index]?.name} refuses the new text: ${reason}`,
    );
  }
  return ok;
}
