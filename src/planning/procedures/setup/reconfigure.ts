/** The steps that change corosync.conf on all nodes while the cluster runs. */

import { readNodes } from '../../../core/corosync/configuration.ts';
import {
  findValue,
  findValues,
  formatDocument,
  parseDocument,
  type Section,
} from '../../../core/corosync/document.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import { isFencedByWatchdog } from '../../../core/scheduler/fence-coverage.ts';
import {
  type Facts,
  type HostState,
  isActive,
  isOnline,
  listNames,
  listServices,
  selectStates,
} from './facts.ts';
import type { ClusterHost } from './operations.ts';
import { type Next, performOnce, pursue, refuseIf, type Situation, waitOrStop } from './steps.ts';
import { findLossByChange } from './votes.ts';

export interface Change {
  /** The hosts as they were when the change was computed. */
  readonly hosts: readonly HostState[];
  readonly document: Section;
  /** A running Corosync cannot load it. */
  readonly needsRestart?: boolean;
  /** The quorum device does not vote for a moment. */
  readonly restartsDevice?: boolean;
}

const RELOAD_SECONDS = 20;

const usesWatchdog = ({ status }: Facts): boolean =>
  status?.nodes.some(({ name }) => isFencedByWatchdog(status, name)) === true;

/** `leavingId`: a member that stops before the change. */
export function checkChange(
  now: Situation,
  { hosts, document, restartsDevice }: Change,
  leavingId?: number,
): Next {
  const text = formatDocument(document);
  const isEdited = selectStates(now, hosts).some(
    ({ name, configuration }) =>
      configuration !== text && configuration !== findNodeByName(hosts, name)?.configuration,
  );
  if (isEdited) return refuseIf('another command has just changed corosync.conf');
  const { votes } = now;
  if (votes === undefined) return undefined;
  const ids = readNodes(document).map(({ id }) => id);
  // The others would fence it.
  const stranger = ids.includes(undefined)
    ? undefined
    : [...votes.members.keys()].find(id => id !== leavingId && !ids.includes(id));
  if (stranger !== undefined)
    return refuseIf(
      `the new corosync.conf lacks the running node with the id ${stranger}; see "crm corosync diff"`,
    );
  const needsQuorum = usesWatchdog(now) || listServices(now).some(({ flags }) => flags.managed);
  const loss = needsQuorum && findLossByChange(restartsDevice ? { ...votes, device: 0 } : votes, document);
  return refuseIf(loss && `${loss}. First start the other nodes, or the maintenance mode`);
}

/** No Corosync reloads before all hosts have the file. */
export const applyChange = (now: Situation, change: Change): Next =>
  checkChange(now, change) ??
  writeFiles(now, selectStates(now, change.hosts), () => formatDocument(change.document)) ??
  reload(now, change);

/** Gives each host its old file back, unless somebody has changed the new one. */
export function revertChange(now: Situation, change: Change): Next {
  const text = formatDocument(change.document);
  const changed = selectStates(now, change.hosts).filter(({ configuration }) => configuration === text);
  const getOldText = ({ name }: ClusterHost): string =>
    findNodeByName(change.hosts, name)?.configuration ?? '';
  const { document } = parseDocument(change.hosts[0]?.configuration ?? '');
  // A silent host may have the new file, and would load it.
  if (now.silentHosts.some(({ name }) => isOnline(now, { name }))) return undefined;
  return (
    checkChange(now, { hosts: [], document }) ?? writeFiles(now, changed, getOldText) ?? reload(now, change)
  );
}

/** This host is last: a repetition computes the change from its file. */
function writeFiles(
  now: Situation,
  states: readonly HostState[],
  getText: (host: ClusterHost) => string,
): Next {
  const differing = states.filter(host => host.configuration !== getText(host));
  const write = {
    kind: 'write-corosync',
    texts: new Map(differing.map(host => [host.name, getText(host)])),
  } as const;
  return (
    pursue(now, { ...write, isLocal: false, hosts: differing.filter(({ host }) => host !== undefined) }) ??
    pursue(now, { ...write, isLocal: true, hosts: differing })
  );
}

function hasLoadedFile({ configuration, loadedAddresses }: HostState): boolean {
  const { document } = parseDocument(configuration);
  const nodes = readNodes(document).flatMap(({ addresses }) => [...addresses.values()]);
  const addresses = new Set([...nodes, ...findValues(document, 'quorum.device.net.host')]);
  return addresses.symmetricDifference(new Set(loadedAddresses)).size === 0;
}

/** One running Corosync informs all others. The facts have no options of links, so it reloads even if the addresses are right. */
function reload(now: Situation, { hosts, needsRestart }: Change): Next {
  const running = needsRestart ? [] : selectStates(now, hosts).filter(host => isActive(host, 'corosync'));
  const behind = running.filter(host => !hasLoadedFile(host));
  const problem = `Corosync on ${listNames(behind)} has not loaded the new corosync.conf; see "journalctl -u corosync" there`;
  return (
    performOnce(now, { kind: 'reload-corosync', hosts: running.slice(0, 1) }) ??
    (behind.length === 0 ? undefined : waitOrStop(now, 'Corosync', RELOAD_SECONDS, problem))
  );
}

export function deleteFromCib(now: Situation, { name }: ClusterHost): Next {
  if (findNodeByName(now.status?.nodes ?? [], name) === undefined) return undefined;
  return pursue(now, {
    kind: 'delete-node',
    name,
    hosts: now.hosts.filter(host => host.name !== name && isActive(host, 'pacemaker')).slice(0, 1),
  });
}

export const listVoteWarnings = (facts: Facts, { document }: Change): readonly string[] =>
  usesWatchdog(facts) && findValue(document, 'quorum.two_node') === '1'
    ? ['without a disk or a third vote, sbd resets each of two nodes when the other one is lost']
    : [];
