/**
 * Most of the cost of a monitor is the start of Node.js. So a monitor that leaves nothing to do starts the resident, a process that
 * performs the next recurring monitors and notifications for the agent's script.
 * docs/internals/postgresql.md describes their exchange. Invariants:
 *
 * 1. Its absence is no failure. If it is missing, does not begin within a second, ends without a result or is of another
 *    installation, the script runs the monitor in a process of its own.
 * 2. Two never decide at once. Each action in a process of its own first kills the resident and its programs, and waits for their end.
 * 3. Its work ends with the monitor that has requested it, also at a timeout: see agents/lib/resident.sh.
 * 4. Between monitors it has no connection, and does nothing. Each monitor has the variables of its script, and reads all facts again.
 * 5. It ends after a monitor that leaves work, when no monitor comes, and after `MAX_MONITORS`.
 */
import { execFileSync, spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Environment } from '../client/open.ts';
import { waitAtMost } from '../system/blocking-queue.ts';
import { killAll } from '../system/kill-all.ts';
import { listProcesses, type ProcessEntry, readProcessFile } from '../system/process-table.ts';
import { findProjectFolder } from '../system/project-folder.ts';

/** Limits a leak, and the age of settings that Node.js reads only once, such as the time zone. */
const MAX_MONITORS = 1000;
/** The time to wait in addition to the interval. */
const PATIENCE_MS = 30_000;
/** With a shorter timeout, the script's wait for a silent resident could fail the monitor. */
const MIN_TIMEOUT_MS = 10_000;

export interface Outcome {
  readonly status: number;
  /** The action was a recurring monitor, and has left nothing to do. */
  readonly isSettled: boolean;
  /** One line for stdout. */
  readonly output?: string | undefined;
}

type Perform = (environment: Environment, action: 'monitor' | 'notify') => Promise<Outcome>;

const locateFolder = (runFolder: string): string => join(runFolder, 'resident');

const readInterval = (environment: Environment): number => Number(environment.OCF_RESKEY_CRM_meta_interval);

export const mayStay = ({ isSettled }: Outcome, environment: Environment): boolean =>
  isSettled && Number(environment.OCF_RESKEY_CRM_meta_timeout) >= MIN_TIMEOUT_MS;

/** Changes with each installation, also if its files have fixed times. `root` can have `..` after a link, so it is not normalized. */
const identifyInstallation = (root: string, program: string): string =>
  ['bin/launch', `dist/program/${program}.cjs`]
    .map(file => statSync(`${root}/${file}`, { throwIfNoEntry: false }))
    .map(entry => `${entry?.ino}-${entry?.ctimeMs}`)
    .join();

/** Call this only after `endResident`. `program` is the agent's name for `bin/launch`. */
export function startResident(
  runFolder: string,
  { program, root = findProjectFolder() }: { readonly program: string; readonly root?: string },
): void {
  const folder = locateFolder(runFolder);
  mkdirSync(folder, { mode: 0o700 });
  execFileSync('mkfifo', ['-m', '600', 'request', 'answer'], { cwd: folder, stdio: 'ignore' });
  const words = [join(root, 'agents/lib/resident.sh'), join(root, 'bin/launch'), program];
  const child = spawn('/bin/sh', words, {
    cwd: folder,
    detached: true,
    stdio: 'ignore',
    // The installation is identified before the program is loaded, so that an upgrade during its start also counts.
    env: {
      ...process.env,
      RESIDENT_FOLDER: folder,
      RESIDENT_PROGRAM: program,
      RESIDENT_INSTALLATION: identifyInstallation(root, program),
    },
  });
  child.on('error', () => {}).unref();
  // It gets requests only now that `endResident` can find it.
  if (child.pid !== undefined) writeFileSync(join(folder, 'session'), `${child.pid}\n`);
}

const readVariables = (pid: number): Environment =>
  Object.fromEntries(
    [...(readProcessFile(pid, 'environ') ?? '').matchAll(/([^=\0]+)=([^\0]*)/g)].map(match => match.slice(1)),
  );

const listSession = (id: number): readonly ProcessEntry[] =>
  listProcesses().filter(({ session, state }) => session === id && state !== 'ended');

/** A later session can have the same id. One proof is enough: without CAP_SYS_PTRACE, only the variables of the shells can be read. */
export function listResidentProcesses(runFolder: string): readonly ProcessEntry[] {
  const folder = locateFolder(runFolder);
  const file = join(folder, 'session');
  const id = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
  const members = id > 0 ? listSession(id) : [];
  return members.some(({ pid }) => readVariables(pid).RESIDENT_FOLDER === folder) ? members : [];
}

export async function endResident(runFolder: string): Promise<void> {
  const [member] = listResidentProcesses(runFolder);
  if (member !== undefined) await killAll(() => listSession(member.session));
  rmSync(locateFolder(runFolder), { recursive: true, force: true });
}

/** Sends the error output to the script, in the order of its lines. */
async function performMonitor(
  monitor: () => Promise<Outcome>,
  send: (text: string) => void,
): Promise<Outcome> {
  const { write } = process.stderr;
  process.stderr.write = text => {
    send(String(text).replace(/([^\n]+)\n*/g, 'error $1\n'));
    return true;
  };
  try {
    return await monitor();
  } finally {
    process.stderr.write = write;
  }
}

/** Returns how long the resident waits for the next request, or nothing if it must end. */
async function answerRequest(request: string, perform: Perform): Promise<number | undefined> {
  const {
    RESIDENT_FOLDER: folder = '',
    RESIDENT_PROGRAM: program = '',
    RESIDENT_INSTALLATION: installation,
  } = process.env;
  const [, pid, root = ''] = /^(\d+) (.*)/.exec(request) ?? [];
  // Fails if the script no longer waits.
  const answer = openSync(join(folder, 'answer'), constants.O_WRONLY | constants.O_NONBLOCK);
  const send = (text: string): void => writeFileSync(answer, text);
  try {
    const environment = readVariables(Number(pid));
    const isNotification = readProcessFile(Number(pid), 'cmdline')?.endsWith('\0notify\0') === true;
    if (
      identifyInstallation(root, program) !== installation ||
      !(isNotification || readInterval(environment))
    ) {
      send('refused\n');
      return undefined;
    }
    send(`begun ${pid}\n`);
    const outcome = await performMonitor(
      () => perform(environment, isNotification ? 'notify' : 'monitor'),
      send,
    );
    if (outcome.output !== undefined) send(`output ${outcome.output}\n`);
    send(`exit ${pid} ${outcome.status}\n`);

    // A switchover has several rounds of notifications.
    if (isNotification) return PATIENCE_MS;
    return mayStay(outcome, environment) ? readInterval(environment) + PATIENCE_MS : undefined;
  } finally {
    closeSync(answer);
  }
}

/** The life of the resident. Each line of the standard input is a request. */
export async function serveMonitors(perform: Perform): Promise<void> {
  // No other action loads this module.
  const { createInterface } = process.getBuiltinModule('node:readline');
  const requests = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  let waitMs: number | undefined = readInterval(process.env) + PATIENCE_MS;
  for (let count = 0; count < MAX_MONITORS && waitMs !== undefined; count += 1) {
    const request: string | undefined = (await waitAtMost(requests.next(), waitMs))?.value;
    waitMs = request === undefined ? undefined : await answerRequest(request, perform);
  }
}
