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
export const MIN_FREE_BYTES = 64 * 1024 * 1024;

export const isVisible = ({ storage }: Service, path: string): boolean =>
  storage !== 'unknown' || SYSTEM_PATH.test(path);

/** Empty if the host has it, or if that cannot be known before the start. */
export async function findLack(inquiry: Inquiry, service: Service, need: Need): Promise<string> {
  switch (need.kind) {
    case 'program': {
      // Unknown storage can bring any folder of the search path.
      const execution = service.storage === 'unknown' ? { account: need.account } : need;
      const faults = await Promise.all(
        need.paths.map(path => (isVisible(service, path) ? findProgramFault(inquiry, path, execution) : '')),
      );
      return faults.includes('') ? '' : (faults[0] ?? '');
    }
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
    case 'unit': {
      const state = await readLoadState(inquiry, need.name);
      if (state === 'masked') return `${need.name} is masked`;
      return state === 'not-found' && service.storage === 'present' ? `${need.name} is not installed` : '';
    }
    case 'source':
      // Any other resource before the mount may provide its disk.
      return service.listRequiredAgents().every(({ type }) => /^(?:IPaddr2?|Dummy|Filesystem)$/.test(type))
        ? findMissingSource(inquiry, need)
        : '';
    default:
      return unreachable(need);
  }
}

async function findPathFault(inquiry: Inquiry, need: Extract<Need, { path: string }>): Promise<string> {
  const { kind, path } = need;
  const location = await locate(inquiry, path);
  if (location === undefined) return '';
  const isFolder = location.kind === 'folder';
  if (need.kind === 'entry') {
    const isClosed = isFolder && (await hasRight(inquiry, need.account, `x${path}`)) === false;
    return isClosed ? `the account ${need.account[0]} may not enter ${path}` : '';
  }
  if (isFolder && (kind === 'file' || kind === 'output')) return `${path} is a folder`;
  if (kind === 'output') {
    const place = location.kind === 'missing' ? `${dirname(path)}/` : path;
    return location.kind !== 'other' && (await isReadOnly(inquiry, location)) ? `${place} is read-only` : '';
  }
  if (location.kind === 'missing') return `${path} is missing`;
  return kind === 'folder' && !isFolder ? `${path} is not a folder` : '';
}

async function findMissingSource(
  inquiry: Inquiry,
  { device, type }: Extract<Need, { kind: 'source' }>,
): Promise<string> {
  const tag = parseDiskTag(device);
  if (tag !== undefined)
    return (await inquiry.ask('disk', tag.link, tag.text)) === MISSING
      ? `the disk ${tag.text} is missing`
      : '';
  if (/^\/[^/]/.test(device)) return findPathFault(inquiry, { kind: 'path', path: device });
  const [, server] = /^(?:\/\/)?([\w.-]+):?\//.exec(device) ?? [];
  if (server === undefined || !/^(?:nfs4?|cifs)$/.test(type)) return '';
  if (isIP(server) === 0 && (await inquiry.ask('entries', 'ahosts', server)) === '2')
    return `the name ${server} does not resolve`;
  return type === 'cifs' ? '' : findProgramFault(inquiry, `mount.${type}`);
}

/** The first disk of the service that is full, or that is read-only although systemd keeps the service's files there. */
export async function examineRoom(
  inquiry: Inquiry,
  service: Service,
  { paths, required, ownFolders = [] }: Needs,
): Promise<readonly HostFinding[]> {
  const programs = required.flatMap(need => (need.kind === 'program' ? need.paths : []));
  const places = [...paths.flatMap(({ path, isGuess }) => (isGuess ? [] : path)), ...ownFolders].filter(
    path =>
      isVisible(service, path) &&
      !SYSTEM_PATH.test(path) &&
      !path.startsWith('/dev/') &&
      !programs.includes(path),
  );
  const states = await Promise.all(places.map(path => readDiskState(inquiry, path)));
  return places
    .flatMap((path, i) => {
      const isFault = states[i] === 'full' || (states[i] === 'read-only' && ownFolders.includes(path));
      return isFault
        ? ({
            level: 'warning',
            text: `the disk of ${path} is ${states[i]}, which ${service.id} uses`,
          } as const)
        : [];
    })
    .slice(0, 1);
}

/** A large disk has room with less than 1 %, and a small one with a few megabytes. Some file systems count no inodes. */
async function readDiskState(inquiry: Inquiry, path: string): Promise<'full' | 'read-only' | undefined> {
  const [location] = await Promise.all([locate(inquiry, path), inquiry.ask('mounts')]);
  if (location === undefined) return undefined;
  if (await isReadOnly(inquiry, location)) return 'read-only';
  const folder = location.kind === 'folder' ? location.path : dirname(location.path);
  const numbers = findRecord(await inquiry.askTogether('room', folder), folder) ?? [];
  const [size = 0, blocks = 0, free = 0, inodes = 0, freeInodes] = numbers.map(Number);
  const isFull = (free * 100 < blocks && free * size < MIN_FREE_BYTES) || (inodes > 0 && freeInodes === 0);
  return isFull ? 'full' : undefined;
}
