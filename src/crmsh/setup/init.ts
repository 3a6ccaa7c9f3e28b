/** `crm cluster init`: creates a cluster of this host and others. */

import { randomBytes } from 'node:crypto';
import { createConfiguration } from '../../core/corosync/configuration.ts';
import { formatDocument } from '../../core/corosync/document.ts';
import type { QuorumDevice } from '../../core/corosync/quorum-device.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { initializeSbd, type SbdOptions } from '../sbd/changes.ts';
import type { Session } from '../shell/session.ts';
import {
  type CandidateHost,
  checkHosts,
  confirmReplacement,
  inspectHosts,
  waitForCluster,
} from './candidates.ts';
import { installNode } from './install-node.ts';
import { type Link, type LinkOptions, selectLinks } from './links.ts';
import { printMissingParts } from './missing-parts.ts';
import { ensureAccess, exchangeKeys } from './ssh-access.ts';

export interface InitOptions extends LinkOptions {
  readonly clusterName: string;
  /** Names or addresses of the other hosts. */
  readonly otherHosts: readonly string[];
  /** An address that always belongs to a running node. */
  readonly adminAddress?: string;
  readonly quorumDevice?: QuorumDevice;
  readonly sbd?: SbdOptions;
}

/** Corosync's recommended size of the key. */
const AUTHKEY_BYTES = 256;

export async function initializeCluster(session: Session, options: InitOptions): Promise<boolean> {
  const hosts = await findHosts(session, options.otherHosts);
  if (hosts === undefined || !checkHosts(session, hosts)) return false;
  if (!(await confirmReplacement(session, hosts))) return false;
  const links = selectLinks(
    hosts.map(({ facts }) => facts),
    options,
  );
  if (typeof links === 'string') return session.error(links);
  session.info(`cluster ${options.clusterName}: ${describeLinks(hosts, links)}`);
  const connectedHosts = hosts.map((host, index) => ({
    ...host,
    addresses: links.map(link => link[index] ?? ''),
  }));
  if (hosts.length > 1 && !(await exchangeKeys(session, connectedHosts))) return false;
  const nodes = connectedHosts.map(({ name, addresses }, index) => ({
    id: index + 1,
    name,
    addresses: new Map(addresses.entries()),
  }));
  const files = {
    configuration: formatDocument(createConfiguration({ name: options.clusterName, nodes })),
    authkey: randomBytes(AUTHKEY_BYTES).toString('base64'),
  };
  if (!(await checkCorosyncConfiguration(session, hosts, files.configuration))) return false;
  const results = await Promise.all(hosts.map(host => installNode(session, host, files)));
  if (results.includes(false) || !(await waitForCluster(session, hosts))) return false;
  await setResourceDefaults(session);
  if (options.quorumDevice !== undefined) {
    const { addQuorumDevice } = await import('./quorum-device.ts');
    if (!(await addQuorumDevice(session, options.quorumDevice))) return false;
  }
  if (options.sbd !== undefined && !(await initializeSbd(session, options.sbd)))
    return session.error(
      'the cluster runs, but has no fencing yet; "crm cluster init sbd" repeats this step',
    );
  if (options.adminAddress !== undefined && !(await createAdminAddress(session, options.adminAddress)))
    return false;
  return printMissingParts(session, hosts, { hasFencing: options.sbd !== undefined });
}

/** This host comes first, also if the administrator has named it. Prints the errors. */
async function findHosts(
  session: Session,
  otherHosts: readonly string[],
): Promise<readonly CandidateHost[] | undefined> {
  const [own] = (await inspectHosts(session, [undefined])) ?? [];
  if (own === undefined) return undefined;
  const ownNames = [own.name, own.name.split('.')[0], ...own.facts.addresses.map(({ address }) => address)];
  const names = [...new Set(otherHosts)].filter(
    name => !ownNames.some(ownName => isSameNodeName(ownName, name)),
  );
  for (const name of names) if (!(await ensureAccess(session, name))) return undefined;
  const others = await inspectHosts(session, names);
  return others === undefined ? undefined : [own, ...others];
}

/** Without a stickiness, services move back after each standby or reboot, and are interrupted a second time. */
const RESOURCE_DEFAULTS = { 'resource-stickiness': '1' };

async function setResourceDefaults(session: Session): Promise<void> {
  for (const [name, value] of Object.entries(RESOURCE_DEFAULTS)) {
    // The set has the name that `configure rsc_defaults` uses, so that a later value replaces this one.
    const script = `crm_attribute --type rsc_defaults --set-name rsc-options --name ${name} --update ${value}`;
    const result = await session.io.runCommand({ script, timeoutSeconds: 60 });
    if (result.status !== 0)
      session.warn(
        `cannot set ${name}: ${describeFailure(result)}; type "crm configure rsc_defaults ${name}=${value}"`,
      );
  }
}

async function createAdminAddress(session: Session, address: string): Promise<boolean> {
  const { Shell } = await import('../shell/shell.ts');
  session.isSingleCommand = true;
  return new Shell(session).executeWords([
    ...['configure', 'primitive', 'admin-ip', 'ocf:heartbeat:IPaddr2', 'params', `ip=${address}`],
    ...['op', 'monitor', 'interval=10', 'timeout=20'],
  ]);
}

const describeLinks = (hosts: readonly CandidateHost[], links: readonly Link[]): string =>
  hosts.map(({ name }, index) => `${name} (${links.map(link => link[index]).join(', ')})`).join(', ');
