/**
 * Thaws a file system before its stop, and before that of a resource that needs it. `umount` succeeds on a frozen one, as during
 * a snapshot, but the kernel keeps its blocks in memory. The next mount on this host would use those, and overwrite all that
 * another host has written meanwhile.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ExecutorEffect } from '../../core/daemons/contract.ts';
import { isBindMount, isFilesystemAgent } from '../../core/model/mount-parameters.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import type { Log } from '../log.ts';
import type { RecordedDisk } from './service-records.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

/** Only one host mounts these. A cluster file system is frozen for all hosts, and a lost file server would hold the call. */
const LOCAL_TYPES = 'ext2,ext3,ext4,xfs,btrfs,f2fs';
const MAX_WAIT_MS = 5000;

const run = promisify(execFile);

/** Rejects unless the volume was frozen. */
async function thaw(directory: string): Promise<void> {
  // Without a mount there, `fsfreeze` would thaw the file system that has the folder.
  await run('findmnt', ['--types', LOCAL_TYPES, '--mountpoint', directory], { timeout: MAX_WAIT_MS });
  await run('fsfreeze', ['--unfreeze', directory], { timeout: MAX_WAIT_MS });
}

/** Runs before each action. Resolves when the agent may begin, and never rejects. */
export async function thawBeforeStop(effect: Spawn, log: Log): Promise<void> {
  const { action, agent, parameters, resource, thawsFolders = [] } = effect;
  const endsVolume = action === 'stop' && isFilesystemAgent(agent) && !isBindMount(parameters);
  const folders = [...thawsFolders, ...(endsVolume && parameters.directory ? [parameters.directory] : [])];
  if (folders.length === 0) return;

  const thawing = folders.map(folder =>
    thaw(folder).then(
      () => log.write('warning', `${folder} was frozen, and is thawed for the ${action} of ${resource}`),
      () => undefined,
    ),
  );
  await waitAtMost(Promise.all(thawing), MAX_WAIT_MS);
}

/**
 * For a freeze after `thawBeforeStop`, while the agent was ending the users of the folder. A new mount gets the file system that the
 * kernel has kept. Its namespace ends with the command, so no program of the host sees it. Never rejects.
 */
export async function thawUnmounted(disk: RecordedDisk, log: Log['write']): Promise<void> {
  const { type, options, source, mountPoint } = disk;
  if (!LOCAL_TYPES.split(',').includes(type)) return;

  const script = 'mount -t "$1" -o "$2" "$3" "$4" && fsfreeze --unfreeze "$4"';
  const words = [
    '--mount',
    '--propagation=slave',
    'sh',
    '-c',
    script,
    'sh',
    type,
    options,
    source,
    mountPoint,
  ];
  const thawing = run('unshare', words, { timeout: MAX_WAIT_MS }).then(
    () => log('warning', `has thawed ${source}, which was frozen at its unmount`),
    () => undefined,
  );
  await waitAtMost(thawing, MAX_WAIT_MS);
}
