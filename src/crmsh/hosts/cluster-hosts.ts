/** The hosts of the cluster, as corosync.conf of this host lists them. Their daemons need not run. */
import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument, type Section } from '../../core/corosync/document.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import type { Session } from '../shell/session.ts';

export interface ClusterHost {
  readonly name: string;
  /** Name or address for ssh. Absent for this host. */
  readonly host?: string;
}

export const COROSYNC_CONF = '/etc/corosync/corosync.conf';

/** crmsh uses the same variable. */
export const getCorosyncPath = ({ environment }: Session): string =>
  environment.COROSYNC_MAIN_CONFIG_FILE ?? COROSYNC_CONF;

/** Reads corosync.conf of this host. Prints the error if this fails. */
export async function readCorosyncConfiguration(session: Session): Promise<Section | undefined> {
  const path = getCorosyncPath(session);
  const result = await readHostFile(session.io.runCommand, { path });
  if (result.status !== 0) {
    session.error(`cannot read the configuration of Corosync: ${describeFailure(result)}`);
    return undefined;
  }
  const { document, problems } = parseDocument(result.output);
  const [problem] = problems;
  if (problem === undefined) return document;
  session.error(`${path}, line ${problem.line}: ${problem.message}`);
  return undefined;
}

/** Finds out which node is this host, and how the others can be reached: by their name, else by their first address. */
export async function findClusterHosts(
  session: Session,
  nodes: readonly CorosyncNode[],
): Promise<readonly ClusterHost[]> {
  const names = nodes.map(node => quoteForShell(node.name)).join(' ');
  const { output } = await session.io.runCommand({
    script: `uname -n\nfor name in ${names}; do getent hosts "$name" >/dev/null && echo "$name"; done`,
  });
  const [hostName = '', ...resolvableNames] = output.trim().split('\n');
  const isLocal = createNodeMatcher(nodes, hostName);
  return nodes.map(node => {
    const { name, addresses } = node;
    if (isLocal(node)) return { name };
    return { name, host: resolvableNames.includes(name) ? name : (addresses.get(0) ?? name) };
  });
}

/** As Corosync does: the node with the name of the host, else the one with the same name without domain. */
function createNodeMatcher(
  nodes: readonly CorosyncNode[],
  hostName: string,
): (node: CorosyncNode) => boolean {
  const removeDomain = (name: string) => name.split('.')[0];
  if (nodes.some(node => node.name === hostName)) return node => node.name === hostName;
  return node => removeDomain(node.name) === removeDomain(hostName);
}

/**
 * Returns the hosts with these names. Without names, all hosts, or all others with `excludesLocal`. Prints an error if
 * the cluster has no node with one of the names.
 */
export async function selectHosts(
  session: Session,
  names: readonly string[],
  { excludesLocal = false }: { readonly excludesLocal?: boolean } = {},
): Promise<readonly ClusterHost[] | undefined> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return undefined;
  const hosts = await findClusterHosts(session, readNodes(document));
  const unknownName = names.find(name => !hosts.some(host => host.name === name));
  if (unknownName !== undefined) {
    session.error(`no node "${unknownName}" in ${getCorosyncPath(session)}`);
    return undefined;
  }
  if (names.length > 0) return hosts.filter(({ name }) => names.includes(name));
  return excludesLocal ? hosts.filter(({ host }) => host !== undefined) : hosts;
}
