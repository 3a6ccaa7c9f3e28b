/**
 * Emulated computers with a Linux kernel of their own. Unlike the hosts of test/lab, they have the kernel modules of
 * DRBD, IPVS, GFS2, NFS and the watchdog, and SELinux. Emulation is slow: a guest starts in half a minute on an idle machine.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildPackage, waitUntil } from '../lab/hosts.ts';
import { findBuiltPackage } from '../lab/lab-test.ts';
import {
  buildImage,
  FAST_KEY_EXCHANGE,
  type Image,
  installPackage,
  MOUNT_ROOT,
  type Preparation,
} from './image.ts';

const PROGRAMS = ['qemu-system-x86_64', 'mmdebstrap', 'mkfs.ext4', 'ip', 'ssh', 'cc', 'dpkg-deb'];
const SEARCH_PATH = ['/usr/sbin', '/usr/bin', '/sbin'];
const START_MS = 600_000;
const DATA_BYTES = 400 * 1024 * 1024;

/** Without hardening and self-tests. */
const FAST_KERNEL =
  'mitigations=off init_on_alloc=0 randomize_kstack_offset=0 cryptomgr.notests nowatchdog no_timer_check tsc=reliable';

/** On a busy machine, a guest gets a small part of a processor. */
const PATIENT_SYSTEMD = 'systemd.default_timeout_start_sec=600 systemd.service_watchdogs=0';

const FAKE_TIME = '/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1';

const ROUTER = '10.77.0.254';
const MONITOR_PORT = 7000;

/** A fence agent for the guests. It resets a guest, switches it on, and waits until the emulator has done that. */
export const FENCE_AGENT = `#!/bin/bash
input=$(cat)
case $input in
  *action=metadata*)
    echo '<resource-agent name="fence_guest"><parameters><parameter name="port"/></parameters>'
    echo '<actions><action name="reboot"/><action name="monitor"/></actions></resource-agent>' ;;
  *action=reboot*)
    exec 3<>/dev/tcp/${ROUTER}/$((${MONITOR_PORT} + $(sed -n 's/^port=node//p' <<<"$input"))) || exit 1
    printf 'system_reset\\ncont\\ninfo status\\n' >&3
    grep -q -m 1 'VM status' <&3 ;;
  *action=monitor*) ;;
  *) exit 1 ;;
esac
`;

const runProgram = promisify(execFile);

/** Why this machine cannot run the guests, if it cannot. */
export function findObstacle(furtherPrograms: readonly string[]): string | undefined {
  if (process.getuid?.() !== 0) return 'only root can create the network of the guests';
  if (!existsSync(FAKE_TIME)) return 'libfaketime is not installed';
  const missing = [...PROGRAMS, ...furtherPrograms].find(
    program => !SEARCH_PATH.some(folder => existsSync(join(folder, program))),
  );
  return missing === undefined ? undefined : `${missing} is not installed`;
}

export interface GuestOptions {
  /** By default, it installs the package. */
  readonly prepare?: Preparation;
  readonly kernelOptions?: string;
  /** With 0.25, a second of the guests lasts four. That extends the time limits which have no setting, and makes periodic work rarer. */
  readonly clockRate?: number;
}

export class Guests {
  /** Guest nodeN has the address 10.77.0.N, an empty disk /dev/vdb, and /dev/vdc, which all guests share. */
  readonly names: readonly string[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'guests-'));
  readonly #network = `guests-${process.pid}`;
  readonly #processes: ChildProcess[] = [];

  private constructor(count: number) {
    this.names = Array.from({ length: count }, (_, index) => `node${index + 1}`);
  }

  static async start(count: number, options: GuestOptions = {}): Promise<Guests> {
    const guests = new Guests(count);
    try {
      await guests.#start(options);
      return guests;
    } catch (error) {
      await guests.stop();
      throw error;
    }
  }

  async #start({ prepare = installPackage, ...options }: GuestOptions): Promise<void> {
    const key = join(this.#folder, 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
    const packageFile = findBuiltPackage('pacemaker-ts') || buildPackage(this.#folder, '0.0.1');
    const image = buildImage(this.#folder, { packageFile, key, prepare });
    this.#createNetwork();
    createDisk(join(this.#folder, 'shared.img'));
    for (const index of this.names.keys()) this.#processes.push(this.#startGuest(index + 1, image, options));
    for (const name of this.names) await this.#waitUntilStarted(name);
  }

  #createNetwork(): void {
    const commands = [
      'link add bridge type bridge',
      `address add ${ROUTER}/24 dev bridge`,
      'link set bridge up',
      ...this.names.flatMap(name => [
        `tuntap add ${name} mode tap`,
        `link set ${name} master bridge`,
        `link set ${name} up`,
      ]),
    ];
    execFileSync('ip', ['netns', 'add', this.#network]);
    execFileSync('ip', ['-n', this.#network, '-batch', '-'], { input: `${commands.join('\n')}\n` });
  }

  #startGuest(number: number, image: Image, { kernelOptions = '', clockRate }: GuestOptions): ChildProcess {
    const name = `node${number}`;
    const data = join(this.#folder, `${name}.img`);
    createDisk(data);
    const options = [
      ['-accel', 'tcg', '-cpu', 'Nehalem', '-m', '1536', '-nodefaults', '-display', 'none'],
      ['-kernel', image.kernel, '-initrd', image.initialDisk],
      // With random addresses, the emulator would translate each program again for each process.
      [
        '-append',
        `console=ttyS0 norandmaps nokaslr ${FAST_KERNEL} quiet ${PATIENT_SYSTEMD} systemd.hostname=${name} ${kernelOptions} ${MOUNT_ROOT}`,
      ],
      ['-serial', `file:${join(this.#folder, `${name}.console`)}`],
      ['-monitor', `unix:${this.#monitorOf(name)},server,nowait`],
      // For the fence agent. Only the guests' network has this address.
      ['-monitor', `tcp:${ROUTER}:${MONITOR_PORT + number},server,nowait`],
      ['-drive', `file=${image.disk},format=raw,if=virtio,snapshot=on`],
      ['-drive', `file=${data},format=raw,if=virtio`],
      ['-drive', `file=${join(this.#folder, 'shared.img')},format=raw,if=virtio,file.locking=off`],
      ['-netdev', `tap,id=network,ifname=${name},script=no,downscript=no`],
      ['-device', `virtio-net-pci,netdev=network,mac=52:54:00:00:00:0${number}`],
      ['-device', 'virtio-rng-pci'],
    ];
    const clock = clockRate ? ['env', `LD_PRELOAD=${FAKE_TIME}`, `FAKETIME=+0 x${clockRate}`] : [];
    const command = ['netns', 'exec', this.#network, ...clock, 'qemu-system-x86_64', ...options.flat()];
    return spawn('ip', command, { stdio: ['ignore', 'ignore', 'inherit'] });
  }

  readonly #monitorOf = (name: string): string => join(this.#folder, `${name}.monitor`);

  /** The guest runs no further instruction. Only the fence agent starts it again, with an empty memory. */
  cutPower(name: string): Promise<void> {
    return this.#command(name, 'stop');
  }

  /** Does what the fence agent does, for a guest that no other one can fence. */
  restorePower(name: string): Promise<void> {
    return this.#command(name, 'system_reset\ncont');
  }

  /** The network namespace of `router`, for `nsenter --net`. */
  locateNetwork(): string {
    return join('/run/netns', this.#network);
  }

  #command(name: string, lines: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = createConnection(this.#monitorOf(name));
      socket.on('error', reject).on('close', () => resolve());
      socket.resume().end(`${lines}\n`);
    });
  }

  #waitUntilStarted(name: string): Promise<void> {
    const isStarted = (): Promise<boolean> =>
      this.execute(name, 'systemctl is-system-running --wait || true').then(
        () => true,
        () => false,
      );
    return waitUntil(`${name} has started`, isStarted, START_MS);
  }

  /** Runs a shell command as root in a guest, or on `router`, the machine's end of the network, in a temporary folder. */
  async execute(name: string, command: string): Promise<string> {
    const login = ['ssh', ...SSH_OPTIONS, '-i', join(this.#folder, 'key'), `root@10.77.0.${name.slice(4)}`];
    const words = name === 'router' ? ['sh', '-c', command] : [...login, command];
    const { stdout } = await runProgram('ip', ['netns', 'exec', this.#network, ...words], {
      cwd: this.#folder,
    });
    return stdout;
  }

  executeOnAll(command: string, names = this.names): Promise<readonly string[]> {
    return Promise.all(names.map(name => this.execute(name, command)));
  }

  /** Writes a file on all guests. */
  async writeFile(path: string, text: string): Promise<void> {
    const encoded = Buffer.from(text).toString('base64');
    await this.executeOnAll(`mkdir -p $(dirname ${path}) && echo ${encoded} | base64 -d > ${path}`);
  }

  async stop(): Promise<void> {
    for (const guest of this.#processes) {
      if (guest.exitCode !== null || guest.signalCode !== null) continue;
      guest.kill();
      await new Promise(resolve => guest.once('exit', resolve));
    }
    await runProgram('ip', ['netns', 'delete', this.#network]).catch(() => undefined);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function createDisk(path: string): void {
  writeFileSync(path, '');
  truncateSync(path, DATA_BYTES);
}

const SSH_OPTIONS = [
  'StrictHostKeyChecking=no',
  'UserKnownHostsFile=/dev/null',
  'LogLevel=ERROR',
  'ConnectTimeout=60',
  FAST_KEY_EXCHANGE,
  // A connection to a guest that is reset would stay open.
  'ServerAliveInterval=20',
  // One login serves all commands.
  'ControlMaster=auto',
  'ControlPath=%h.ssh',
  'ControlPersist=120',
].flatMap(option => ['-o', option]);
