/** Runs, stores and prints the checks of nodes: for `crm cluster health`, and for the timer of each node. */
import { randomBytes } from 'node:crypto';
import type { NodeCheck } from '../../core/cib/node-checks.ts';
import { findAcceptance } from '../../core/health/acceptance.ts';
import {
  formatAge,
  listCurrentChecks,
  listHostNodes,
  listNodeFindings,
  type NodeFinding,
  stillHolds,
} from '../../core/health/node-checks.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus, NodeStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { element } from '../../core/xml/element.ts';
import { checkNode, pause, requestAcrossRestart, storeCheck } from '../../node-check/check-node.ts';
import { hostTime } from '../../system/clock.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { printFindings } from '../hosts/node-hosts.ts';
import type { Session } from '../session/session.ts';

const JOIN_POLLS = 24;
const POLL_MS = 5000;

/** Until then, the cluster may confirm no write. */
const awaitsFencing = ({ nodes }: ClusterStatus): boolean => nodes.some(({ unclean }) => unclean);

/** Also prints the stored findings of the nodes that are not among the hosts. Returns whether there is no error. */
export async function checkNodes(
  session: Session,
  status: ClusterStatus,
  hosts: readonly ClusterHost[],
): Promise<boolean> {
  const key = randomBytes(32).toString('hex');
  const fresh = await Promise.all(
    listHostNodes(status).map(async node => {
      const host = findNodeByName(hosts, node.name);
      if (host === undefined) return [];
      const { check, isFull } = await checkNode(session, { status, node, host, key });
      const refusal =
        isFull && node.online && !awaitsFencing(status) ? await storeCheck(session, node, check) : undefined;
      if (refusal !== undefined)
        session.warn(`${node.name}: the result of its check was not stored: ${refusal}`);
      return [[node, check] as const];
    }),
  );
  return printFindings(session, listLines(status, new Map(fresh.flat())));
}

function listLines(status: ClusterStatus, fresh: ReadonlyMap<NodeStatus, NodeCheck>) {
  // A fresh check can keep the earlier result of a service.
  const isFresh = ({ node, time }: NodeFinding): boolean => fresh.get(node)?.time === time;

  return listNodeFindings(status, new Map([...listCurrentChecks(status), ...fresh]))
    .filter(finding => isFresh(finding) || stillHolds(status, finding))
    .map(finding => {
      const { resource, time } = finding;
      const text = isFresh(finding) ? finding.text : `${finding.text} (checked ${formatAge(status, time)})`;
      const reason = resource && findAcceptance(status, 'service-check', resource);
      return reason
        ? { ...finding, level: 'note' as const, text: `${text}. Accepted: ${reason}` }
        : { ...finding, text };
    });
}

/** `crm cluster health --local`. After a boot, the node may not have joined yet. */
export async function checkLocalNode(session: Session): Promise<boolean> {
  if (session.usesCibFile) return session.error('the check of this host needs the running cluster');
  for (let poll = 0; poll < JOIN_POLLS; poll += 1) {
    const reply = await requestAcrossRestart(session, { kind: 'cib', operation: 'query' });
    if (!reply.ok) return session.error(reply.message);
    const status = readClusterStatus({ cib: reply.output ?? element('cib'), ...hostTime() });
    const node = findNodeByName(status.nodes, (await session.findLocalNode()) ?? '');
    if (node?.online && status.dc !== undefined) return checkJoinedNode(session, status, node);
    await pause(session, POLL_MS);
  }
  return session.error('this host was not checked, because it has not joined the cluster');
}

async function checkJoinedNode(session: Session, status: ClusterStatus, node: NodeStatus): Promise<boolean> {
  if (!listHostNodes(status).includes(node))
    return session.error(`${node.name} is no host of its own, so it has no check`);
  const { check, isFull } = await checkNode(session, { status, node, host: { name: node.name } });
  const lines = listLines(status, new Map([[node, check]])).filter(line => line.node === node);
  const ok = printFindings(session, lines);
  const refusal = isFull ? await storeCheck(session, node, check) : 'it needs root';
  if (refusal !== undefined) return session.error(`the result of the check was not stored: ${refusal}`);
  if (lines.length === 0) session.writeLine(`${node.name}: no findings`);
  return ok;
}
