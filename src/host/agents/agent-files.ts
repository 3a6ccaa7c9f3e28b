/**
 * Reads the files that an action needs, in other threads. The start of a process waits for the disk of its program. After this
 * look-up the kernel has the file in memory, and a stalled disk holds up only the actions of its own agents.
 */
import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { failWith } from '../../core/base/failure.ts';
import type { TaskSubject } from '../../core/messages/node-tasks.ts';
import { BlockingQueue, diskOf, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { hasSecrets, type ResolvedParameters, SecretStore } from '../../system/secrets/secret-store.ts';
import type { ProgramCheck, ProgramState, ResolvedAgent } from './resolve.ts';
import { readHeader } from './script-header.ts';

/** More than the resources of a node. */
const MAX_WAITING = 10_000;
/** So long, one check that the disk still answers replaces the five calls of a search. */
const RECENT_MS = 5000;
const MAX_RECENT_PROGRAMS = 500;
const STOP_PATIENCE_MS = 5000;

const programQueue = new BlockingQueue('', { threads: 6, maxWaiting: MAX_WAITING });
const secretQueue = new BlockingQueue('', { maxWaiting: MAX_WAITING });
/** When each program was last found and read, by the paths of its agent. */
const recentPrograms = new Map<string, { readonly path: string; readonly time: number }>();
const programReads = new SharedReads<ProgramState>();

export const readProgram = <Result>(path: string, read: (path: string) => Promise<Result>): Promise<Result> =>
  programQueue.run(() => read(path), diskOf(dirname(path)));

const checkProgram = (path: string): Promise<ProgramState> =>
  programReads.read(`check ${path}`, () => readProgram(path, readState));

export const prepareProgram = (path: string): Promise<ProgramState> =>
  programReads.read(`load ${path}`, async () => {
    const state = await checkProgram(path);
    if (state === 'executable') await readProgram(path, readHeader);
    return state;
  });

/** Calls `resolve` twice: for the paths that it would check, and with their states. */
export async function findAgent(resolve: (check: ProgramCheck) => ResolvedAgent): Promise<ResolvedAgent> {
  const paths: string[] = [];
  const withoutProgram = resolve(path => {
    paths.push(path);
    return 'missing';
  });
  const found = await findProgram(paths);
  return found === undefined
    ? withoutProgram
    : resolve(path => (path === found.path ? found.state : 'missing'));
}

async function findProgram(
  paths: readonly string[],
): Promise<{ readonly path: string; readonly state: ProgramState } | undefined> {
  const [key, time] = [paths.join(), performance.now()];
  const recent = recentPrograms.get(key);
  if (
    recent !== undefined &&
    time - recent.time < RECENT_MS &&
    (await checkProgram(recent.path)) === 'executable'
  )
    return { path: recent.path, state: 'executable' };
  if (recentPrograms.size >= MAX_RECENT_PROGRAMS) recentPrograms.clear();
  for (const path of paths) {
    const state = await prepareProgram(path);
    if (state === 'executable') recentPrograms.set(key, { path, time });
    if (state !== 'missing') return { path, state };
  }
  return undefined;
}

async function readState(path: string): Promise<ProgramState> {
  try {
    await access(path, constants.X_OK);
    return 'executable';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return 'missing';
    return access(path).then(
      () => 'denied',
      () => 'missing',
    );
  }
}

interface SecretRequest {
  readonly resource: string;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly needsSecrets?: true;
}

/** The stop of a service that may run does not depend on the secrets. */
export async function readSecrets(
  folder: string,
  { resource, action, parameters, needsSecrets }: SecretRequest,
): Promise<ResolvedParameters> {
  if (!hasSecrets(parameters)) return { ok: true, parameters };
  const reading = secretQueue
    .run(() => new SecretStore(folder).resolve(resource, parameters), diskOf(folder))
    .catch(({ message }: Error) => failWith(message));
  if (action !== 'stop') return reading;
  const secrets = await waitAtMost(reading, STOP_PATIENCE_MS);
  if (needsSecrets) return secrets ?? failWith('the disk with the secrets does not answer');
  return secrets?.ok ? secrets : { ok: true, parameters };
}

/** The variables of a unit as `env-NAME=VALUE`, with the values of `cibsecret`. Rejects if one of these cannot be read. */
export async function readVariables(
  folder: string,
  { resource, variables = [] }: TaskSubject,
): Promise<readonly string[]> {
  const assignments: string[] = [];
  for (const { name, value } of variables) {
    const reading = await readSecrets(folder, { resource, action: 'log', parameters: { [name]: value } });
    if (!reading.ok) throw new Error(`its secrets cannot be masked: ${reading.message}`);
    assignments.push(`${name}=${reading.parameters[name]}`);
  }
  return assignments;
}
