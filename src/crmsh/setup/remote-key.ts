/** The key that the nodes share with all remote and guest nodes. Its owner can run any agent as root on those. */

import { randomBytes } from 'node:crypto';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../system/ssh/host-files.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { findHostFailure, runOnHost, runOnHosts } from '../hosts/run-on-hosts.ts';
import { FIND_KEY } from '../hosts/scripts/remote.ts';
import type { Session } from '../shell/session.ts';

const KEY_BYTES = 256;

/** In the place of a key: the host has certificates, which its administrator distributes. */
export const CERTIFICATE = 'certificate:';

const READ_KEY = `${FIND_KEY}
if [ -n "$certificate" ]; then echo ${CERTIFICATE}; elif [ -s "$key" ]; then base64 -w0 "$key"; fi`;

/** Pacemaker's controller reads the key as a member of haclient. */
const formatKeyWrite = (bytes: number): string => `${FIND_KEY}
${REPLACE_FILE}
set -e; umask 077
group=root; ! getent group haclient >/dev/null || group=haclient
[ -d "$(dirname "$key")" ] || install -d -m 750 -g $group "$(dirname "$key")"
base64 -d | replace_file "$key" 640 ${bytes} :$group`;

/** Returns the key in base64, empty if the host has none. */
export async function readKey(session: Session, host: ClusterHost): Promise<string | Failure> {
  const result = await runOnHost(session, host, { script: READ_KEY });
  if (result.status === 0) return result.output.trim();
  return failWith(`${host.name}: cannot read the key of Pacemaker Remote: ${describeFailure(result)}`);
}

/** Returns the key. */
export async function writeKey(
  session: Session,
  hosts: readonly ClusterHost[],
  key: string,
): Promise<string | Failure> {
  const results = await runOnHosts(session, hosts, {
    script: formatKeyWrite(Buffer.byteLength(key, 'base64')),
    input: key,
  });
  return findHostFailure(hosts, results, 'write the key of Pacemaker Remote') ?? key;
}

/** Gives the cluster's key to the nodes without one, and creates it if none has it. No key is replaced. */
export async function shareKey(session: Session, hosts: readonly ClusterHost[]): Promise<string | Failure> {
  const results = await runOnHosts(session, hosts, { script: READ_KEY });
  const keys = new Map<ClusterHost, string>();
  for (const [index, result] of results.entries()) {
    const host = hosts[index] as ClusterHost;
    if (result.status === 0) keys.set(host, result.output.trim());
    else
      session.warn(
        `${host.name} cannot be reached. Without the key it cannot connect to remote nodes; later: crm cluster copy /etc/pacemaker/authkey ${host.name}`,
      );
  }
  const owners = Map.groupBy(keys.keys(), host => keys.get(host) ?? '');
  const present = [...owners.keys()].filter(key => key !== '');
  if (present.length > 1) {
    const groups = present.map(key =>
      owners
        .get(key)
        ?.map(({ name }) => name)
        .join(', '),
    );
    return failWith(
      `the nodes have different keys for Pacemaker Remote (${groups.join(' / ')}); copy the right one to all: crm cluster copy /etc/pacemaker/authkey`,
    );
  }
  const [key = randomBytes(KEY_BYTES).toString('base64')] = present;
  return key === CERTIFICATE ? key : writeKey(session, owners.get('') ?? [], key);
}

/** For a new node of the cluster. */
export async function copyKey(
  session: Session,
  { from, to }: { readonly from: ClusterHost; readonly to: ClusterHost },
): Promise<boolean> {
  const key = session.accept(await readKey(session, from));
  if (key === CERTIFICATE)
    session.warn(`${to.name} needs a certificate for Pacemaker Remote, as ${from.name} has`);
  if (key === undefined) return false;
  return (
    key === '' || key === CERTIFICATE || session.accept(await writeKey(session, [to], key)) !== undefined
  );
}
