/**
 * Thaws a file system before its stop. `umount` succeeds on a frozen one, as during a snapshot, but the kernel keeps its blocks in
 * memory. The next mount on this host would use those, and overwrite all that another host has written meanwhile.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ExecutorEffect } from '../../core/daemons/contract.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import type { Log } from '../log.ts';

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
export async function thawBeforeStop({ action, agent, parameters }: Spawn, log: Log): Promise<void> {
  const { directory, options = '' } = parameters;
  // The end of a bind mount leaves its volume mounted.
  const endsVolume = action === 'stop' && agent.type === 'Filesystem' && !/\br?bind\b/.test(options);
  if (directory === undefined || !endsVolume) return;

  const thawing = thaw(directory).then(
    () => log.write('warning', `${directory} was frozen, and is thawed for its stop`),
    () => undefined,
  );
  await waitAtMost(thawing, MAX_WAIT_MS);
}
