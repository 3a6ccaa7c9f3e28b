/** `crm cluster remove`: takes nodes out of the cluster. */
import { readNodes, removeNode } from '../../core/corosync/configuration.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { uninstallNode } from './install-node.ts';
import { distributeConfiguration } from './reconfigure.ts';

export async function removeNodes(
  session: Session,
  names: readonly string[],
  { includesLocalHost }: { readonly includesLocalHost: boolean },
): Promise<boolean> {
  for (const name of names) if (!(await removeOneNode(session, name, { includesLocalHost }))) return false;
  return true;
}

async function removeOneNode(
  session: Session,
  name: string,
  { includesLocalHost }: { readonly includesLocalHost: boolean },
): Promise<boolean> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return false;
  const nodes = readNodes(document);
  const removed = nodes.find(node => node.name === name || [...node.addresses.values()].includes(name));
  if (removed === undefined) return session.error(`the cluster has no node ${name}`);
  const hosts = await findClusterHosts(session, nodes);
  const host = hosts.find(candidate => candidate.name === removed.name) ?? { name: removed.name };
  const others = hosts.filter(candidate => candidate !== host);
  const isLocal = host.host === undefined;
  if (isLocal && !includesLocalHost) {
    return session.error(
      `${removed.name} is this host; to remove it${others.length === 0 ? ' and the cluster' : ''}, add --force`,
    );
  }
  if (!(await session.confirm(`Stop all services on ${removed.name} and remove it from the cluster`))) {
    return session.error('not confirmed; nothing was changed (-y confirms)');
  }
  const isReachable =
    isLocal || (await runOnHost(session, host, { script: 'true', timeoutSeconds: 20 })).status === 0;
  if (isReachable) {
    if (!(await uninstallNode(session, host))) return false;
  } else {
    session.warn(
      `${removed.name} cannot be reached. If it still runs, stop its services: systemctl disable --now pacemaker corosync`,
    );
  }
  const [survivor] = others;
  if (survivor === undefined) return true;
  if (!(await distributeConfiguration(session, others, removeNode(document, removed.id)))) return false;
  const script = `crm_node --force --remove ${quoteForShell(removed.name)}`;
  const result = await runOnHost(session, survivor, { script });
  if (result.status !== 0) {
    return session.error(`cannot delete ${removed.name} from the configuration: ${describeFailure(result)}`);
  }
  session.writeLine(`${removed.name} is no longer part of the cluster`);
  return true;
}
