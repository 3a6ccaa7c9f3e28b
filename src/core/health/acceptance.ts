/** Findings that an administrator has accepted for one resource, as in `meta accept-no-monitor="runs once, and ends"`. */

import { stripInstanceNumber } from '../model/names.ts';
import {
  ACCEPTANCE_PREFIX,
  type AcceptableKind,
  isAcceptable,
  parseReason,
} from '../model/options/acceptance-options.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readAttributeSets } from '../status/configuration/attribute-sets.ts';
import type { Finding } from './problems.ts';
import { indexResources, listPrimitiveIds } from './ties.ts';

/** Returns the reason. A group or a clone is also accepted if each of its primitives is. */
export function findAcceptance(status: ClusterStatus, kind: AcceptableKind, id: string): string | undefined {
  const configuredId = stripInstanceNumber(id);
  const read = (part: string) => readReason(status, indexResources(status).get(part), kind);
  const reasons = listPrimitiveIds(status, configuredId).map(read);
  return read(configuredId) ?? (reasons.includes(undefined) ? undefined : reasons[0]);
}

/** Not from `rsc_defaults`: that would also accept the mistakes in resources that are added later. */
function readReason(
  status: ClusterStatus,
  resource: ResourceStatus | undefined,
  kind: AcceptableKind,
): string | undefined {
  if (resource === undefined) return undefined;
  const meta = new Map<string, string>();
  readAttributeSets(status.rules, resource.xml, 'meta_attributes', meta, { agent: resource.agent });
  const value = meta.get(`${ACCEPTANCE_PREFIX}${kind}`);
  return value === undefined ? readReason(status, resource.parent, kind) : parseReason(value);
}

const ACCEPTED = 'accepted';

export const toAcceptedNote = (finding: Finding, reason: string): Finding => ({
  ...finding,
  severity: 'note',
  cause: ACCEPTED,
  noAlert: 'requested',
  details: `Accepted: ${reason.replace(/\.$/, '')}.`,
  command: '',
  correction: undefined,
});

export const isAccepted = ({ cause }: Finding): boolean => cause === ACCEPTED;

/** Turns a finding whose subject is its resource into a note, if a person has accepted it. */
export function applyAcceptance(status: ClusterStatus, finding: Finding): Finding {
  const { kind, subject = '' } = finding;
  // The subject of `no-failover` is a node, and a remote node has the name of its connection. The rehearsal reads the acceptance.
  if (!isAcceptable(kind) || kind === 'no-failover') return finding;
  const reason = findAcceptance(status, kind, subject);
  return reason === undefined ? finding : toAcceptedNote(finding, reason);
}
