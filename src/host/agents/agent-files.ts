/**
 * Reads the files that an action needs, in other threads. The start of a process waits for the disk of its program. After this
 * look-up the kernel has the file in memory, and a stalled disk holds up only the actions of its own agents.
 */
import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { BlockingQueue, diskOf, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { hasSecrets, type ResolvedParameters, SecretStore } from '../../system/secrets/secret-store.ts';
import type { ProgramCheck, ProgramState, ResolvedAgent } from './resolve.ts';
import { readHeader } from './script-header.ts';

/** More than the resources of a node. */
const MAX_WAITING = 10_000;
const STOP_PATIENCE_MS = 5000;

const programQueue = new BlockingQueue('', { threads: 6, maxWaiting: MAX_WAITING });
const secretQueue = new BlockingQueue('', { maxWaiting: MAX_WAITING });
const programReads = new SharedReads<ProgramState>();

export const readProgram = <Result>(path: string, read: (path: string) => Promise<Result>): Promise<Result> =>
  programQueue.run(() => read(path), diskOf(dirname(path)));

export const prepareProgram = (path: string): Promise<ProgramState> =>
  programReads.read(path, () => readProgram(path, loadProgram));

/** Calls `resolve` twice: for the paths that it would check, and with their states. */
export async function findAgent(resolve: (check: ProgramCheck) => ResolvedAgent): Promise<ResolvedAgent> {
  const paths: string[] = [];
  const withoutProgram = resolve(path => {
    paths.push(path);
    return 'missing';
  });
  for (const path of paths) {
    const state = await prepareProgram(path);
    if (state !== 'missing') return resolve(candidate => (candidate === path ? state : 'missing'));
  }
  return withoutProgram;
}

async function loadProgram(path: string): Promise<ProgramState> {
  try {
    await access(path, constants.X_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return 'missing';
    return access(path).then(
      () => 'denied',
      () => 'missing',
    );
  }
  await readHeader(path);
  return 'executable';
}

interface SecretRequest {
  readonly resource: string;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** A stop does not depend on the secrets. */
export async function readSecrets(
  folder: string,
  { resource, action, parameters }: SecretRequest,
): Promise<ResolvedParameters> {
  if (!hasSecrets(parameters)) return { ok: true, parameters };
  const reading = secretQueue
    .run(() => new SecretStore(folder).resolve(resource, parameters), diskOf(folder))
    .catch(({ message }: Error): ResolvedParameters => ({ ok: false, error: message }));
  if (action !== 'stop') return reading;
  const secrets = await waitAtMost(reading, STOP_PATIENCE_MS);
  return secrets?.ok ? secrets : { ok: true, parameters };
}
