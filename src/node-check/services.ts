/** The types and the helpers that the checks of services share. */
import { posix } from 'node:path';
import type { HostFact, HostFinding } from '../core/cib/node-checks.ts';
import { describeObstacle } from '../core/health/host-facts.ts';
import type { Candidate } from '../core/messages/inspection.ts';
import type { ClusterStatus, NodeStatus } from '../core/status/cluster-status.ts';
import type { Probe } from '../observation/observe.ts';
import { type HostService, listDiskFolders } from '../planning/agents/host-services.ts';

export type Service = HostService;

/** The part of a service that an inspection describes for its tests. */
export type Setup = Subject &
  Pick<Service, 'group' | 'isActiveHere' | 'storage' | 'listRequiredAgents' | 'migrationTargets'> & {
    readonly listNeighbours: () => readonly Setup[];
  };

/** The part of a service that is known before it is configured. */
export type Subject = Pick<Service, 'id' | 'agent' | 'parameters' | 'mayRunHere' | 'runsEverywhere'>;
export type NewService = Subject & Omit<Candidate, keyof Subject>;

export type ServiceResult = readonly [id: string, result: HostFinding | HostFact];
export type Check = Probe<readonly ServiceResult[]>;

export const warnOf = (id: string, text: string): ServiceResult => [id, { level: 'warning', text }];
export const warnOfObstacle = (id: string, reason: string): ServiceResult => [
  id,
  describeObstacle(id, reason),
];

/** The tables of mounts have a code for a blank. */
export const normalizeFolder = (path = ''): string =>
  posix.normalize(path.replaceAll('\\040', ' ')).replace(/\/+$/, '');

/** Parses a disk that is named by its label or UUID. `link` is its path from udev. */
export function parseDiskTag(device: string): { readonly text: string; readonly link: string } | undefined {
  const text = device
    .replace(/^-U\s*/, 'UUID=')
    .replace(/^-L\s*/, 'LABEL=')
    .replaceAll('"', '');
  const [, tag, value] = /^((?:PART)?(?:UUID|LABEL))=(.+)/.exec(text) ?? [];
  return tag === undefined ? undefined : { text, link: `/dev/disk/by-${tag.toLowerCase()}/${value}` };
}

/** The path of a disk, also of one that is named by its label or UUID. */
export const getDiskPath = (device: string): string => parseDiskTag(device)?.link ?? device;

export const hasAgent = ({ agent }: Pick<Service, 'agent'>, types: RegExp): boolean =>
  agent.standard === 'ocf' && types.test(agent.type);

export const toParameterMap = (parameters: Candidate['parameters']): ReadonlyMap<string, string> =>
  new Map(parameters.map(({ name, value }) => [name, value]));

/** The paths that exist only where some resource is active. */
export const listStorageFolders = (status: ClusterStatus, node: NodeStatus): readonly string[] =>
  listDiskFolders(status, node).map(normalizeFolder);
