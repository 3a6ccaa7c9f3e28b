import { formatDocument, type Section } from '../../core/corosync/document.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

/** Writes corosync.conf on all running nodes and makes Corosync use it. Prints the error if this fails. */
export async function distributeConfiguration(
  session: Session,
  nodes: readonly ClusterHost[],
  document: Section,
): Promise<boolean> {
  const content = formatDocument(document);
  if (!(await checkCorosyncConfiguration(session, nodes, content))) return false;
  const results = await Promise.all(
    nodes.map(({ host }) => writeHostFile(session.io.runCommand, { host, path: COROSYNC_CONF, content })),
  );
  let hasReloaded = false;
  for (const [index, node] of nodes.entries()) {
    const result = results[index];
    if (result?.status !== 0) {
      const reason = result === undefined ? '' : `: ${describeFailure(result)}`;
      session.warn(
        `${node.name}: cannot write ${COROSYNC_CONF}${reason}. Before it starts again: crm corosync push ${node.name}`,
      );
    } else if (!hasReloaded) {
      // One running Corosync informs all others.
      hasReloaded = (await runOnHost(session, node, { script: 'corosync-cfgtool -R' })).status === 0;
    }
  }
  return (
    hasReloaded || session.error('no node uses the new corosync.conf, because Corosync runs on none of them')
  );
}
