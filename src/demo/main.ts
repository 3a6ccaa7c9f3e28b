/**
 * `pacemaker-demo` starts a cluster of several nodes on this host, without root. With a command, it changes the power
 * or the network of a running demo.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { NODE_FOLDER_VARIABLE } from '../core/model/node-paths.ts';
import { killNodeProcesses } from '../system/node-processes.ts';
import { findCommandFolder } from '../system/project-folder.ts';
import { DemoCluster, DemoError } from './cluster.ts';
import { formatConfiguration, WEB_PAGE } from './configuration.ts';
import { sendControlRequest } from './control.ts';
import { findEndpoint } from './endpoints.ts';
import { formatGuide } from './guide.ts';
import {
  chooseAddress,
  chooseNodeNames,
  controlSocket,
  createFolders,
  type Endpoint,
  isDemoNode,
  type Layout,
  listForeignPaths,
  MAX_NODES,
  nodeFolder,
  sharedFolder,
} from './layout.ts';
import { findDc, listPendingConditions } from './readiness.ts';
import { startWebPages } from './web-page.ts';

const runProgram = promisify(execFile);
const programFolder = findCommandFolder();

const MAX_TIMEOUT_SECONDS = 86_400;
const POLL_MS = 100;
/** The port of `pacemaker-web`. If it is in use, the next free one is taken. */
const PAGE_PORT = 7630;
const MAX_PORT = 65_535;

const HELP = `Starts a Pacemaker cluster on this host, without root, to try it out. Ctrl-C stops it.

Usage:
  pacemaker-demo [OPTIONS]                start a cluster
  pacemaker-demo [--dir FOLDER] COMMAND   change the running cluster

Options:
  -d, --dir FOLDER    folder for the files of the cluster (default: .demo)
      --nodes N       number of nodes, 1 to ${MAX_NODES} (default: 3)
      --port PORT     port of the web server (default: 8088, or the next free port)
      --check         exit when all resources run: status 0 if the start was successful
      --timeout N     maximum time until all resources run, in seconds (default: 60);
                      above 60, the timeouts of the agents grow with it
      --no-page       do not start pacemaker-web on the nodes
  -h, --help          show this help

Commands:
  machines                          list the nodes and their power
  power NODE on|off|reboot|status   switch the power of a node
  partition A B,C                   disconnect node A from the nodes B and C
  heal                              connect all nodes again
`;

interface Settings {
  readonly layout: Layout;
  readonly endpoint: Endpoint;
  readonly check: boolean;
  readonly hasPage: boolean;
  readonly timeoutMs: number;
}

async function main(): Promise<number> {
  const { values, positionals } = readArguments();
  if (values.help) {
    process.stdout.write(HELP);
    return 0;
  }
  const folder = resolve(values.dir);
  if (positionals.length > 0) return sendCommand(folder, positionals);
  const count = readNumber(values.nodes, '--nodes', MAX_NODES);
  const firstPort = readNumber(values.port, '--port', MAX_PORT);
  const timeoutMs = readNumber(values.timeout, '--timeout', MAX_TIMEOUT_SECONDS) * 1000;
  const layout = { folder, nodes: chooseNodeNames(count) };
  const reply = await sendControlRequest(controlSocket(layout), 'machines').catch(() => undefined);
  if (reply !== undefined) throw new DemoError(`a demo is already running in ${folder}`);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new DemoError(`${folder} is not a folder`);
  const foreignPaths = listForeignPaths(layout);
  if (foreignPaths.length > 0)
    throw new DemoError(
      `the demo would change files that it has not created: ${foreignPaths.join(', ')}. Select another folder with --dir`,
    );
  const endpoint = await findEndpoint({ address: chooseAddress(layout), port: firstPort });
  return runDemo({
    layout,
    endpoint,
    check: values.check,
    hasPage: !values['no-page'],
    timeoutMs,
  });
}

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        nodes: { type: 'string', default: '3' },
        dir: { type: 'string', short: 'd', default: '.demo' },
        port: { type: 'string', default: '8088' },
        check: { type: 'boolean', default: false },
        timeout: { type: 'string', default: '60' },
        'no-page': { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
  } catch (error) {
    const [message] = (error as Error).message.split('. ');
    throw new DemoError(`${message}. Try --help`);
  }
}

function readNumber(text: string, option: string, maximum: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= maximum) return value;
  throw new DemoError(`${option} must be a number from 1 to ${maximum}, not '${text}'`);
}

/** Changes a running demo, and prints the new state. */
async function sendCommand(folder: string, words: readonly string[]): Promise<number> {
  const reply = await sendControlRequest(controlSocket({ folder }), words.join(' ')).catch(() => {
    throw new DemoError(`no demo is running in ${folder}. Select another folder with --dir`);
  });
  if (!/^ok\b/.test(reply)) throw new DemoError(`${reply.replace(/^error /, '')}. Try --help`);
  const result = reply.slice(3);
  process.stdout.write(`${result === '' ? 'done' : result.replaceAll(' ', '\n').replaceAll('=', ' ')}\n`);
  return 0;
}

async function runDemo(settings: Settings): Promise<number> {
  const { layout, endpoint, check, hasPage } = settings;
  // When the terminal is closed, writing to it fails, but the cluster must still be stopped.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const cluster = new DemoCluster(layout, programFolder);
  const interrupted = new Promise<'interrupted'>(resolve => {
    // npm passes Ctrl-C on, so it can arrive twice. The second one must not end this process before the nodes.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.on(signal, () => resolve('interrupted'));
  });
  killLeftovers(layout.folder);
  if (layout.nodes.some(name => isDemoNode(nodeFolder(layout, name))))
    process.stdout.write(
      'Each start creates a new cluster: the changes and the history of the last one are deleted.\n',
    );
  createFolders(layout);
  writeFileSync(join(sharedFolder(layout), 'web', 'index.html'), WEB_PAGE);
  try {
    const outcome = await Promise.race([interrupted, startCluster(cluster, settings)]);
    if (outcome === 'interrupted') return 130;
    process.stdout.write(await readStatus(layout));
    if (check) return 0;
    const page = hasPage ? await startWebPages(cluster, layout, PAGE_PORT) : undefined;
    process.stdout.write(formatGuide({ layout, endpoint, page }));
    await interrupted;
    return 0;
  } finally {
    process.stdout.write('Stopping the cluster …\n');
    await cluster.stop();
  }
}

/** Kills the processes of an earlier demo, which was killed and could not stop them. */
function killLeftovers(folder: string): void {
  if (!existsSync(folder)) return;
  const nodeFolders = readdirSync(folder)
    .map(name => join(folder, name))
    .filter(isDemoNode);
  for (const path of [folder, ...nodeFolders]) killNodeProcesses(path);
}

async function startCluster(cluster: DemoCluster, { layout, endpoint, timeoutMs }: Settings): Promise<'up'> {
  const startedAt = performance.now();
  const elapsed = () => performance.now() - startedAt;
  const seconds = () => (elapsed() / 1000).toFixed(1);
  process.stdout.write(
    `Starting ${layout.nodes.length} nodes in ${layout.folder}: ${layout.nodes.join(', ')}\n`,
  );
  await cluster.start(timeoutMs);
  let dc: string | undefined;
  while (dc === undefined) {
    if (elapsed() > timeoutMs) throw new DemoError(`not all nodes are online after ${seconds()} s`);
    dc = await findDc(layout);
    if (dc === undefined) await wait(POLL_MS);
  }
  process.stdout.write(
    `All nodes are online after ${seconds()} s, the DC is ${dc}. Loading the configuration …\n`,
  );
  await configure(layout, endpoint, timeoutMs);
  let pendingConditions: readonly string[] = [];
  do {
    if (elapsed() > timeoutMs)
      throw new DemoError(`the cluster is not ready after ${seconds()} s: ${pendingConditions.join('; ')}`);
    pendingConditions = await listPendingConditions(layout, endpoint);
    if (pendingConditions.length > 0) await wait(POLL_MS);
  } while (pendingConditions.length > 0);
  process.stdout.write(`All resources are running after ${seconds()} s.\n\n`);
  return 'up';
}

async function configure(layout: Layout, endpoint: Endpoint, timeoutMs: number): Promise<void> {
  const agentSeconds = Math.max(20, Math.round(timeoutMs / 3000));
  const file = join(layout.folder, 'cluster.crm');
  const hasPing = spawnSync('sh', ['-c', 'command -v ping']).status === 0;
  writeFileSync(file, formatConfiguration({ endpoint, nodes: layout.nodes.length, agentSeconds, hasPing }));
  await runCrm(layout, ['configure', 'load', 'update', file]);
}

const readStatus = (layout: Layout): Promise<string> => runCrm(layout, ['status']);

async function runCrm(layout: Layout, words: readonly string[]): Promise<string> {
  const [first] = layout.nodes;
  const folder = first === undefined ? layout.folder : nodeFolder(layout, first);
  try {
    const { stdout } = await runProgram(join(programFolder, 'crm'), words, {
      env: { ...process.env, [NODE_FOLDER_VARIABLE]: folder },
    });
    return stdout;
  } catch (error) {
    const { stderr, message } = error as { readonly stderr?: string; readonly message: string };
    throw new DemoError(
      `crm ${words.join(' ')}: ${stderr === undefined || stderr === '' ? message : stderr}`,
    );
  }
}

main().then(
  // After an interrupted start, pending timers and requests would keep the process alive.
  status => process.exit(status),
  (error: unknown) => {
    const message = error instanceof DemoError ? error.message : (error as Error).stack;
    process.stderr.write(`pacemaker-demo: ${message}\n`);
    process.exit(1);
  },
);
