/**
 * Only the parameters with which a service was started can find and stop it, and the CIB has just their digest: they can be
 * secret. On a remote node, that service outlasts the holder that has started it. Invariants:
 *
 * 1. The holder sends the parameters to all peers before it writes the record with their digest.
 * 2. Each node saves them for its next `pacemakerd`, and sends those of active services to new peers.
 * 3. The history selects among them by the digest, so a late message does not mislead.
 */
import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { updateState } from '../../../base/turn.ts';
import { digestOfParameterMap, isDigestedParameter } from '../../../cib/operation-digests.ts';
import { findLastHistory, readRemoteStates } from '../../../cib/remote-states.ts';
import { isConfigured } from '../../../cib/resource-index.ts';
import type { ServiceParameters } from '../../../messages/controller.ts';
import { decodeServiceParameters, encodeServiceParameters } from '../../../messages/controller-codec.ts';
import { sortByCall } from '../../../operation-history/call-order.ts';
import { isReload } from '../../../operation-history/format-record.ts';
import {
  isRecurring,
  mayBeActive,
  type OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { child, type XmlElement } from '../../../xml/element.ts';
import type { ControllerState, History } from '../state.ts';
import { multicast, type Turn } from '../turn.ts';

type Service = Pick<ServiceParameters, 'node' | 'resource'>;
type Parameters = ServiceParameters['parameters'];

/** The versions of one service: the one in use, that of a start whose record is still in flight, and one to spare. */
const KEPT_VERSIONS = 3;

const keyOf = ({ node, resource }: Service): string => `parameters-${node}/${resource}`;

const digestOf = ({ parameters }: ServiceParameters): string =>
  digestOfParameterMap(new Map(Object.entries(parameters).filter(([name]) => isDigestedParameter(name))));

function isLatest({ serviceParameters }: ControllerState, version: ServiceParameters): boolean {
  const latest = serviceParameters.get(keyOf(version))?.at(-1);
  return latest !== undefined && digestOf(latest) === digestOf(version);
}

/** No effect for a service of this node itself: its executor keeps the parameters. */
export function shareParameters(turn: Turn, resource: string, all: Parameters): void {
  if (turn.holder === undefined) return;

  const parameters = Object.fromEntries(
    Object.entries(all).filter(([name]) => !name.startsWith('CRM_meta_')),
  );
  const version = { node: turn.env.node.name, resource, parameters };
  if (!isLatest(turn.state, version)) multicast(turn, { kind: 'lrm_parameters', services: [version] });
}

/** Sends the parameters of the active services to the new peers (invariant 2). Requires an agreed CIB. */
export function informNewPeers(turn: Turn): void {
  const { serviceParameters, hasNewPeers, cib } = turn.state;
  if (!hasNewPeers) return;
  updateState(turn, { hasNewPeers: false });

  const services = [...serviceParameters.values()].flatMap(
    versions => (versions[0] && selectVersion(versions, readRecords(cib, versions[0]))) ?? [],
  );
  if (services.length > 0) multicast(turn, { kind: 'lrm_parameters', services });
}

export function keepParameters(turn: Turn, version: ServiceParameters): void {
  if (isLatest(turn.state, version)) return;

  const name = keyOf(version);
  const { serviceParameters } = turn.state;
  const others = serviceParameters.get(name)?.filter(other => digestOf(other) !== digestOf(version)) ?? [];
  const versions = [...others, version].slice(-KEPT_VERSIONS);
  updateState(turn, { serviceParameters: withEntry(serviceParameters, name, versions) });
  turn.effects.push({ kind: 'save-status', name, content: encodeServiceParameters(versions) });
}

export function loadParameters(turn: Turn, status: readonly XmlElement[]): void {
  updateState(turn, { serviceParameters: Map.groupBy(status.flatMap(decodeServiceParameters), keyOf) });
}

/** Drops the parameters of resources that are neither configured nor in the history. */
export function dropObsoleteParameters(turn: Turn): void {
  const { serviceParameters, cib, cibAgreed } = turn.state;
  if (serviceParameters.size === 0 || !cibAgreed || cib === undefined) return;

  for (const [name, [service]] of serviceParameters) {
    if (service === undefined || isConfigured(cib, service.resource)) continue;
    if (readRecords(cib, service).length > 0) continue;

    updateState(turn, { serviceParameters: withoutEntry(turn.state.serviceParameters, name) });
    turn.effects.push({ kind: 'save-status', name, content: undefined });
  }
}

function readRecords(cib: XmlElement | undefined, { node, resource }: Service): readonly OperationRecord[] {
  const remote = readRemoteStates(cib).get(node);
  const lrm = remote && findLastHistory(remote);
  const history = lrm && child(child(lrm, 'lrm_resources') ?? lrm, 'lrm_resource', resource);
  return history === undefined ? [] : readOperationRecords(history);
}

/** The parameters of the services that may be active on the node of this turn, by resource. */
export function findActiveParameters(
  { state, env }: Turn,
  history: History,
): ReadonlyMap<string, Parameters> {
  const found = new Map<string, Parameters>();
  for (const [resource, { records }] of history) {
    const versions = state.serviceParameters.get(keyOf({ node: env.node.name, resource }));
    const version = versions && selectVersion(versions, [...records.values()]);
    if (version !== undefined) found.set(resource, version.parameters);
  }
  return found;
}

/** The version whose digest the last operation of an active service has (invariant 3). */
function selectVersion(
  versions: readonly ServiceParameters[],
  records: readonly OperationRecord[],
): ServiceParameters | undefined {
  if (!mayBeActive(records)) return undefined;
  const { operation = '', digest } = sortByCall(records.filter(record => !isRecurring(record))).at(-1) ?? {};
  // These operations get the configured parameters, although the service keeps its own.
  if (['promote', 'demote', 'migrate_to'].includes(operation) || isReload(operation)) return versions.at(-1);
  return versions.find(version => digestOf(version) === digest);
}
