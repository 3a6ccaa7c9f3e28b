/** Gives root access over ssh from each host to all others, without a password. */

import { describeFailure, type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import type { Session } from '../shell/session.ts';

/** Sets `key` to a key pair of root, and creates one if there is none. It never replaces a private key. */
const PUBLIC_KEY_SCRIPT = `umask 077; mkdir -p ~/.ssh
for key in ~/.ssh/id_ed25519 ~/.ssh/id_ecdsa ~/.ssh/id_rsa; do [ ! -f $key.pub ] || break; done
[ -f $key.pub ] || key=~/.ssh/id_ed25519
if [ ! -f $key.pub ] && [ -f $key ]; then public=$(ssh-keygen -y -P '' -f $key) && echo "$public" >$key.pub
elif [ ! -f $key.pub ]; then ssh-keygen -q -t ed25519 -N '' -f $key; fi`;

/** Prints what the other hosts need: the public key of root, and the keys that identify the host. */
const KEYS_SCRIPT = `${PUBLIC_KEY_SCRIPT}
sed 's/^/root /' $key.pub
sed 's/^/host /' /etc/ssh/ssh_host_*_key.pub`;

/** Appends the lines of its input that the files do not have yet. */
const MERGE_SCRIPT = `umask 077; mkdir -p ~/.ssh; cd ~/.ssh; touch authorized_keys known_hosts
while read -r file line; do grep -qxF -- "$line" $file || printf '%s\\n' "$line" >>$file; done`;

/** The public key of this host, as input for the script above. */
const readOwnKey = async ({ io }: Session): Promise<string> => {
  const script = `${PUBLIC_KEY_SCRIPT}\nsed 's/^/authorized_keys /' $key.pub`;
  return (await io.runCommand({ script })).output;
};

/** An administrator may have to find the password first. */
const PASSWORD_TIMEOUT_SECONDS = 600;

/**
 * Checks that this host can open a connection. Otherwise copies its key there, which needs the password of the other host.
 * Prints the error if this fails.
 */
export async function ensureAccess(session: Session, host: string): Promise<boolean> {
  const { runCommand } = session.io;
  const test = await runCommand({ host, script: 'true', timeoutSeconds: 30 });
  if (test.status === 0) return true;
  if (!/permission denied/i.test(test.errors)) {
    return session.error(`cannot connect to ${host} over ssh: ${describeFailure(test)}`);
  }
  const key = await readOwnKey(session);
  if (session.promptUser === undefined) {
    return session.error(
      `${host} does not accept the ssh key of this host. Execute the command at a terminal, where it can ask for the ` +
        `password, or append this line to /root/.ssh/authorized_keys there: ${key.trim().replace(/^\S+ /, '')}`,
    );
  }
  session.info(`${host} does not accept the ssh key of this host yet, and needs its password once`);
  const result = await runCommand({
    host,
    script: MERGE_SCRIPT,
    input: key,
    allowsPassword: true,
    timeoutSeconds: PASSWORD_TIMEOUT_SECONDS,
  });
  return (
    result.status === 0 || session.error(`cannot copy the ssh key to ${host}: ${describeFailure(result)}`)
  );
}

/** Copies the key of this host to another one through a member of the cluster, which usually has access there. */
export async function authorizeThrough(
  session: Session,
  { member, host }: { readonly member: string; readonly host: string },
): Promise<void> {
  const script = `ssh -oBatchMode=yes -oConnectTimeout=10 ${quoteForShell(host)} ${quoteForShell(MERGE_SCRIPT)}`;
  // Without success, `ensureAccess` asks for a password.
  await session.io.runCommand({ host: member, script, input: await readOwnKey(session), timeoutSeconds: 30 });
}

export interface ConnectedHost extends ClusterHost {
  /** Addresses of the host, for which the others store its identity. */
  readonly addresses: readonly string[];
}

/** Exchanges the keys of all hosts. This host can already connect to the others. Prints the errors. */
export async function exchangeKeys(session: Session, hosts: readonly ConnectedHost[]): Promise<boolean> {
  const { runCommand } = session.io;
  const runOnAll = (script: string, input?: string): Promise<readonly HostResult[]> =>
    Promise.all(
      hosts.map(({ host }) =>
        runCommand({
          script,
          ...(host === undefined ? {} : { host }),
          ...(input === undefined ? {} : { input }),
        }),
      ),
    );
  const keys = await runOnAll(KEYS_SCRIPT);
  const lines = keys.flatMap(({ output }, index) => {
    const { name = '', host, addresses = [] } = hosts[index] ?? {};
    const names = [...new Set([name, ...(host === undefined ? [] : [host]), ...addresses])].join(',');
    return output.split('\n').flatMap(line => {
      const [kind, type = '', key = ''] = line.split(' ');
      if (kind === 'root') return [`authorized_keys ${line.slice('root '.length)}`];
      return kind === 'host' ? [`known_hosts ${names} ${type} ${key}`] : [];
    });
  });
  const results = await runOnAll(MERGE_SCRIPT, `${lines.join('\n')}\n`);
  let ok = true;
  for (const [index, result] of [...keys, ...results].entries()) {
    const name = hosts[index % hosts.length]?.name;
    if (result.status !== 0) {
      ok = session.error(`${name}: cannot exchange the ssh keys: ${describeFailure(result)}`);
    }
  }
  return ok;
}
