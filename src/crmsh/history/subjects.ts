/** The resources and nodes about which the running cluster can have events. */
import { findSimilarName } from '../../core/base/similar-name.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

export type SubjectKind = 'resource' | 'node';

const listParts = (resource: ResourceStatus): readonly ResourceStatus[] => [
  resource,
  ...resource.children.flatMap(listParts),
];

/** For each name, the subjects of its events: a group or clone has those of its members. Nothing if the CIB cannot be read. */
export async function querySubjects(
  session: Session,
  kind: SubjectKind,
): Promise<ReadonlyMap<string, readonly string[]> | undefined> {
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return undefined;
  const { nodes, resources } = readClusterStatus({ cib: reply.output, ...hostTime() });
  if (kind === 'node') return new Map(nodes.map(({ name }) => [name, [name]]));
  const getName = ({ id }: ResourceStatus): string => stripInstanceNumber(id);
  return new Map(resources.flatMap(listParts).map(part => [getName(part), listParts(part).map(getName)]));
}

export function describeUnknownSubject(kind: SubjectKind, name: string, names: readonly string[]): string {
  const similar = findSimilarName(name, names);
  return `no ${kind} has the name ${name}, and this period has no event of it${similar ? `; did you mean ${similar}?` : ''}`;
}
