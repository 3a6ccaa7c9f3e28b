/** An *inspection* lets a host look for the harms that new resources would do there, before the change that adds them. */

import { BOOLEAN, list, optional, record, TEXT, type TypeOf } from '../base/shape.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';

/** The inspection reads only these parameters, so no secret travels with it. */
export const INSPECTED_PARAMETERS: readonly string[] = [
  ...['ip', 'ipv6addr', 'network_namespace', 'lvs_support'],
  ...['device', 'directory', 'drbd_resource', 'drbdconf'],
  ...['config', 'configfile', 'datadir', 'pgdata'],
  ...['nfs_shared_infodir', 'nfs_init_script'],
];

/** A primitive that is not in the CIB yet, as one node would run it. */
const CANDIDATE = record({
  id: TEXT,
  agent: record({ standard: TEXT, provider: optional(TEXT), type: TEXT }),
  parameters: list(record({ name: TEXT, value: TEXT })),
  mayRunHere: BOOLEAN,
  /** A clone without a primary, whose instance on each node does no harm. */
  runsEverywhere: BOOLEAN,
  /** An address moves by the result of its URL check. */
  guidesAddress: BOOLEAN,
  /** A server whose clients come by an address of the cluster, and whose own file says where it listens. */
  servesAddress: BOOLEAN,
  /** The cluster is to take it over while it runs, as in a maintenance. */
  mayBeActive: BOOLEAN,
  /** The mount points that the same change adds. */
  newMountPoints: list(TEXT),
  /** For a disk that only one host may mount: its own folder, and those of the existing file systems. Otherwise empty. */
  managedMountPoints: list(TEXT),
  /** For a file system: the disks that other resources can mount on another host. */
  rivalDisks: list(record({ id: TEXT, device: TEXT })),
});
export type Candidate = TypeOf<typeof CANDIDATE>;

/** A request is in the total order of all messages, so a client sends a longer list in parts. */
export const MAX_CANDIDATES = 50;
export const CANDIDATES = list(CANDIDATE);

/** `text` follows the name of the node and a colon, and ends with the remedy. */
export const FOUND_HARM = record({ resource: TEXT, text: TEXT });
export type FoundHarm = TypeOf<typeof FOUND_HARM>;

export const encodeCandidate = ({
  agent,
  parameters,
  newMountPoints,
  managedMountPoints,
  rivalDisks,
  ...others
}: Candidate): XmlElement =>
  element('candidate', { ...others, ...agent }, [
    ...parameters.map(parameter => element('parameter', parameter)),
    ...newMountPoints.map(path => element('mount_point', { path })),
    ...managedMountPoints.map(path => element('managed_mount_point', { path })),
    ...rivalDisks.map(disk => element('disk', disk)),
  ]);

const readText = (xml: XmlElement, name: string): string => attribute(xml, name) ?? '';

export function decodeCandidate(xml: XmlElement): Candidate {
  const readFlag = (name: keyof Candidate): boolean => attribute(xml, name) === 'true';
  const provider = attribute(xml, 'provider');
  return {
    id: readText(xml, 'id'),
    agent: {
      standard: readText(xml, 'standard'),
      type: readText(xml, 'type'),
      ...(provider !== undefined && { provider }),
    },
    parameters: childrenNamed(xml, 'parameter').map(parameter => ({
      name: readText(parameter, 'name'),
      value: readText(parameter, 'value'),
    })),
    mayRunHere: readFlag('mayRunHere'),
    runsEverywhere: readFlag('runsEverywhere'),
    guidesAddress: readFlag('guidesAddress'),
    servesAddress: readFlag('servesAddress'),
    mayBeActive: readFlag('mayBeActive'),
    newMountPoints: childrenNamed(xml, 'mount_point').map(point => readText(point, 'path')),
    managedMountPoints: childrenNamed(xml, 'managed_mount_point').map(point => readText(point, 'path')),
    rivalDisks: childrenNamed(xml, 'disk').map(disk => ({
      id: readText(disk, 'id'),
      device: readText(disk, 'device'),
    })),
  };
}
