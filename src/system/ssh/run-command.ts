/** Executes commands on this host, or on others over ssh. */
import { spawn, spawnSync } from 'node:child_process';
import type { HostCommand, HostResult } from './host-command.ts';

const SSH_OPTIONS = [
  '-oConnectTimeout=10',
  '-oServerAliveInterval=5',
  '-oStrictHostKeyChecking=accept-new',
  '-oLogLevel=ERROR',
  // With the process id: a connection of another command could close at any time.
  `-oControlPath=~/.ssh/crm-%C-${process.pid}`,
];

/** A prompt would block a command that runs on several hosts. */
const WITHOUT_PROMPT = '-oBatchMode=yes';

/** The administrator's commands, which the search path of a non-interactive session can lack. */
const SEARCH_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH; export PATH';

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
const DEFAULT_TIMEOUT_SECONDS = 120;

/** Open and pending connections, by host. */
const connections = new Map<string, Promise<void>>();

/** A new connection takes up to two seconds, so all commands of this process share one. */
function shareConnection(host: string): Promise<void> {
  if (connections.size === 0) process.once('exit', closeConnections);
  const connection = connections.get(host) ?? openConnection(host);
  connections.set(host, connection);
  return connection;
}

async function openConnection(host: string): Promise<void> {
  // If this process is killed, the connection closes itself after ten idle minutes.
  const isOpen = await runSsh([WITHOUT_PROMPT, '-oControlMaster=yes', '-oControlPersist=600', '-fN', host]);
  // Without it, the next command opens a connection of its own and reports the reason if this fails.
  if (!isOpen) connections.delete(host);
}

function closeConnections(): void {
  for (const host of connections.keys())
    spawnSync('ssh', [...SSH_OPTIONS, '-Oexit', host], { stdio: 'ignore' });
}

/** Returns whether `ssh` succeeded. Its output must not be a pipe, which the open connection would keep open. */
const runSsh = (args: readonly string[]): Promise<boolean> =>
  new Promise(resolve => {
    const child = spawn('ssh', [...SSH_OPTIONS, ...args], { stdio: 'ignore' });
    child.on('error', () => resolve(false));
    child.on('exit', status => resolve(status === 0));
  });

function getProgram({ host, script, allowsPassword = false }: HostCommand): readonly string[] {
  const text = `${SEARCH_PATH}\n${script}`;
  if (host === undefined) return ['sh', '-c', text];
  return ['ssh', ...(allowsPassword ? [] : [WITHOUT_PROMPT]), ...SSH_OPTIONS, host, text];
}

/** Never rejects: a command that cannot be started or takes too long has the status of `ssh` without a connection. */
export async function runCommand(command: HostCommand): Promise<HostResult> {
  if (command.host !== undefined && command.allowsPassword !== true) await shareConnection(command.host);
  return execute(command);
}

function execute(command: HostCommand): Promise<HostResult> {
  const { input, usesTerminal = false, timeoutSeconds = DEFAULT_TIMEOUT_SECONDS } = command;
  const [program, ...args] = getProgram(command);
  return new Promise(resolve => {
    const child = spawn(program ?? '', args, { stdio: usesTerminal ? 'inherit' : 'pipe' });
    const output: Buffer[] = [];
    const errors: Buffer[] = [];
    let size = 0;
    let failure: string | undefined;
    const fail = (message: string) => {
      failure ??= message;
      child.kill('SIGKILL');
    };
    const collect = (chunks: Buffer[]) => (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES) fail('the command printed too much');
      else chunks.push(chunk);
    };
    const timer = usesTerminal
      ? undefined
      : setTimeout(() => fail(`no result within ${timeoutSeconds} s`), timeoutSeconds * 1000);
    const finish = (status: number | null) => {
      clearTimeout(timer);
      const message = Buffer.concat(errors).toString();
      resolve({
        status: failure === undefined ? (status ?? 255) : 255,
        output: Buffer.concat(output).toString(),
        errors: failure === undefined ? message : `${message}${failure}\n`,
      });
    };
    child.stdout?.on('data', collect(output));
    child.stderr?.on('data', collect(errors));
    // The command may end without reading its input.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
    child.on('error', error => {
      failure ??= error.message;
      finish(null);
    });
    child.on('close', finish);
  });
}
