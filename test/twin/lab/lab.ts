/** Lab hosts with one shell each, which runs all their commands: entering a host costs more than most commands. */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { PROGRAM } from '../../lab/hosts.ts';
import type { CommandResult } from '../cluster.ts';
import { quote } from '../perform.ts';

const COMMAND_TIMEOUT_S = 150;
const HOST_IS_OFF: CommandResult = { status: 255, output: '', errors: 'the host is off' };

export class Lab {
  /** All hosts have it under the same path. */
  readonly folder = mkdtempSync(join(tmpdir(), 'lab-twin-'));
  readonly #environment: NodeJS.ProcessEnv;
  readonly #shells = new Map<string, ChildProcessWithoutNullStreams>();

  constructor(root: string, productFolder: string) {
    chmodSync(this.folder, 0o755);
    this.#environment = {
      ...process.env,
      LAB_DIR: `/run/${basename(this.folder)}`,
      LAB_BIND: `${this.folder}:${productFolder}`,
      LAB_INIT: 'systemd',
      LAB_OWNER: String(process.pid),
      LAB_ROOT: root,
    };
  }

  /** Runs a command of the program `lab`, for example `kill node2`. */
  async control(...words: readonly string[]): Promise<string> {
    return (await promisify(execFile)(PROGRAM, words, { env: this.#environment })).stdout;
  }

  /** A host runs one script at a time. */
  run(host: string, script: string): Promise<CommandResult> {
    const shell = this.#shells.get(host) ?? this.#openShell(host);
    const [output, errors] = ['output', 'errors'].map(name => join(this.folder, `${host}.${name}`));
    return new Promise(resolve => {
      const reportEnd = () => resolve(HOST_IS_OFF);
      shell.once('close', reportEnd);
      shell.stdout.once('data', status => {
        shell.off('close', reportEnd);
        resolve({
          status: Number(status),
          output: readFileSync(output, 'utf8'),
          errors: readFileSync(errors, 'utf8'),
        });
      });
      shell.stdin.write(
        `timeout ${COMMAND_TIMEOUT_S} sh -c ${quote(script)} </dev/null >${output} 2>${errors}; echo $?\n`,
      );
    });
  }

  async runOrThrow(host: string, script: string): Promise<void> {
    const { status, errors } = await this.run(host, `set -e\n${script}`);
    if (status !== 0) throw new Error(`${host}: exit status ${status}: ${errors}in: ${script}`);
  }

  #openShell(host: string): ChildProcessWithoutNullStreams {
    const shell = spawn(PROGRAM, ['exec', host, 'sh'], { env: this.#environment });
    shell.stderr.resume();
    // The end of the shell is reported by `close`.
    shell.stdin.on('error', () => undefined);
    shell.once('close', () => this.#shells.delete(host));
    this.#shells.set(host, shell);
    return shell;
  }

  async remove(): Promise<void> {
    for (const shell of this.#shells.values()) shell.stdin.end();
    await this.control('down');
    rmSync(this.folder, { recursive: true, force: true });
  }
}
