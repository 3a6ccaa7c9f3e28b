/** `crm cluster remove`: takes nodes out of the cluster. */

import { readNodes, removeNode } from '../../core/corosync/configuration.ts';
import { formatDocument, type Section } from '../../core/corosync/document.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import {
  type ClusterHost,
  findClusterHosts,
  findNodePosition,
  readCorosyncConfiguration,
} from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { withUnchangedConfiguration } from './configuration-lock.ts';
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
  const hosts = await findClusterHosts(session, nodes);
  const position = findNodePosition(nodes, hosts, name);
  const host = hosts[position];
  if (host === undefined)
    return session.error(`the cluster has no node ${name}; "crm node remove-remote" removes a remote node`);
  const others = hosts.filter(candidate => candidate !== host);
  const isLocal = host.host === undefined;
  if (isLocal && !includesLocalHost) {
    return session.error(
      `${host.name} is this host; to remove it${others.length === 0 ? ' and the cluster' : ''}, add --force`,
    );
  }
  const changed = removeNode(document, position);
  if (!(await checkCorosyncConfiguration(session, others, formatDocument(changed)))) return false;
  if (!(await session.confirm(`Stop all services on ${host.name} and remove it from the cluster`))) {
    return session.error('not confirmed; nothing was changed (-y confirms)');
  }
  const isReachable =
    isLocal || (await runOnHost(session, host, { script: 'true', timeoutSeconds: 20 })).status === 0;
  return withUnchangedConfiguration(session, isReachable ? hosts : others, document, () =>
    applyRemoval(session, { host, isReachable, others, changed }),
  );
}

interface Removal {
  readonly host: ClusterHost;
  readonly isReachable: boolean;
  readonly others: readonly ClusterHost[];
  /** corosync.conf without the host. */
  readonly changed: Section;
}

async function applyRemoval(
  session: Session,
  { host, isReachable, others, changed }: Removal,
): Promise<boolean> {
  if (isReachable) {
    if (!(await uninstallNode(session, host))) return false;
  } else {
    session.warn(
      `${host.name} cannot be reached. If it still runs, stop its services: systemctl disable --now pacemaker corosync`,
    );
  }
  const [survivor] = others;
  if (survivor === undefined) return true;
  if (!(await distributeConfiguration(session, others, changed))) return false;
  const script = `crm_node --force --remove ${quoteForShell(host.name)}`;
  const result = await runOnHost(session, survivor, { script });
  if (result.status !== 0) {
    return session.error(`cannot delete ${host.name} from the configuration: ${describeFailure(result)}`);
  }
  session.writeLine(`${host.name} is no longer part of the cluster`);
  return true;
}
