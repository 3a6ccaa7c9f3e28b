/** The part of `crm cluster health` that needs ssh: a fresh check of each node, and the comparison of all hosts. */

import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import type { Section } from '../../core/corosync/document.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import type { Pause } from '../../core/health/recommendations.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { queryStatus } from '../../node-check/check-node.ts';
import { judgeStartAtBoot, probeReplacedProgram } from '../../node-check/node.ts';
import { describeBrokenLinks, findMember, judgeNode, NODE_PROBES } from '../../node-check/node-findings.ts';
import { findClockDifference } from '../../observation/clock-offset.ts';
import {
  type Observation,
  observeHost,
  observeHosts,
  type Probe,
  probeLines,
  probeText,
} from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import { getWatchdog } from '../../observation/settings-file.ts';
import { MEMBER_UNITS } from '../../planning/procedures/setup/operations.ts';
import { type ClusterHost, findClusterHosts } from '../hosts/cluster-hosts.ts';
import { COROSYNC_PAUSES } from '../hosts/corosync-pauses.ts';
import { findRemoteHosts, printFindings } from '../hosts/node-hosts.ts';
import { type Cause, findSeparationCauses } from '../hosts/separation.ts';
import { auditDatabases } from '../postgresql/audits.ts';
import { printRemarks } from '../session/remarks.ts';
import type { Session } from '../session/session.ts';
import { findFalseRedundancy } from './false-redundancy.ts';
import {
  createFencingTest,
  finishFencingTest,
  listFencingTargets,
  reportFencingTest,
} from './fencing-test.ts';
import { checkNodes } from './node-checks.ts';

const PROBES = {
  ...selectProbes('version', 'units', 'sbd', 'votes', 'configuration'),
  key: probeText('sha256sum </etc/corosync/authkey'),
  /** `policy-rc.d` can forbid the reload after an upgrade, and a reload can fail. */
  runsReplacedProgram: probeReplacedProgram('pacemaker'),
  pauses: COROSYNC_PAUSES,
  brokenLinks: NODE_PROBES.brokenLinks,
};

type HostCheck = Observation<typeof PROBES & { readonly fencing: Probe<readonly string[]> }>;

/** The cluster nodes of the CIB, in the place of those of a damaged corosync.conf. */
const listKnownNodes = (status: ClusterStatus | undefined): readonly CorosyncNode[] =>
  (status?.nodes ?? []).flatMap(({ id, name, kind }) =>
    kind === 'cluster' ? { id: Number(id), name, addresses: new Map() } : [],
  );

interface HostHealth {
  readonly areHostsHealthy: boolean;
  readonly pauses: readonly Pause[];
}

/** Checks all hosts in corosync.conf. Without a status, their services are unknown. */
export function checkHosts(
  session: Session,
  corosync: Section,
  status: ClusterStatus | undefined,
): Promise<HostHealth> {
  // A host gets a dozen scripts, and most need the answer to an earlier one: an agent's path leads to its interpreter.
  const examine = () => examineHosts(session, corosync, status);
  return session.io.withOpenShells?.(examine) ?? examine();
}

async function examineHosts(
  session: Session,
  corosync: Section,
  status: ClusterStatus | undefined,
): Promise<HostHealth> {
  const listed = readNodes(corosync);
  const nodes = listed.length > 0 ? listed : listKnownNodes(status);
  const hosts = await findClusterHosts(session, nodes);
  const names = hosts.map(({ name }) => name);
  const targets = listFencingTargets(names, status);
  const probes = { ...PROBES, fencing: probeLines(createFencingTest(targets)) };
  const observations = await observeHosts(session, hosts, probes, { timeoutSeconds: 90 });
  let ok = true;
  for (const { host, failure } of observations)
    if (failure !== undefined) ok = session.error(`cannot connect to ${host.name} over ssh: ${failure}`);
  const checks = observations.filter(({ failure }) => failure === undefined);
  const getNodeName = (id: string) => names[nodes.findIndex(node => String(node.id) === id)] ?? id;
  for (const check of checks) ok = (await checkHost(session, check, getNodeName, status)) && ok;
  if (listed.length > 0 && checks.some(({ facts }) => facts.votes?.members.size !== nodes.length))
    for (const { kind, text } of await findSeparationCauses(session, nodes, hosts))
      if (!REPORTED_CAUSES.includes(kind)) session.warn(text);
  ok = (await examineSideBySide(session, checks, { corosync, status, targets })) && ok;
  const pauses = checks.flatMap(({ host, facts }) =>
    facts.pauses.map(text => ({ node: host.name, ms: Number(text) || 0 })),
  );
  return { areHostsHealthy: compareHosts(session, checks) && ok, pauses };
}

interface Cluster {
  readonly corosync: Section;
  readonly status: ClusterStatus | undefined;
  /** The nodes whose fencing is tested. */
  readonly targets: readonly string[];
}

/** The checks that need further commands on the hosts. Only that of the nodes prints by itself, so the lines keep their order. */
async function examineSideBySide(
  session: Session,
  checks: readonly HostCheck[],
  { corosync, status, targets }: Cluster,
): Promise<boolean> {
  const hosts = checks.map(({ host }) => host);
  const outputs = checks.map(({ host, facts }) => ({
    host,
    lines: facts.fencing,
    isStopped: !facts.units.activeUnits.includes('pacemaker'),
  }));
  const examineRedundancy = ({ host, facts }: HostCheck) => {
    const disks = facts.units.activeUnits.includes('sbd') ? facts.sbd.settings.disks : [];
    return findFalseRedundancy(session, { host, corosync, disks });
  };

  const [areNodesHealthy, audits, redundancy, fencing] = await Promise.all([
    status === undefined || checkAllNodes(session, status, hosts),
    status === undefined ? [] : auditDatabases(session, status, hosts),
    Promise.all(checks.map(examineRedundancy)),
    finishFencingTest(session, { nodes: targets, outputs, queryStatus: () => queryStatus(session) }),
  ]);
  printRemarks(session, [...audits, ...redundancy.flat()]);
  return reportFencingTest(session, fencing) && areNodesHealthy;
}

async function checkAllNodes(
  session: Session,
  status: ClusterStatus,
  members: readonly ClusterHost[],
): Promise<boolean> {
  const remotes = await findRemoteHosts(session, status);
  // The test of the fence devices can have taken a minute.
  return checkNodes(session, (await queryStatus(session)) ?? status, [...members, ...remotes]);
}

/** The check of each host has printed these. */
const REPORTED_CAUSES: readonly Cause['kind'][] = ['silent', 'stopped', 'sbd'];

async function checkHost(
  session: Session,
  { host, facts }: HostCheck,
  getNodeName: (id: string) => string,
  status: ClusterStatus | undefined,
): Promise<boolean> {
  const { name } = host;
  const { activeUnits, enabledUnits } = facts.units;
  let ok = true;
  for (const unit of MEMBER_UNITS)
    if (!activeUnits.includes(unit)) ok = session.error(`${name}: ${unit} does not run`);
  if (facts.runsReplacedProgram)
    session.warn(
      `${name}: pacemakerd still runs the program from before the last upgrade; run "systemctl reload pacemaker" there`,
    );
  for (const { level, text } of judgeStartAtBoot(enabledUnits, status))
    if (level === 'info') session.info(`${name}: ${text}`);
  const toAbsentPeers = facts.brokenLinks.filter(link => findMember(facts, status, link) === undefined);
  for (const text of describeBrokenLinks(toAbsentPeers, ({ nodeId }) => getNodeName(nodeId)))
    session.warn(`${name}: ${text}`);
  // A choice for tests, of which the set-up has warned.
  if (activeUnits.includes('sbd') && getWatchdog(facts.sbd) === '/dev/null')
    session.info(`${name}: sbd has no watchdog (/dev/null), so nothing resets the host if it hangs`);
  if (status !== undefined && findNodeByName(listHostNodes(status), name) !== undefined) return ok;
  // The cluster does not know this host, so only the part of its check without services can run.
  const observation = await observeHost(session, host, NODE_PROBES);
  if (observation.failure !== undefined)
    return session.error(`${name}: cannot check the host: ${observation.failure}`);
  return (
    printFindings(
      session,
      judgeNode(observation.facts, status).map(finding => ({ ...finding, node: host })),
    ) && ok
  );
}

/** Compares each host with the first one. */
function compareHosts(session: Session, [first, ...others]: readonly HostCheck[]): boolean {
  if (first === undefined) return true;
  let ok = true;
  for (const check of others) {
    const names = `${check.host.name} and ${first.host.name}`;
    const differs = (fact: 'configuration' | 'key' | 'version') => check.facts[fact] !== first.facts[fact];
    if (differs('configuration') || differs('key')) {
      ok = session.error(`corosync.conf or authkey differ between ${names}; see "crm corosync diff"`);
    }
    if (differs('version')) session.warn(`${names} have different versions of Pacemaker`);
    const difference = findClockDifference(check.clockOffset, first.clockOffset);
    if (difference !== undefined) {
      session.warn(`the clocks of ${names} differ by ${difference} s`);
    }
  }
  return ok;
}
