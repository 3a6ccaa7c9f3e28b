/** Executes commands on this host, or on others over ssh. A command of root runs as root there, if necessary through sudo. */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { type HostCommand, type HostResult, quoteForShell, UNKNOWN_STATUS } from './host-command.ts';
import { type Login, listLogins, USERS_FILE } from './logins.ts';
import { OpenShell } from './open-shell.ts';
import { type AccountIds, runProgram } from './run-program.ts';

const SSH_OPTIONS = [
  '-T',
  '-oConnectTimeout=10',
  '-oServerAliveInterval=5',
  '-oStrictHostKeyChecking=accept-new',
  '-oLogLevel=ERROR',
  // With the process id: a connection of another command could close at any time.
  `-oControlPath=~/.ssh/crm-%C-${process.pid}`,
];

/** A prompt would block a command that runs on several hosts. */
const BATCH_MODE = ['-oBatchMode=yes'];

/** A new connection takes up to two seconds, so all commands share one. That of a killed process closes after ten minutes. */
const SHARE_CONNECTION = ['-oControlMaster=auto', '-oControlPersist=600'];

/** The administrator's commands, which the search path of a non-interactive session can lack. */
const SEARCH_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH; export PATH';

/**
 * The login shell can be zsh or csh, which read a script differently. So it gets only this line, and the script is the first line of the
 * input. A command of the administrator can rely on bash if that is the shell of root. sudo deletes the two variables.
 */
const LAUNCHER = `sh -c 'read -r script || exit; export SSH_CONNECTION="$0" CRM_LOGIN="$1"; case $SHELL in */bash) set bash --norc;; *) set sh;; esac; exec "$@" -c "$(echo "$script" | base64 -d)"' "$SSH_CONNECTION" "$USER"`;

/** The output before this line is a greeting of the login shell. */
const BEGIN = '-- crm: begin of the output --';

/** Another account would not help. */
const NETWORK_ERROR = /^ssh: (?:connect to|Could not resolve)|timed out|no result within/m;
const LOGIN_TIMEOUT_SECONDS = 60;

interface Connection {
  readonly destination: string;
  readonly ids: AccountIds;
  readonly usesSudo: boolean;
}

/** Open and pending connections, by host. */
const connections = new Map<string, Promise<Connection | HostResult>>();
const sharedConnections = new Map<string, Connection>();

/** The shells of each connection, during `withOpenShells`. */
let openShells: Map<Connection, OpenShell[]> | undefined;

const isRoot = (): boolean => process.getuid?.() === 0;

/** Never rejects. On another host, `$CRM_LOGIN` is the account of the login, and `$SUDO_USER` is as on this host. */
export async function runCommand(command: HostCommand): Promise<HostResult> {
  const { host, script, passwordLogin } = command;
  if (host === undefined) return runProgram(['sh', '-c', `${SEARCH_PATH}\n${script}`], command);
  if (passwordLogin !== undefined)
    return runOverSsh(await prepareLogin({ destination: host, ...passwordLogin }), command);
  const pending = connections.get(host) ?? connect(host, command.loginSeconds ?? LOGIN_TIMEOUT_SECONDS);
  connections.set(host, pending);
  const connection = await pending;
  if ('destination' in connection)
    return runInOpenShell(connection, command) ?? runOverSsh(connection, command);
  connections.delete(host);
  return connection;
}

/**
 * For work that sends many short scripts for `sh`, and restarts no host. They share the ssh commands: a host gets a further one only while
 * its others are busy, so a script that hangs delays no other.
 */
export async function withOpenShells<Result>(work: () => Promise<Result>): Promise<Result> {
  if (openShells !== undefined) return work();

  const shells = new Map<Connection, OpenShell[]>();
  openShells = shells;
  try {
    return await work();
  } finally {
    openShells = undefined;
    for (const shell of [...shells.values()].flat()) shell.close();
  }
}

/** Nothing if the command needs an ssh command of its own. */
function runInOpenShell(connection: Connection, command: HostCommand): Promise<HostResult> | undefined {
  const { script, input = '', timeoutSeconds, usesTerminal } = command;
  // A word of a shell cannot have each byte.
  const isText = typeof input === 'string' && !input.includes('\0');
  if (openShells === undefined || !isText || usesTerminal) return undefined;

  const shells = openShells.getOrInsert(connection, []);
  let shell = shells.find(({ isIdle }) => isIdle);
  if (shell === undefined) {
    shell = new OpenShell(listSshWords(connection, BATCH_MODE), formatOpening('exec sh'), connection.ids);
    shells.push(shell);
  }
  return shell.run({ script: `echo '${BEGIN}'\n${script}`, input, timeoutSeconds }).then(removeGreetings);
}

/** Returns the first login that leads to root, or the failures of all. */
async function connect(destination: string, timeoutSeconds: number): Promise<Connection | HostResult> {
  const users = await readFile(USERS_FILE, 'utf8').catch(() => '');
  const logins = isRoot()
    ? listLogins(destination, { hostName: hostname(), sudoUser: process.env.SUDO_USER, users })
    : [{ account: undefined, destination }];
  const errors = new Set<string>();
  let unprivileged: Connection | undefined;
  for (const login of logins) {
    const connection = await prepareLogin(login);
    const result = await logIn(connection, timeoutSeconds);
    if (result.status === 0 && (!isRoot() || result.output.trim() === '0')) return connection;
    if (result.status === 0) {
      const elevated = { ...connection, usesSudo: true };
      const sudo = await runOverSsh(elevated, { script: ':', timeoutSeconds });
      if (sudo.status === 0) return elevated;
      errors.add(
        `${login.destination} needs sudo without a password: ${sudo.errors.trim().split('\n').at(-1)}`,
      );
      // `crm_report --user` collects the files that this account can read.
      if (login.account === undefined && login.destination === destination) unprivileged = connection;
    } else errors.add(result.errors.trim());
    if (NETWORK_ERROR.test(result.errors)) break;
  }
  return unprivileged ?? { status: UNKNOWN_STATUS, output: '', errors: `${[...errors].join('\n')}\n` };
}

async function prepareLogin({ account, destination }: Login): Promise<Connection> {
  const entry = account && isRoot() ? (await runProgram(['getent', 'passwd', '--', account], {})).output : '';
  const [, , uid, gid] = entry.split(':');
  return {
    destination,
    ids: gid === undefined ? {} : { uid: Number(uid), gid: Number(gid) },
    usesSudo: false,
  };
}

/** The output is the id of the user. */
async function logIn(connection: Connection, timeoutSeconds: number): Promise<HostResult> {
  if (sharedConnections.size === 0) process.once('exit', closeConnections);
  sharedConnections.set(`${connection.ids.uid} ${connection.destination}`, connection);
  const command = { script: 'id -u', timeoutSeconds };
  const result = await runOverSsh(connection, command, SHARE_CONNECTION);
  // A home folder can be read-only.
  return /unix_listener|muxserver_listen/.test(result.errors) ? runOverSsh(connection, command) : result;
}

function closeConnections(): void {
  for (const { destination, ids } of sharedConnections.values())
    spawnSync('ssh', [...SSH_OPTIONS, '-Oexit', '--', destination], { stdio: 'ignore', ...ids });
}

function listSshWords({ destination, usesSudo }: Connection, options: readonly string[]): readonly string[] {
  const launcher = `exec ${usesSudo ? 'sudo -n -H ' : ''}${LAUNCHER}`;
  return ['ssh', ...options, ...SSH_OPTIONS, '--', destination, launcher];
}

/** The first line of the input of `LAUNCHER`. */
function formatOpening(script: string): string {
  const { SUDO_USER: person } = process.env;
  const setPerson = person ? `export SUDO_USER=${quoteForShell(person)}` : 'unset SUDO_USER';
  const text = `echo '${BEGIN}' >&2; ${setPerson}; ${SEARCH_PATH}\n${script}`;
  return `${Buffer.from(text).toString('base64')}\n`;
}

async function runOverSsh(
  connection: Connection,
  command: HostCommand,
  options: readonly string[] = [],
): Promise<HostResult> {
  const parts = [formatOpening(`echo '${BEGIN}'\n${command.script}`), command.input ?? ''];
  const prompt = command.passwordLogin === undefined ? BATCH_MODE : [];
  const result = await runProgram(
    listSshWords(connection, [...prompt, ...options]),
    { ...command, input: Buffer.concat(parts.map(part => Buffer.from(part))) },
    connection.ids,
  );
  return removeGreetings(result);
}

function removeGreetings({ status, output, errors }: HostResult): HostResult {
  // The script has not run: root's key on a cloud image only prints the name of the right account.
  if (!output.includes(BEGIN)) return { status: UNKNOWN_STATUS, output: '', errors: `${output}${errors}` };
  return { status, output: removeGreeting(output), errors: removeGreeting(errors) };
}

const removeGreeting = (text: string): string =>
  text.includes(BEGIN) ? text.slice(text.indexOf(BEGIN) + BEGIN.length + 1) : text;
