/** Finds the nodes of the cluster, and collects the files of each with `collect-script.ts`. */
import { hostname } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { sectionOf } from '../../core/cib/sections.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { findCommandFolder } from '../../system/project-folder.ts';
import { type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { findNodeFolders } from '../shared/node-folders.ts';
import { withCluster } from '../shared/session.ts';
import { type Invocation, ToolError } from '../shared/tool.ts';
import { type CollectOptions, createCollectScript } from './collect-script.ts';
import { unpackNode } from './write-report.ts';

export interface ReportNode {
  readonly name: string;
  /** Absent for nodes on this host. */
  readonly host?: string;
  /** Folder of the node, if this host runs several. */
  readonly folder?: string;
}

interface NodeSelection {
  /** Default: all nodes of the cluster. */
  readonly names?: readonly string[];
  readonly isSingleNode?: boolean;
  /** User for ssh. */
  readonly user?: string;
}

export async function findReportNodes(
  invocation: Invocation,
  { names: givenNames = [], isSingleNode = false, user }: NodeSelection = {},
): Promise<readonly ReportNode[]> {
  const folders = findNodeFolders(invocation.environment);
  if (folders.length > 0) {
    const nodes = folders.map(folder => ({ name: basename(folder), folder }));
    return isSingleNode ? nodes.slice(0, 1) : nodes;
  }
  const localName = hostname();
  if (isSingleNode) return [{ name: localName }];
  const names = givenNames.length > 0 ? givenNames : await findNodeNames(invocation);
  const isLocal = (name: string): boolean => name === localName || name === localName.split('.')[0];
  const prefix = user === undefined ? '' : `${user}@`;
  return names.map(name => (isLocal(name) ? { name } : { name, host: `${prefix}${name}` }));
}

/** From the cluster or, if it does not run here, from the last CIB on disk. */
async function findNodeNames(invocation: Invocation): Promise<readonly string[]> {
  const cib = await readCib(invocation);
  const nodes = cib && sectionOf(cib, 'nodes');
  return nodes?.children.flatMap(node => attribute(node, 'uname') ?? []) ?? [];
}

async function readCib(invocation: Invocation): Promise<XmlElement | undefined> {
  try {
    return await withCluster('crm_report', invocation, 'CIB', session => session.queryCib());
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    const path = join(pathsOf(undefined).cibFolder, 'cib.xml');
    const parsed = parseXml((await readHostFile(runCommand, { path })).output);
    return parsed.ok ? parsed.root : undefined;
  }
}

interface Collection extends Omit<CollectOptions, 'node' | 'paths'> {
  /** Command that runs commands on other nodes. Default: ssh. */
  readonly rsh?: string;
  /** Patterns for names whose values are masked, besides the secrets. */
  readonly maskedNames: readonly string[];
}

/** Collects from all nodes at the same time, a subfolder each. Returns the reasons for the nodes without data. */
export async function collectNodes(
  nodes: readonly ReportNode[],
  folder: string,
  { rsh, maskedNames, ...options }: Collection,
): Promise<ReadonlyMap<string, string>> {
  const missing = new Map<string, string>();
  await Promise.all(
    nodes.map(async node => {
      const script = createCollectScript({ ...options, node: node.name, paths: pathsOf(node.folder) });
      const result = await runOnNode(node, script, rsh);
      const reason = await unpackNode(folder, result, { maskedNames, isHistory: options.isHistory });
      if (reason !== undefined) missing.set(node.name, reason);
    }),
  );
  return missing;
}

const TIMEOUT_SECONDS = 300;

function runOnNode(
  { host, folder }: ReportNode,
  script: string,
  rsh: string | undefined,
): Promise<HostResult> {
  const timeoutSeconds = TIMEOUT_SECONDS;
  if (host !== undefined) {
    return rsh === undefined
      ? runCommand({ host, script, timeoutSeconds })
      : runCommand({ script: `${rsh} ${quoteForShell(host)} sh`, input: script, timeoutSeconds });
  }
  const variable =
    folder === undefined ? '' : `export ${NODE_FOLDER_VARIABLE}=${quoteForShell(resolve(folder))}\n`;
  const search = `PATH=${quoteForShell(findCommandFolder())}:$PATH\n`;
  return runCommand({ script: `${search}${variable}${script}`, timeoutSeconds });
}
