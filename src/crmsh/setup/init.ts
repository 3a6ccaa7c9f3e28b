/** `crm cluster init`: creates a cluster of this host and others. */

import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { createConfiguration, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, formatDocument, parseDocument } from '../../core/corosync/document.ts';
import { addPings } from '../../core/corosync/pings.ts';
import { setQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { applyTiming } from '../../core/corosync/timing.ts';
import { findNodeByName, isSameNodeName } from '../../core/model/names.ts';
import { parseXml } from '../../core/xml/parse.ts';
import {
  type Facts,
  findErasureProblem,
  isActive,
  selectStates,
} from '../../planning/procedures/setup/facts.ts';
import { decideAdminAddress, decideInit, giveInitBack } from '../../planning/procedures/setup/init-steps.ts';
import type { ClusterFiles, ClusterHost } from '../../planning/procedures/setup/operations.ts';
import type { Situation } from '../../planning/procedures/setup/steps.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { withRunContext } from '../cib/client.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { LOCAL_HOST, runOperation } from '../hosts/operations.ts';
import { printOutcome } from '../hosts/outcome.ts';
import type { Session } from '../session/session.ts';
import {
  type CandidateHost,
  checkHosts,
  confirmReplacement,
  inspectHosts,
  isConfigured,
  printOnlineNodes,
} from './candidates.ts';
import { printStoppedNodes } from './existing-cluster.ts';
import { type Comparison, compareTimes, listDifferences, listMissingSteps } from './init-differences.ts';
import type { InitOptions } from './init-options.ts';
import { type Link, selectLinks } from './links.ts';
import { printMissingParts } from './missing-parts.ts';
import { runSetup, surveyHosts } from './run-setup.ts';
import { initializeSbd } from './sbd/changes.ts';
import { listDiskDevices, readSbdConfiguration } from './sbd/cluster.ts';
import { listMisfits } from './sbd/device-fit.ts';
import { ensureAccess, exchangeKeys } from './ssh-access.ts';

/** Corosync's recommended size of the key. */
const AUTHKEY_BYTES = 256;

export async function initializeCluster(session: Session, options: InitOptions): Promise<boolean> {
  const { adminAddress, erases } = options;
  if (adminAddress !== undefined && isIP(adminAddress) === 0)
    return session.error(`--admin-ip: "${adminAddress}" is not an IP address`);

  const hosts = await findHosts(session, options.otherHosts);
  if (hosts === undefined || !checkHosts(session, hosts)) return false;
  const first = session.accept(await surveyHosts(session, hosts));
  if (first === undefined) return false;
  const links = selectLinks(
    hosts.map(({ facts }) => facts),
    options,
  );
  if (isExpectedFailure(links)) return session.error(links.message);

  const member = hosts.find(host => selectStates(first, [host]).some(({ hasResources }) => hasResources));
  if (member !== undefined && !erases) return keepCluster(session, first, { options, hosts, links, member });
  return createCluster(session, first, { options, hosts, links });
}

/** For hosts that have a cluster with resources. */
async function keepCluster(
  session: Session,
  first: Facts,
  request: Omit<Comparison, 'cib'>,
): Promise<boolean> {
  const { member, options } = request;
  const refuse = (reasons: readonly string[]): false => {
    for (const reason of reasons) session.error(reason);
    return session.error(`${findErasureProblem(first.hosts)}; nothing was changed`);
  };

  const parsed = parseXml((await runOperation(session, member, { kind: 'read-last-cib' })).output);
  if (!parsed.ok) return refuse([`${member.name}: cannot read the CIB`]);
  const comparison = { ...request, cib: parsed.root };
  const differences = await listDifferences(session, comparison);
  if (differences.length > 0) return refuse(differences);

  const missingSteps = listMissingSteps(comparison);
  if (missingSteps.length === 0) {
    session.info(`the cluster ${options.clusterName} exists already; nothing was changed`);
    printStoppedNodes(session, first.hosts);
    return true;
  }

  // The device for the disks of sbd is the only resource that an interrupted run can have left.
  const configuration = readSbdConfiguration(parsed.root);
  const isInterrupted = configuration.primitives.length === 1 && listDiskDevices(configuration).length === 1;
  const canContinue = isInterrupted && isRunning(first, options, request.links);
  return canContinue ? createCluster(session, first, request) : refuse(missingSteps);
}

/** Also completes the running cluster of an interrupted run. */
async function createCluster(
  session: Session,
  first: Facts,
  { options, hosts, links }: Pick<Comparison, 'options' | 'hosts' | 'links'>,
): Promise<boolean> {
  if (!(await checkAdminAddress(session, options))) return false;

  const isRepeated = !options.erases && isRunning(first, options, links);
  if (isRepeated) {
    session.info(`the cluster ${options.clusterName} exists already`);
    const otherTimes = compareTimes(parseDocument(first.hosts[0]?.configuration ?? '').document, options);
    if (otherTimes !== undefined) return session.error(otherTimes);
  }

  const files = isRepeated ? undefined : await prepareFiles(session, hosts, links, options);
  if (!isRepeated && files === undefined) return false;
  const unfitSbdHosts = await findUnfitSbdHosts(session, first, files, options);
  if (unfitSbdHosts === undefined) return false;
  const goal = { files, unfitSbdHosts, erases: options.erases };
  const last = await withRunContext(session, context =>
    runSetup(session, context, {
      command: 'crm cluster init',
      first,
      decide: now => decideInit(now, goal),
      giveBack: (now, taken) => giveInitBack(now, taken, first),
    }),
  );
  if (last === undefined) return false;
  printOnlineNodes(session, last);
  return (
    (await addParts(session, last, options)) &&
    printMissingParts(session, hosts, {
      hasFencing: options.sbd !== undefined,
      hasQuorumDevice: options.quorumDevice !== undefined,
    })
  );
}

/** Whether an earlier run has created this cluster. Further nodes may have joined it. */
function isRunning(
  { hosts }: Facts,
  { clusterName, interfaces, usesIpv6 }: InitOptions,
  links: readonly Link[],
): boolean {
  const { document } = parseDocument(hosts[0]?.configuration ?? '');
  const chosenLinks = interfaces.length > 0 || usesIpv6 ? links : [];
  return (
    findValue(document, 'totem.cluster_name') === clusterName &&
    hosts.every((host, i) => {
      const node = findNodeByName(readNodes(document), host.name);
      const isMember = hosts[0]?.votes?.members.has(node?.id ?? 0) && isActive(host, 'pacemaker');
      return (
        isMember &&
        isConfigured(host) &&
        chosenLinks.every((link, number) => node?.addresses.get(number) === link[i])
      );
    })
  );
}

/** Prints the errors. */
async function prepareFiles(
  session: Session,
  hosts: readonly CandidateHost[],
  links: readonly Link[],
  options: InitOptions,
): Promise<ClusterFiles | undefined> {
  if (!(await confirmReplacement(session, hosts))) return undefined;
  session.info(`cluster ${options.clusterName}: ${describeLinks(hosts, links)}`);
  const connectedHosts = hosts.map((host, index) => ({
    ...host,
    addresses: links.map(link => link[index] ?? ''),
  }));
  if (hosts.length > 1 && !printOutcome(session, await exchangeKeys(session, connectedHosts, options)))
    return undefined;
  const nodes = connectedHosts.map(({ name, addresses }, index) => ({
    id: index + 1,
    name,
    addresses: new Map(addresses.entries()),
  }));
  const document = addPings(createConfiguration({ name: options.clusterName, nodes }));
  const files = {
    configuration: formatDocument(applyTiming(document, options.timing)),
    authkey: randomBytes(AUTHKEY_BYTES).toString('base64'),
  };
  return (await checkCorosyncConfiguration(session, hosts, files.configuration)) ? files : undefined;
}

/**
 * The package of Debian enables `sbd` with a timeout of 5 s, and an earlier cluster can have left one, too. It would start with
 * Corosync, and then allow no quorum device. Prints the errors.
 */
async function findUnfitSbdHosts(
  session: Session,
  { hosts }: Facts,
  files: ClusterFiles | undefined,
  { quorumDevice, timing, sbd }: InitOptions,
): Promise<readonly ClusterHost[] | undefined> {
  if (files === undefined || quorumDevice === undefined) return [];

  const withDevice = setQuorumDevice(parseDocument(files.configuration).document, quorumDevice);
  const document = applyTiming(withDevice, timing);
  const misfits = session.accept(await listMisfits(session, hosts, { document, watchdogOption: 0 }));

  for (const { host, message } of sbd === undefined ? (misfits ?? []) : [])
    session.warn(`${host.name}: ${message}. So sbd is disabled until "crm cluster init sbd"`);
  return misfits?.map(({ host }) => host);
}

async function addParts(session: Session, first: Facts, options: InitOptions): Promise<boolean> {
  if (options.quorumDevice !== undefined) {
    const { addQuorumDevice } = await import('./quorum-device.ts');
    if (!(await addQuorumDevice(session, options.quorumDevice, options.timing))) return false;
  }
  if (options.sbd !== undefined && !(await initializeSbd(session, options.sbd)))
    return session.error(
      'the cluster runs, but has no fencing yet; "crm cluster init sbd" repeats this step',
    );
  return options.adminAddress === undefined || createAdminAddress(session, first, options.adminAddress);
}

/** This host comes first, also if the administrator has named it. Prints the errors. */
async function findHosts(
  session: Session,
  otherHosts: readonly string[],
): Promise<readonly CandidateHost[] | undefined> {
  const [own] = session.accept(await inspectHosts(session, [undefined])) ?? [];
  if (own === undefined) return undefined;
  const ownNames = [own.name, own.name.split('.')[0], ...own.facts.addresses.map(({ address }) => address)];
  const names = [...new Set(otherHosts)].filter(
    name => !ownNames.some(ownName => isSameNodeName(ownName, splitDestination(name).host)),
  );
  for (const name of names) if (!(await ensureAccess(session, name))) return undefined;
  const others = session.accept(await inspectHosts(session, names));
  return others === undefined ? undefined : [own, ...others];
}

/** With `--erase`, the address may be that of the old cluster. Prints the error. */
async function checkAdminAddress(session: Session, { adminAddress, erases }: InitOptions): Promise<boolean> {
  if (adminAddress === undefined || erases) return true;
  const { status } = await runOperation(session, LOCAL_HOST, { kind: 'ping', address: adminAddress });
  return status !== 0 || session.error(`--admin-ip: ${adminAddress} is already in use; nothing was changed`);
}

async function createAdminAddress(session: Session, first: Facts, address: string): Promise<boolean> {
  const setup = {
    command: 'crm cluster init',
    first,
    decide: (now: Situation) => decideAdminAddress(now, address),
    advise: () => 'the cluster runs without that address',
  };
  return (await withRunContext(session, context => runSetup(session, context, setup))) !== undefined;
}

const describeLinks = (hosts: readonly CandidateHost[], links: readonly Link[]): string =>
  hosts.map(({ name }, index) => `${name} (${links.map(link => link[index]).join(', ')})`).join(', ');
