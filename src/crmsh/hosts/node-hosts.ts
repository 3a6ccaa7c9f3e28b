/** The hosts of remote nodes, and the lines about hosts. */
import { compareNames } from '../../core/base/text.ts';
import { listHostNodes, type NodeFinding } from '../../core/health/node-checks.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { LOGIN_SECONDS } from '../../node-check/check-services.ts';
import { GLANCE, observeHosts } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';

/** The online remote nodes that ssh reaches. The same address can lead ssh to another host, so each must confirm its name. */
export async function findRemoteHosts(
  session: Session,
  status: ClusterStatus,
): Promise<readonly ClusterHost[]> {
  const hosts = listHostNodes(status).flatMap(({ name, kind, online, connection }) =>
    kind === 'remote' && online && connection !== undefined
      ? { name, host: readParameters(status, connection, undefined).get('server') ?? name }
      : [],
  );
  const observations = await observeHosts(session, hosts, selectProbes('nodeName'), {
    ...GLANCE,
    loginSeconds: LOGIN_SECONDS,
  });
  return observations.flatMap(({ host, facts }) => (facts.nodeName === host.name ? host : []));
}

type Line = Pick<NodeFinding, 'level' | 'text' | 'resource' | 'isNote'> & {
  readonly node: { readonly name: string };
};

const PRINTERS = { error: 'error', warning: 'warn', advice: 'warn', note: 'info' } as const;

/** The hosts with the same mistake in a service share a line. Returns whether there is no error. */
export function printFindings(session: Session, findings: readonly Line[]): boolean {
  const groups = Map.groupBy(
    findings,
    ({ node, resource, level, text }) => `${resource ?? node.name} ${level} ${text}`,
  );
  for (const same of groups.values())
    for (const { level, text, isNote } of same.slice(0, 1))
      session[PRINTERS[isNote ? 'note' : level]](
        `${same
          .map(({ node }) => node.name)
          .sort(compareNames)
          .join(', ')}: ${text}`,
      );
  return !findings.some(({ level }) => level === 'error');
}
