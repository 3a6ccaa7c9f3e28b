/** The key that the nodes share with all remote and guest nodes. Its owner can run any agent as root on those. */

import { randomBytes } from 'node:crypto';
import { type Failure, failWith, failWithAll, isExpectedFailure } from '../../core/base/failure.ts';
import { OK } from '../../planning/procedures/decision.ts';
import { describeFailure, type HostResult } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { findKeyPath, runWithSettings } from '../hosts/daemon-settings.ts';
import { runOperation } from '../hosts/operations.ts';
import { failAction, judgeResults, type Outcome } from '../hosts/outcome.ts';
import type { Session } from '../session/session.ts';
import type { Way } from './secrets.ts';

const KEY_BYTES = 256;

/** In the place of a key: the host has certificates, which its administrator distributes. */
export const CERTIFICATE = 'certificate:';

const fetchKey = (session: Session, host: ClusterHost): Promise<HostResult> =>
  runWithSettings(session, host, async settings =>
    settings.PCMK_cert_file
      ? { status: 0, output: CERTIFICATE, errors: '' }
      : runOperation(session, host, { kind: 'read-remote-key', path: findKeyPath(settings) }),
  );

/** Returns the key in base64, empty if the host has none. */
export async function readKey(session: Session, host: ClusterHost): Promise<string | Failure> {
  const result = await fetchKey(session, host);
  if (result.status === 0) return result.output.trim();
  return failWith(`${host.name}: cannot read the key of Pacemaker Remote: ${describeFailure(result)}`);
}

export async function writeKey(
  session: Session,
  hosts: readonly ClusterHost[],
  key: string,
): Promise<Outcome> {
  const write = (host: ClusterHost): Promise<HostResult> =>
    runWithSettings(session, host, settings =>
      runOperation(session, host, { kind: 'write-remote-key', path: findKeyPath(settings), key }),
    );
  return judgeResults(hosts, await Promise.all(hosts.map(write)), 'write the key of Pacemaker Remote');
}

/** Gives the cluster's key to the nodes without one, and creates it if none has it. No key is replaced. */
export async function shareKey(session: Session, hosts: readonly ClusterHost[]): Promise<string | Failure> {
  const results = await Promise.all(hosts.map(host => fetchKey(session, host)));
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
  const written = key === CERTIFICATE ? OK : await writeKey(session, owners.get('') ?? [], key);
  return 'lines' in written ? failWithAll(written.lines) : key;
}

/** Copies the key of Pacemaker Remote to a new node of the cluster. */
export async function copyKey(session: Session, { from, to }: Way): Promise<Outcome> {
  const key = await readKey(session, from);
  if (isExpectedFailure(key)) return failAction(key.message);
  if (key === CERTIFICATE)
    return { ...OK, warnings: [`${to.name} needs a certificate for Pacemaker Remote, as ${from.name} has`] };
  return key === '' ? OK : writeKey(session, [to], key);
}
