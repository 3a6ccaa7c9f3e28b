/** The cluster, as the commands for `sbd` need it. */

import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { PROCEDURE_PROPERTY } from '../../../core/cib/procedure-records.ts';
import { sectionOf } from '../../../core/cib/sections.ts';
import { readNodes } from '../../../core/corosync/configuration.ts';
import type { Section } from '../../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../../core/corosync/times.ts';
import { isTrue } from '../../../core/model/boolean.ts';
import { attribute, walk, type XmlElement } from '../../../core/xml/element.ts';
import { parseXml } from '../../../core/xml/parse.ts';
import { describeFailure } from '../../../system/ssh/host-command.ts';
import { findClusterHosts, readCorosyncConfiguration } from '../../hosts/cluster-hosts.ts';
import { LOCAL_HOST, runOperation } from '../../hosts/operations.ts';
import type { Session } from '../../session/session.ts';
import { inspectSbdHosts, type SbdHost } from './hosts.ts';

export interface SbdConfiguration {
  readonly properties: ReadonlyMap<string, string>;
  readonly primitives: readonly XmlElement[];
}

export interface SbdCluster extends SbdConfiguration {
  readonly cib: XmlElement;
  /** This host is first. */
  readonly hosts: readonly [SbdHost, ...SbdHost[]];
  /** Seconds for which the quorum can be undecided while the quorum device is queried. 0 without such a device. */
  readonly quorumDeviceTimeout: number;
  /** Seconds until Corosync has formed a membership without a lost node. */
  readonly detectionTime: number;
}

/** Needs all hosts and the CIB. */
export async function readSbdCluster(session: Session): Promise<SbdCluster | Failure> {
  const document = await readCorosyncConfiguration(session);
  if (isExpectedFailure(document)) return document;
  const all = await findClusterHosts(session, readNodes(document));
  const isRemote = ({ host }: { readonly host?: string }) => Number(host !== undefined);
  const hosts = await inspectSbdHosts(
    session,
    all.toSorted((left, right) => isRemote(left) - isRemote(right)),
  );
  if (isExpectedFailure(hosts)) return hosts;
  const [first, ...others] = hosts;
  if (first === undefined) return failWith('corosync.conf has no nodelist');
  const result = await runOperation(session, LOCAL_HOST, { kind: 'read-cib' });
  const cib = parseXml(result.output);
  if (result.status !== 0 || !cib.ok)
    return failWith(`the cluster must run on this host: ${describeFailure(result)}`);
  return {
    cib: cib.root,
    hosts: [first, ...others],
    ...readClusterTimes(document),
    ...readSbdConfiguration(cib.root),
  };
}

export function readSbdConfiguration(cib: XmlElement): SbdConfiguration {
  const findAll = (section: 'crm_config' | 'resources', name: string) =>
    [sectionOf(cib, section) ?? []]
      .flat()
      .flatMap(root => [...walk(root)])
      .filter(element => element.name === name);
  return {
    properties: new Map(
      findAll('crm_config', 'nvpair').map(pair => [
        attribute(pair, 'name') ?? '',
        attribute(pair, 'value') ?? '',
      ]),
    ),
    primitives: findAll('resources', 'primitive'),
  };
}

export function readClusterTimes(
  document: Section,
): Pick<SbdCluster, 'quorumDeviceTimeout' | 'detectionTime'> {
  const { quorumDeviceMs, tokenMs, consensusMs } = readCorosyncTimes(document);
  return {
    quorumDeviceTimeout: Math.ceil(quorumDeviceMs / 1000),
    detectionTime: Math.ceil((tokenMs + consensusMs) / 1000),
  };
}

/** Ids of the fence devices that write to the disks. */
export const listDiskDevices = ({ primitives }: SbdConfiguration): readonly string[] =>
  primitives
    .filter(primitive => attribute(primitive, 'type') === 'fence_sbd')
    .map(primitive => attribute(primitive, 'id') ?? '');

/** Options whose name begins with `fencing-` or, as all shells expect, with `stonith-`. */
type FencingOption = 'enabled' | 'timeout' | 'watchdog-timeout';

/** The name under which the CIB has the option, or should get it. */
export const getOptionName = ({ properties }: SbdConfiguration, option: FencingOption): string =>
  properties.has(`fencing-${option}`) ? `fencing-${option}` : `stonith-${option}`;

export const isUnfinished = ({ properties }: SbdConfiguration): boolean => properties.has(PROCEDURE_PROPERTY);

/** Whether the CIB fences with sbd: by its disks, or without any by the watchdogs. */
export function usesSbd(configuration: SbdConfiguration, disks: readonly string[]): boolean {
  const { properties } = configuration;
  const hasMeans =
    disks.length > 0
      ? listDiskDevices(configuration).length > 0
      : properties.has(getOptionName(configuration, 'watchdog-timeout'));
  const isEnabled = isTrue(properties.get(getOptionName(configuration, 'enabled')) ?? 'true');
  return hasMeans && isEnabled && !isUnfinished(configuration);
}
