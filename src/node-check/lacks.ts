/** The faults that a node finds by itself, without a look at the active node. */
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { unreachable } from '../core/base/assert.ts';
import { type HostFinding, MISSING } from '../core/cib/node-checks.ts';
import { findRecord, isReadOnly, locate, readEntry, readLoadState } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import type { Need, Needs } from './needs.ts';
import { findProgramFault, hasRight } from './programs.ts';
import { parseDiskTag, type Service } from './services.ts';

/** No cluster mounts these folders. */
const SYSTEM_PATH = /^(?!\/)|^\/(?:etc|s?bin|lib|usr\/(?:local\/)?(?:s?bin|lib\w*))\//;
const PROVIDES_NO_DISK = /^(?:IPaddr2?|Dummy|Filesystem)$/;
export const MIN_FREE_BYTES = 64 * 1024 * 1024;

/** Unknown storage can bring any other path with the start, so its absence on a spare node is no fault. */
export const isVisible = ({ storage }: Service, path: string): boolean =>
  storage !== 'unknown' || SYSTEM_PATH.test(path);

/** Empty if the host has it, or if that cannot be known before the start. */
export async function findLack(inquiry: Inquiry, service: Service, need: Need): Promise<string> {
  switch (need.kind) {
    case 'program':
      return findProgramLack(inquiry, service, need);
    case 'path':
    case 'file':
    case 'folder':
    case 'output':
    case 'entry':
      return isVisible(service, need.path) ? findPathFault(inquiry, need) : '';
    case 'account':
    case 'group': {
      const entry = await readEntry(inquiry, need.kind === 'group' ? 'group' : 'passwd', need.name);
      return entry?.length === 0 ? `the ${need.kind} ${need.name} is missing` : '';
    }
    case 'unit':
      return findUnitLack(inquiry, service, need.name);
    case 'image': {
      // Unknown storage can bring the images with the start.
      const answer = service.storage === 'unknown' ? '' : await inquiry.ask('image', need.engine, need.name);
      return answer === MISSING ? `${need.engine} lacks the image ${need.name}` : '';
    }
    case 'source': {
      // Any other resource before the mount may provide its disk.
      const mayGetDisk = service.listRequiredAgents().some(({ type }) => !PROVIDES_NO_DISK.test(type));
      return mayGetDisk ? '' : findMissingSource(inquiry, need);
    }
    default:
      return unreachable(need);
  }
}

async function findProgramLack(
  inquiry: Inquiry,
  service: Service,
  need: Extract<Need, { kind: 'program' }>,
): Promise<string> {
  // Unknown storage can bring any folder of the search path.
  const execution = service.storage === 'unknown' ? { account: need.account } : need;
  const faults = await Promise.all(
    need.paths.map(path => (isVisible(service, path) ? findProgramFault(inquiry, path, execution) : '')),
  );

  const mayOneRun = faults.includes('');
  return mayOneRun ? '' : (faults[0] ?? '');
}

async function findUnitLack(inquiry: Inquiry, { storage }: Service, name: string): Promise<string> {
  const state = await readLoadState(inquiry, name);
  if (state === 'masked') return `${name} is masked`;

  const isMissing = state === 'not-found' && storage === 'present';
  return isMissing ? `${name} is not installed` : '';
}

async function findPathFault(inquiry: Inquiry, need: Extract<Need, { path: string }>): Promise<string> {
  const { kind, path } = need;
  const location = await locate(inquiry, path);
  if (location === undefined) return '';
  const isFolder = location.kind === 'folder';
  const isMissing = location.kind === 'missing';

  if (need.kind === 'entry') {
    const isClosed = isFolder && (await hasRight(inquiry, need.account, `x${path}`)) === false;
    return isClosed ? `the account ${need.account[0]} may not enter ${path}` : '';
  }

  const needsFile = kind === 'file' || kind === 'output';
  if (needsFile && isFolder) return `${path} is a folder`;

  // An output need not exist, but must be writable.
  if (kind === 'output') {
    const isUnwritable = location.kind !== 'other' && (await isReadOnly(inquiry, location));
    const place = isMissing ? `${dirname(path)}/` : path;
    return isUnwritable ? `${place} is read-only` : '';
  }

  if (isMissing) return `${path} is missing`;
  return kind === 'folder' && !isFolder ? `${path} is not a folder` : '';
}

/** The source of a mount is the tag of a disk, a path, or a share of a server. */
async function findMissingSource(
  inquiry: Inquiry,
  { device, type }: Extract<Need, { kind: 'source' }>,
): Promise<string> {
  const tag = parseDiskTag(device);
  if (tag !== undefined) {
    const isMissing = (await inquiry.ask('disk', tag.link, tag.text)) === MISSING;
    return isMissing ? `the disk ${tag.text} is missing` : '';
  }

  // Two slashes begin a share, as in `//server/share`.
  const isPath = /^\/[^/]/.test(device);
  if (isPath) return findPathFault(inquiry, { kind: 'path', path: device });

  const server = /^(?:\/\/)?(?<server>[\w.-]+):?\//.exec(device)?.groups?.server;
  const isShare = server !== undefined && /^(?:nfs4?|cifs)$/.test(type);
  if (!isShare) return '';

  // Only the status 2 of getent means that the name is missing. The others are failures of the look-up.
  const isName = isIP(server) === 0;
  const isUnresolved = isName && (await inquiry.ask('entries', 'ahosts', server)) === '2';
  if (isUnresolved) return `the name ${server} does not resolve`;

  return type === 'cifs' ? '' : findProgramFault(inquiry, `mount.${type}`);
}

/** The first disk of the service that is full, or that is read-only although systemd keeps the service's files there. */
export async function examineRoom(
  inquiry: Inquiry,
  service: Service,
  { paths, required, ownFolders = [] }: Needs,
): Promise<readonly HostFinding[]> {
  const programs = required.flatMap(need => (need.kind === 'program' ? need.paths : []));
  const mayHoldData = (path: string): boolean =>
    !SYSTEM_PATH.test(path) && !path.startsWith('/dev/') && !programs.includes(path);
  const certainPaths = paths.flatMap(({ path, isGuess }) => (isGuess ? [] : path));
  const places = [...certainPaths, ...ownFolders].filter(
    path => isVisible(service, path) && mayHoldData(path),
  );

  const states = await Promise.all(places.map(path => readDiskState(inquiry, path)));
  const findings = places.flatMap((path, i): readonly HostFinding[] => {
    const state = states[i];
    const isFault = state === 'full' || (state === 'read-only' && ownFolders.includes(path));
    if (!isFault) return [];
    return [{ level: 'warning', text: `the disk of ${path} is ${state}, which ${service.id} uses` }];
  });
  return findings.slice(0, 1);
}

async function readDiskState(inquiry: Inquiry, path: string): Promise<'full' | 'read-only' | undefined> {
  const [location] = await Promise.all([locate(inquiry, path), inquiry.ask('mounts')]);
  if (location === undefined) return undefined;
  if (await isReadOnly(inquiry, location)) return 'read-only';

  const folder = location.kind === 'folder' ? location.path : dirname(location.path);
  const numbers = findRecord(await inquiry.askTogether('room', folder), folder) ?? [];
  const [blockBytes = 0, blocks = 0, freeBlocks = 0, inodes = 0, freeInodes] = numbers.map(Number);

  // A large disk has room with less than 1 %, and a small one with a few megabytes.
  const lacksBlocks = freeBlocks * 100 < blocks && freeBlocks * blockBytes < MIN_FREE_BYTES;
  // Some file systems count no inodes.
  const lacksInodes = inodes > 0 && freeInodes === 0;
  return lacksBlocks || lacksInodes ? 'full' : undefined;
}
