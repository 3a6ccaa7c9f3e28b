/** Runs the demo cluster as a user does: starts `pacemaker-demo`, uses the command-line tools, and stops it by Ctrl-C. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join, normalize } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { NODE_FOLDER_VARIABLE } from '../../src/core/model/node-paths.ts';
import { listNodeProcesses } from '../../src/system/node-processes.ts';
import { platform } from '../../src/system/platform/platform.ts';
import { findRecordedDaemon } from '../../src/system/platform/process-groups.ts';
import { sendSignal } from '../../src/system/process-table.ts';

const BIN = fileURLToPath(new URL('../../bin/', import.meta.url));
/** Agents for tests. */
const OCF_ROOT = fileURLToPath(new URL('ocf/', import.meta.url));
const POLL_MS = 20;
const READY = 'Press Ctrl-C here';

const runProgram = promisify(execFile);

export interface DemoOptions {
  /** Default: 3. */
  readonly nodes?: number;
  readonly timeoutSeconds?: number;
  /** Default: the folder `bin` of this project. */
  readonly programs?: string;
  /** Start `pacemaker-web` on each node. */
  readonly hasPage?: boolean;
}

export class RunningDemo {
  readonly folder: string;
  readonly nodes: readonly string[];
  /** Address of `pacemaker-web`, with its key. */
  readonly pageUrl: string;
  readonly #programs: string;
  readonly #process: ChildProcess;
  readonly #url: string;

  private constructor(options: {
    readonly folder: string;
    readonly nodes: readonly string[];
    readonly programs: string;
    readonly process: ChildProcess;
    readonly url: string;
    readonly pageUrl: string;
  }) {
    this.folder = options.folder;
    this.#programs = options.programs;
    this.nodes = options.nodes;
    this.#process = options.process;
    this.#url = options.url;
    this.pageUrl = options.pageUrl;
  }

  /** Resolves when all resources are running. Rejects with the output of the demo if it fails. */
  static async start({
    nodes: count = 3,
    programs = BIN,
    hasPage,
    timeoutSeconds,
  }: DemoOptions = {}): Promise<RunningDemo> {
    const folder = mkdtempSync(join(tmpdir(), 'demo-'));
    const args = ['--dir', folder, '--nodes', String(count), ...(hasPage ? [] : ['--no-page'])];
    if (timeoutSeconds !== undefined) args.push('--timeout', String(timeoutSeconds));
    const child = spawn(join(programs, 'pacemaker-demo'), args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, OCF_ROOT },
    });
    let output = '';
    const ready = new Promise<void>((resolve, reject) => {
      const handleOutput = (data: Buffer) => {
        output += data;
        if (output.includes(READY)) resolve();
      };
      child.stdout.on('data', handleOutput);
      child.stderr.on('data', handleOutput);
      child.once('exit', () => reject(new Error(output)));
    });
    await ready;
    const nodes = /^Starting \d+ nodes in .*: (.*)$/m.exec(output)?.[1]?.split(', ') ?? [];
    const find = (pattern: RegExp): string => pattern.exec(output)?.[1] ?? '';
    const urls = { url: find(/curl (http\S+)/), pageUrl: find(/web page: (http\S+)/) };
    return new RunningDemo({ folder, nodes, programs, process: child, ...urls });
  }

  nodeFolder(node: string): string {
    return join(this.folder, node);
  }

  /** Runs a command-line tool and returns its output. It connects to the given node, or to any. */
  async runTool(name: string, words: readonly string[], node?: string): Promise<string> {
    const folder = node === undefined ? this.folder : this.nodeFolder(node);
    const { stdout } = await runProgram(join(this.#programs, name), words, {
      env: { ...process.env, [NODE_FOLDER_VARIABLE]: folder },
    });
    return stdout;
  }

  async runDemoCommand(...words: readonly string[]): Promise<void> {
    await runProgram(join(this.#programs, 'pacemaker-demo'), ['--dir', this.folder, ...words]);
  }

  /** Process id of a daemon, or undefined if it is not running. */
  findDaemon(node: string, name: 'pacemakerd' | 'pacemaker-execd' | 'pacemaker-web'): number | undefined {
    if (!platform.isLinux) return findRecordedDaemon(this.nodeFolder(node), name);
    return listNodeProcesses(this.nodeFolder(node)).find(pid => {
      const [, program = ''] = readCommandLine(pid);
      return program.endsWith(`/${name}.ts`) || program.endsWith(`/${name}.cjs`);
    });
  }

  /** Process id of `pacemaker-bus`. */
  findHub(): number | undefined {
    return readdirSync('/proc')
      .map(Number)
      .find(pid => {
        const [, program = '', folder] = Number.isInteger(pid) ? readCommandLine(pid) : [];
        return /\/pacemaker-bus\.(ts|cjs)$/.test(program) && folder === this.folder;
      });
  }

  /** The program file that a process runs. */
  programOf(pid: number): string {
    return normalize(readCommandLine(pid)[1] ?? '');
  }

  /** The process of the web server and its node. */
  findWebServer(): { readonly node: string; readonly pid: number } | undefined {
    for (const node of this.nodes) {
      const pid = findWebProcess(this.nodeFolder(node));
      if (pid !== undefined) return { node, pid };
    }
    return undefined;
  }

  isPageServed(): Promise<boolean> {
    return new Promise(resolve => {
      const request = get(this.#url, { timeout: 500, agent: false }, response => {
        response.resume();
        resolve(response.statusCode === 200);
      });
      request.on('timeout', () => request.destroy());
      request.on('error', () => resolve(false));
    });
  }

  /** Whether all nodes are online, the DC is idle, and the others have joined it: they may have just been restarted. */
  async isSettled(): Promise<boolean> {
    const status = await this.runTool('crm_mon', ['-1', '--output-as=xml']).catch(() => '');
    const online = [
      ...status.matchAll(/<node name="[^"]*"[^>]* online="true"[^>]*pending="false" unclean="false"/g),
    ];
    if (online.length < this.nodes.length) return false;
    const states = await Promise.all(
      this.nodes.map(node => this.runTool('crmadmin', ['-S', node], node).catch(() => '')),
    );
    const idle = states.filter(state => state.includes('S_IDLE'));
    return idle.length === 1 && states.every(state => /S_IDLE|S_NOT_DC/.test(state));
  }

  async findDc(): Promise<string> {
    return (await this.runTool('crmadmin', ['-qD'])).trim();
  }

  /** Waits for a condition. Returns the elapsed time in milliseconds. */
  async waitUntil(
    description: string,
    condition: () => boolean | Promise<boolean>,
    timeout = 60_000,
  ): Promise<number> {
    const startedAt = performance.now();
    while (!(await condition())) {
      if (performance.now() - startedAt > timeout)
        throw new Error(`timeout after ${timeout} ms: ${description}`);
      await wait(POLL_MS);
    }
    return performance.now() - startedAt;
  }

  /**
   * Stops the demo by Ctrl-C, or by closing its terminal. Returns the remaining processes and sockets: none.
   * Under npm, Ctrl-C arrives twice.
   */
  async stop(
    way: 'interrupt' | 'interrupt-twice' | 'close-terminal' = 'interrupt',
  ): Promise<readonly string[]> {
    if (this.#process.exitCode === null) {
      if (way === 'close-terminal')
        for (const output of [this.#process.stdout, this.#process.stderr]) output?.destroy();
      if (way === 'interrupt-twice') this.#process.stdout?.once('data', () => this.#process.kill('SIGINT'));
      this.#process.kill(way === 'close-terminal' ? 'SIGHUP' : 'SIGINT');
      await once(this.#process, 'exit');
    }
    const processes = this.nodes.flatMap(node =>
      listNodeProcesses(this.nodeFolder(node)).map(pid => readCommandLine(pid).join(' ')),
    );
    const sockets = readdirSync(this.folder, { recursive: true, withFileTypes: true })
      .filter(entry => entry.isSocket())
      .map(entry => join(entry.parentPath, entry.name));
    return [...processes, ...sockets];
  }

  /** The last log lines of all nodes, for the report of a failed test. */
  readLogs(): string {
    return this.nodes
      .map(node => `== ${node}\n${readLastLines(join(this.nodeFolder(node), 'log', 'pacemakerd.log'))}`)
      .join('\n');
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function findWebProcess(folder: string): number | undefined {
  if (!platform.isLinux) {
    const pid = Number(readLastLines(join(folder, 'run/Web-res-Web.pid')));
    return pid > 0 && sendSignal(pid, 0) ? pid : undefined;
  }
  return listNodeProcesses(folder).find(pid => {
    const words = readCommandLine(pid);
    return words[1]?.includes('web-server') === true && words[2] !== '--check';
  });
}

/** Command line of a process, without the options between `node` and the program. */
function readCommandLine(pid: number): readonly string[] {
  try {
    const [runtime = '', ...words] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    const program = words.findIndex(word => !word.startsWith('--'));
    return [runtime, ...words.slice(Math.max(program, 0))];
  } catch {
    return [];
  }
}

const LAST_LINES = 40;

function readLastLines(path: string): string {
  try {
    return readFileSync(path, 'utf8').split('\n').slice(-LAST_LINES).join('\n');
  } catch {
    return 'no log';
  }
}
