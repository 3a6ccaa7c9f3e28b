/** Why `crm corosync reload` would harm the cluster. Each member reads its own files at a reload, so each is observed. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { findHeuristicsMisfit } from '../../core/corosync/heuristics.ts';
import { DEFAULT_DEVICE_TIMES, readCorosyncTimes } from '../../core/corosync/times.ts';
import { findStaleDeviceTimes, TIME_PROBES } from '../../node-check/times.ts';
import { type Observation, observeHost, observeHosts, probeText } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import type { Session } from '../session/session.ts';
import { findClusterHosts, readCorosyncConfiguration } from './cluster-hosts.ts';
import { LOCAL_HOST } from './operations.ts';
import { readScript } from './scripts/script-files.ts';
import { mayUseKeyFile, needsKeyFile } from './separation.ts';

const PROBES = { ...TIME_PROBES, key: probeText(readScript('corosync-key')) };

type Member = Observation<typeof PROBES>;

export async function findReloadObstacle(session: Session): Promise<string | undefined> {
  const document = await readCorosyncConfiguration(session);
  if (isExpectedFailure(document)) return document.message;

  // A node without Corosync takes no part in the reload. Without any, the reload itself fails.
  const { votes } = (await observeHost(session, LOCAL_HOST, selectProbes('votes'))).facts;
  const nodes = readNodes(document).filter(({ id }) => id === undefined || votes?.members.has(id));
  const members = await observeHosts(session, await findClusterHosts(session, nodes), PROBES);

  const silent = members.find(({ failure }) => failure !== undefined);
  if (silent !== undefined)
    return `${silent.host.name} does not answer, so its key is unknown: ${silent.failure}. If its files are right, run "crm --force corosync reload"`;

  return findOtherKey(members) ?? members.map(findDeviceObstacle).find(Boolean);
}

/** A node with another key loses its connection to the others, and is fenced. */
function findOtherKey(members: readonly Member[]): string | undefined {
  const readDigest = ({ facts }: Member): string | undefined => /^digest (.*)/m.exec(facts.key)?.[1];
  const users = members.filter(member => {
    const file = parseDocument(member.facts.configuration);
    return readDigest(member) === undefined ? needsKeyFile(file) : mayUseKeyFile(file);
  });

  const [first] = users;
  const other = first && users.find(member => readDigest(member) !== readDigest(first));
  if (first === undefined || other === undefined) return undefined;
  return `${first.host.name} and ${other.host.name} have different keys, so one of them would be fenced. On the host with the right key, run "crm cluster copy /etc/corosync/authkey"`;
}

function findDeviceObstacle({ host, facts }: Member): string | undefined {
  const [staleTimes] = findStaleDeviceTimes(facts);
  if (staleTimes !== undefined) return `${host.name}: ${staleTimes}`;

  // Heuristics that are new beside short times would get much less time than their manual promises.
  const runsHeuristics = /^Heuristics result:/m.test(facts.deviceStatus);
  if (runsHeuristics) return undefined;

  const { document } = parseDocument(facts.configuration);
  const misfit = findHeuristicsMisfit(document, {
    from: DEFAULT_DEVICE_TIMES,
    to: readCorosyncTimes(document),
  });
  return misfit && `${host.name}: ${misfit}`;
}
