/**
 * Hosts with their own network, disk and systemd, on this machine. The program in `program/` creates them: see
 * docs/internals/lab.md.
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import {
  closeSync,
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';

const PROJECT = join(import.meta.dirname, '..', '..');
/** `PACEMAKER_LAB` is the folder of another program with the same commands. */
export const PROGRAM = resolve(process.env.PACEMAKER_LAB || join(import.meta.dirname, 'program'), 'lab');
const POLL_MS = 300;
const COMMAND_TIMEOUT_MS = 600_000;
export const SHARED_DISK = '/var/lib/shared-disk';
export const CIB_FOLDER = '/var/lib/pacemaker/cib';
/**
 * Hosts see the packages of this machine: services that start with Corosync (sbd needs a watchdog), the shell of
 * crmsh, the index of manual pages, whose update takes longer than the rest of an installation, and the policy of containers
 * that forbids packages to restart services.
 */
const PREPARATION = `until systemctl show -P Version >/dev/null 2>&1; do sleep 0.1; done
rm -rf /etc/systemd/system/*.requires /usr/sbin/crm /var/lib/man-db/auto-update /usr/sbin/policy-rc.d
systemctl daemon-reload`;
const LOG_LINES = 40;
const LARGE_OUTPUT = { maxBuffer: 1024 ** 3 };

const runProgram = promisify(execFile);

/** Why this machine cannot run the tests, if it cannot. */
export function findObstacle(): string | undefined {
  if (process.getuid?.() !== 0) return 'only root can create hosts';
  if (!existsSync(PROGRAM)) return `${PROGRAM} does not exist (see PACEMAKER_LAB)`;
  for (const program of ['corosync', 'systemctl', 'ip', 'nft', 'cc', 'dpkg-deb', 'sshd', 'python3']) {
    if (!['/usr/sbin', '/usr/bin', '/sbin'].some(folder => existsSync(join(folder, program))))
      return `${program} is not installed`;
  }
  const { status } = spawnSync('unshare', ['--mount', '--net', '--pid', '--fork', 'true']);
  return status === 0
    ? undefined
    : 'this machine does not allow namespaces, for example because it is a container';
}

export class Hosts {
  /** Names of the hosts. Host nodeN has the address 10.77.0.N. */
  readonly names: readonly string[];
  /** Visible on all hosts under the same path. */
  readonly sharedFolder: string;
  /** The state and the disks of the hosts. */
  readonly #folder = `/run/lab-test-${process.pid}`;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #loopDevices: number[] = [];

  private constructor(count: number, sharedFolder = mkdtempSync(join(tmpdir(), 'lab-'))) {
    this.names = Array.from({ length: count }, (_, index) => `node${index + 1}`);
    this.sharedFolder = sharedFolder;
    this.#environment = {
      ...process.env,
      LAB_DIR: this.#folder,
      LAB_BIND: this.sharedFolder,
      LAB_INIT: 'systemd',
      LAB_OWNER: String(process.pid),
    };
  }

  static async start(count: number): Promise<Hosts> {
    const hosts = new Hosts(count);
    try {
      await hosts.control('up', String(count));
      await hosts.executeOnAll(PREPARATION);
      return hosts;
    } catch (error) {
      await hosts.stop();
      throw error;
    }
  }

  /** The same lab, in which `names` and the functions for all hosts have only the first hosts. */
  selectFirst(count: number): Hosts {
    return new Hosts(count, this.sharedFolder);
  }

  /** Runs a command of the program `lab`, for example `kill node2`. */
  async control(...words: readonly string[]): Promise<string> {
    const { stdout } = await runProgram(PROGRAM, words, {
      env: this.#environment,
      timeout: COMMAND_TIMEOUT_MS,
    });
    return stdout;
  }

  /** The shell words that run the program `lab` for these hosts. */
  formatCommand(): string {
    return `env LAB_DIR=${this.#folder} ${PROGRAM}`;
  }

  /**
   * Runs a shell command as root on a host and returns its output. The command has a session of its own, like a job of the host.
   * In that of the test, `kill 0` would end the test, and a busy machine could delay the command by seconds.
   */
  execute(host: string, command: string): Promise<string> {
    return this.control('exec', host, 'setsid', '--wait', 'sh', '-c', command);
  }

  succeeds(host: string, command: string): Promise<boolean> {
    return this.execute(host, command).then(
      () => true,
      () => false,
    );
  }

  executeOnAll(command: string): Promise<readonly string[]> {
    return Promise.all(this.names.map(host => this.execute(host, command)));
  }

  /** Writes a file on all hosts. */
  async writeFile(path: string, text: string): Promise<void> {
    const file = join(this.sharedFolder, 'file');
    writeFileSync(file, text);
    await this.executeOnAll(`mkdir -p $(dirname ${path}) && cp ${file} ${path}`);
  }

  /** Creates a block device that all hosts have at `path`, also after a boot. Returns its path on the machine. */
  async addSharedDisk(path = SHARED_DISK, size = '16M'): Promise<string> {
    const file = join(this.sharedFolder, `disk${this.#loopDevices.length}`);
    execFileSync('truncate', ['-s', size, file]);
    const device = execFileSync('losetup', ['-f', '--show', file], { encoding: 'utf8' }).trim();
    // The kernel removes a detached device at its last close, so also after a kill of the test.
    this.#loopDevices.push(openSync(device, 'r'));
    execFileSync('losetup', ['-d', device]);
    execFileSync('cp', ['-a', '--remove-destination', device, join(this.sharedFolder, 'device')]);
    await this.executeOnAll(`cp -a ${this.sharedFolder}/device ${path}`);
    return device;
  }

  /** Lets root log in from each host to the others. */
  async allowSsh(): Promise<void> {
    const key = join(this.sharedFolder, 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
    await this.executeOnAll(`mkdir -p -m 700 /root/.ssh
      install -m 600 ${key} /root/.ssh/id_ed25519
      cp ${key}.pub /root/.ssh/authorized_keys
      systemctl enable --now ssh`);
  }

  /** The control group of a service on a host, as a folder of this machine. */
  findUnitGroup(host: string, unit: string): string {
    return join(
      readFileSync(join(this.#folder, 'cgroup'), 'utf8').trim(),
      host,
      `system/system.slice/${unit}.service`,
    );
  }

  /** The network namespace of a running host, for `nsenter --net`. */
  locateNetwork(host: string): string {
    return `/proc/${readFileSync(join(this.#folder, host, 'pid'), 'utf8').trim()}/ns/net`;
  }

  /** A file that a host has written, as a path of this machine. The host can be off. */
  locateFile(host: string, path: string): string {
    return join(this.#folder, host, 'upper', path);
  }

  /** Hosts that were switched off by fencing, in this order. */
  readFencedHosts(): readonly string[] {
    const log = readFileSync(join(this.#folder, 'fence/log'), 'utf8');
    return [...log.matchAll(/ (?:off|reboot) (node\d+) by .* rc=0/g)].map(([, host = '']) => host);
  }

  /** Copies the logs, CIBs and scheduler inputs of all hosts, on or off, to a new folder. Returns the folder's path. */
  copyLogs(): string {
    const target = mkdtempSync(join(tmpdir(), 'lab-logs-'));
    cpSync(join(this.#folder, 'fence', 'log'), join(target, 'fencing.log'));
    for (const host of this.names) {
      for (const folder of ['log', 'lib/pacemaker']) {
        const source = this.locateFile(host, join('var', folder));
        if (existsSync(source)) cpSync(source, join(target, host, folder), { recursive: true });
      }
      const journal = ['--directory', join(target, host, 'log', 'journal'), '--output=short-precise'];
      writeFileSync(join(target, host, 'journal.txt'), execFileSync('journalctl', journal, LARGE_OUTPUT));
      // A boot that fails before systemd has started leaves nothing in the journal.
      const bootLog = join(this.#folder, `${host}.log`);
      if (existsSync(bootLog)) cpSync(bootLog, join(target, host, 'boot.log'));
    }
    return target;
  }

  /** Copies the logs. Returns a text with their place and their last lines. */
  saveLogs(): string {
    const target = this.copyLogs();
    const logs = `${target}/*/log/pacemaker/pacemaker.log`;
    const lastLines = execFileSync('sh', ['-c', `tail -n ${LOG_LINES} ${logs} 2>&1 || true`], {
      encoding: 'utf8',
    });
    return `The logs and scheduler inputs of all hosts are in ${target}\n${lastLines}`;
  }

  /** Leaves no space for the CIB on a host. */
  async fillDisk(host: string): Promise<void> {
    const command = `mount -t tmpfs -o size=4k tmpfs ${CIB_FOLDER} && yes | dd of=${CIB_FOLDER}/x || true`;
    await this.execute(host, command);
  }

  async emptyDisk(host: string): Promise<void> {
    await this.execute(host, `umount ${CIB_FOLDER}`);
  }

  async stop(): Promise<void> {
    await this.control('down');
    for (const descriptor of this.#loopDevices.splice(0)) closeSync(descriptor);
    rmSync(this.sharedFolder, { recursive: true, force: true });
  }
}

let packageCache = process.env.PACKAGE_CACHE;

/** Puts a package into the folder and returns its path. Each is built once for a process, or for all with the same `PACKAGE_CACHE`. */
export function buildPackage(
  folder: string,
  version: string,
  format: 'deb' | 'rpm' = 'deb',
  role: 'cluster' | 'remote' = 'cluster',
): string {
  if (packageCache === undefined) {
    packageCache = mkdtempSync(join(tmpdir(), 'package-'));
    process.once('exit', () => rmSync(packageCache, { recursive: true }));
  }
  const output = join(packageCache, `${role}-${version}-${format}`);
  const words = [
    '--fast',
    '--role',
    role,
    '--format',
    format,
    '--version',
    version,
    '--output',
    `${output}.new`,
  ];
  const buildOnce = ['sh', '-c', '[ -d "$0" ] || { "$@" && mv "$0.new" "$0"; }', output];
  execFileSync('flock', [
    `${output}.lock`,
    ...buildOnce,
    process.execPath,
    join(PROJECT, 'packaging/package.ts'),
    ...words,
  ]);
  const [name] = globSync(`pacemaker-ts*.${format}`, { cwd: output });
  for (const entry of readdirSync(output))
    cpSync(join(output, entry), join(folder, entry), { recursive: true });
  return join(folder, name);
}

export async function waitUntil(
  description: string,
  condition: () => Promise<boolean>,
  timeoutMs = 60_000,
): Promise<void> {
  for (const end = Date.now() + timeoutMs; Date.now() < end; await wait(POLL_MS)) {
    if (await condition()) return;
  }
  throw new Error(`timeout after ${timeoutMs} ms: ${description}`);
}
